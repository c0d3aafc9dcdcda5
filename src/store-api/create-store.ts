/** Builds the system that the engine tests. The inputs are a store's definition and its resolved origin. */
import type { SystemOptions } from '../protocol/protocol.ts';
import { UsageError } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import type { Inspection } from '../core/inspection.ts';
import { addSecrets } from '../core/secrets.ts';
import { seconds } from '../core/time.ts';
import { commandFunctions } from '../core/store-commands.ts';
import { isJobModel, isLogModel, isQueueModel } from '../protocol/guarantees.ts';
import { type Member, type MemberNode, listSecrets, noPort } from '../protocol/members.ts';
import { type ResolvedOrigin, hasMembers, listMembers } from '../protocol/origin.ts';
import type { ConnectionContext, Endpoint } from '../protocol/store-node.ts';
import type { StoreSystem } from '../protocol/system.ts';
import { clientScope, normalizeAddress } from './address-translation.ts';
import { AuxiliaryNodes } from './auxiliary-nodes.ts';
import { captureClientOutput } from './client-output.ts';
import { CommandClient } from './command-client.ts';
import { describeSupport, findCommands, hasOwnCommands } from './commands/command-calls.ts';
import type { NodeSettings, StoreAddress, StoreClient, StoreDefinition, StoreNode } from './definition.ts';
import { isRedirect } from './failures.ts';
import { claimedModels, claimedSurvival, normalizeOptions } from './options.ts';
import { listOwnFunctions } from './own-functions.ts';
import { reach } from './reach.ts';
import { type Roles, adaptRoles, checkNodeCount, locateNode } from './roles.ts';
import { toInspection } from './status.ts';
import { StoreConnection, checkHttpStatus, functionNames, listFunctions, WrittenNumbers } from './store-connection.ts';
import { listClaims, listSettings, storeClaims, findLikelyCause } from './store-claims.ts';

/**
 * The members of the store (its containers or pods), and the members that are nodes. For a store that is neither a
 * Compose project nor a set of pods, both are undefined.
 */
interface MemberFields {
  readonly allMembers?: readonly Member[];
  readonly memberNodes?: readonly MemberNode[];
}

/**
 * The default startup timeouts in seconds. A member (a container or pod) gets more time than a node that harness
 * launches, because a replica may first have to copy the data of its primary.
 */
const startTimeouts = { launched: 30, member: 300 };

/** Builds the store from a definition. Its nodes come from `origin`, whatever the definition says about them. */
export function createStore<C extends StoreClient>(
  definition: StoreDefinition<C>,
  origin: ResolvedOrigin,
): StoreSystem {
  const memberNodes = hasMembers(origin) ? origin.nodes : undefined;
  // Copy the definition only if necessary, because a copy of a class instance lacks its methods.
  const store: StoreDefinition<C> & MemberFields =
    memberNodes === undefined ? definition : { ...definition, allMembers: listMembers(origin), memberNodes };
  const auxiliary = new AuxiliaryNodes(memberNodes ?? [], store);
  // If the definition does not list the client's functions, assume at first that the client has all of them. The actual
  // functions are detected once a client has connected to a running node.
  let operations = listOperations(store, () => store.functions ?? functionNames);
  const detect = (client: StoreClient): void =>
    void (operations = listOperations(store, () => requireFunctions(store.name, store.functions, client)));
  const numbersBySize: Record<string, WrittenNumbers> = {};
  const roles = adaptRoles(store);
  const servesClients = (node: NodeId): boolean => roles.servesClients?.(node) ?? true;
  const asConnection = (connection: unknown): StoreConnection<C> => connection as StoreConnection<C>;
  return {
    kind: 'store',
    origin,
    ...describeStore(store),
    ...roles,
    ...adaptOwnChecks(store),
    isStateless: store.stateless ?? hasStatelessReplicas(store),
    ...(memberNodes && { answerWithoutClient: auxiliary.answer.bind(auxiliary) }),
    ...(store.failoverWithin === undefined ? {} : { failoverWithin: seconds(store.failoverWithin) }),
    ...(store.setup === undefined || store.status === undefined ? {} : { inspectsAfterSetUp: true }),
    ...(store.upgradeFrom === undefined ? {} : { upgradeFrom: store.upgradeFrom }),
    startWithin: seconds(store.startWithin ?? startTimeouts[memberNodes === undefined ? 'launched' : 'member']),
    ...(definition.startWithin === undefined ? {} : { declaredStartWithin: seconds(definition.startWithin) }),
    startFirst: store.order ?? [],
    survives: ({ values }) => claimedSurvival(store, values),
    ...describeRecovery(store),
    ...(store.status === undefined ? { leadership: 'unreported' } : {}),
    setOperations: (found) => void (operations = found),
    load: () => explainMissingPackage(store.name, Promise.resolve(store.load?.())),
    async connect(host, port, place) {
      const address = toStoreAddress(store, { host, port }, place);
      const scope = memberNodes ? clientScope(place) : place.route && clientScope({ route: place.route });
      const numbers = numbersFor(numbersBySize, place.options);
      const opened = StoreConnection.open((given) => store.client(given), address, `${place.run}-`, numbers, scope);
      const connection = await explainMissingPackage(store.name, opened);
      connection.own = store;
      detect(connection.client);
      return connection;
    },
    inspect: (opened) => inspect(store, asConnection(opened), auxiliary),
    async setUp(opened) {
      const connection = asConnection(opened);
      const { client, address } = connection;
      await connection.run(async () => await store.setup?.(client, address)).catch(explainSetupArguments);
      // The setup may have found out that the store supports another function.
      detect(client);
    },
    answeredBy: (opened, type) => store.answeredBy?.(asConnection(opened).client, type),
    isReady: (opened) => isReady(store, asConnection(opened)),
    ...adaptHooks(store),
    captureClientOutput,
    client: (context) => new CommandClient(context, context.nodes.filter(servesClients), store.idempotent),
    claims({ values }, nodes) {
      checkNodeCount(store, nodes.length);
      return storeClaims(store, operations, values);
    },
    options: normalizeOptions(store.options),
    bugs: [],
    get operations() {
      return operations;
    },
    transactions: store.transactions ?? ['list-append'],
  };
}

