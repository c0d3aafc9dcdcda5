/** Checks a store definition, which may come from JavaScript without types. */
import { UsageError } from '../core/errors.ts';
import { unknownName } from '../core/suggest.ts';
import type { StoreDefinition, StoreRole } from './definition.ts';
import { readInvariant } from '../core/service-functions.ts';
import { reservedRoles } from './assign-nodes.ts';
import {
  claimedIsolation,
  claimedModels,
  claimedSurvival,
  defaultOptions,
  normalizeOptions,
  validateExplored,
} from './options.ts';
import { checkNodeCount } from './roles.ts';
import { hasOwnCommands } from './commands/command-calls.ts';
import { functionNames } from './store-connection.ts';

/** The allowed types of each field of a definition. */
const kinds: { readonly [field in keyof Required<StoreDefinition>]: string } = {
  name: 'string',
  title: 'string',
  summary: 'string',
  ports: 'object',
  usualPorts: 'list',
  usualClaims: 'list',
  command: 'function',
  roles: 'object',
  nodeCount: 'number',
  failoverWithin: 'number',
  compose: 'string|list',
  services: 'list',
  skipServices: 'list',
  image: 'string',
  build: 'string',
  data: 'list',
  packages: 'list',
  user: 'string',
  environment: 'function',
  files: 'function',
  upgradeFrom: 'object',
  startWithin: 'number',
  order: 'list',
  load: 'function',
  setup: 'function',
  teardown: 'function',
  afterRestart: 'function',
  client: 'function',
  functions: 'list',
  idempotent: 'object',
  operations: 'object',
  invariants: 'object',
  commands: 'object',
  dump: 'function',
  verify: 'function',
  position: 'function',
  reset: 'function',
  clientMayReach: 'list',
  worksWithout: 'list',
  mayDiffer: 'object',
  stateless: 'boolean',
  locksExpire: 'boolean',
  ready: 'function',
  version: 'function',
  remarks: 'function',
  status: 'function',
  answeredBy: 'function',
  peek: 'function',
  clock: 'function',
  members: 'function',
  setMembers: 'function',
  startBeforeAdd: 'boolean',
  admin: 'object',
  options: 'object',
  transactions: 'list',
  claim: 'string|list|function',
  isolation: 'string|function',
  survives: 'string|function',
  mayNeedRepair: 'boolean',
  intendedExits: 'list',
  converges: 'boolean',
  convergesWithin: 'number',
  anyMajorityServes: 'boolean',
  settings: 'function',
  likelyCause: 'function',
  vocabulary: 'object',
};

const wordKinds = { leader: 'string', follower: 'string', term: 'string' };

const oldVersionKinds = { command: kinds.command, environment: kinds.environment, image: kinds.image };

const roleKinds: { readonly [field in keyof Required<StoreRole>]: string } = {
  count: 'number',
  serves: 'boolean',
  afterSetup: 'boolean',
  ports: kinds.ports,
  command: kinds.command,
  environment: kinds.environment,
  files: kinds.files,
  image: kinds.image,
  build: kinds.build,
  data: kinds.data,
  services: kinds.services,
  user: kinds.user,
};

const word = /^[a-z][\w-]*$/i;
const maxNodes = 99;
const maxFailoverSeconds = 600;

const required = ['name', 'client'] as const;

/**
 * Validates a store definition before anything starts.
 * @throws UsageError that describes the first problem found.
 */
