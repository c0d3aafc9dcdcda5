/** Translates wire requests into calls of a store client's async functions, and their results into responses. */
import { isUsageError } from '../core/errors.ts';
import type { Json } from '../core/json.ts';
import { isRaceCommand } from '../core/race.ts';
import { seeded } from '../core/random.ts';
import { redact, redactDistinct, redactValue } from '../core/secrets.ts';
import { formatUuid } from '../core/uuid.ts';
import { commandFunctions } from '../core/store-commands.ts';
import { codes } from '../protocol/outcomes.ts';
import type { NodeConnection } from '../protocol/store-node.ts';
import { parseParts, parseTransactionPart, type TransactionPart } from '../protocol/transactions.ts';
import type { KeysPut, WatchRequest } from '../protocol/watches.ts';
import { type RequestBody, type ResponseBody, errorBody } from '../protocol/wire.ts';
import type { ConnectionScope } from './address-translation.ts';
import { type CommandConnection, type CommandDefinition, callCommandHook } from './commands/command-calls.ts';
import { isolated } from '../environments/client-isolation.ts';
import { rejectIfOutOfFiles } from './open-files.ts';
import { type OwnFunctions, callOwnFunction, listOwnFunctions } from './own-functions.ts';
import { pad, unpad } from './padding.ts';
import type { ExtendedStoreClient, StoreAddress, StoreClient, StoreDefinition } from './definition.ts';
import {
  httpFailure,
  countRequests,
  formatErrorChain,
  isDefiniteFailure,
  isRedirect,
  isRefused,
  rethrowRedacted,
} from './failures.ts';
import { listAddresses } from './reach.ts';
import { validateDeletion, validateResponses, validateRevision } from './watch-results.ts';

/** For each client function, a handler that calls it and converts the result into a response. */
const functions: {
  readonly [f in Exclude<keyof ExtendedStoreClient, 'close'>]: (
    client: ExtendedStoreClient,
    body: RequestBody,
    numbers: WrittenNumbers,
    keyOf: (key: string) => string,
  ) => Promise<ResponseBody>;
} = {
  read: async (client, { key }, numbers) => ({
    type: 'read_ok',
    value: numbers.restore(await client.read?.(key as string)),
  }),
  async scan(client, { value }, numbers, keyOf) {
    const keys = (value as readonly string[]).map(keyOf);
    const prefix = commonPrefix(keys);
    const listed = validateListing(await client.scan?.(prefix), prefix);
    return { type: 'scan_ok', value: keys.map((key) => numbers.restore(listed.get(key))) };
  },
  async write(client, { key, value }, numbers) {
    checkHttpStatus(await client.write?.(key as string, numbers.pad(value)));
    return { type: 'write_ok' };
  },
  async delete(client, { key }) {
    checkHttpStatus(await client.delete?.(key as string));
    return { type: 'delete_ok' };
  },
  async cas(client, { key, from, to }, numbers) {
    const swapped = validateBoolean('cas', await client.cas?.(key as string, numbers.pad(from), numbers.pad(to)));
    if (typeof from === 'number') {
      if (swapped) numbers.areComparable = true;
      // Do not report a mismatch until numeric comparison is known to work. The client may have compared the number
      // with a stored string, which is not the store's fault.
      else if (!numbers.areComparable) return errorBody(codes.abort, stringComparisonHint);
    }
    return swapped ? { type: 'cas_ok' } : errorBody(codes.preconditionFailed, 'the key has a different value');
  },
  async insert(client, { key, value }) {
    const inserted = validateBoolean('insert', await client.insert?.(key as string, value as Json));
    return inserted ? { type: 'insert_ok' } : errorBody(codes.keyAlreadyExists, 'the key exists');
  },
  async add(client, { key, value }) {
    checkHttpStatus(await client.add?.(key as string, value as Json));
    return { type: 'add_ok' };
  },
  async elements(client, { key }, numbers) {
    return { type: 'elements_ok', value: validateList('elements', await client.elements?.(key as string), numbers) };
  },
  async increment(client, { key, value }) {
    checkHttpStatus(await client.increment?.(key as string, value as number));
    return { type: 'increment_ok' };
  },
  async count(client, { key }) {
    return { type: 'count_ok', value: validateCount(await client.count?.(key as string)) };
  },
  async enqueue(client, { key, value }) {
    checkHttpStatus(await client.enqueue?.(key as string, value as Json));
    return { type: 'enqueue_ok' };
  },
  dequeue: async (client, { key }, numbers) => ({
    type: 'dequeue_ok',
    value: numbers.restore(await client.dequeue?.(key as string)),
  }),
  async drain(client, { key }, numbers) {
    return { type: 'drain_ok', value: validateList('drain', await client.drain?.(key as string), numbers) };
  },
  async send(client, { key, value }) {
    return { type: 'send_ok', value: validateOffset('send', await client.send?.(key as string, value as Json)) };
  },
  async poll(client, { key, value = 0 }, numbers) {
    const messages = validateList('poll', await client.poll?.(key as string, value as number), numbers);
    return { type: 'poll_ok', value: messages.map((message) => validateMessage(message, numbers)) };
  },
  async acquire(client, { key, value }) {
    return { type: 'acquire_ok', value: validateLock(await client.acquire?.(key as string, value as string)) };
  },
  async release(client, { key, value }) {
    return { type: 'release_ok', value: isReleased(await client.release?.(key as string, value as string)) };
  },
  async txn(client, { txn }, numbers, keyOf) {
    return { type: 'txn_ok', txn: await transact(client, parseParts(txn, parseTransactionPart) ?? [], numbers, keyOf) };
  },
  putKeys: async (client, { key, value }) => ({
    type: 'putKeys_ok',
    value: validateRevision('putKeys', await client.putKeys?.(key as string, value as KeysPut)),
  }),
  deleteKey: async (client, { key, value }) => ({
    type: 'deleteKey_ok',
    value: validateDeletion(await client.deleteKey?.(key as string, value as string)),
  }),
  readRevision: async (client, { key }) => ({
    type: 'readRevision_ok',
    value: validateRevision('readRevision', await client.readRevision?.(key as string)),
  }),
  async compactAt(client, { key, value }) {
    checkHttpStatus(await client.compactAt?.(key as string, value as number));
    return { type: 'compactAt_ok' };
  },
  watchKeys: async (client, { key, value }) => ({
    type: 'watchKeys_ok',
    value: validateResponses(await client.watchKeys?.(key as string, value as WatchRequest)),
  }),
  async submit(client, { value }, _numbers, keyOf) {
    checkHttpStatus(await client.submit?.(keyOf(`job${value as number}`)));
    return { type: 'submit_ok' };
  },
  listDone: async (client, _body, _numbers, keyOf) => ({
    type: 'listDone_ok',
    result: validateJobs(await client.listDone?.(), keyOf('job')),
  }),
};