/**
 * Lists the operations that workloads may call. If the definition has its own operations or commands but no claim,
 * the client's functions are left out, because they are only helpers for those.
 */
function listOperations<C extends StoreClient>(
  store: StoreDefinition<C>,
  listClient: () => readonly string[],
): readonly string[] {
  const own = listOwnFunctions(store);
  const areHelpers = (own.length > 0 || hasOwnCommands(store)) && store.claim === undefined;
  return [...(areHelpers ? [] : listClient()), ...own, ...(findCommands(store) === undefined ? [] : commandFunctions)];
}

function adaptOwnChecks<C extends StoreClient>(
  store: StoreDefinition<C>,
): Pick<StoreSystem, 'hasReady' | 'own' | 'commands' | 'clientMayReach' | 'worksWithout'> {
  const { operations = {}, invariants } = store;
  const commands = describeSupport(store);
  return {
    hasReady: store.ready !== undefined || invariants !== undefined,
    ...(commands && {
      commands,
      clientMayReach: store.clientMayReach?.map(normalizeAddress),
      worksWithout: store.worksWithout,
    }),
    ...(invariants && { own: { operations, invariants } }),
  };
}

/**
 * Guesses whether the nodes that serve clients are stateless, so that a run need not wait for failovers. All of these
 * conditions must hold:
 * - The definition has no `status` hook.
 * - The serving nodes are replicas of one Compose service. Replicas share one configuration and have no names of their
 *   own, so they are unlikely to form a cluster.
 * - Some other node listens on a known port, and so might hold the data.
 * - No two of the other nodes use the same port. Two nodes with the same port might be a replicated database, which has
 *   failovers.
 */
function hasStatelessReplicas({
  status,
  allMembers = [],
  memberNodes = [],
}: MemberFields & { readonly status?: unknown }): boolean {
  const serving = memberNodes.flatMap(({ serves }, index) => (serves ? [allMembers[index]?.service] : []));
  const ports = memberNodes.flatMap(({ serves, port }) => (serves || port === noPort ? [] : port));
  return (
    status === undefined && new Set(serving).size === 1 && ports.length > 0 && new Set(ports).size === ports.length
  );
}

async function inspect<C extends StoreClient>(
  store: StoreDefinition<C>,
  connection: StoreConnection<C>,
  auxiliary: AuxiliaryNodes,
): Promise<Inspection> {
  const { client, address } = connection;
  const inspection = await connection.runHook('status', async () => {
    const status = await store.status?.(client, address);
    return status === undefined ? null : toInspection(status);
  });
  auxiliary.onStatus(address.node);
  if (inspection === null && !(await isReady(store, connection))) throw new Error('it is not ready');
  return inspection ?? { role: 'node' };
}

