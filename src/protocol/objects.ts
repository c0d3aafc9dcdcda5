/**
 * Sets, counters, queues and locks, each stored as the value of a single key. An object function is one atomic change:
 * it maps the current value to the next value and a result.
 */
import type { NodeId } from '../core/ids.ts';
import type { Json } from '../core/json.ts';
import { nanoseconds, type Now } from '../core/time.ts';
import type { Claim } from './claim.ts';
import type { Call, ClientContext, ClientEffects, ClientInput, ClientMachine } from './client.ts';
import type { Outcome } from './outcomes.ts';
import type { System } from './system.ts';

export interface Change {
  /** The value to store. Absent if the function changes nothing in this state. */
  readonly next?: Json;
  readonly result: Json;
}

/** `current` is null if the key does not exist. */
type ObjectFunction = (current: Json, input: Json) => Change;

const asList = (current: Json): readonly Json[] => (current as readonly Json[] | null) ?? [];

const append: ObjectFunction = (current, value) => ({ next: [...asList(current), value], result: value });

/** The value of a lock. */
interface Lock {
  /** Null while the lock is free. */
  readonly owner: Json;
  /** The last fencing token. */
  readonly token: number;
}

const asLock = (current: Json): Lock => (current as unknown as Lock | null) ?? { owner: null, token: 0 };

const objects: { readonly [f: string]: ObjectFunction } = {
  add: append,
  elements: (current) => ({ result: asList(current) }),
  // An increment has no result, because a number could be mistaken for the new count.
  increment: (current, by) => ({ next: Number(current) + Number(by), result: null }),
  count: (current) => ({ result: Number(current) }),
  enqueue: append,
  dequeue(current) {
    const [first, ...rest] = asList(current);
    return first === undefined ? { result: null } : { next: rest, result: first };
  },
  drain: (current) => (asList(current).length === 0 ? { result: [] } : { next: [], result: asList(current) }),
  /** Returns a fencing token, or false if the lock is held. */
  acquire(current, owner) {
    const lock = asLock(current);
    const token = lock.token + 1;
    return lock.owner === null ? { next: { owner, token }, result: token } : { result: false };
  },
  release(current, owner) {
    const { owner: holder, token } = asLock(current);
    return holder === owner ? { next: { owner: null, token }, result: true } : { result: false };
  },
};

/** The object functions that never write. */
const readOnlyFunctions: readonly string[] = ['elements', 'count'];

/** The functions that can be implemented on top of read and cas. */
const objectFunctions: readonly string[] = Object.keys(objects);

function computeChange(f: string, current: Json, input: Json): Change {
  const change = objects[f];
  if (change === undefined) throw new Error(`Unknown object function ${f}`);
  return change(current, input);
}

/** Adds the object functions to a system that supports read and cas, and extends its claims to them. */
export const withObjects = <S extends System>(system: S): S => ({
  ...system,
  operations: [...system.operations, ...objectFunctions],
  client: (context) => new ObjectClient(context, (inner) => system.client(inner)),
  claims: (options, nodes, roundTrip) => system.claims(options, nodes, roundTrip).map(extendClaim),
});

const extendClaim = (claim: Claim): Claim => ({
  ...claim,
  operations: withFunctions(claim.operations),
  derived: objectFunctions,
  // Leave `drain` out of the liveness guarantee. Workloads call it only after the phases that require progress.
  live: (healthy, nodes) => withFunctions(claim.live(healthy, nodes)).filter((f) => f !== 'drain'),
});

/** Returns `functions` plus the object functions that can be built from them. */
function withFunctions(functions: readonly string[]): readonly string[] {
  if (!functions.includes('read')) return functions;
  return [...functions, ...(functions.includes('cas') ? objectFunctions : readOnlyFunctions)];
}

/** The operation in progress. */
interface Progress {
  readonly call: Call;
  /** The change that the current cas attempts, or null during a read. */
  change: Change | null;
  /** The operation's deadline on the monotonic clock. No cas starts after it. */
  readonly deadline: number;
}

interface Completed {
  readonly outcome: Outcome;
  readonly node: NodeId | undefined;
}

/**
 * Added to the attempt ids of the inner client, so that they do not collide with those of the plain client. Both
 * clients count from 1 and share a connection.
 */
