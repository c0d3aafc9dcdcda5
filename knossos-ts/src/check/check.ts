/**
 * Checks whether a history is linearizable. A history is linearizable if each of its keys is (the locality theorem in
 * Herlihy & Wing 1990, "Linearizability"), so keys are checked separately and can run in parallel. All work is done in
 * slices of a few milliseconds, so the check stops soon after a deadline or an abort.
 */
import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import type { DataType } from '../data-types/data-type.ts';
import { findOtherInitial, withRecordingHint } from '../explain/recording-mistakes.ts';
import { needsRealTime } from '../history/markers.ts';
import type { HistoryEvent, Value } from '../history/operation.ts';
import { isList } from '../history/value.ts';
import { count } from '../wording.ts';
import type { Analysis, KeyVerdict, UnknownReason, Verdict } from '../verdict.ts';
import { interpretOperations, type Interpretation, WrongType } from './interpret-operations.ts';
import { withAnomaly } from './judge-register-transactions.ts';
import { operationsOf, type KeyHistory, type HistoryLoader } from './key-history.ts';
import { KeyTask, unknown, yieldIntervalMs, notStarted, Rounds, type Limits, type NumberedTask } from './key-task.ts';
import { defaultBudget, type CheckOptions, type SyncCheckOptions } from './options.ts';
import { workerFile, checkInPool } from './pool.ts';
import { Router, type RouterOptions } from './router.ts';
import { buildAnalysis } from './summary.ts';

/**
 * The minimum number of operations for which starting threads pays off. A thread for a single key only keeps the longer
 * steps of preparing its search off the event loop.
 */
const minOperationsForThreads = { severalKeys: 20_000, oneKey: 200_000 };

const clock = (): number => performance.now();

/**
 * Checks a history without blocking the event loop for long. Work is done in short slices, and long searches run in
 * worker threads. An operation that the data type cannot interpret makes the verdict `unknown`.
 * @throws HistoryError if a malformed event is read before the time runs out.
 */
export async function check(history: Iterable<HistoryEvent>, options: CheckOptions): Promise<Analysis> {
  const started = clock();
  const limits = toLimits(options, started);
  const router = new Router(history, routerOptions(options));
  const unfinished = await runYielding(router.reading.pieces(), createStopTest(options, limits));
  return unfinished === undefined
    ? runEngines(router, options, limits, started)
    : incompleteAnalysis(router.reading, unfinished, started);
}

/**
 * A check to which the caller adds events one at a time. The events are stored in columns (typed arrays), not as
 * objects.
 */
export class StreamCheck {
  readonly #router: Router;

  /**
   * `breaks` lists the positions of events whose timestamp cannot be compared with the previous event's timestamp. The
   * list may grow while events are added.
   */
  constructor(options: SyncCheckOptions, breaks?: readonly number[]) {
    this.#router = new Router(undefined, routerOptions(options, breaks));
  }

  /** @throws HistoryError as `check` does. */
  add(event: HistoryEvent): void {
    this.#router.reading.columns.add(event);
  }

