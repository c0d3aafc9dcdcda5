/** The entry point of the supervised process that runs the clients of a simulated store. */
import { UsageError } from '../core/errors.ts';
import { type HostSettings, serveClients } from '../environments/simulation/server/client-host.ts';
import type { StoreSystem, System } from '../protocol/system.ts';
import { createStore } from '../store-api/create-store.ts';
import type { DefinedStore } from '../store-api/defined-store.ts';
import { onUnownedError } from '../environments/client-isolation.ts';

async function loadSystems({ source }: HostSettings): Promise<{ readonly [name: string]: System | DefinedStore }> {
  // Import lazily, so that this process starts fast, and a password is drawn only after `serveClients` has set the seed.
  if (source === undefined) return (await import('../../systems/stores/index.ts')).definedStores;
  const { loadSavedFiles } = await import('./configuration.ts');
  return (await loadSavedFiles({ ...source, defaults: [] }, { systems: {}, workloads: {}, nemeses: {} })).catalogue
    .systems;
}

/**
 * Loads the store whose clients this process runs. The process cannot run Compose, so it takes the store's containers
 * from `settings.members`, which the main harness process has resolved.
 */
async function loadStore(settings: HostSettings): Promise<StoreSystem> {
  const system = (await loadSystems(settings))[settings.system];
  if (system?.kind !== 'defined-store')
    throw new UsageError(`The simulation loads ${settings.system} from its file, but found no store with that name.`);
  const { definition, standalone } = system;
  return definition && settings.members ? createStore(definition, settings.members) : standalone;
}

onUnownedError((error) => {
  console.error(error);
  process.exit(1);
});
serveClients(loadStore);