function describeStore<C extends StoreClient>(
  store: StoreDefinition<C>,
): Pick<
  StoreSystem,
  | 'name'
  | 'title'
  | 'vocabulary'
  | 'summary'
  | 'workloadFor'
  | 'usualPorts'
  | 'usualClaims'
  | 'settings'
  | 'likelyCause'
  | 'idempotent'
> {
  const { name, title, vocabulary, usualPorts, usualClaims, summary = `The store ${name}.` } = store;
  return {
    name,
    ...(title === undefined ? {} : { title }),
    ...(vocabulary === undefined ? {} : { vocabulary }),
    ...(usualPorts === undefined ? {} : { usualPorts }),
    ...(usualClaims === undefined ? {} : { usualClaims }),
    summary,
    workloadFor(values) {
      const models = claimedModels(store, values);
      if (store.invariants !== undefined) return 'invariants';
      if (models.length === 0 && hasOwnCommands(store)) return 'commands';
      if (models.length > 0 && models.every(isJobModel)) return 'jobs';
      return models.some(isQueueModel) ? 'queue' : models.length > 0 && models.every(isLogModel) ? 'log' : undefined;
    },
    settings: (values, claim, functions) => listSettings(store, values, claim, functions),
    likelyCause: (violation, { values }) => findLikelyCause(store, violation, values),
    idempotent: Object.entries(store.idempotent ?? {}).flatMap(([f, time]) => (time === undefined ? [] : f)),
  };
}

const adaptHooks = <C extends StoreClient>(store: StoreDefinition<C>) => ({
  ...adaptTeardown(store),
  ...adaptRestart(store),
  ...adaptAdmin(store),
  ...adaptPeek(store),
  ...adaptClock(store),
  ...adaptMembership(store),
  ...adaptVersion(store),
  ...adaptRemarks(store),
});

function checkSuccess(result: unknown): void {
  if (result === false) throw new Error('it returned false');
  checkHttpStatus(result);
}

function adaptTeardown<C extends StoreClient>(store: StoreDefinition<C>): Pick<StoreSystem, 'tearDown'> {
  if (store.teardown === undefined) return {};
  return {
    async tearDown(opened) {
      const connection = opened as StoreConnection<C>;
      await connection.run(async () => await store.teardown?.(connection.client, connection.address));
    },
  };
}

function adaptRestart<C extends StoreClient>(store: StoreDefinition<C>): Pick<StoreSystem, 'afterRestart'> {
  if (store.afterRestart === undefined) return {};
  return {
    async afterRestart(opened) {
      const connection = opened as StoreConnection<C>;
      const { client, address } = connection;
      await reach(address);
      await connection.runHook('afterRestart', async () => checkSuccess(await store.afterRestart?.(client, address)));
    },
  };
}

function adaptAdmin<C extends StoreClient>({ admin }: StoreDefinition<C>): Pick<StoreSystem, 'admin'> {
  if (admin === undefined) return {};
  const adapt = (name: string) => async (opened: unknown) => {
    const connection = opened as StoreConnection<C>;
    const { client, address } = connection;
    await connection.runHook(name, async () => checkSuccess(await admin[name]?.(client, address)));
  };
  return { admin: new Map(Object.keys(admin).map((name) => [name, adapt(name)])) };
}

function adaptMembership<C extends StoreClient>(store: StoreDefinition<C>): Pick<StoreSystem, 'membership'> {
  if (store.members === undefined) return {};
  const run = async <T>(
    name: string,
    opened: unknown,
    ask: (client: C) => Promise<T> | undefined,
  ): Promise<T | undefined> => {
    const connection = opened as StoreConnection<C>;
    return await connection.runHook(name, async () => await ask(connection.client));
  };
  return {
    membership: {
      startBeforeAdd: store.startBeforeAdd === true,
      members: async (opened, all) =>
        validateMembers(await run('members', opened, (client) => store.members?.(client, withRoles(store, all))), all),
      setMembers: async (opened, members, all = members) =>
        void (await run('setMembers', opened, (client) =>
          store.setMembers?.(client, withRoles(store, members), withRoles(store, all)),
        )),
    },
  };
}

/**
 * Rethrows an error from the `setup` hook. Adds a hint if the error suggests that the hook declares the wrong
 * parameters. A common mistake is to expect the list of nodes as an argument, as in `command`.
 */