/**
 * Validates the result of `listDone`, and returns the number of each job in it. A job of this run is `prefix` followed
 * by its number, and all other strings are ignored.
 */
function validateJobs(result: unknown, prefix: string): readonly number[] {
  if (!Array.isArray(result) || result.some((job) => typeof job !== 'string'))
    throw new TypeError(`listDone must return a list of the strings that submit received; got ${formatValue(result)}`);
  return (result as readonly string[]).flatMap(
    (job) => (job.startsWith(prefix) && Number(job.slice(prefix.length))) || [],
  );
}

/**
 * Returns a client whose function `f` passes a UUID as an extra last argument. The UUID is derived from `name`, so
 * repeated calls with the same `name` get the same UUID.
 */
function withId(client: ExtendedStoreClient, f: string, name: string): ExtendedStoreClient {
  const random = seeded(name);
  const id = formatUuid(() => random.below(16));
  const call = client[f as keyof ExtendedStoreClient] as (...args: readonly unknown[]) => unknown;
  return { [f]: (...args: readonly unknown[]) => call.call(client, ...args, id) };
}

const stringComparisonHint =
  'cas returned false, and the store has not returned any value as a number yet. If it stores strings, compare with String(from).';

export function checkHttpStatus(result: unknown): void {
  const failure = httpFailure(result);
  if (failure !== null) throw new Error(failure);
}

function validateBoolean(f: string, result: unknown): boolean {
  if (typeof result === 'boolean') return result;
  throw new TypeError(`${f} must return true or false; got ${JSON.stringify(result) ?? String(result)}`);
}

/** Validates a list result. Null or undefined, for a missing key, becomes an empty list. */
function validateList(f: string, result: unknown, numbers: WrittenNumbers): readonly Json[] {
  if (result === null || result === undefined) return [];
  if (Array.isArray(result)) return (result as readonly Json[]).map((item) => numbers.restore(item));
  throw new TypeError(`${f} must return a list; got ${JSON.stringify(result)}`);
}

/**
 * Validates a counter result. Many stores return numbers as strings, and null for a counter that was never incremented.
 */
function validateCount(result: unknown): number {
  const count = result === null || result === undefined ? 0 : Number(result);
  if (result !== '' && typeof result !== 'boolean' && Number.isSafeInteger(count)) return count;
  throw new TypeError(`count must return an integer; got ${JSON.stringify(result) ?? String(result)}`);
}

