/** The entry point of the supervised process that runs the clients of a simulated store. */
import { UsageError } from '../core/errors.ts';
import { type HostSettings, serveClients } from '../environments/simulation/server/client-host.ts';
import type { StoreSystem, System } from '../protocol/system.ts';
import { onUnownedError } from '../store-api/isolation.ts';

async function loadSystems({ source }: HostSettings): Promise<{ readonly [name: string]: System }> {
  // Import lazily, so that this process starts fast, and a password is drawn only after `serveClients` has set the seed.
  if (source === undefined) return (await import('../../systems/stores/index.ts')).stores;
  const { loadSavedFiles } = await import('./configuration.ts');
  return (await loadSavedFiles({ ...source, defaults: [] }, { systems: {}, workloads: {}, nemeses: {} })).catalogue
    .systems;
}

async function loadStore(settings: HostSettings): Promise<StoreSystem> {
  const system = (await loadSystems(settings))[settings.system];
  if (system?.kind === 'service') return (settings.project && system.bind?.(settings.project)) ?? system;
  throw new UsageError(`The simulation loads ${settings.system} from its file, but found no store with that name.`);
}

onUnownedError((error) => {
  console.error(error);
  process.exit(1);
});
serveClients(loadStore);