export function validateDefinition(given: object): void {
  const fields = given as { readonly [field: string]: unknown };
  const title = typeof fields['name'] === 'string' ? `the store ${fields['name']}` : 'a store';
  validateFields(fields, kinds, title);
  const missing = required.find((field) => fields[field] === undefined);
  if (missing !== undefined) throw new UsageError(`The field ${missing} of ${title} is missing.`);
  const { name, ports, ...store } = given as StoreDefinition;
  const options = defaultOptions(store.options);
  for (const { name: option, secret, fallback, choices } of normalizeOptions(store.options))
    if (secret === true && (typeof fallback !== 'string' || choices !== undefined))
      throw new UsageError(`The secret option ${option} of ${title} must have a string as its value, and no choices.`);
  validateFields({ ...store.vocabulary }, wordKinds, `the vocabulary of ${title}`);
  validateFields({ ...store.upgradeFrom }, oldVersionKinds, `upgradeFrom of ${title}`);
  if (store.functions?.length === 0)
    throw new UsageError(`The field functions of ${title} must list at least one function.`);
  const unknown = store.functions?.findIndex((f) => !functionNames.includes(f)) ?? -1;
  if (unknown >= 0) throw unknownName(`function of ${title}`, String(store.functions?.[unknown]), functionNames);
  validateOwnFunctions(store, title);
  validateCommands(store, title);
  validateIdempotence(store, title);
  // Commands that a definition only inherits from a built-in client do not replace its claim.
  const ownDump = hasOwnCommands(store) ? fields['dump'] : undefined;
  if ((store.claim ?? store.invariants ?? ownDump) === undefined)
    throw new UsageError(
      `The field claim of ${title} is missing. ${store.usualClaims === undefined ? "Name the consistency model that the store guarantees, as in claim: 'linearizable'." : `The usual claims are ${store.usualClaims.join(', ')}.`}`,
    );
  const claimed = claimedModels(store, options, title);
  claimedIsolation(store, options, title);
  claimedSurvival({ name, ...store }, options);
  validateExplored({ name, ...store }, title);
  if (fields['command'] !== undefined && ports === undefined && store.roles === undefined)
    throw new UsageError(`The field ports of ${title} is missing.`);
  for (const [declaration, hook] of [
    ['converges', 'peek'],
    ['anyMajorityServes', 'status'],
  ] as const)
    if (fields[declaration] === true && fields[hook] === undefined)
      throw new UsageError(
        `The field ${declaration} of ${title} cannot be checked without ${hook}. Add ${hook}, or remove the field.`,
      );
  if ((fields['members'] === undefined) !== (fields['setMembers'] === undefined))
    throw new UsageError(
      `The fields members and setMembers of ${title} must be defined together. Add the missing one.`,
    );
  if (fields['startBeforeAdd'] === true && fields['setMembers'] === undefined)
    throw new UsageError(
      `The field startBeforeAdd of ${title} has no effect without members and setMembers. Add them, or remove the field.`,
    );
  if (!word.test(name))
    throw new UsageError(`The name of a store must be a word such as my-store; got ${formatValue(name)}.`);
  validatePorts(ports, title);
  validateAdmin(store.admin ?? {}, title);
  validateOrigin(store, store.compose !== undefined, title);
  validateCount(store.nodeCount, `nodeCount of ${title}`);
  if (store.roles !== undefined) validateRoles(given as StoreDefinition, title);
  validateSeconds(store.failoverWithin, maxFailoverSeconds, `failoverWithin of ${title}`);
  validateSeconds(store.convergesWithin, maxConvergenceSeconds, `convergesWithin of ${title}`);
  if (claimed.length === 0 && (store.invariants ?? ownDump) === undefined)
    throw new UsageError(`The field claim of ${title} must list at least one model.`);
}

function validateFields(fields: object, allowed: { readonly [field: string]: string }, title: string): void {
  for (const [field, value] of Object.entries(fields)) {
    if (!Object.hasOwn(allowed, field)) throw unknownName(`field of ${title}`, field, Object.keys(allowed));
    const kind = allowed[field] as string;
    if (value !== undefined && !kind.split('|').includes(typeName(value)))
      throw new UsageError(`The field ${field} of ${title} must be ${article(kind)}; got ${formatValue(value)}.`);
  }
}

/** The fields that would contradict a Compose file. */
const describedByCompose = [
  'command',
  'environment',
  'files',
  'image',
  'build',
  'data',
  'user',
  'packages',
  'order',
  'nodeCount',
  'count',
  'members',
];

/** Validates the fields that say where the nodes of a store or role come from. */
function validateOrigin(owner: StoreRole, hasCompose: boolean, title: string): void {
  const fields = owner as { readonly [field: string]: unknown };
  const stray = (hasCompose ? describedByCompose : ['services', 'skipServices']).find(
    (field) => fields[field] !== undefined,
  );
  if (stray !== undefined)
    throw new UsageError(
      `The field ${stray} of ${title} ${hasCompose ? 'cannot be combined with' : 'needs'} a Compose file. Remove it.`,
    );
  if (owner.image !== undefined && owner.build !== undefined)
    throw new UsageError(`The fields image and build of ${title} exclude each other. Remove one of them.`);
  for (const field of ['compose', 'services', 'skipServices', 'data', 'intendedExits'])
    for (const entry of [fields[field] ?? []].flat())
      if (typeof entry !== 'string' || !(field === 'data' ? /^\/[^/]/ : /./).test(entry))
        throw new UsageError(
          `The field ${field} of ${title} must list ${field === 'data' ? 'absolute paths of folders' : field === 'intendedExits' ? 'non-empty strings' : 'names'}; got ${formatValue(entry)}.`,
        );
}