function commonPrefix([first = '', ...others]: readonly string[]): string {
  let prefix = first;
  for (const key of others) while (!key.startsWith(prefix)) prefix = prefix.slice(0, -1);
  return prefix;
}

/** Validates a scan's result. Keys in another form would all look missing, which the checker would blame on the store. */
function validateListing(result: unknown, prefix: string): ReadonlyMap<string, Json> {
  const isEntry = (entry: unknown): boolean =>
    Array.isArray(entry) && entry.length === 2 && typeof entry[0] === 'string' && entry[0].startsWith(prefix);
  if (Array.isArray(result) && result.every(isEntry)) return new Map(result as readonly [string, Json][]);
  throw new TypeError(
    `scan must return [key, value] pairs whose keys start with the prefix; got ${formatValue(result)}`,
  );
}

/** Validates an offset. Many libraries return offsets as strings or bigints. */
function validateOffset(f: string, result: unknown): number {
  const text = typeof result === 'string' || typeof result === 'bigint' ? `${result}` : formatValue(result);
  if (/^\d+$/.test(text) && Number.isSafeInteger(Number(text))) return Number(text);
  throw new TypeError(`${f} must return a nonnegative integer of at most 53 bits as an offset; got ${text}`);
}

function validateMessage(message: Json, numbers: WrittenNumbers): Json {
  if (!Array.isArray(message) || message.length !== 2)
    throw new TypeError(`poll must return a list of [offset, value] pairs; got the element ${formatValue(message)}`);
  return [validateOffset('poll', message[0]), numbers.restore(message[1] as Json)];
}

function validateLock(result: unknown): boolean | number {
  if (typeof result === 'boolean' || Number.isSafeInteger(result)) return result as boolean | number;
  const found = typeof result === 'bigint' ? `${result}n` : (JSON.stringify(result) ?? String(result));
  throw new TypeError(`acquire must return true, false or an integer fencing token; got ${found}`);
}

/** Validates the result of `release`. Many stores return 0 on failure, which must not count as success. */
function isReleased(result: unknown): boolean {
  checkHttpStatus(result);
  if (result === 0) throw new TypeError('release must return false if it was refused; got 0');
  return result !== false;
}

export const functionNames: readonly string[] = Object.keys(functions);

/** Returns the names of the functions that the client implements. */
export const listFunctions = (client: StoreClient): readonly string[] =>
  functionNames.filter((name) => typeof client[name as keyof StoreClient] === 'function');

export class StoreConnection<C extends StoreClient = StoreClient> implements NodeConnection {
  readonly client: C;
  readonly address: StoreAddress;
  /**
   * Restores numbers that the store returns as strings. Shared by all connections to a store, since one connection may
   * read a value that another wrote.
   */
  readonly numbers: WrittenNumbers;
  readonly #prefix: string;
  readonly #pendingRejects = new Set<(error: unknown) => void>();
  readonly #scope: ConnectionScope;
  /** The operations, invariants and commands that the definition has besides the client's functions. */
  own: OwnFunctions<C> & Partial<Pick<StoreDefinition<C>, 'status' | 'client'>> & CommandDefinition<C, StoreAddress> =
    {};
  #isLost = false;
  #isClosed = false;

  private constructor(
    client: C,
    address: StoreAddress,
    prefix: string,
    numbers: WrittenNumbers,
    scope: ConnectionScope,
  ) {
    this.#scope = scope;
    this.client = client;
    this.address = address;
    this.#prefix = prefix;
    this.numbers = numbers;
  }

