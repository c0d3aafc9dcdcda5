/**
 * Finds the mistakes in a custom data type that would give a wrong verdict, such as a `step` that modifies its state. A
 * state may be any value, so inspecting it cannot reveal a mistake. The probes call the data type instead.
 */
import { Rejection, type DataType } from '../data-types/data-type.ts';
import { readers } from '../formats/events/names.ts';
import { groupBy } from '../grouping.ts';
import type { Operation, Value } from '../history/operation.ts';
import { printable, shortened } from '../history/printable.ts';
import { isRecord } from '../history/value.ts';
import { interpretOperations } from './interpret-operations.ts';

type Custom = DataType<unknown>;

/** The size limits of the probes' `Sample`: operations per function, operations in total, and states. */
const maxPerFunction = 5;
const maxOperations = 30;
const maxStates = 16;

/** A result that no history contains. */
const unlikely = 'knossos-ts/probe';

const threw = Symbol('threw');

function tryStep(dataType: Custom, state: unknown, operation: Operation): unknown {
  try {
    return dataType.step(state, operation);
  } catch {
    return threw;
  }
}

/** A few successful operations of the history, and the states that they lead to. */
interface Sample {
  readonly operations: readonly Operation[];
  readonly states: readonly unknown[];
}

/** The mistakes that `probe` found. Each is described by a text that tells the data type's author what to change. */
export interface Mistakes {
  /** A mistake that makes every verdict unreliable. */
  readonly always?: string | undefined;
  /** Returns the mistake, if any, that may have caused a violation among `operations`. */
  readonly ofViolation?: (operations: readonly Operation[]) => string | undefined;
}

export function probe(dataType: Custom, history: readonly Operation[]): Mistakes {
  try {
    const completed = history.filter(({ type }) => type === 'ok');
    const some = [...groupBy(completed, ({ f }) => f).values()].flatMap((own) => own.slice(0, maxPerFunction));
    const read = interpretOperations(
      dataType,
      some.slice(0, maxOperations).toSorted((one, other) => one.called - other.called),
    );
    const operations = read.operations.filter(({ type }) => type === 'ok');
    const mutation = findMutation(dataType, operations);
    if (mutation !== undefined) return { always: mutation };
    const states = [dataType.init];
    for (const operation of operations) {
      const next = tryStep(dataType, states.at(-1), operation);
      if (isState(next) && states.length < maxStates) states.push(next);
    }
    const sample = { operations, states };
    return {
      always:
        findWrongForm(dataType, sample) ?? findMissingRejection(dataType, sample) ?? findCollision(dataType, sample),
      ofViolation: (own) => findRejectedInfo(dataType, own),
    };
  } catch {
    // If the data type throws, report no mistake here. The actual check reports the exception for each affected key.
    return {};
  }
}

const isState = (result: unknown): boolean => result !== threw && !(result instanceof Rejection);

const isPlainState = (state: unknown): boolean => isState(state) && typeof state !== 'function';

const isRejected = (dataType: Custom, state: unknown, operation: Operation): boolean =>
  tryStep(dataType, state, operation) instanceof Rejection;

/**
 * Detects a `step` that modifies the state that it receives. After such a `step` has been called on the initial state,
 * that state has a different `key` or allows different operations.
 */
function findMutation(dataType: Custom, operations: readonly Operation[]): string | undefined {
  const { init } = dataType;
  const observe = (one: Operation): string => `${dataType.key(init)} ${isRejected(dataType, init, one)}`;
  for (const operation of operations)
    for (const other of operations) {
      const seen = observe(other);
      tryStep(dataType, init, operation);
      if (observe(other) !== seen) return 'step modified its state; return a modified copy instead';
    }
  return undefined;
}

/**
 * Detects a data type that is written like a model of the Porcupine checker: its `step` takes more than two parameters,
 * or its `init` is a function that creates the initial state.
 */
function findWrongForm(dataType: Custom, { operations, states }: Sample): string | undefined {
  const { init } = dataType;
  if (dataType.step.length > 2)
    return 'step has more than two parameters; it receives the state and an operation with f, input and output';
  if (typeof init !== 'function' || init.length > 0) return undefined;
  // A function as `init` is not always a mistake, because the states themselves may be functions. It is a mistake if
  // `step` returns a state that is not a function, or accepts an operation on `init()` but not on `init`.
  const isFactory =
    states.some(isPlainState) ||
    operations.some((one) => !isState(tryStep(dataType, init, one)) && isPlainState(tryStep(dataType, init(), one)));
  return isFactory ? 'init is a function, unlike the other states; give the initial state itself' : undefined;
}

/** The number of operations that `findRejectedInfo` replays, and the number of results that it tries for each one. */
const maxReplayed = 2_000;
const maxResults = 20;

/**
 * Detects a `step` that rejects an indeterminate update although the update could succeed in that state. To get states
 * to test, this function applies the operations in call order and skips the illegal ones.
 */
