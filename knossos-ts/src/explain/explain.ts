/**
 * Builds the counterexample for a violation on one key. It finds the offending operation (the first one whose result no
 * legal order explains), reduces the history to a few operations, and describes them in one sentence.
 */
import { type DataType, type Steps, type Words, inSteps } from '../data-types/data-type.ts';
import type { Operation, Value } from '../history/operation.ts';
import { completed, until } from '../history/prefix.ts';
import { showKey } from '../history/value.ts';
import type { AuditedDataType } from '../search/states.ts';
import { count, pluralize } from '../wording.ts';
import type { Counterexample } from '../verdict.ts';
import { bruteForceLimit, hasNoOrder, maxBruteForceOperations } from './brute-force.ts';
import { coreProof } from './core.ts';
import { explainShortage } from './counting/counterexample.ts';
import { findShortage } from './counting/write-shortage.ts';
import { findDirectViolation } from './direct/find-violation.ts';
import { isRefuted } from './direct/queue-verifier.ts';
import type { DirectViolation } from './direct/violation.ts';
import { anyImpossible, firstImpossible, type Bounds } from './first-impossible.ts';
import { forcedOrders } from './forced-orders.ts';
import {
  noLegalOrder,
  whyRefused,
  analyzeExcerpt,
  isSelfContained,
  truncateProof,
  replayOrder,
  stateAfter,
  analyzeOrders,
} from './orders.ts';
import { describeLocation, phrase } from '../data-types/phrase.ts';
import { explainRegister, withLater } from './register-sentences.ts';
import { shrink, type ShrinkBudget } from './shrink.ts';
import { ValueIndex } from './value-index.ts';
import { pickWording } from '../evidence.ts';

/**
 * Callbacks that report intermediate results, so that the caller can stop at any time and keep the best result so far.
 */
interface Progress {
  /** Called when the prefix that ends with the return of `last` is found to have no legal order. */
  readonly onCloser: (last: Operation) => void;
  /** Called with a smaller set of operations that has no legal order. */
  readonly onSmaller: (operations: readonly Operation[]) => void;
}

interface ExplainOptions extends Partial<Progress> {
  readonly shrinkBudget?: ShrinkBudget | undefined;
  /**
   * Whether a long counterexample may be replaced by a proof that counts writes, even if that proof blames a later
   * operation. Default: false.
   */
  readonly mayCount?: boolean;
  /** A legal order that ends before the offending operation, if a search has found one. */
  readonly order?: readonly Operation[] | undefined;
}

/** The smaller shrinking budget that applies when a proof that counts writes already explains the violation. */
const briefShrinking: ShrinkBudget = { perCandidate: 100_000, total: 1_000_000 };
/**
 * The maximum number of operations in a readable counterexample. A longer counterexample is replaced by a proof that
 * counts writes, even if that proof does not blame the first impossible operation.
 */
const maxReadable = 60;

/**
 * Finds and explains the first impossible operation. `history` must have no legal order; see `firstImpossible`. Yields
 * after each bounded unit of work.
 */
export function* explainViolation(
  dataType: DataType<unknown>,
  key: Value,
  history: readonly Operation[],
  bounds: Bounds,
  options: ExplainOptions = {},
): Generator<void, Counterexample> {
  const { from, to, order } = bounds;
  // The search usually got stuck at the first impossible operation. On a register, a core shows that without a search.
  const stuck = dataType.isRegister === true ? history.find(({ id }) => id === from?.id) : undefined;
  if (stuck !== undefined) {
    const known = until(stuck, history);
    const proof = known.length > bruteForceLimit ? yield* coreProof(dataType, known, stuck, order) : undefined;
    if (proof !== undefined) {
      options.onCloser?.(stuck);
      options.onSmaller?.(proof);
      yield;
      return explainProof(dataType, key, { whole: history, proof }, stuck, true);
    }
  }
  const recent = options.shrinkBudget !== undefined && from === to ? recentPart(dataType, history, order) : undefined;
  const part = recent ?? { dataType, operations: history };
  const last = (yield* firstImpossible(part.dataType, part.operations, bounds, options)) as Operation;
  return yield* explainFirst(dataType, key, history, last, {
    ...options,
    // Shrinking can remove only reads, so the counterexample would still have hundreds of operations.
    shrinkBudget: recent === undefined ? options.shrinkBudget : { perCandidate: 0, total: 0 },
    mayCount: true,
    violation: bounds.violation,
    order: last.id === from?.id ? order : undefined,
  });
}