function validatePorts(ports: StoreDefinition['ports'], title: string): void {
  for (const [port, number] of Object.entries(ports ?? {})) {
    if (port !== 'client' && port !== 'peer') throw unknownName(`port of ${title}`, port, ['client', 'peer']);
    if (!Number.isInteger(number) || number < 1 || number > 65_535)
      throw new UsageError(
        `The ${port} port of ${title} must be a number from 1 to 65535; got ${formatValue(number)}.`,
      );
  }
  if (ports !== undefined && ports.client === undefined)
    throw new UsageError(`The ports of ${title} must include a client port: { client: 8080 }.`);
}

function validateAdmin(admin: object, title: string): void {
  for (const [name, task] of Object.entries(admin)) {
    if (!word.test(name))
      throw new UsageError(`The name of an admin function must be a word such as snapshot; got ${formatValue(name)}.`);
    if (typeof task !== 'function')
      throw new UsageError(`The field admin.${name} of ${title} must be a function; got ${formatValue(task)}.`);
  }
}

type OwnFields = Pick<
  StoreDefinition,
  'operations' | 'invariants' | 'idempotent' | 'commands' | 'dump' | 'reset' | 'mayDiffer'
>;

/**
 * The names that a user's operation must not have, because they already have a meaning in a history. The names in
 * `functionNames` are reserved too.
 */
const reservedNames = ['append', 'broadcast', 'echo', 'commit_offsets', 'list_committed_offsets', readInvariant];

function validateOwnFunctions({ operations, invariants, dump }: OwnFields, store: string): void {
  if (operations === undefined && invariants === undefined) return;
  const kindsOf = [
    ['operation', operations, { input: 'function', call: 'function' }, ['call']],
    ['invariant', invariants, { atomic: 'boolean', read: 'function', check: 'function' }, ['read', 'check']],
  ] as const;
  for (const [noun, all = {}, allowed, needed] of kindsOf) {
    if (noun === 'invariant' && invariants === undefined && dump !== undefined) continue;
    if (Object.keys(all).length === 0)
      throw new UsageError(`The field ${noun}s of ${store} must define at least one ${noun}.`);
    for (const [name, fields] of Object.entries<object>(all)) {
      const title = `the ${noun} "${name}" of ${store}`;
      if (typeName(fields) !== 'object' || needed.some((field) => !(field in fields)))
        throw new UsageError(`Define ${title} as an object with ${needed.join(' and ')}.`);
      validateFields(fields, allowed, title);
    }
  }
  for (const name of Object.keys(operations ?? {})) {
    if (!word.test(name))
      throw new UsageError(`The name of an operation must be a word such as transfer; got ${formatValue(name)}.`);
    if (functionNames.includes(name) || reservedNames.includes(name))
      throw new UsageError(`Rename the operation ${name} of ${store}, because harness has a function of that name.`);
  }
}

const commandKinds: { readonly [field in keyof Required<NonNullable<StoreDefinition['commands']>>]: string } = {
  describe: 'function',
  generator: 'function',
  run: 'function',
  isAtomic: 'function',
  kindOf: 'function',
  kinds: 'function',
  format: 'function',
  simplify: 'function',
  parts: 'function',
  isNeutral: 'function',
  dumpsAround: 'function',
  isInternalError: 'function',
  inspect: 'function',
  reset: 'function',
  normalizeReply: 'function',
  races: 'object',
  parse: 'function',
  fileSuffix: 'string',
  script: 'function',
  mayBeSlow: 'boolean|function',
  isSmallDump: 'function',
  scriptJudges: 'boolean',
  notation: 'string',
  onlyIfNamed: 'boolean',
};

