/** Calls the hooks of the workload `commands` on one connection. */
import { formatCommand } from '../../core/command-syntax.ts';
import { findLoginDenial, ignoreErrors, messageOf } from '../../core/errors.ts';
import type { Json } from '../../core/json.ts';
import { isRaceCommand } from '../../core/race.ts';
import type { Random } from '../../core/random.ts';
import { formatUuid } from '../../core/uuid.ts';
import {
  type CommandOutput,
  type CommandSupport,
  type Dump,
  describeCommands,
  isFileCommand,
  readDump,
  runCommand,
} from '../../core/store-commands.ts';
import type { RequestBody, ResponseBody } from '../../protocol/wire.ts';
import type { CommandFields, CommandHooks } from './command-fields.ts';
import { createFileReader, withFileCommands } from './command-file.ts';
import { type CanonicalDump, InvalidDump, TooManyObjects, canonicalize } from './dumps.ts';
import { guardGenerator, guardRaceGenerator, watchOpenFiles } from './generator-calls.ts';
import { type RaceConnection, type RaceRequest, callRace, findRaceHooks } from './race-calls.ts';
import { describeRaceCommands } from './races/default-races.ts';
import type { RaceHooks } from './races/race-hooks.ts';

/** The fields of a definition that the workload uses. */
export interface CommandDefinition<C, Address> extends CommandFields<C, Address> {
  readonly invariants?: object;
  readonly idempotent?: { readonly [name: string]: number | undefined };
  readonly operations?: {
    readonly [name: string]: {
      input?(random: Random): unknown;
      call(client: C, input: never, id: string): Promise<unknown>;
    };
  };
}

/** A node's reply to a poll for its dump. */
export type NodeDump =
  | {
      readonly objects: CanonicalDump;
      readonly position?: Json;
      readonly group: string;
      readonly leads: boolean;
      readonly isSmall?: true;
    }
  | { readonly abstains: true }
  | { readonly error: string; readonly isRefused: false; readonly isInternal: true }
  | { readonly error: string; readonly isRefused: true; readonly hasAnswered: true }
  | { readonly mistake: string; readonly isTooLarge?: true };

/**
 * A node's reply to a command. Only `result` goes into the history. `lockout` is set if the command has disabled the
 * client's own login, for example by dropping its user. The run then ends with that message.
 */
export type CommandReply = { readonly result: CommandOutput; readonly inspected?: Json; readonly lockout?: string };

type ServiceCommand = { readonly type: string; readonly input: Json; readonly id: string };

/** Commands from a built-in client give way to `operations` that no invariant checks, because those would never run. */
const usesOperations = <C, Address>({ commands, operations, invariants }: CommandDefinition<C, Address>): boolean =>
  operations !== undefined && (commands === undefined || (commands.onlyIfNamed === true && invariants === undefined));

/** Whether the workload may run without being named, which excludes the commands of the built-in clients. */
export function hasOwnCommands<C, Address>(store: CommandDefinition<C, Address>): boolean {
  const hooks = findCommands(store);
  return hooks !== undefined && hooks.onlyIfNamed !== true;
}

/** Returns the definition's `commands`, or else commands that call its `operations`. Undefined if it has no `dump`. */
export function findCommands<C, Address>(store: CommandDefinition<C, Address>): CommandHooks<C, Address> | undefined {
  const { commands, operations } = store;
  if (store.dump === undefined) return undefined;
  if (operations === undefined || !usesOperations(store))
    return commands && withFileCommands(commands as CommandHooks<C, Address>);
  const format = ({ type, input }: ServiceCommand): string => `${type}(${input === null ? '' : JSON.stringify(input)})`;
  const idempotent = new Map(Object.entries(store.idempotent ?? {}));
  const isIdempotent = ({ type }: ServiceCommand): boolean => idempotent.get(type) !== undefined;
  const hooks: CommandHooks<C, Address, ServiceCommand> = {
    generator: (random) => () => {
      const type = random.pick(Object.keys(operations));
      return {
        type,
        input: (operations[type]?.input?.(random) ?? null) as Json,
        id: formatUuid(() => random.below(16)),
      };
    },
    run: async (client, { type, input, id }) => await operations[type]?.call(client, input as never, id),
    format,
    races: {
      isIdempotent,
      // The start of the id is enough to tell a repetition from another request with the same input.
      format: (command: ServiceCommand) =>
        isIdempotent(command) ? `${format(command)} with id ${command.id.slice(0, 8)}` : format(command),
    },
    ...(store.reset && { reset: async (client, address) => await store.reset?.(client, address) }),
  };
  return hooks;
}