function findRejectedInfo(dataType: Custom, history: readonly Operation[]): string | undefined {
  const { operations } = interpretOperations(dataType, history);
  const byFunction = groupBy(operations, ({ f, type }) => (type === 'ok' ? f : undefined));
  const open = new Set(operations.flatMap(({ type, f }) => (type === 'info' ? [f] : [])));
  let state = dataType.init;
  for (const one of operations.filter(({ type }) => type !== 'fail').slice(0, open.size === 0 ? 0 : maxReplayed)) {
    if (open.has(one.f) && isRejected(dataType, state, { ...one, type: 'info', output: null, returned: Infinity })) {
      const others = (byFunction.get(one.f) ?? []).slice(0, maxResults).map(({ output }) => output);
      const results = one.type === 'ok' ? [one.output] : [null, true, one.input, ...others, ...resultsFrom(state)];
      if (results.some((output) => changes(dataType, state, { ...one, type: 'ok', output })))
        return `step rejected an indeterminate ${one.f}, which has no output; return the state in which it took effect`;
    }
    const next = tryStep(dataType, state, one);
    if (isState(next)) state = next;
  }
  return undefined;
}

/**
 * Returns plausible outputs for an update in this state. They include the state's elements or fields, which a dequeue
 * would return. For a number n, they also include n + 1, which an increment would return.
 */
function resultsFrom(state: unknown): readonly Value[] {
  const parts = typeof state === 'object' && state !== null ? Object.values(state) : [state];
  const ends = [...parts.slice(0, maxResults), parts.at(-1) ?? null] as readonly Value[];
  return ends.flatMap((part): readonly Value[] => (typeof part === 'number' ? [part, part + 1] : [part]));
}

function changes(dataType: Custom, state: unknown, operation: Operation): boolean {
  try {
    const next = dataType.step(state, operation);
    return isState(next) && dataType.key(next) !== dataType.key(state);
  } catch {
    // The result of the operation was made up, so the data type need not handle it.
    return false;
  }
}

/**
 * Describes a result of `step` that seems to mean "illegal operation" but is not a `Rejection`, such as `false` or
 * `{ok: false}`. Returns undefined if the result looks like a state.
 */
function describeRefusal(result: unknown, { output }: Operation): string | undefined {
  if (result === false || result === undefined || (result === null && output !== null)) return `${result}`;
  if (Array.isArray(result)) return result.includes(false) && result.length <= 2 ? 'a list with false' : undefined;
  if (result instanceof Error || result instanceof Promise) return result instanceof Error ? 'an Error' : 'a Promise';
  if (!isRecord(result)) return undefined;
  if (result.constructor?.name === Rejection.name) return 'the Rejection of another copy of knossos-ts';
  const flag = ['ok', 'legal', 'valid'].find((name) => result[name] === false);
  return flag === undefined ? undefined : `{${flag}: false}`;
}

/**
 * Detects a `step` that never returns a `Rejection`, not even for an impossible output, and seems to signal illegal
 * operations in another way, such as by returning false. Every history would pass with such a `step`.
 */
function findMissingRejection(dataType: Custom, { operations: sample, states }: Sample): string | undefined {
  let mistake: string | undefined;
  for (const operation of sample) {
    const wrong = [unlikely, null, false, true].map((output: Value) => ({ ...operation, output }));
    const reads = ['read', 'get'].map((f) => ({ ...operation, f, input: null, output: unlikely }));
    for (const state of states)
      for (const one of [operation, ...wrong, ...reads]) {
        const result = tryStep(dataType, state, one);
        if (result instanceof Rejection) return undefined;
        const isPlain = result === state || (result === one.input && result !== null) || one.f !== operation.f;
        const isChangedByRead =
          readers.has(one.f) &&
          one.output === unlikely &&
          isState(result) &&
          dataType.key(result) !== dataType.key(state);
        const refusal = isPlain
          ? undefined
          : (describeRefusal(result, operation) ?? (isChangedByRead ? 'another state' : undefined));
        if (refusal !== undefined)
          mistake ??= `step returned ${refusal} for a ${one.f}, and never a Rejection, so every history would pass; return the next state, or new Rejection(() => reason) for an illegal operation`;
      }
  }
  return mistake;
}

export const keyAdvice: string =
  'key must differ for different states, and JSON.stringify omits the contents of a Map or a Set';

/** Detects two states that have the same `key`, although one allows an operation that the other rejects. */
function findCollision(dataType: Custom, { operations, states }: Sample): string | undefined {
  for (const [key, [first, ...others]] of groupBy(states, (state) => dataType.key(state)))
    for (const other of others) {
      const differing = operations.find((one) => isRejected(dataType, first, one) !== isRejected(dataType, other, one));
      if (differing !== undefined)
        return `key returned ${printable(shortened(String(key)))} for two states, of which only one allows a ${differing.f}; ${keyAdvice}`;
    }
  return undefined;
}