function validateCommands({ commands, operations, dump, reset, mayDiffer = {} }: OwnFields, store: string): void {
  if (reset !== undefined && operations === undefined)
    throw new UsageError(`The field reset of ${store} needs operations. For a store, move it into commands.`);
  const unexplained = Object.entries(mayDiffer).find(([, reason]) => typeof reason !== 'string' || reason === '');
  if (unexplained !== undefined)
    throw new UsageError(`The field mayDiffer of ${store} must give the reason why ${unexplained[0]} may differ.`);
  if (commands === undefined) return;
  validateFields(commands, commandKinds, `the commands of ${store}`);
  if ((['generator', 'run'] as const).some((hook) => !(hook in commands)))
    throw new UsageError(`Define the commands of ${store} as an object with generator and run.`);
  if (dump === undefined) throw new UsageError(`The commands of ${store} cannot be checked without dump. Add it.`);
}

function validateIdempotence({ idempotent = {}, operations = {} }: OwnFields, store: string): void {
  const known = [...Object.keys(operations), 'write', 'cas', 'insert', 'add', 'increment', 'enqueue', 'submit'];
  for (const [name, time] of Object.entries(idempotent)) {
    if (!known.includes(name)) throw unknownName(`idempotent function of ${store}`, name, known);
    if (typeof time !== 'number' || !(time >= 1))
      throw new UsageError(
        `The field idempotent.${name} of ${store} must be the seconds for which an id is remembered, at least 1, or Infinity; got ${formatValue(time)}.`,
      );
  }
}

function validateCount(count: number | undefined, field: string): void {
  if (count !== undefined && !(Number.isInteger(count) && count >= 1 && count <= maxNodes))
    throw new UsageError(`The field ${field} must be an integer from 1 to ${maxNodes}; got ${count}.`);
}

function validateRoles(store: StoreDefinition, storeTitle: string): void {
  const roles = Object.entries(store.roles ?? {});
  for (const [index, [name, role]] of roles.entries()) {
    const title = `the role ${name} of ${storeTitle}`;
    if (!word.test(name))
      throw new UsageError(`The name of a role must be a word such as router; got ${formatValue(name)}.`);
    if (reservedRoles.test(name)) throw new UsageError(`Rename ${title}: kill:${name} already has another meaning.`);
    if (typeName(role) !== 'object')
      throw new UsageError(`Define ${title} as an object such as { count: 3 }; got ${formatValue(role)}.`);
    validateFields(role, roleKinds, title);
    validatePorts(role.ports, title);
    validateCount(role.count, `count of ${title}`);
    validateOrigin(role, store.compose !== undefined, title);
    if (store.compose !== undefined && (role.services ?? []).length === 0)
      throw new UsageError(`List the Compose services of ${title}, as in services: ['${name}*'].`);
    if (store.compose === undefined && role.count === undefined && index < roles.length - 1)
      throw new UsageError(`The field count of ${title} is missing. Only the last role may omit it.`);
    if ((role.command !== undefined || store.command !== undefined) && (role.ports ?? store.ports) === undefined)
      throw new UsageError(`The field ports of ${title} is missing.`);
  }
  if (store.services !== undefined)
    throw new UsageError(`The roles of ${storeTitle} already list its nodes. Remove the field services.`);
  if (roles.every(([, { serves }]) => serves === false))
    throw new UsageError(`At least one role of ${storeTitle} must serve clients.`);
  if (roles.every(([, { afterSetup }]) => afterSetup === true))
    throw new UsageError(`At least one role of ${storeTitle} must be ready before setup. Remove its afterSetup.`);
  if (store.nodeCount !== undefined) checkNodeCount(store, store.nodeCount);
}

function article(kind: string): string {
  if (kind === 'boolean') return 'true or false';
  return kind === 'object' ? 'an object' : `a ${kind.replaceAll('|', ' or ')}`;
}

/** Like `typeof`, but distinguishes lists and null from objects. */
function typeName(value: unknown): string {
  if (value === null) return 'null';
  return Array.isArray(value) ? 'list' : typeof value;
}

const formatValue = (value: unknown): string =>
  typeof value === 'function' ? 'a function' : (JSON.stringify(value) ?? String(value));

const maxConvergenceSeconds = 36_000;

function validateSeconds(value: number | undefined, max: number, field: string): void {
  if (value !== undefined && !(value > 0 && value <= max))
    throw new UsageError(`The field ${field} must be in seconds, above 0 and at most ${max}; got ${value}.`);
}