/** The number of operations at the end of a long legal order that `recentPart` leaves open. */
const recentOperations = 100;
/** The number of updates from which an order counts as long. */
const manyUpdates = 500;

/**
 * Fixes all but the end of a long legal order, and returns the remaining operations with the state from which they
 * start. Searching them for the first impossible operation saves a second search of the whole history. It may blame the
 * wrong one of two concurrent operations, but the violation is certain either way. Returns undefined if the order has
 * few updates, or if the data type has its own ways to reduce a history.
 */
function recentPart(
  dataType: AuditedDataType,
  history: readonly Operation[],
  order: readonly Operation[] = [],
): Steps | undefined {
  const reduces = dataType.isRegister === true || ['unfolded', 'narrowed', 'relevant'].some((name) => name in dataType);
  const updates = order.filter((operation) => dataType.readOnly?.(operation) !== true);
  if (reduces || updates.length < manyUpdates) return undefined;
  const fixed = order.slice(0, -recentOperations);
  const ids = new Set(fixed.map(({ id }) => id));
  const resumed: AuditedDataType = {
    name: dataType.name,
    init: stateAfter(dataType, fixed),
    step: (state, operation) => dataType.step(state, operation),
    key: (state) => dataType.key(state),
    describe: (state) => dataType.describe(state),
    readOnly: (operation) => dataType.readOnly?.(operation) === true,
    total: (operation) => dataType.total?.(operation) === true,
    blind: (operation) => dataType.blind?.(operation) === true,
    effect: (operation) => dataType.effect?.(operation),
    onMerge: dataType.onMerge,
  };
  return { operations: history.filter(({ id }) => !ids.has(id)), dataType: resumed };
}

/** Like `explainViolation`, but takes the first impossible operation, `last`, as an argument. */
export function* explainFirst(
  dataType: DataType<unknown>,
  key: Value,
  history: readonly Operation[],
  last: Operation,
  { onCloser, violation: found, ...options }: ExplainOptions & Pick<Bounds, 'violation'> = {},
): Generator<void, Counterexample> {
  const known = inSteps(dataType, until(last, history)).operations;
  const offending = yield* firstImpossibleStep(dataType, known, last);
  onCloser?.(offending);
  const whole = inSteps(dataType, history).operations;
  yield;
  const violation =
    found?.subject.id === offending.id
      ? found
      : (findDirectViolation(dataType, whole, offending) ?? findBelatedViolation(dataType, whole, known, offending));
  if (violation !== undefined) return explainDirectViolation(dataType, key, violation, whole);
  const steps = inSteps(dataType, until(offending, known));
  // The order is of no use if it was found for other steps, or for a data type with other states.
  const order = offending.id === last.id && steps.dataType === dataType ? options.order : undefined;
  return yield* explain(steps.dataType, key, { whole, known: steps.operations }, offending, { ...options, order });
}

/**
 * Finds a direct violation (one that needs no search) by an operation before the offending operation. Such a violation
 * becomes certain only when the offending operation returns, because until then its possible effects could explain the
 * earlier result. For example, a pending dequeue may have removed any value.
 */
function findBelatedViolation(
  dataType: DataType<unknown>,
  whole: readonly Operation[],
  known: readonly Operation[],
  offending: Operation,
): DirectViolation | undefined {
  const found = findDirectViolation(dataType, known);
  const violation = found && findDirectViolation(dataType, whole, found.subject);
  if (violation === undefined) return undefined;
  const since = `; this became certain when process ${offending.process} ${phrase(offending, 'past', { words: dataType.words })}.`;
  const others = violation.operations.filter(({ id }) => id !== offending.id);
  return {
    kind: violation.kind,
    sentence: violation.sentence.replace(/\.$/, since),
    operations: [...others, offending],
    subject: violation.subject,
    since: offending,
  };
}

/**
 * Explains the first violation in the prefix that ends with the return of `last`. Returns undefined if the prefix is
 * legal or undecided.
 */
export function* searchEarlier(
  dataType: DataType<unknown>,
  key: Value,
  history: readonly Operation[],
  last: Operation,
): Generator<void, Counterexample | undefined> {
  const first = yield* anyImpossible(dataType, until(last, history));
  return first && (yield* explainFirst(dataType, key, history, first));
}

/**
 * Returns the first impossible step of an operation. Some operations consist of several steps; a drain, for example, is
 * a series of dequeues.
 */
