/**
 * Checks whether a history is linearizable. Each key is judged on its own, which is sufficient for linearizability
 * (Herlihy & Wing 1990, "Linearizability", locality), so keys can be checked in parallel. All work is done in slices of
 * a few milliseconds, so that a budget or an abort is never overrun by much.
 */
import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { setImmediate as breathe } from 'node:timers/promises';
import { withRecordingHint } from '../explain/recording-mistakes.ts';
import { count } from '../text/format.ts';
import { needsRealTime } from '../history/markers.ts';
import type { HistoryEvent, Value } from '../history/operation.ts';
import { isList } from '../history/value.ts';
import type { DataType } from '../data-types/data-type.ts';
import type { Analysis, KeyVerdict, UnknownReason, Verdict } from '../verdict.ts';
import { workerFile } from './pool-worker.ts';
import { operationsOf, type KeyHistory } from './key-history.ts';
import { KeyTask, unknown } from './key-task.ts';
import { defaultBudget, type CheckOptions, type SyncCheckOptions } from './options.ts';
import { checkInPool } from './pool.ts';
import type { Reading } from './reading.ts';
import { withAnomaly } from './register-anomaly.ts';
import { Router, type RouterOptions } from './router.ts';
import { breath, notBegun, Rounds, type Limits, type NumberedTask } from './rounds.ts';
import { analysisOf } from './summary.ts';
import { interpretOperations, type Interpretation } from './interpret-operations.ts';
import { WrongType } from './wrong-type.ts';

/** The minimum number of operations for which starting threads pays off. */
const threadsPayFrom = 20_000;

const clock = (): number => performance.now();

/**
 * Checks a history without blocking the event loop for long. Work is done in short slices, and long searches run in
 * worker threads.
 * @throws HistoryError when the history is malformed, as far as it was read within the budget. Any later error makes
 * the verdict `unknown`.
 */
export async function check(history: Iterable<HistoryEvent>, options: CheckOptions): Promise<Analysis> {
  const begun = clock();
  const limits = limitsOf(options, begun);
  const router = new Router(history, routerOptions(options));
  const unfinished = await breathing(router.reading.pieces(), stopOf(options, limits));
  return unfinished === undefined ? judged(router, options, limits, begun) : unread(router.reading, unfinished, begun);
}

/** A check whose events are added one by one, at the caller's pace. Events are stored only as columns. */
export class StreamCheck {
  readonly #router: Router;

  /**
   * `breaks` lists the positions of events whose time is not comparable with that of the previous event. The list may
   * grow while events are added.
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
    const begun = this.#finish();
    return judged(this.#router, options, limitsOf(options, begun), begun);
  }

  /** Like `judge`, but returns undefined if more than `maxObjects` operations would have to be materialized. */
  async judgeWithin(options: CheckOptions, most: number): Promise<Analysis | undefined> {
    const begun = this.#finish();
    const router = this.#router;
    if (router.reading.columns.size > most && router.needsOperations) return undefined;
    const limits = limitsOf(options, begun);
    const rest = await structurallyJudged(router, options, limits, most);
    return rest.operations > most ? undefined : searched(router, rest, options, limits, begun);
  }

  #finish(): number {
    const begun = clock();
    for (const _ of this.#router.reading.pieces());
    return begun;
  }
}

async function judged(router: Router, options: CheckOptions, limits: Limits, begun: number): Promise<Analysis> {
  return searched(router, await structurallyJudged(router, options, limits), options, limits, begun);
}

/** Runs the structural engines, and returns the keys that they leave to the search. */
const structurallyJudged = async (
  router: Router,
  options: CheckOptions,
  limits: Limits,
  most?: number,
): Promise<Rest> => restOf(router, await breathing(router.judge(most), stopOf(options, limits)));

async function searched(
  router: Router,
  rest: Rest,
  options: CheckOptions,
  limits: Limits,
  begun: number,
): Promise<Analysis> {
  const workers = Math.min(options.workers ?? availableParallelism(), rest.keys.length);
  if (workers > 0 && rest.operations >= threadsPayFrom && existsSync(workerFile)) {
    rest.decide(await checkInPool(rest.keys, options, limits, workers));
  } else {
    const { rounds, pieces, verdicts } = roundsOver(router.dataType, rest.keys, options, limits);
    await breathing(pieces, () => abortOf(options));
    rounds.giveUp('aborted');
    rest.decide(verdicts);
  }
  return analyse(router, begun);
}

const abortOf = ({ signal }: CheckOptions): UnknownReason | undefined =>
  signal?.aborted === true ? 'aborted' : undefined;

const stopOf =
  (options: CheckOptions, limits: Limits): (() => UnknownReason | undefined) =>
  () =>
    abortOf(options) ?? overdue(limits);

