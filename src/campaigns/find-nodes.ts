/**
 * Determines the nodes of the stores that a command is about to test. A store in a Compose project or a Kubernetes
 * namespace consists of members (containers or pods), and not every member is a node. If the store's definition and
 * `--services` do not identify the nodes and their client ports, discovery finds them by trying the client on the
 * running members. `findEntries` runs discovery, and a `Finder` holds the parts that are specific to Compose or
 * Kubernetes.
 */
import { join } from 'node:path';
import { type Definitions, type LoadedDefinitions, withResolved } from '../catalogue/configuration.ts';
import { findExportedProject } from '../catalogue/project-source.ts';
import { type Draft, draftFromMembers, readComposeOrigin, resolveStore } from '../catalogue/resolve-store.ts';
import type { Selection } from '../catalogue/selection.ts';
import { UsageError, invariant, isUsageError } from '../core/errors.ts';
import { withoutVariant } from '../core/options/nemesis-list.ts';
import { watchClients } from '../environments/real/client-watch.ts';
import { blockLimitsMs } from '../environments/stores/blocking-client.ts';
import { BlockedAttempts } from '../environments/blocked-attempts.ts';
import { findHandover } from '../environments/control-handover.ts';
import { resolvePullPolicy } from '../environments/docker/images/pull-policy.ts';
import { formatEntry } from '../protocol/member-entries.ts';
import { type ComposeOrigin, type Origin, type PodsOrigin, hasMembers } from '../protocol/origin.ts';
import { composeNeedsDocker } from '../protocol/store-accessors.ts';
import type { StoreSystem } from '../protocol/system.ts';
import { addBlocked, listRelevant } from '../run/confinement.ts';
import { optionsWithByzantine } from '../run/plan/byzantine.ts';
import { expand } from '../run/plan/expand.ts';
import type { Source } from '../run/plan/plan.ts';
import { needsConfinement } from '../run/plan/load.ts';
import { learnSecrets } from '../run/setup/learn-secrets.ts';
import type { DefinedStore } from '../store-api/defined-store.ts';
import { chooseOrigin } from '../store-api/origin.ts';
import { type EnvironmentChoice, chooseEnvironment } from './environments.ts';
import { readTarget } from './kubernetes-target.ts';
import { type KubernetesOptions, type TestOptions, defaultResultsFolder } from './options.ts';
import { buildRequest } from './request.ts';

export type DiscoveryOptions = KubernetesOptions &
  Pick<Selection, 'services' | 'compose'> &
  Pick<
    TestOptions,
    'nodes' | 'env' | 'pull' | 'store' | 'set' | 'workload' | 'claim' | 'nemesis' | 'upgradeFrom' | 'timing'
  >;

export interface DiscoveryHost {
  /** Prints a message about the progress or the result of discovery. */
  readonly note: (text: string) => void;
  /** Runs `work`, and aborts its signal on Ctrl-C so that it can clean up. `interrupted` is the message for Ctrl-C. */
  readonly interruptible: <T>(work: (signal: AbortSignal) => Promise<T>, interrupted: string) => Promise<T>;
}

/** The parts of discovery that differ between a Compose project and a Kubernetes namespace. */
interface Finder {
  /** The store as the user's `--services` describes it, with the questions that discovery still has to answer. */
  readonly draft: Draft;
  /** The entries of `--services` to save with the run if no discovery is needed. */
  readonly entries: readonly string[] | undefined;
  /** Returns the environment that can reach the members. */
  readonly reach: () => Promise<EnvironmentChoice>;
  /** The messages for the start of discovery, and for Ctrl-C. */
  readonly starting: string | null;
  readonly interrupted: string;
  /** Builds the store from the final entries of `--services`. A saved run later rebuilds it from the same entries. */
  readonly resolve: (entries: readonly string[]) => StoreSystem;
}

/**
 * Determines the nodes of the stores in `names`, and returns the updated definitions. The nodes are also recorded in
 * `source.services`, so that worker threads and saved runs need not repeat discovery. A store whose Compose files are
 * rejected is listed in `catalogue.unusable`, and the other stores still run.
 */
export async function resolveDefinitions(
  loaded: LoadedDefinitions,
  names: readonly string[],
  options: DiscoveryOptions,
  host: DiscoveryHost,
): Promise<Definitions> {
  const flags = { kubernetes: readTarget(options) ?? undefined, hasAddresses: options.nodes !== undefined };
  if (flags.kubernetes !== undefined) requirePodsClient(loaded, options);
  const resolved: { [name: string]: StoreSystem } = {};
  const unusable = new Map<string, Error>();
  let source = loaded.source && { ...loaded.source, ...(flags.kubernetes && { kubernetes: flags.kubernetes }) };
  for (const name of flags.kubernetes === undefined ? names : [loaded.system ?? '']) {
    const defined = loaded.catalogue.systems[name];
    if (defined?.kind !== 'defined-store') continue;
    const origin = chooseOrigin(defined.origin, flags);
    const finder = await openFinder(defined, origin, source, options);
    if (finder === null) resolved[name] = await resolveStore(defined, origin, []);
    else if (finder instanceof Error) unusable.set(name, finder);
    else {
      const entries = await findEntries(finder, { ...loaded, system: name }, options, host);
      resolved[name] = finder.resolve(entries ?? []);
      source &&= { ...source, services: { ...source.services, ...(entries && { [name]: entries }) } };
    }
  }
  return withResolved({ ...loaded, ...(source && { source }), catalogue: { ...loaded.catalogue, unusable } }, resolved);
}

