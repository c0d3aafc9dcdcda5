/** Adapts a user's store definition to the `ServiceSystem` interface. */
import { UsageError, messageOf } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import { unknownName } from '../core/suggest.ts';
import { seconds } from '../core/time.ts';
import { plainClaim } from '../protocol/system.ts';
import type { ConnectionContext, ServiceLaunch, LaunchContext } from '../protocol/service.ts';
import {
  type ServiceSystem,
  type Claim,
  type OptionDefinition,
  anyConsistencyModels,
  anyTransactionModels,
} from '../protocol/system.ts';
import type { Violation } from '../protocol/system.ts';
import type {
  StartedNode,
  StoreAddress,
  StoreClient,
  StoreDefinition,
  StoreNode,
  Options,
  ClaimedModels,
  DescribedOption,
} from './definition.ts';
import { nodeCommand } from './node-command.ts';
import { reach } from './reach.ts';
import { SingleAttemptClient } from './single-attempt-client.ts';
import { StoreConnection, functionNames, listFunctions, WrittenNumbers } from './store-connection.ts';

/**
 * Creates a system that the harness can test from a store definition.
 * @throws UsageError if the definition is invalid.
 */
export function defineStore<C extends StoreClient>(store: StoreDefinition<C>): ServiceSystem {
  validateDefinition(store);
  // Unless the definition lists the functions, they are known only after a client has connected to a running node.
  let operations: readonly string[] = store.functions ?? functionNames;
  const numbers = new WrittenNumbers();
  const { client: clients = 0, peer: peers } = store.ports ?? {};
  const asConnection = (connection: unknown): StoreConnection<C> => connection as StoreConnection<C>;
  return {
    kind: 'service',
    ...describeStore(store),
    ports: { clients, peers: peers === undefined ? [] : [peers] },
    ...(store.packages === undefined ? {} : { packages: store.packages }),
    startWithin: seconds(store.startWithin ?? 30),
    startFirst: store.order ?? [],
    ...(store.status === undefined ? { leadership: 'unreported' } : {}),
    launch: (place) => buildLaunch(store, place),
    setOperations: (found) => void (operations = found),
    async connect(host, port, place) {
      const address = toStoreAddress(host, port, place);
      const opened = StoreConnection.open((given) => store.client(given), address, `${place.run}-`, numbers);
      const connection = await opened.catch((error: unknown) => {
        throw missingPackage(store.name, error) ?? error;
      });
      operations = requireFunctions(store.name, store.functions, connection.client);
      return connection;
    },
    async inspect(opened) {
      const connection = asConnection(opened);
      const { client, address } = connection;
      const status = await connection.run(async () => await store.status?.(client, address));
      if (status === undefined) {
        if (!(await isReady(store, connection))) throw new Error('it is not ready');
        return { role: 'node' };
      }
      const { leader, term } = status;
      return { role: leader ? 'leader' : 'follower', ...(term === undefined ? {} : { term }) };
    },
    async setUp(opened) {
      const connection = asConnection(opened);
      await connection.run(async () => await store.setup?.(connection.client, connection.address));
    },
    answeredBy: (opened, type) => store.answeredBy?.(asConnection(opened).client, type),
    isReady: (opened) => isReady(store, asConnection(opened)),
    ...(store.peek === undefined
      ? {}
      : {
          async peek(opened, key) {
            const connection = asConnection(opened);
            const { client } = connection;
            return numbers.restore(await connection.run(async () => await store.peek?.(client, connection.keyOf(key))));
          },
        }),
    ...adaptClock(store),
    ...adaptMembership(store),
    ...adaptVersion(store),
    client: (context) => new SingleAttemptClient(context),
    claims: ({ values }) => storeClaims(store, operations, values),
    options: normalizeOptions(store.options),
    bugs: [],
    get operations() {
      return operations;
    },
    transactions: store.transactions ?? ['list-append'],
  };
}

function describeStore<C extends StoreClient>(
  store: StoreDefinition<C>,
): Pick<ServiceSystem, 'name' | 'title' | 'summary' | 'likelyCause'> {
  const { name, title, summary = `The store ${name}.` } = store;
  return {
    name,
    ...(title === undefined ? {} : { title }),
    summary,
    likelyCause: (violation, { values }) => findLikelyCause(store, violation, values),
  };
}

function adaptMembership<C extends StoreClient>(store: StoreDefinition<C>): Pick<ServiceSystem, 'membership'> {
  if (store.members === undefined) return {};
  const run = async <T>(opened: unknown, ask: (client: C) => Promise<T> | undefined): Promise<T | undefined> => {
    const connection = opened as StoreConnection<C>;
    return await connection.run(async () => await ask(connection.client));
  };
  return {
    membership: {
      members: async (opened, all) => validateMembers(await run(opened, (client) => store.members?.(client, all)), all),
      setMembers: async (opened, members, all = members) =>
        void (await run(opened, (client) => store.setMembers?.(client, members, all))),
    },
  };
}