function explainSetupArguments(error: unknown): never {
  if (!(error instanceof TypeError) || !/is not (?:a function|iterable)|of undefined/i.test(error.message)) throw error;
  throw new Error(`${error.message}. Its arguments are (client, address), and address.nodes lists the nodes`, {
    cause: error,
  });
}

/** Whether an error from `runHook` was caused by a `Redirect`. */
const wasRedirected = (error: unknown): boolean => error instanceof Error && isRedirect(error.cause);

/** Connections with the same sizes of values share what they know about the written numbers. */
function numbersFor(
  known: Record<string, WrittenNumbers>,
  { valueBytes = 0, largeValueBytes = valueBytes }: SystemOptions,
): WrittenNumbers {
  return (known[`${valueBytes} ${largeValueBytes}`] ??= new WrittenNumbers(valueBytes, largeValueBytes));
}

function adaptPeek<C extends StoreClient>(store: StoreDefinition<C>): Pick<StoreSystem, 'peek' | 'isAbstention'> {
  if (store.peek === undefined) return {};
  return {
    async peek(opened, key) {
      const connection = opened as StoreConnection<C>;
      const { client, numbers } = connection;
      return numbers.restore(
        await connection.runHook('peek', async () => await store.peek?.(client, connection.keyOf(key))),
      );
    },
    isAbstention: wasRedirected,
  };
}

function adaptClock<C extends StoreClient>(store: StoreDefinition<C>): Pick<StoreSystem, 'clock'> {
  if (store.clock === undefined) return {};
  return {
    async clock(opened) {
      const connection = opened as StoreConnection<C>;
      return validateClock(await connection.runHook('clock', async () => await store.clock?.(connection.client)));
    },
  };
}

function adaptVersion<C extends StoreClient>(store: StoreDefinition<C>): Pick<StoreSystem, 'version'> {
  if (store.version === undefined) return {};
  return {
    async version(opened) {
      const connection = opened as StoreConnection<C>;
      const version = await connection.quote(async () => await store.version?.(connection.client, connection.address));
      if (typeof version === 'string' && version.trim() !== '') return version.trim().replaceAll(/\s+/g, ' ');
      throw new TypeError(`version must return a non-empty string; got ${JSON.stringify(version)}`);
    },
  };
}

function adaptRemarks<C extends StoreClient>(store: StoreDefinition<C>): Pick<StoreSystem, 'nodeRemarks'> {
  if (store.remarks === undefined) return {};
  return {
    async nodeRemarks(opened) {
      const connection = opened as StoreConnection<C>;
      const remarks = await connection.quote(async () => await store.remarks?.(connection.client, connection.address));
      return [remarks ?? []].flat();
    },
  };
}

function validateMembers(members: unknown, all: readonly StoreNode[]): readonly NodeId[] {
  const names: readonly unknown[] = all.map(({ name }) => name);
  if (Array.isArray(members) && members.every((member) => names.includes(member))) return members as NodeId[];
  throw new TypeError(
    `members must return a list of node names such as ${String(names[0])}; got ${JSON.stringify(members)}`,
  );
}

/**
 * Validates the result of the `clock` hook, which must be in milliseconds. The threshold catches a time in seconds,
 * which would be read as a date in January 1970.
 */
function validateClock(result: unknown): number {
  if (typeof result === 'number' && result > 1e11) return result;
  throw new TypeError(`clock must return milliseconds since 1970; got ${String(result)}`);
}

/** Whether the node can serve requests. The default check is a read, because many clients connect lazily. */
async function isReady<C extends StoreClient>(
  store: StoreDefinition<C>,
  connection: StoreConnection<C>,
): Promise<boolean> {
  const { client, address } = connection;
  const answer = await connection.runHook('ready', async () => await store.ready?.(client, address));
  if (answer !== undefined) return answer;
  const [name, invariant] = Object.entries(store.invariants ?? {})[0] ?? [];
  if (invariant !== undefined)
    await connection.runHook(`invariant "${name}"'s read`, async () => checkHttpStatus(await invariant.read(client)));
  else if (client.read === undefined) await reach(address);
  else
    await connection
      .runHook('read', async () => await client.read?.(connection.keyOf('ready')))
      .catch((error: unknown) => {
        if (!wasRedirected(error)) throw error;
      });
  return true;
}