/** Like `check`, but without promises and threads. It suits callers that check thousands of small histories. */
export function checkSync(history: Iterable<HistoryEvent>, options: SyncCheckOptions): Analysis {
  const begun = clock();
  const limits = limitsOf(options, begun);
  const router = new Router(history, routerOptions(options));
  for (const _ of router.reading.pieces()) {
    if (overdue(limits) !== undefined) return unread(router.reading, 'time', begun);
  }
  let stopped: UnknownReason | undefined;
  for (const _ of router.judge()) if ((stopped = overdue(limits)) !== undefined) break;
  const rest = restOf(router, stopped);
  const { pieces, verdicts } = roundsOver(router.dataType, rest.keys, options, limits);
  while (pieces.next().done !== true);
  rest.decide(verdicts);
  return analyse(router, begun);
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

interface Rest {
  /** The keys to search. */
  readonly keys: readonly KeyHistory[];
  /** The total number of operations on these keys. */
  readonly operations: number;
  /** Records the verdicts, which must be in the order of `keys`. */
  decide(verdicts: readonly (Verdict | undefined)[]): void;
}

/** Returns the keys that still need a search. If the check was `stopped`, marks them unknown and returns none. */
function restOf({ keys, decisions }: Router, stopped: UnknownReason | undefined): Rest {
  const open = [...keys.keys()].filter((number) => decisions[number] === undefined);
  const decide = (verdicts: readonly (Verdict | undefined)[]): void => {
    for (const [place, number] of open.entries()) {
      const verdict = verdicts[place];
      if (verdict !== undefined) decisions[number] = { verdict, engine: 'search' };
    }
  };
  if (stopped === undefined) {
    const left = open.map((number) => keys[number] as KeyHistory);
    return { keys: left, operations: left.reduce((sum, { size }) => sum + size, 0), decide };
  }
  for (const number of open) decisions[number] = { verdict: notBegun(stopped), engine: undefined };
  return { keys: [], operations: 0, decide: () => {} };
}

function limitsOf(options: SyncCheckOptions, begun: number): Limits {
  const budget = { ...defaultBudget, ...options.budget };
  return { deadline: begun + budget.milliseconds, bytes: budget.bytes, clock };
}

const overdue = (limits: Limits): UnknownReason | undefined => (clock() >= limits.deadline ? 'time' : undefined);

/** Runs a generator to its end, yielding to the event loop regularly. Returns the reason if it stopped early. */
async function breathing(
  pieces: Generator<void>,
  stop: () => UnknownReason | undefined,
): Promise<UnknownReason | undefined> {
  let rested = clock();
  while (pieces.next().done !== true) {
    const reason = stop();
    if (reason !== undefined) {
      pieces.return(undefined);
      return reason;
    }
    if (clock() - rested < breath) continue;
    await breathe();
    rested = clock();
  }
  return undefined;
}

interface Work {
  readonly rounds: Rounds;
  readonly pieces: Generator<void>;
  /** The verdicts, in the order of the keys. */
  readonly verdicts: readonly (Verdict | undefined)[];
}

function roundsOver(
  dataType: DataType<unknown>,
  keys: readonly KeyHistory[],
  { witness }: SyncCheckOptions,
  limits: Limits,
): Work {
  const verdicts: (Verdict | undefined)[] = [];
  const rounds = new Rounds(limits, (number, verdict) => (verdicts[number] = verdict));
  function* tasks(): Generator<NumberedTask> {
    for (const [number, history] of keys.entries()) {
      // After the deadline the task is abandoned at once, so its operations are not needed.
      const operations = limits.clock() < limits.deadline ? operationsOf(history) : [];
      yield { number, task: new KeyTask(dataType, history.key, operations, witness) };
    }
  }
  function* pieces(): Generator<void> {
    yield* rounds.begin(tasks());
    yield* rounds.finish();
  }
  return { rounds, pieces: pieces(), verdicts };
}

function analyse({ keys, decisions, reading, dataType, initial }: Router, begun: number): Analysis {
  const wrongType = new WrongType(dataType, keys);
  const all = keys.map((history, number) => {
    const { verdict, engine } = decisions[number] ?? { verdict: notBegun('aborted'), engine: undefined };
    const why = verdict.valid === false ? wrongType.reasonFor(history) : undefined;
    const decided = {
      verdict: why === undefined ? explained(verdict, dataType, initial, history) : unknown('error', why),
      ...(engine === undefined ? {} : { engine }),
    };
    return { key: history.key, operations: history.size, ...decided };
  });
  const keysJudged = reading.columns.hasRealTime ? all : all.map(unproven);
  return analysisOf(keysJudged, reading.columns.tied, clock() - begun);
}

/** Downgrades a valid key to unknown, because a legal order without real time does not prove linearizability. */
const unproven = (key: KeyVerdict): KeyVerdict =>
  key.verdict.valid === true ? { ...key, verdict: unknown('error', needsRealTime) } : key;

function explained(verdict: Verdict, dataType: DataType<unknown>, given: Value, history: KeyHistory): Verdict {
  if (verdict.valid !== false) return verdict;
  let read: Interpretation | undefined;
  const reading = (): Interpretation => (read ??= interpretOperations(dataType, operationsOf(history)));
  const on = (keys: readonly Value[]): Interpretation =>
    history.on === undefined ? reading() : interpretOperations(dataType, history.on(keys));
  const named = dataType.name === 'key-value' ? withAnomaly(verdict.counterexample, given, on) : verdict.counterexample;
  const counterexample = withRecordingHint(named, given, (key) => on([key]).operations);
  const { initial } = counterexample;
  // The counterexample may suggest an initial value, such as a map of accounts. If the data type also cannot interpret
  // the rest of the history, it is probably the wrong type. Sets, queues and lists are exempt, since they start empty.
  const isCollection = dataType.isRegister !== true && dataType.name !== 'key-value' && isList(initial ?? null);
  const doubt = initial === undefined || isCollection ? undefined : reading().doubt;
  return doubt === undefined ? { valid: false, counterexample } : unknown('error', doubt.why);
}

/** Returns the analysis of a partially read history, in which every key is unknown. */
function unread(reading: Reading, reason: UnknownReason, begun: number): Analysis {
  const keys = reading.keys.map(({ key, size }) => ({ key, operations: size, verdict: notBegun(reason) }));
  const summary = `undecided: stopped while reading the history, after ${count(reading.events)} events`;
  return {
    verdict: unknown(reason, summary),
    keys,
    summary,
    tied: reading.columns.tied,
    milliseconds: clock() - begun,
  };
}