function adaptClock<C extends StoreClient>(store: StoreDefinition<C>): Pick<ServiceSystem, 'clock'> {
  if (store.clock === undefined) return {};
  return {
    async clock(opened) {
      const connection = opened as StoreConnection<C>;
      return validateClock(await connection.run(async () => await store.clock?.(connection.client)));
    },
  };
}

function adaptVersion<C extends StoreClient>(store: StoreDefinition<C>): Pick<ServiceSystem, 'version'> {
  if (store.version === undefined) return {};
  return {
    async version(opened) {
      const connection = opened as StoreConnection<C>;
      const version = await connection.run(async () => await store.version?.(connection.client, connection.address));
      if (typeof version === 'string' && version.trim() !== '') return version.trim().replaceAll(/\s+/g, ' ');
      throw new TypeError(`version must return a non-empty string; got ${JSON.stringify(version)}`);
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

/** Validates the result of `clock`. The threshold catches a time in seconds, which would be a date in January 1970. */
function validateClock(result: unknown): number {
  if (typeof result === 'number' && result > 1e11) return result;
  throw new TypeError(`clock must return milliseconds since 1970; got ${String(result)}`);
}

function buildLaunch<C extends StoreClient>(store: StoreDefinition<C>, place: LaunchContext): ServiceLaunch {
  if (store.command === undefined)
    throw new UsageError(
      `The store ${store.name} has no command, so harness cannot start it. Add one, or pass the addresses of a running cluster with --nodes.`,
    );
  const me = toStartedNode(place);
  const all = place.nodes.map((node) => toStoreNode(place, node));
  return {
    ...(store.image === undefined ? {} : { image: store.image }),
    ...(store.user === undefined ? {} : { user: store.user }),
    command: nodeCommand(store.name, store.command(me, all)),
    environment: store.environment?.(me, all) ?? {},
    files: store.files?.(me, all) ?? {},
  };
}

/** Whether the node can serve requests. The default check is a read, because many clients connect lazily. */
async function isReady<C extends StoreClient>(
  store: StoreDefinition<C>,
  connection: StoreConnection<C>,
): Promise<boolean> {
  const { client, address } = connection;
  const answer = await connection.run(async () => await store.ready?.(client, address));
  if (answer !== undefined) return answer;
  if (client.read === undefined) await reach(address);
  else await connection.run(async () => await client.read?.(connection.keyOf('ready')));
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

const toStoreAddress = (
  host: string,
  port: number,
  { node, options, log, addresses }: ConnectionContext,
): StoreAddress => ({
  host,
  port,
  url: `http://${host}:${port}`,
  node,
  options: options.values,
  ...(log === undefined ? {} : { log }),
  ...(addresses === undefined ? {} : { addresses }),
});

const toStoreNode = ({ clientOf, peerOf }: LaunchContext, node: NodeId): StoreNode => ({
  name: node,
  client: clientOf(node),
  peer: peerOf(node),
});

const toStartedNode = (place: LaunchContext): StartedNode => ({
  ...toStoreNode(place, place.self),
  folder: place.directory,
  life: place.life,
  joins: place.joins,
  options: place.options.values,
});

/** Converts the `promise` and `isolation` of a store into claims about its operations. */
function storeClaims(
  { promise, isolation, locksExpire = false }: Pick<StoreDefinition, 'promise' | 'isolation' | 'locksExpire'>,
  operations: readonly string[],
  options: Options,
): readonly Claim[] {
  const models = [...new Set([resolveField(options, promise)].flat())];
  const isExpiring = (f: string): boolean => locksExpire && (f === 'acquire' || f === 'release');
  const expiring = operations.filter(isExpiring);
  const isolationLevel = resolveField(options, isolation);
  return [
    ...models.flatMap((model) => [
      plainClaim(
        model,
        operations.filter((f) => !isExpiring(f)),
      ),
      // Any fault can make a lock expire: even a slow disk or delayed packets can hold up its renewal.
      ...(expiring.length === 0 ? [] : [{ ...plainClaim(model, expiring), assumes: { noFaults: true } as const }]),
    ]),
    ...(isolationLevel === undefined ? [] : [plainClaim(isolationLevel, ['txn'])]),
  ];
}

/** Resolves a field that may be a function of the options. */
const resolveField = <M extends ClaimedModels | undefined>(
  options: Options,
  promise: M | ((options: Options) => M),
): M => (typeof promise === 'function' ? promise(options) : promise);

type OptionFields = NonNullable<StoreDefinition['options']>;

const normalizeOptions = (options: OptionFields = {}): readonly OptionDefinition[] =>
  Object.entries(options).map(([name, given]) => {
    const { value, summary, ...values }: DescribedOption =
      typeof given === 'object' ? given : { value: given, summary: '' };
    return { name, summary, fallback: value, ...values };
  });

const defaultOptions = (options?: OptionFields): Options =>
  Object.fromEntries(normalizeOptions(options).map(({ name, fallback }) => [name, fallback]));

/** Calls the store's `likelyCause`. It never throws, because a faulty hint must not prevent the report. */
export function findLikelyCause(
  store: Pick<StoreDefinition, 'name' | 'likelyCause'>,
  violation: Violation,
  options: Options,
): string | undefined {
  try {
    const cause: unknown = store.likelyCause?.(violation, options);
    if (cause instanceof Promise) cause.catch(() => {});
    if (!cause) return undefined;
    if (typeof cause === 'string') return cause;
    return `Unknown: likelyCause of the store ${store.name} must return a string or undefined, and must not be async.`;
  } catch (error) {
    return `Unknown: likelyCause of the store ${store.name} failed: ${messageOf(error)}`;
  }
}

/** Turns the failed import of a client package into installation advice. Returns null for other errors. */
function missingPackage(store: string, error: unknown): UsageError | null {
  if ((error as { readonly code?: unknown } | null)?.code !== 'ERR_MODULE_NOT_FOUND') return null;
  const name = /^Cannot find package '([^']+)'/.exec((error as Error).message)?.[1];
  if (name === undefined) return null;
  return new UsageError(`The client of ${store} needs a package that is not installed. Run: npm install ${name}`, {
    cause: error,
  });
}

/** The allowed types of each field of a definition. */
const kinds: { readonly [field in keyof Required<StoreDefinition>]: string } = {
  name: 'string',
  title: 'string',
  summary: 'string',
  ports: 'object',
  command: 'function',
  image: 'string',
  packages: 'list',
  user: 'string',
  environment: 'function',
  files: 'function',
  startWithin: 'number',
  order: 'list',
  setup: 'function',
  client: 'function',
  functions: 'list',
  locksExpire: 'boolean',
  ready: 'function',
  version: 'function',
  status: 'function',
  answeredBy: 'function',
  peek: 'function',
  clock: 'function',
  members: 'function',
  setMembers: 'function',
  options: 'object',
  transactions: 'list',
  promise: 'string or list or function',
  isolation: 'string or function',
  likelyCause: 'function',
};

const required = ['name', 'client', 'promise'] as const;

/**
 * Validates a store definition before anything starts.
 * @throws UsageError that describes the first problem found.
 */
function validateDefinition(given: object): void {
  const fields = given as { readonly [field: string]: unknown };
  const title = typeof fields['name'] === 'string' ? `the store ${fields['name']}` : 'a store';
  for (const [field, value] of Object.entries(fields)) {
    if (!Object.hasOwn(kinds, field)) throw unknownName(`field of ${title}`, field, Object.keys(kinds));
    const kind = kinds[field as keyof typeof kinds];
    if (value !== undefined && !kind.split(' or ').includes(typeName(value)))
      throw new UsageError(`The field ${field} of ${title} must be ${article(kind)}; got ${formatValue(value)}.`);
  }
  const missing = required.find((field) => fields[field] === undefined);
  if (missing !== undefined) throw new UsageError(`The field ${missing} of ${title} is missing.`);
  const { name, ports, ...store } = given as StoreDefinition;
  const options = defaultOptions(store.options);
  if (store.functions?.length === 0)
    throw new UsageError(`The field functions of ${title} must list at least one function.`);
  const unknown = store.functions?.findIndex((f) => !functionNames.includes(f)) ?? -1;
  if (unknown >= 0) throw unknownName(`function of ${title}`, String(store.functions?.[unknown]), functionNames);
  const claimed = [resolveField(options, store.promise)].flat();
  const isolation = resolveField(options, store.isolation);
  if (fields['command'] !== undefined && ports === undefined)
    throw new UsageError(`The field ports of ${title} is missing.`);
  if ((fields['members'] === undefined) !== (fields['setMembers'] === undefined))
    throw new UsageError(
      `The fields members and setMembers of ${title} must be defined together. Add the missing one.`,
    );
  if (!/^[a-z][\w-]*$/i.test(name))
    throw new UsageError(`The name of a store must be a word such as my-store; got ${formatValue(name)}.`);
  for (const [port, number] of Object.entries(ports ?? {})) {
    if (port !== 'client' && port !== 'peer') throw unknownName(`port of ${title}`, port, ['client', 'peer']);
    if (!Number.isInteger(number) || number < 1 || number > 65_535)
      throw new UsageError(
        `The ${port} port of ${title} must be a number from 1 to 65535; got ${formatValue(number)}.`,
      );
  }
  if (ports !== undefined && ports.client === undefined)
    throw new UsageError(`The ports of ${title} must include a client port: { client: 8080 }.`);
  if (claimed.length === 0) throw new UsageError(`The field promise of ${title} must list at least one model.`);
  for (const model of claimed)
    if (!anyConsistencyModels.includes(model))
      throw unknownName(`model in the field promise of ${title}`, model, anyConsistencyModels);
  if (isolation !== undefined && !anyTransactionModels.includes(isolation))
    throw unknownName(`isolation of ${title}`, isolation, anyTransactionModels);
}

function article(kind: string): string {
  if (kind === 'boolean') return 'true or false';
  return kind === 'object' ? 'an object' : `a ${kind}`;
}

/** Like `typeof`, but distinguishes lists and null from objects. */
function typeName(value: unknown): string {
  if (value === null) return 'null';
  return Array.isArray(value) ? 'list' : typeof value;
}

const formatValue = (value: unknown): string =>
  typeof value === 'function' ? 'a function' : (JSON.stringify(value) ?? String(value));