function requirePodsClient({ catalogue, system = '', source }: LoadedDefinitions, options: DiscoveryOptions): void {
  if (options.compose !== undefined || options.nodes !== undefined)
    throw new UsageError('--env kubernetes tests the pods of a namespace. Remove --compose and --nodes.');
  if (catalogue.systems[system]?.kind !== 'defined-store' || source === undefined)
    throw new UsageError(
      '--env kubernetes needs a client for the store in its pods. Add --client NAME or --client FILE.',
    );
}

/**
 * Returns the `Finder` for a store, or null if the store is neither a Compose project nor a set of pods. If its Compose
 * project cannot be tested, the error is returned instead of thrown, so that the other stores can still run.
 */
async function openFinder(
  defined: DefinedStore,
  origin: Origin,
  source: Source | undefined,
  options: DiscoveryOptions,
): Promise<Finder | Error | null> {
  if (origin.kind === 'launched' || origin.kind === 'addresses') return null;
  if (origin.kind === 'pods') return await podsFinder(defined, origin, source, options);
  if (options.env === 'local') return composeNeedsDocker(defined.name);
  return await composeFinder(defined, origin, source?.services?.[defined.name]).catch((error: unknown) =>
    isUsageError(error) ? (error as Error) : Promise.reject(error),
  );
}

async function composeFinder(
  defined: DefinedStore,
  origin: ComposeOrigin,
  listed: readonly string[] | undefined,
): Promise<Finder> {
  const { name } = defined;
  const apply = await readComposeOrigin(defined, origin);
  // Reuse a list of the nodes if one exists. Inside the control container, harness cannot reach Docker, so the harness
  // process on the host supplies the list. An archive from `harness export` also contains one.
  const entries = findHandover()?.services[name] ?? listed ?? (await findExportedProject())?.entries;
  return {
    draft: apply(entries ?? []),
    entries,
    reach: () => chooseEnvironment('docker'),
    starting: `Starting ${name} once to find its nodes.`,
    interrupted: 'Interrupted: stopping the project.',
    resolve: (found) => apply(found).store,
  };
}

async function podsFinder(
  defined: DefinedStore,
  { listed }: PodsOrigin,
  source: Source | undefined,
  { services = [] }: DiscoveryOptions,
): Promise<Finder> {
  const choice = await chooseEnvironment('kubernetes', { source });
  invariant(choice.listMembers !== undefined, () => `${choice.name} cannot list its members`);
  const draft = draftFromMembers(defined, 'pods', services, { found: await choice.listMembers(), listed });
  return {
    draft,
    // List every node explicitly, because a saved run is later checked without access to the Kubernetes cluster.
    entries: listEntries(draft.store),
    reach: async () => choice,
    starting: null,
    interrupted: 'Interrupted: removing the agents.',
    resolve: (found) => draftFromMembers(defined, 'pods', found).store,
  };
}

const listEntries = ({ origin }: StoreSystem): readonly string[] =>
  (hasMembers(origin) ? origin.nodes : []).map(({ member: name, port, serves, role }) =>
    formatEntry(serves ? { name, port, use: 'operations' } : { name, port, use: 'faults', role }),
  );

/**
 * Returns the entries of `--services` that identify the store's nodes, and runs discovery if necessary. Returns
 * undefined if the store's definition already identifies them.
 */
async function findEntries(
  finder: Finder,
  loaded: LoadedDefinitions,
  { env, pull, store = defaultResultsFolder, set, workload, claim, nemesis, upgradeFrom, timing }: DiscoveryOptions,
  { note, interruptible }: DiscoveryHost,
): Promise<readonly string[] | undefined> {
  const { store: system, open } = finder.draft;
  if (open === null) return finder.entries;
  const choice = await finder.reach();
  // Plan a trial run to reject invalid options before anything is started or changed. The variant of a nemesis (the
  // part after the colon) is left out, because it may name a role that discovery has yet to find.
  const trial = withResolved(loaded, { [system.name]: system });
  const request = buildRequest({ set, workload, claim, nemesis: nemesis?.map(withoutVariant), upgradeFrom }, trial);
  const planned = expand(request, env === 'sim' ? await chooseEnvironment(env) : choice, trial.catalogue);
  const options = optionsWithByzantine(planned);
  // A failed discovery saves the services' logs.
  learnSecrets(planned);

  if (finder.starting !== null) note(finder.starting);
  const { services, reasons } = await interruptible(async (signal) => {
    const environment = await choice.open({ pull: resolvePullPolicy(pull), progress: note, signal });
    invariant(environment.discover !== undefined, () => `${environment.name} cannot discover nodes`);
    const logFolder = join(store, 'discovery');
    const blocked = needsConfinement(planned) ? new BlockedAttempts() : undefined;
    using _ = watchClients(blockLimitsMs.start);
    return await environment
      .discover({ system, options, open, logFolder, start: timing?.start, blocked }, signal)
      .catch((error: unknown) => Promise.reject(addBlocked(error, listRelevant(blocked?.list() ?? [], system))));
  }, finder.interrupted);
  const advice = `To skip this step or change its result, add --services ${services.join()}`;
  if (reasons.length > 0) note([...reasons.map((reason) => `  ${reason}`), advice].join('\n'));
  return services;
}