const innerAttemptOffset = 2 ** 40;

type MakeClient = (context: ClientContext) => ClientMachine;

/**
 * Implements the object functions on top of a client that supports read and cas. Each function is a retry loop: read
 * the value, compute the next value, and swap it in unless another client has changed it. Only the cas has an effect,
 * so its outcome is the outcome of the whole operation.
 */
export class ObjectClient implements ClientMachine {
  readonly #context: ClientContext;
  readonly #make: MakeClient;
  /** Handles the functions that the system supports natively. */
  readonly #plain: ClientMachine;
  /**
   * Runs the read and cas calls that implement object functions. Its timeout is halved, so that two consecutive calls
   * fit into one operation timeout.
   */
  #inner: ClientMachine | null = null;
  #progress: Progress | null = null;

  constructor(context: ClientContext, make: MakeClient) {
    this.#context = context;
    this.#make = make;
    this.#plain = make(context);
  }

  step(now: Now, input: ClientInput, effects: ClientEffects): void {
    if (input.kind === 'invoke' && objectFunctions.includes(input.call.f)) return this.#start(now, input.call, effects);
    const innerInput = this.#toInnerInput(input);
    if (this.#inner === null || innerInput === null) return this.#plain.step(now, input, effects);
    this.#run(now, this.#inner, innerInput, effects);
  }

  /** Translates an input for the inner client. Returns null if the input is for the plain client. */
  #toInnerInput(input: ClientInput): ClientInput | null {
    if (input.kind === 'invoke') return null;
    if (input.kind === 'timer') return this.#progress === null ? null : input;
    return input.attempt < innerAttemptOffset ? null : { ...input, attempt: input.attempt - innerAttemptOffset };
  }

  #start(now: Now, call: Call, effects: ClientEffects): void {
    const half = nanoseconds(Math.floor(this.#context.operationTimeout / 2));
    this.#inner ??= this.#make({ ...this.#context, operationTimeout: half });
    this.#progress = { call, change: null, deadline: now.monotonic + half };
    this.#run(now, this.#inner, invoke('read', call.key, null), effects);
  }

  /** Steps the inner client. A client is not reentrant, so its completions are handled after each step. */
  #run(now: Now, inner: ClientMachine, first: ClientInput, effects: ClientEffects): void {
    let input: ClientInput | null = first;
    while (input !== null) {
      const completed: Completed[] = [];
      inner.step(now, input, {
        request: (attempt, node, body) => effects.request(innerAttemptOffset + attempt, node, body),
        complete: (outcome, node) => void completed.push({ outcome, node }),
        setTimer: (timer, after) => effects.setTimer(timer, after),
        clearTimer: (timer) => effects.clearTimer(timer),
      });
      const [completion] = completed;
      input =
        completion === undefined || this.#progress === null
          ? null
          : this.#advance(now, this.#progress, completion, effects);
    }
  }

  /** Returns the next call of the inner client, or null if the operation is complete. */
  #advance(now: Now, progress: Progress, { outcome, node }: Completed, effects: ClientEffects): ClientInput | null {
    const { call, change: tried } = progress;
    const end = (result: Outcome): null => {
      this.#progress = null;
      effects.complete(result, node);
      return null;
    };
    if (outcome.type !== 'ok') return end(outcome);
    let current: Json | undefined = outcome.value;
    if (tried !== null) {
      const answer = outcome.value as { readonly swapped: boolean; readonly current?: Json };
      if (answer.swapped) return end({ type: 'ok', value: tried.result });
      ({ current } = answer);
    }
    progress.change = null;
    if (current === undefined) return invoke('read', call.key, null);
    const change = computeChange(call.f, current, call.value);
    if (change.next === undefined) return end({ type: 'ok', value: change.result });
    if (now.monotonic >= progress.deadline) return end(contentionFailure);
    progress.change = change;
    return invoke('cas', call.key, [current, change.next]);
  }
}

const invoke = (f: string, key: string, value: Json): ClientInput => ({ kind: 'invoke', call: { f, key, value } });

/**
 * The outcome of an operation that gave up because of contention. It is a definite failure, because no cas succeeded.
 */
const contentionFailure: Outcome = {
  type: 'fail',
  error: { code: null, text: 'Gave up because other clients kept changing the key' },
};