  /** Checks the history after its last event was added. The time budget counts from this call. */
  async judge(options: CheckOptions): Promise<Analysis> {
    const started = this.#finish();
    return runEngines(this.#router, options, toLimits(options, started), started);
  }

  /** Like `judge`, but returns undefined if the verdict needs more than `maxObjects` operation objects. */
  async judgeWithin(options: CheckOptions, maxObjects: number): Promise<Analysis | undefined> {
    const started = this.#finish();
    const router = this.#router;
    if (router.reading.columns.size > maxObjects && router.needsOperations) return undefined;
    const limits = toLimits(options, started);
    const remaining = await runStructuralEngines(router, options, limits, maxObjects);
    if (remaining.operations <= maxObjects) return runSearch(router, remaining, options, limits, started);
    // Skip the search. Still return a violation that was already found, because a second check of the history might run
    // out of time.
    findRemaining(router, 'memory');
    const analysis = analyze(router, limits, started);
    return analysis.verdict.valid === false ? analysis : undefined;
  }

  #finish(): number {
    const started = clock();
    for (const _ of this.#router.reading.pieces());
    return started;
  }
}

async function runEngines(router: Router, options: CheckOptions, limits: Limits, started: number): Promise<Analysis> {
  return runSearch(router, await runStructuralEngines(router, options, limits), options, limits, started);
}

/** Runs the fast engines for registers and lists (see `Router`), and returns the keys that still need a search. */
const runStructuralEngines = async (
  router: Router,
  options: CheckOptions,
  limits: Limits,
  maxObjects?: number,
): Promise<Remaining> =>
  findRemaining(
    router,
    await runYielding(
      router.judge(() => overdue(limits) !== undefined, maxObjects),
      createStopTest(options, limits),
    ),
  );

async function runSearch(
  router: Router,
  remaining: Remaining,
  options: CheckOptions,
  limits: Limits,
  started: number,
): Promise<Analysis> {
  const workers = Math.min(options.workers ?? availableParallelism(), remaining.keys.length);
  const isOneKey = remaining.keys.length === 1 && options.workers === undefined;
  const enough = isOneKey ? minOperationsForThreads.oneKey : minOperationsForThreads.severalKeys;
  if (workers > 0 && remaining.operations >= enough && existsSync(workerFile)) {
    remaining.decide(await checkInPool(remaining.keys, options, limits, workers));
  } else {
    const { rounds, pieces, verdicts } = createRounds(router.dataType, remaining.keys, options, limits);
    await runYielding(pieces, () => abortReason(options));
    rounds.giveUp('aborted');
    remaining.decide(verdicts);
  }
  return analyze(router, limits, started);
}

const abortReason = ({ signal }: CheckOptions): UnknownReason | undefined =>
  signal?.aborted === true ? 'aborted' : undefined;

const createStopTest =
  (options: CheckOptions, limits: Limits): (() => UnknownReason | undefined) =>
  () =>
    abortReason(options) ?? overdue(limits);

/** Like `check`, but synchronous and single-threaded. Use this function to check thousands of small histories. */
export function checkSync(history: Iterable<HistoryEvent>, options: SyncCheckOptions): Analysis {
  const started = clock();
  const limits = toLimits(options, started);
  const router = new Router(history, routerOptions(options));
  for (const _ of router.reading.pieces()) {
    if (overdue(limits) !== undefined) return incompleteAnalysis(router.reading, 'time', started);
  }
  let stopped: UnknownReason | undefined;
  for (const _ of router.judge(() => overdue(limits) !== undefined))
    if ((stopped = overdue(limits)) !== undefined) break;
  const remaining = findRemaining(router, stopped);
  const { pieces, verdicts } = createRounds(router.dataType, remaining.keys, options, limits);
  while (pieces.next().done !== true);
  remaining.decide(verdicts);
  return analyze(router, limits, started);
}

const routerOptions = (
  { model, initial = null, witness = false, ties = 'concurrent' }: SyncCheckOptions,
  breaks?: readonly number[],
): RouterOptions => ({
  model,
  initial,
  wantsWitness: witness,
  timing: breaks === undefined ? { ties } : { ties, breaks },
});

interface Remaining {
  /** The keys to search. */
  readonly keys: readonly KeyHistory[];
  /** The total number of operations on these keys. */
  readonly operations: number;
  /** Records the verdicts, which must be in the order of `keys`. */
  decide(verdicts: readonly (Verdict | undefined)[]): void;
}

/**
 * Returns the keys that still need a search. If `stopped` is set, marks those keys as unknown instead and returns an
 * empty list.
 */
function findRemaining({ keys, decisions }: Router, stopped: UnknownReason | undefined): Remaining {
  const open = [...keys.keys()].filter((number) => decisions[number] === undefined);
  const decide = (verdicts: readonly (Verdict | undefined)[]): void => {
    for (const [index, number] of open.entries()) {
      const verdict = verdicts[index];
      if (verdict !== undefined) decisions[number] = { verdict, engine: 'search' };
    }
  };
  if (stopped === undefined) {
    const left = open.map((number) => keys[number] as KeyHistory);
    return { keys: left, operations: left.reduce((sum, { size }) => sum + size, 0), decide };
  }
  for (const number of open) decisions[number] = { verdict: notStarted(stopped), engine: undefined };
  return { keys: [], operations: 0, decide: () => {} };
}

function toLimits(options: SyncCheckOptions, started: number): Limits {
  const budget = { ...defaultBudget, ...options.budget };
  return { deadline: started + budget.milliseconds, bytes: budget.bytes, clock };
}

const overdue = (limits: Limits): UnknownReason | undefined => (clock() >= limits.deadline ? 'time' : undefined);

/** Runs a generator to its end, yielding to the event loop regularly. Returns the reason if it stopped early. */
async function runYielding(
  pieces: Generator<void>,
  stop: () => UnknownReason | undefined,
): Promise<UnknownReason | undefined> {
  let yieldedAt = clock();
  while (pieces.next().done !== true) {
    const reason = stop();
    if (reason !== undefined) {
      pieces.return(undefined);
      return reason;
    }
    if (clock() - yieldedAt < yieldIntervalMs) continue;
    await yieldToEventLoop();
    yieldedAt = clock();
  }
  return undefined;
}

interface Work {
  readonly rounds: Rounds;
  readonly pieces: Generator<void>;
  /** The verdicts, in the order of the keys. */
  readonly verdicts: readonly (Verdict | undefined)[];
}

function createRounds(
  dataType: DataType<unknown>,
  keys: readonly KeyHistory[],
  { witness }: SyncCheckOptions,
  limits: Limits,
): Work {
  const verdicts: (Verdict | undefined)[] = [];
  const rounds = new Rounds(limits, (number, verdict) => (verdicts[number] = verdict));
  function* tasks(): Generator<NumberedTask> {
    for (const [number, history] of keys.entries()) {
      // After the deadline, the task is abandoned immediately, so do not spend time building its operations.
      const operations = limits.clock() < limits.deadline ? operationsOf(history) : [];
      yield { number, task: new KeyTask(dataType, history.key, operations, { witness }) };
    }
  }
  function* pieces(): Generator<void> {
    yield* rounds.start(tasks());
    yield* rounds.finish();
  }
  return { rounds, pieces: pieces(), verdicts };
}

/** How many milliseconds after the deadline the anomaly of a violation may still be named. */
const namingGrace = 300;

function analyze({ keys, decisions, reading, dataType, initial }: Router, limits: Limits, started: number): Analysis {
  const isLate = (): boolean => clock() > limits.deadline + namingGrace;
  const wrongType = new WrongType(dataType, keys);
  const all = keys.map((history, number) => {
    const { verdict, engine } = decisions[number] ?? { verdict: notStarted('aborted'), engine: undefined };
    const why = verdict.valid === false ? wrongType.reasonFor(history) : undefined;
    const decided = {
      verdict: why === undefined ? annotate(verdict, { dataType, initial }, history, isLate) : unknown('error', why),
      ...(engine === undefined ? {} : { engine }),
      ...(verdict.valid === true && !hasSuccess(history) && { untested: true as const }),
    };
    return { key: history.key, operations: history.size, ...decided };
  });
  const keysJudged = reading.columns.hasRealTime ? all : all.map(withoutRealTime);
  return buildAnalysis(keysJudged, reading.columns.tied, clock() - started);
}

function hasSuccess(history: KeyHistory): boolean {
  for (let at = 0; at < history.size; at++) if (history.slice(at, at + 1)[0]?.type === 'ok') return true;
  return false;
}

/**
 * Downgrades a valid key to unknown. If the history has no real-time order, finding a legal order does not prove
 * linearizability.
 */
const withoutRealTime = (key: KeyVerdict): KeyVerdict =>
  key.verdict.valid === true ? { ...key, verdict: unknown('error', needsRealTime) } : key;

function annotate(
  verdict: Verdict,
  { dataType, initial: given }: Pick<Router, 'dataType' | 'initial'>,
  history: KeyHistory,
  isLate: () => boolean,
): Verdict {
  if (verdict.valid !== false) return verdict;
  let read: Interpretation | undefined;
  const reading = (): Interpretation => (read ??= interpretOperations(dataType, operationsOf(history)));
  const on = (keys: readonly Value[]): Interpretation =>
    history.on === undefined ? reading() : interpretOperations(dataType, history.on(keys));
  const named =
    dataType.name === 'key-value' ? withAnomaly(verdict.counterexample, given, on, isLate) : verdict.counterexample;
  const counterexample = withRecordingHint(named, given, (key) => on([key]).operations);
  // If the explanation was interrupted, the counterexample may blame a later operation than the first offending one.
  // The verdict must not depend on that, so also check whether the first operations suggest a different initial value.
  const isRegister = dataType.isRegister === true || dataType.name === 'key-value';
  const initial =
    counterexample.initial ??
    (isRegister
      ? findOtherInitial(interpretOperations(dataType, history.slice(0, Math.min(history.size, 100))).operations, given)
      : undefined);
  // The counterexample may suggest a different initial value, such as a map of accounts. If the data type also cannot
  // interpret some operations, the user probably chose the wrong data type, so the verdict is `unknown`. This rule does
  // not apply to sets, queues and lists, because they start empty.
  const isCollection = !isRegister && isList(initial ?? null);
  const doubt = initial === undefined || isCollection ? undefined : reading().doubt;
  return doubt === undefined ? { valid: false, counterexample } : unknown('error', doubt.why);
}

/** Returns the analysis of a partially read history, in which every key is unknown. */
function incompleteAnalysis(reading: HistoryLoader, reason: UnknownReason, started: number): Analysis {
  const keys = reading.keys.map(({ key, size }) => ({ key, operations: size, verdict: notStarted(reason) }));
  const summary = `undecided: stopped while reading the history, after ${count(reading.events)} events`;
  return {
    verdict: unknown(reason, summary),
    keys,
    summary,
    tied: reading.columns.tied,
    milliseconds: clock() - started,
  };
}