  /** Creates the client. `prefix` is prepended to every key, since the cluster may contain keys from earlier runs. */
  static async open<C extends StoreClient>(
    make: (address: StoreAddress) => C | Promise<C>,
    address: StoreAddress,
    prefix: string,
    numbers: WrittenNumbers,
    scope: ConnectionScope = (run) => run(),
  ): Promise<StoreConnection<C>> {
    let connection: StoreConnection<C> | null = null;
    const client = await new Promise<C>((resolve, reject) => {
      const owner = (error: unknown): void => (connection === null ? reject(error) : connection.#lose(error));
      isolated(owner, () => scope(async () => await make(address))).then(resolve, reject);
    }).catch((error: unknown) => {
      rejectIfOutOfFiles(error);
      return rethrowRedacted(error);
    });
    return (connection = new StoreConnection(client, address, prefix, numbers, scope));
  }

  get isLost(): boolean {
    return this.#isLost;
  }

  async request(body: RequestBody): Promise<ResponseBody> {
    const call = this.#prepare(body);
    if (call === null) return errorBody(codes.notSupported, `the client has no function ${body.type}`);
    for (const written of [body['value'], body['to']]) this.numbers.noteWrite(written);
    const requests = { count: 0 };
    try {
      // A race during a fault uses its own connections. It must continue if this connection breaks, to report its
      // replies.
      const outlives = isRaceCommand(body['value']) && body['value'].stage === 'fault';
      return await (outlives ? this.#runDetached(call) : this.run(() => countRequests(requests, call)));
    } catch (error) {
      rejectIfOutOfFiles(error);
      if (isRedirect(error))
        return {
          ...errorBody(codes.temporarilyUnavailable, formatErrorChain(error)),
          redirect: this.#findNode(error.redirectTo),
        };
      if (isDefiniteFailure(error, requests)) return errorBody(codes.abort, formatErrorChain(error));
      throw new Error(formatErrorChain(error), { cause: error });
    }
  }

  #prepare(body: RequestBody): (() => Promise<ResponseBody>) | null {
    const { type, key, id } = body;
    if (listOwnFunctions(this.own).includes(type)) return () => callOwnFunction(this.own, this.client, body);
    if (commandFunctions.includes(type) && this.own.dump !== undefined)
      return () => callCommandHook(this.own, this.#forCommands(), body);
    if (!listFunctions(this.client).includes(type)) return null;
    const keyOf = (name: string): string => this.keyOf(name);
    const client = typeof id === 'string' ? withId(this.client, type, keyOf(id)) : this.client;
    return () =>
      functions[type as keyof typeof functions](client, { ...body, key: keyOf(key as string) }, this.numbers, keyOf);
  }

  #forCommands(): CommandConnection<C, StoreAddress> {
    const { client, address } = this;
    return {
      client,
      address,
      findGroup: async () => {
        const roles = [(await this.own.status?.(client, address)) ?? []].flat();
        const groups = roles.flatMap(({ group }) => (group === undefined ? [] : String(group)));
        return { group: groups.toSorted().join(', '), leads: roles.some(({ leader }) => leader) };
      },
      node: address.node,
      claims: address.claims ?? [],
      open: async (node) => {
        const other = node === address.node ? address : listAddresses(address).find((one) => one.node === node)!;
        return { client: (await this.own.client?.(other)) as C, address: other };
      },
      close: async (other) => await other.close?.(),
      isRedirect,
      quote: (code) => this.quote(code),
      checkResult: checkHttpStatus,
      isRejection: (error) => isRefused(error) && !isRedirect(error),
    };
  }

  /**
   * Runs code from the store definition. Also rejects if the client raises an uncaught error in the meantime. Every
   * result and error of a store or its client passes through here, and has its secrets redacted.
   */
  async run<T>(code: () => Promise<T>, redactText: typeof redact = redactDistinct): Promise<T> {
    const result = await new Promise<T>((resolve, reject) => {
      this.#pendingRejects.add(reject);
      isolated(
        (error) => this.#lose(error),
        () => this.#scope(code),
      )
        .then(resolve, reject)
        .finally(() => this.#pendingRejects.delete(reject));
    }).catch(rethrowRedacted);
    return redactValue(result, redactText);
  }

  /** Like `run`, but ignores the uncaught errors of all clients. */
  async #runDetached<T>(code: () => Promise<T>): Promise<T> {
    const running = isolated(
      () => {},
      () => this.#scope(code),
    );
    return redactValue(await running.catch(rethrowRedacted), redactDistinct);
  }

  /**
   * Like `run`, but also redacts short secrets, such as the password `admin`. Use it for a result that is only displayed,
   * or compared with other results of `quote`.
   */
  quote<T>(code: () => Promise<T>): Promise<T> {
    return this.run(code, redact);
  }

  /** Like `run`, but errors include `name`, the hook of the store definition that failed. */
  async runHook<T>(name: string, code: () => Promise<T>): Promise<T> {
    return await this.run(code).catch((error: unknown) => {
      if (isUsageError(error)) throw error;
      throw new Error(`the ${name} function failed: ${formatErrorChain(error)}`, { cause: error });
    });
  }

  keyOf(key: string): string {
    return `${this.#prefix}${key}`;
  }

  close(): void {
    // Each request that was pending on a failed connection closes it.
    if (this.#isClosed) return;
    this.#isClosed = true;
    void this.run(async () => await this.client.close?.()).catch(() => null);
  }

  /** Returns the name of the node with this name or address, or null if there is none. */
  #findNode(to: string | null): string | null {
    const wanted = String(to).replace(/^\w+:\/\/([^/]*).*/s, '$1');
    const alias = this.address.addresses?.[wanted];
    const found = this.address.nodes?.find(
      ({ name, service, client, peer, host, port }) =>
        [service, name, client, peer, `${host}:${port}`].includes(wanted) ||
        (alias?.host === host && alias.port === port),
    );
    return found?.name ?? null;
  }

  #lose(error: unknown): void {
    this.#isLost = true;
    // Wrap the error, so that it cannot count as a definite failure of an unrelated operation in progress.
    for (const reject of this.#pendingRejects) reject(new Error(formatErrorChain(error), { cause: error }));
  }
}

/** Passes a transaction to the client and validates the result. `keyOf` maps a key to its name in the store. */
async function transact(
  client: StoreClient,
  parts: readonly TransactionPart[],
  numbers: WrittenNumbers,
  keyOf: (key: string) => string,
): Promise<readonly Json[]> {
  for (const [, , value] of parts) numbers.noteWrite(value);
  const prefixed = parts.map(([f, key, value]) => [f, keyOf(key), value] as TransactionPart);
  const usesLists = parts.some(([f]) => f === 'append');
  const done: unknown = await client.txn?.(prefixed);
  const isAnswered = (part: TransactionPart, index: number): boolean =>
    isValidResult((done as readonly unknown[])[index], part, usesLists);
  if (!Array.isArray(done) || done.length !== parts.length || !prefixed.every(isAnswered))
    throw new TypeError(
      `txn must return its parts, with ${usesLists ? 'a list' : 'the value'} for each read; got ${formatValue(done)}`,
    );
  return parts.map(([f, key, value], index) => {
    if (f !== 'read') return [f, key, value];
    const found = (done as readonly (readonly Json[])[])[index]?.[2] ?? null;
    return [f, key, Array.isArray(found) ? found.map((one: Json) => numbers.restore(one)) : numbers.restore(found)];
  });
}

/** Whether `done` is a valid result for the part. A read of a missing key may return null or undefined. */
function isValidResult(done: unknown, [f, key]: TransactionPart, usesLists: boolean): boolean {
  if (!Array.isArray(done) || done[0] !== f || done[1] !== key) return false;
  return f !== 'read' || !usesLists || done[2] === null || done[2] === undefined || Array.isArray(done[2]);
}

const maxShownLength = 300;

function formatValue(value: unknown): string {
  const text = JSON.stringify(value) ?? String(value);
  return text.length > maxShownLength ? `${text.slice(0, maxShownLength)}...` : text;
}

/**
 * Restores numbers that a store returns as strings. Many stores keep only strings, and returning "5" for a written 5
 * would look like a lost write. A numeric string is converted to a number unless some client wrote it as a string.
 */
export class WrittenNumbers {
  /** The numeric strings that clients wrote as strings. */
  readonly #texts = new Set<string>();
  /** Whether numeric comparison is known to work: the store returned a number, or a cas from a number succeeded. */
  areComparable: boolean = false;
  readonly #valueBytes: number;
  readonly #sizeOf: (value: number) => number;