function* firstImpossibleStep(
  dataType: DataType<unknown>,
  known: readonly Operation[],
  operation: Operation,
): Generator<void, Operation> {
  const steps = known.filter(({ id }) => Math.floor(id) === operation.id);
  const [from = completed(known).at(-1) as Operation] = steps;
  if (steps.length < 2) return from;
  return (yield* firstImpossible(dataType, known, { from, to: steps.at(-1) })) as Operation;
}

/** The operations on a key. */
export interface KeyOperations {
  /** The history as recorded. It is needed because the explanation may mention operations after the violation. */
  readonly whole: readonly Operation[];
  /** The history as of the offending operation's return. It has no legal order. */
  readonly known: readonly Operation[];
}

/**
 * Reduces the history to a small proof and describes it. Calls `onSmaller` with each smaller set of operations that has
 * no legal order. Yields after each bounded unit of work.
 */
export function* explain(
  dataType: DataType<unknown>,
  key: Value,
  { whole, known }: KeyOperations,
  offending: Operation,
  { onSmaller = () => {}, shrinkBudget, mayCount = false, order }: ExplainOptions = {},
): Generator<void, Counterexample> {
  const isLong = dataType.isRegister === true && known.length > bruteForceLimit;
  const proof = isLong ? yield* coreProof(dataType, known, offending, order) : undefined;
  if (proof !== undefined) {
    onSmaller(proof);
    yield;
    return explainProof(dataType, key, { whole, proof }, offending, true);
  }
  const recorded = new Map(whole.map((operation) => [operation.id, operation]));
  const shortage = isLong && mayCount ? yield* findShortage(whole) : undefined;
  const counted = shortage && explainShortage(dataType, key, shortage, whole);
  const isCounted = counted?.verified === true;
  const budget = shrinkBudget ?? (isCounted ? briefShrinking : undefined);
  const kept = yield* shrink(dataType, known, offending, onSmaller, budget);
  if (isCounted && kept.length > (counted.impossible === offending.id ? bruteForceLimit : maxReadable)) return counted;
  const few = dropNoOps(dataType, kept, offending, (operation) => recorded.get(operation.id) ?? operation);
  yield;
  return explainProof(dataType, key, { whole, proof: few, order }, offending, false);
}

interface KeyProof {
  /** All operations on the key, as recorded. */
  readonly whole: readonly Operation[];
  /**
   * A subset of the operations that has no legal order. Results that arrived after the offending operation returned are
   * omitted.
   */
  readonly proof: readonly Operation[];
  readonly order?: ExplainOptions['order'];
}

/**
 * Builds the counterexample for a proof. Set `isVerified` if an independent check has confirmed that the proof refutes
 * the whole history.
 */
export function explainProof(
  dataType: DataType<unknown>,
  key: Value,
  { whole, proof: unsorted, order }: KeyProof,
  offending: Operation,
  isVerified: boolean,
): Counterexample {
  const proof = unsorted.toSorted(byCall);
  const ids = new Set(proof.map(({ id }) => id));
  const recorded = new Map(whole.filter(({ id }) => ids.has(id)).map((operation) => [operation.id, operation]));
  const operations = proof.map((operation) => recorded.get(operation.id) ?? operation);
  const valueIndex =
    dataType.isRegister === true ? new ValueIndex(dataType.init as Value, whole, operations) : undefined;
  const explanation = valueIndex && explainRegister(valueIndex, operations, offending);
  const {
    found,
    alternatives = [],
    ...story
  } = analyzeOrders(dataType, { known: proof, operations, order }, offending);
  return {
    key,
    kind: explanation?.kind ?? 'no-order',
    ...pickWording(explanation ?? { sentence: genericSentence(dataType, key, operations, offending, found) }),
    operations: withLater(operations, explanation),
    ...story,
    forced: forcedOrders(valueIndex, operations, dataType.words),
    alternatives,
    verified: (isVerified && proof.length > bruteForceLimit) || hasNoOrder(dataType, proof, maxBruteForceOperations),
  };
}

/**
 * Removes read-only operations from the proof, as long as the proof stays valid. Indeterminate operations are tried
 * first: a read may be needed only to rule out the effect of such an operation, and can then be removed too.
 */
