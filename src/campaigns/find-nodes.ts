/** Finds the nodes of the Compose projects that a command is about to test, unless the user has decided them. */
import { join } from 'node:path';
import type { Definitions } from '../catalogue/configuration.ts';
import type { Selection } from '../catalogue/selection.ts';
import { withoutVariant } from '../core/nemesis-list.ts';
import { findHandover } from '../environments/control-handover.ts';
import type { Discovery } from '../environments/environment.ts';
import { resolvePullPolicy } from '../environments/docker/images/pull-policy.ts';
import { type StoreSystem, projectOf } from '../protocol/system.ts';
import { optionsWithByzantine } from '../run/plan/byzantine.ts';
import { expand } from '../run/plan/expand.ts';
import { chooseEnvironment } from './environments.ts';
import { type KubernetesOptions, type TestOptions, defaultResultsFolder } from './options.ts';
import { buildRequest } from './request.ts';

export type DiscoveryOptions = KubernetesOptions &
  Pick<Selection, 'services' | 'compose'> &
  Pick<
    TestOptions,
    'nodes' | 'env' | 'pull' | 'store' | 'set' | 'workload' | 'claim' | 'nemesis' | 'upgradeFrom' | 'timing'
  >;

/** Whether `findNodes` has to start the system's project. */
export function isUndecided({ catalogue }: Definitions, name: string): boolean {
  const system = catalogue.systems[name];
  return system !== undefined && projectOf(system)?.open !== undefined;
}

/**
 * Returns the definitions with the system's nodes, which the source records for worker threads and saved runs.
 * `note` receives the progress and the decision.
 */
export async function findNodes(
  definitions: Definitions,
  name: string,
  options: DiscoveryOptions,
  note: (text: string) => void,
  signal: AbortSignal,
): Promise<Definitions> {
  const { catalogue, source } = definitions;
  const system = catalogue.systems[name];
  // Local processes cannot run the project, which planning explains.
  if (system?.kind !== 'service' || system.project === undefined || options.env === 'local') return definitions;
  const services =
    findHandover()?.services[name] ?? (await discover({ ...definitions, system: name }, system, options, note, signal));
  const decided = system.bind?.({ ...system.project, selection: services }) ?? system;
  return {
    ...definitions,
    ...(source && { source: { ...source, services: { ...source.services, [name]: services } } }),
    catalogue: { ...catalogue, systems: { ...catalogue.systems, [name]: decided } },
  };
}

/** Starts the project, and returns the entries of `--services`. */
async function discover(
  definitions: Definitions,
  system: StoreSystem,
  { env, pull, store = defaultResultsFolder, set, workload, claim, nemesis, upgradeFrom, timing }: DiscoveryOptions,
  note: (text: string) => void,
  signal: AbortSignal,
): Promise<readonly string[]> {
  // Reject mistakes before the project starts. A variant may name a role that is still unknown.
  const options = { set, workload, claim, nemesis: nemesis?.map(withoutVariant), upgradeFrom };
  const request = buildRequest(options, definitions);
  const docker = await chooseEnvironment('docker');
  const planned = expand(request, env === 'sim' ? await chooseEnvironment(env) : docker, definitions.catalogue);

  note(`Starting ${system.name} once to find its nodes.`);
  const environment = await docker.open({ pull: resolvePullPolicy(pull), progress: note, signal });
  const asked = { system, options: optionsWithByzantine(planned), logFolder: join(store, 'discovery') };
  return announce(await environment.discover?.({ ...asked, start: timing?.start }, signal), note);
}

/** Says why each service is a node or not, and returns the entries of `--services`. */
export function announce(found: Discovery | undefined, note: (text: string) => void): readonly string[] {
  const { services = [], reasons = [] } = found ?? {};
  if (reasons.length === 0) return services;
  note(
    [
      ...reasons.map((reason) => `  ${reason}`),
      `To skip this step or change its result, add --services ${services.join()}`,
    ].join('\n'),
  );
  return services;
}