function requireFunctions(
  name: string,
  functions: readonly string[] | undefined,
  client: StoreClient,
): readonly string[] {
  const found = typeof client === 'object' && client !== null ? listFunctions(client) : [];
  if (found.length === 0)
    throw new UsageError(
      `The client of the store ${name} has no functions. Implement at least one of: ${functionNames.join(', ')}.`,
    );
  const missing = functions?.find((f) => !found.includes(f));
  if (missing === undefined) return functions ?? found;
  throw new UsageError(
    `The client of the store ${name} has no function ${missing}, which is listed in the field functions. Implement it or remove it from the list.`,
  );
}

const withRoles = <N extends StoreNode>(store: Roles, nodes: readonly N[]): readonly (N & StoreNode)[] =>
  nodes.map((node) => ({ ...node, ...locateNode(store, node.name) }));

const withUrl = <E extends Endpoint>(endpoint: E): E & { readonly url: string } => ({
  ...endpoint,
  url: `http://${endpoint.host}:${endpoint.port}`,
});

function memberSettings({ allMembers = [] }: MemberFields, member: string | undefined): NodeSettings {
  const { environment = {}, entrypoint, command } = allMembers.find(({ name }) => name === member) ?? {};
  return { environment, command: [...(entrypoint ?? []), ...(command ?? [])] };
}

function toStoreAddress(
  store: Pick<StoreDefinition, 'name' | 'roles' | 'options' | 'claim' | 'isolation'> & MemberFields,
  endpoint: Endpoint,
  { node, nodes, options, run, log, addresses, settingsOf, folderOf }: ConnectionContext,
): StoreAddress {
  const { role, service } = locateNode(store, node);
  const { values, claim } = options;
  const withFolder = (name: NodeId): Pick<NodeSettings, 'folder'> => {
    const folder = folderOf?.(name);
    return folder === undefined ? {} : { folder };
  };
  // Register the secrets for redaction here too. Planning a run registers them, but the clients of a simulated store
  // run in another process.
  const secrets = normalizeOptions(store.options).flatMap(({ name, secret }) =>
    secret === true ? String(values[name] ?? '') : [],
  );
  addSecrets([...secrets, ...listSecrets(store.allMembers ?? [])]);
  const located =
    nodes &&
    withRoles(store, nodes).map((one) => ({
      ...withUrl(one),
      ...memberSettings(store, one.service),
      ...settingsOf?.(one),
      ...withFolder(one.name),
    }));
  return {
    ...withUrl(endpoint),
    node,
    options: values,
    run,
    claims: listClaims(store, values, claim),
    ...memberSettings(store, service),
    ...settingsOf?.(endpoint),
    ...(role === undefined ? {} : { role }),
    ...(service === undefined ? {} : { service }),
    ...(located === undefined ? {} : { nodes: located }),
    ...(log === undefined ? {} : { log }),
    ...withFolder(node),
    ...(addresses === undefined ? {} : { addresses }),
  };
}

const explainMissingPackage = <T>(store: string, work: Promise<T>): Promise<T> =>
  work.catch((error: unknown) => Promise.reject(missingPackage(store, error) ?? error));

/** Turns the failed import of a client package into installation advice. Returns null for other errors. */
function missingPackage(store: string, error: unknown): UsageError | null {
  if ((error as { readonly code?: unknown } | null)?.code !== 'ERR_MODULE_NOT_FOUND') return null;
  const name = /^Cannot find package '([^']+)'/.exec((error as Error).message)?.[1];
  if (name === undefined) return null;
  return new UsageError(`The client of ${store} needs a package that is not installed. Run: npm install ${name}`, {
    cause: error,
  });
}

/** Returns the fields that say how a store behaves during and after faults. */
const describeRecovery = ({
  locksExpire,
  mayNeedRepair,
  intendedExits,
  converges,
  convergesWithin,
  anyMajorityServes,
}: RecoveryFields) => ({
  mayNeedRepair: mayNeedRepair === true,
  intendedExits,
  ...(locksExpire !== undefined && { locksExpire }),
  ...(converges !== undefined && { converges }),
  ...(convergesWithin !== undefined && { convergesWithin: seconds(convergesWithin) }),
  ...(anyMajorityServes !== undefined && { anyMajorityServes }),
});

type RecoveryFields = Pick<
  StoreDefinition,
  'locksExpire' | 'mayNeedRepair' | 'intendedExits' | 'converges' | 'convergesWithin' | 'anyMajorityServes'
>;