function findRaces<C, Address>(store: CommandDefinition<C, Address>): RaceHooks<C, Address> | undefined {
  const hooks = findCommands(store);
  return hooks && findRaceHooks(hooks, async (client, address) => (await store.dump?.(client, address)) as Dump | null);
}

/** Whether the hooks have a `script` that `markBuiltIn` has not marked. */
const hasOwnScript = (hooks: { readonly script?: object } | undefined): boolean =>
  hooks?.script !== undefined && !('isBuiltIn' in hooks.script);

export function describeSupport<C, Address>(store: CommandDefinition<C, Address>): CommandSupport | undefined {
  const syntax = findCommands(store);
  const races = findRaces(store);
  return (
    syntax && {
      syntax: guardGenerator({ ...syntax, ...(races && describeRaceCommands(syntax, races)) }),
      ...(races && {
        races: {
          syntax: guardRaceGenerator(races),
          knowsIsolationLevels: races.restore !== undefined,
          usesOneNode: races.usesOneNode === true,
          unguardedGenerator: watchOpenFiles(races),
        },
      }),
      unguardedGenerator: watchOpenFiles(syntax),
      isService: usesOperations(store),
      hasPosition: store.position !== undefined,
      hasAtomicCommands: syntax.isAtomic !== undefined,
      hasOwnScript: hasOwnScript(store.commands) || hasOwnScript(races),
      hasVerify: store.verify !== undefined,
      mayDiffer: store.mayDiffer ?? {},
      readFile: createFileReader(syntax),
    }
  );
}

export interface CommandConnection<C, Address> extends RaceConnection<C, Address> {
  readonly client: C;
  /** Returns the node's replication group, which is empty if the store has only one, and whether the node leads it. */
  readonly findGroup: () => Promise<{ readonly group: string; readonly leads: boolean }>;
  /** Runs a hook whose result is shown in reports, and removes all secrets from that result. */
  readonly quote: <T>(code: () => Promise<T>) => Promise<T>;
}

/** The maximum lengths of quoted texts, in characters. They keep a huge error or reply from filling the history. */
const maxErrorLength = 4000;
const maxReplyLength = 1000;
const maxQuotedCommand = 120;

type Quoting = Pick<CommandConnection<unknown, unknown>, 'quote'>;

const cut = (text: string, maxLength: number): string =>
  text.length > maxLength ? `${text.slice(0, maxLength)}...` : text;

/** Returns an error's message, redacted and then truncated. A secret that truncation had cut in two would not be found. */
const quoteError = async ({ quote }: Quoting, error: unknown): Promise<string> =>
  cut(await quote(async () => messageOf(error)), maxErrorLength);

/** A replacer for `JSON.stringify` that throws if it meets a class instance, such as a buffer or an HTTP response. */
function requirePlain(this: Readonly<Record<string, unknown>>, key: string, converted: unknown): unknown {
  const value = this[key];
  const isInstance =
    typeof value === 'object' &&
    value !== null &&
    !Array.isArray(value) &&
    ![Object.prototype, null].includes(Object.getPrototypeOf(value) as null);
  if (isInstance) throw new TypeError('The value is not JSON');
  return converted;
}

/** Serializes a result of the hook `run` as redacted, truncated JSON. Returns undefined if the result is not plain JSON. */
async function quoteReply({ quote }: Quoting, reply: unknown): Promise<string | undefined> {
  const text = ignoreErrors(() => JSON.stringify(reply, requirePlain));
  if (typeof text !== 'string') return undefined;
  return cut(JSON.stringify(await quote(async () => JSON.parse(text) as Json)), maxReplyLength);
}

/** Answers a request of one of the `commandFunctions`. */
export async function callCommandHook<C, Address>(
  store: CommandDefinition<C, Address>,
  connection: CommandConnection<C, Address>,
  { type, value = null }: RequestBody,
): Promise<ResponseBody> {
  const { client, address } = connection;
  const hooks = findCommands(store) as CommandHooks<C, Address>;
  const reply = (result: Json): ResponseBody => ({ type: `${type}_ok`, result });
  if (type === describeCommands) return reply((await hooks.describe?.(client, address)) ?? null);
  try {
    if (type === runCommand && isRaceCommand(value)) return reply(await race(store, connection, value as RaceRequest));
    if (type === runCommand) return reply(await runAndInspect(hooks, connection, value));
    return reply(await connection.quote<Json>(() => (value === 'verify' ? verify : dump)(store, connection)));
  } catch (error) {
    const isInternal = hooks.isInternalError?.(error) === true;
    const isRefusedDump = type === readDump && value === null && connection.isRejection(error);
    if (!isInternal && !isRefusedDump) throw error;
    const text = await quoteError(connection, error);
    if (!isInternal) return reply({ error: text, isRefused: true, hasAnswered: true });
    if (type === runCommand) return reply({ result: { rejected: text, isAtomic: false, isInternal: true } });
    return reply(value === 'verify' ? { problem: text } : { error: text, isRefused: false, isInternal: true });
  }
}