  constructor(valueBytes = 0, largeValueBytes: number = valueBytes) {
    this.#valueBytes = valueBytes;
    this.#sizeOf = (value) => (value % 3 === 0 ? largeValueBytes : valueBytes);
  }

  /** Returns the value to store for a register's value. */
  pad(value: Json = null): Json {
    return this.#valueBytes > 0 && typeof value === 'number' && value > 0 ? pad(value, this.#sizeOf(value)) : value;
  }

  /** Remembers a value that is about to be written if it is a numeric string, so that `restore` leaves it a string. */
  noteWrite(value: Json | undefined): void {
    if (typeof value === 'string' && isNumber(value)) this.#texts.add(value);
  }

  /** Converts a value that the client returned to the type with which it was written. */
  restore(returned: Json | bigint | undefined): Json {
    // JSON would turn NaN into null, which looks like a lost write.
    if (Number.isNaN(returned) && this.#valueBytes > 0) throw new TypeError('read returned NaN for a padded value');
    if (typeof returned === 'number' && this.#valueBytes === 0) this.areComparable = true;
    if (typeof returned === 'bigint') return this.restore(String(returned));
    if (typeof returned !== 'string') return returned ?? null;
    const text = this.#valueBytes === 0 ? returned : unpad(returned, this.#sizeOf);
    return isNumber(text) && !this.#texts.has(text) ? Number(text) : text;
  }
}

const isNumber = (text: string): boolean => text.trim() !== '' && Number.isFinite(Number(text));