function dropNoOps(
  dataType: DataType<unknown>,
  operations: readonly Operation[],
  offending: Operation,
  asRecorded: (operation: Operation) => Operation,
): readonly Operation[] {
  const idle = operations.filter((one) => one !== offending && dataType.readOnly?.(asRecorded(one)) === true);
  // Brute force cannot confirm the removal of an operation from a longer proof.
  if (operations.length > bruteForceLimit + 1) return operations;
  let kept = operations;
  for (const one of idle.toSorted((some, other) => Number(some.type === 'ok') - Number(other.type === 'ok'))) {
    const rest = kept.filter((operation) => operation !== one);
    if (isSelfContained(dataType, rest, offending) && hasNoOrder(dataType, rest)) kept = rest;
  }
  return kept;
}

const byCall = (one: Operation, other: Operation): number => one.called - other.called || one.id - other.id;

/** Builds the counterexample for a violation found without a search. `history` holds all operations on the key. */
export function explainDirectViolation(
  dataType: DataType<unknown>,
  key: Value,
  violation: DirectViolation,
  history: readonly Operation[],
): Counterexample {
  const operations = violation.operations.toSorted(byCall);
  const { subject, since: offending = subject } = violation;
  const proof = truncateProof(dataType, operations, offending);
  const {
    found: _,
    alternatives = [],
    ...story
  } = isSelfContained(dataType, proof.known, offending)
    ? analyzeOrders(dataType, proof, offending)
    : analyzeExcerpt(dataType, history, operations, offending);
  return {
    key,
    kind: violation.kind,
    ...pickWording(violation),
    operations,
    ...story,
    forced: forcedOrders(undefined, operations, dataType.words),
    alternatives,
    verified:
      operations.length <= bruteForceLimit
        ? hasNoOrder(dataType, operations)
        : isRefuted(dataType, operations, subject, history),
  };
}

/**
 * Builds a counterexample without shrinking. It contains the key's whole history up to the return of `at`. That prefix
 * must have no legal order. `order` is the longest legal order, if there was time to compute it.
 */
export function bareCounterexample(
  dataType: DataType<unknown>,
  key: Value,
  history: readonly Operation[],
  at: Operation,
  order: readonly Operation[] | undefined,
): Counterexample {
  const operations = history.filter(({ type, called }) => type !== 'fail' && called <= at.returned);
  return {
    key,
    kind: 'no-order',
    sentence: genericSentence(dataType, key, operations, at, order),
    operations,
    impossible: at.id,
    order: replayOrder(dataType, order ?? []),
    rejected: { operation: at.id, why: order === undefined ? noLegalOrder : whyRefused(dataType, order, at) },
    forced: [],
    alternatives: [],
    verified: false,
  };
}

/**
 * Returns the sentence for a violation that has no specific explanation. `order` is the longest legal order, if known.
 */
function genericSentence(
  dataType: DataType<unknown>,
  key: Value,
  operations: readonly Operation[],
  impossible: Operation,
  order: readonly Operation[] | undefined,
): string {
  const { words } = dataType;
  const named = key === null ? '' : ` on key ${showKey(key)}`;
  const these = operations.length <= bruteForceLimit ? 'these ' : '';
  const who = `process ${impossible.process}`;
  const state = words?.state ?? 'value';
  // If the object has several parts, `describe` lists only the changed parts. It would therefore say nothing useful
  // about the initial state.
  const hasParts = dataType.partsOf !== undefined;
  if (operations.length === 1) {
    const alone = `Nothing explains the result of the only operation${named}`;
    if (order === undefined || hasParts) return `${alone}: ${who} cannot have ${perfectTense(impossible, words)}.`;
    const held = dataType.describe(dataType.init);
    return `${alone}: initially the ${state} is ${held}, so ${who} cannot have ${perfectTense(impossible, words)}.`;
  }
  const none = `No order of ${these}${pluralize(operations.length, 'operation')}${named} explains their results`;
  if (order === undefined) return `${none} by the time ${who} ${phrase(impossible, 'past', { words })}.`;
  const left = dataType.describe(stateAfter(dataType, order));
  if (hasParts && left === dataType.describe(dataType.init))
    return `${none}: ${who} cannot have ${perfectTense(impossible, words)}.`;
  const when = order.length === 0 ? 'initially' : `after ${count(order.length)} of them`;
  return `${none}: ${when} the ${state} is ${left}, so ${who} cannot have ${perfectTense(impossible, words)}.`;
}

/** Returns the phrase of `describeCall` in the form that follows "cannot have". */
const perfectTense = (operation: Operation, words: Words | undefined): string =>
  words?.perfect?.(operation, describeLocation(operation)) ??
  phrase(operation, 'past', { words }).replace(/^wrote /, 'written ');