async function race<C, Address>(
  store: CommandDefinition<C, Address>,
  connection: CommandConnection<C, Address>,
  request: RaceRequest,
): Promise<CommandReply> {
  const racing = {
    hooks: findRaces(store) as RaceHooks<C, Address>,
    isService: usesOperations(store),
    mayDiffer: store.mayDiffer ?? {},
    isInternalError: (error: unknown) => findCommands(store)?.isInternalError?.(error) === true,
  };
  return { result: await callRace(racing, connection, request) };
}

async function verify<C, Address>(
  store: CommandDefinition<C, Address>,
  { client, address }: CommandConnection<C, Address>,
): Promise<Json> {
  const problem: unknown = await store.verify?.(client, address);
  if (problem === undefined || problem === null || typeof problem === 'string') return { problem: problem || null };
  return { mistake: 'verify must return a string that describes the problem, or nothing' };
}

async function runAndInspect<C, Address>(
  hooks: CommandHooks<C, Address>,
  connection: CommandConnection<C, Address>,
  command: Json,
): Promise<CommandReply> {
  const result = await run(hooks, connection, command);
  const lockout = await findLockout(hooks, connection, command);
  if (lockout !== undefined) return { result, lockout };
  // The outcome of the command is known, and an ordinary error of the inspection must not replace it.
  const inspected = await hooks.inspect?.(connection.client, command).catch((error: unknown) => {
    if (hooks.isInternalError?.(error) === true) throw error;
  });
  return inspected === undefined ? { result } : { result, inspected };
}

/**
 * Matches a command that may change an account, such as `ALTER USER` or `REVOKE`, in its JSON form. The login is tested
 * only after those, because opening a new connection after every command would be slow.
 */
const accountChange =
  /(?:alter|drop|rename|replace)(?:\s|\\[nt])+(?:role|user)\b|\b(?:revoke|set password|identified|privileges)\b/i;

/**
 * Tests whether the client can still log in after a command from a user's file, such as `DROP USER`, and returns a
 * message if it cannot. Open connections keep working, so the problem would otherwise appear only after the next restart,
 * and be blamed on that restart.
 */
async function findLockout<C, Address>(
  hooks: CommandHooks<C, Address>,
  { node, open, close }: CommandConnection<C, Address>,
  command: Json,
): Promise<string | undefined> {
  if (!isFileCommand(command) || !accountChange.test(JSON.stringify(command.command))) return undefined;
  const denial = await open(node)
    .then(({ client }) => close(client))
    .then(() => undefined, findLoginDenial);
  const quoted = formatCommand(hooks, command).slice(0, maxQuotedCommand);
  return denial && `After “${quoted}”, the store rejects harness's own login: ${denial}. Remove that command.`;
}

async function run<C, Address>(
  hooks: CommandHooks<C, Address>,
  connection: CommandConnection<C, Address>,
  command: Json,
): Promise<CommandOutput> {
  const { client, address, checkResult, isRejection } = connection;
  const isNeutral = hooks.isNeutral?.(command) === true;
  try {
    const returned = await hooks.run(client, command, address);
    checkResult(returned);
    const result = isNeutral ? 'neutral' : 'accepted';
    const reply = await quoteReply(connection, returned);
    return reply === undefined ? result : { result, reply };
  } catch (error) {
    if (!isRejection(error) || hooks.isInternalError?.(error) === true) throw error;
    const isAtomic = isNeutral || hooks.isAtomic?.(command) === true;
    return { rejected: await quoteError(connection, error), isAtomic };
  }
}

async function dump<C, Address>(
  store: CommandDefinition<C, Address>,
  { client, address, findGroup }: CommandConnection<C, Address>,
): Promise<NodeDump> {
  // The position comes first, so that the dump is at least as new.
  const position = await store.position?.(client, address);
  const found = await store.dump?.(client, address);
  if (found === null) return { abstains: true };
  try {
    const objects = canonicalize(found, store.mayDiffer ?? {});
    const isSmall = found !== undefined && store.commands?.isSmallDump?.(found) === true;
    return {
      objects,
      ...(position !== undefined && { position }),
      ...(isSmall && { isSmall }),
      ...(await findGroup()),
    };
  } catch (error) {
    if (!(error instanceof InvalidDump)) throw error;
    return { mistake: `dump ${error.message}`, ...(error instanceof TooManyObjects && { isTooLarge: true }) };
  }
}
