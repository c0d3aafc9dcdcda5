/**
 * Checks which isolation levels a history of list-append transactions satisfies, and finds the anomalies that rule out
 * the others. Every anomaly is verified independently from the operations.
 */
import { firstViolated, type Violated } from '../../../history/first-violated.ts';
import { groupIndices } from '../../../grouping.ts';
import { HistoryError } from '../../../history/history-error.ts';
import type { Value } from '../../../history/operation.ts';
import { isList, showValue } from '../../../history/value.ts';
import type { EventColumns } from '../../../intake/event-columns.ts';
import {
  offenderSearchTimeout,
  timeLimitReached,
  type IsolationResult,
  type LostAppends,
  type TransactionVerdict,
} from '../../analysis.ts';
import { isCycle } from '../../anomalies.ts';
import { missing } from '../../graph/dependency-graph.ts';
import { transactionModels, type TransactionModel } from '../../models.ts';
import { judgeLevels, weakestRuledOut } from '../judge-levels.ts';
import { knownHistory, levelPositions } from '../known-history.ts';
import {
  withLevels,
  type IsolationAnalysis,
  type IsolationAnomaly,
  type IsolationLevel,
  type LevelVerdict,
  levelOf,
  impliesLevel,
} from '../../levels.ts';
import { ListProofs, type Proof } from './list-proofs.ts';
import { type ListHistory, streamedLists, type ListTransactions } from './list-transactions.ts';
import { inferListVersions } from './list-versions.ts';
import { findLostAppends } from './lost-appends.ts';
import { Outcome } from '../transaction-columns.ts';
import { ListVerifier } from './verify-lists.ts';
import { VersionGraph } from '../version-graph.ts';
import { pickWording } from '../../../evidence.ts';

export interface JudgedLists {
  readonly levels: ReadonlyMap<IsolationLevel, LevelVerdict>;
  readonly proofs: readonly Proof[];
  /** The number of transactions that are known to have committed. */
  readonly happened: number;
  /** Whether some list was skipped because an element was appended to it twice. */
  readonly isAmbiguous: boolean;
  readonly findLost: () => LostAppends | undefined;
}

/**
 * Decides all isolation levels. `isLate` is polled between passes; once it returns true, the remaining levels are
 * `unknown`. If `last` is given, only the prefix that ends with the return of that transaction is checked.
 */
export function judgeLists(
  { lists, positions, operation }: ListHistory,
  isLate: () => boolean,
  last?: number,
): JudgedLists {
  const known = knownHistory(lists.columns, positions, last);
  const found = inferListVersions(lists, known);
  const floor = Math.min(...found.findings.map(({ anomaly }) => weakestRuledOut[anomaly]), Infinity);
  const judged = judgeLevels(new VersionGraph(found.versions), known, floor, isLate);
  const downgrade = (verdict: LevelVerdict): LevelVerdict =>
    verdict === true && found.isAmbiguous ? 'unknown' : verdict;
  return {
    levels: new Map([...judged.levels].map(([level, verdict]) => [level, downgrade(verdict)])),
    proofs: new ListProofs(lists, known, found, operation).all(judged.cycles),
    happened: found.versions.happened.reduce((sum, one) => sum + one, 0),
    isAmbiguous: found.isAmbiguous,
    findLost: () => findLostAppends({ lists, positions, operation }, known, found),
  };
}

export const isolationAnalysis = (history: ListHistory, { levels, proofs }: JudgedLists): IsolationAnalysis =>
  withLevels(levels, verifyProofs(history, proofs));

/** Verifies each proof independently, and converts it to an anomaly. The order is preserved. */
export function verifyProofs({ lists, operation }: ListHistory, proofs: readonly Proof[]): readonly IsolationAnomaly[] {
  if (proofs.length === 0) return [];
  const shown = proofs.flatMap(({ transactions }) => transactions);
  const related = new Set([...lists.columns.touching(shown.flatMap((one) => lists.columns.keysOf(one))), ...shown]);
  const ids = proofs.map(({ transactions }) => transactions.map((one) => operation(one).id));
  const evidence = new ListVerifier(
    Array.from(related, (one) => operation(one)),
    new Set(ids.flat()),
  );
  return proofs.map(({ anomaly, level, cycle, transactions, finding, ...rest }, index) => ({
    anomaly,
    level,
    ...pickWording(rest),
    cycle,
    operations: transactions.toSorted((one, other) => one - other).map((one) => operation(one)),
    verified:
      finding === undefined
        ? isCycle(cycle) && cycle.every((edge) => evidence.holds(edge))
        : evidence.isShown(finding.anomaly, ids[index]!),
  }));
}

/** @throws HistoryError when the history contains anything but reads of lists and appends. */
export function checkListColumns(
  lists: ListTransactions,
  columns: EventColumns,
  initial: Value,
  { started, deadline }: { readonly started: number; readonly deadline: number },
): IsolationResult {
  if (lists.unsupported !== undefined) {
    const index = columns.idOf(lists.unsupported.transaction);
    throw new HistoryError(`Event ${index}: expected transactions over lists, found ${lists.unsupported.what}`, {
      index,
    });
  }
  const history = { ...streamedLists(lists, columns), positions: levelPositions(columns) };
  if (initial !== null && !(isList(initial) && initial.length === 0))
    throw new HistoryError(`Lists must start empty, but the initial value is ${showValue(initial)}`);
  const isOverdue = (): boolean => performance.now() > deadline;
  const judged = judgeLists(history, isOverdue);
  const isolation = isolationAnalysis(history, judged);
  const isLate = offenderSearchTimeout(started, deadline);
  const prefixes = new JudgedPrefixes(history, isOverdue);
  const verdicts = new Map(transactionModels.map((model) => [model, listVerdict(model, prefixes, judged, isLate)]));
  const lostAppends = judged.findLost();
  return { verdicts, transactions: judged.happened, isolation, ...(lostAppends && { lostAppends }) };
}

const unknownDetails = {
  time: timeLimitReached,
  ambiguous: 'an element was appended twice to the same list, so its version order is unknown',
} as const;

function listVerdict(
  model: TransactionModel,
  prefixes: JudgedPrefixes,
  judged: JudgedLists,
  isLate: () => boolean,
): TransactionVerdict {
  const level = levelOf[model];
  const verdict = judged.levels.get(level);
  if (verdict === true) return { valid: true };
  const proof = verdict === false ? findProof(level, judged) : undefined;
  const reason = judged.isAmbiguous ? 'ambiguous' : 'time';
  if (proof === undefined) return { valid: 'unknown', reason, detail: unknownDetails[reason] };
  const offenderSearch = new OffenderSearch(prefixes, level, proof);
  for (const _ of offenderSearch.search()) if (isLate()) break;
  const { anomaly, operations, cycle, verified, impossible, ...rest } = offenderSearch.result();
  return {
    valid: false,
    counterexample: { model, anomaly, ...pickWording(rest), operations, impossible, cycle, verified },
  };
}

export interface Offense extends IsolationAnomaly {
  /**
   * The id of the earliest offending operation that the search found. If the search timed out, an earlier one may
   * exist.
   */
  readonly impossible: number;
  /** The index of the key, if the proof involves a single key. */
  readonly key: number | undefined;
}

/**
 * Caches the proofs of violations in each prefix of a history, for all levels. A prefix ends with the return of a
 * transaction.
 */
export class JudgedPrefixes {
  readonly history: ListHistory;
  readonly #isLate: () => boolean;
  #ends: Int32Array | undefined;
  readonly #proofs = new Map<number, readonly Proof[]>();

  /** Once `isLate` returns true, a prefix may seem to have no proofs. */
  constructor(history: ListHistory, isLate: () => boolean) {
    this.history = history;
    this.#isLate = isLate;
  }

  /** The acknowledged transactions, ordered by return. */
  get ends(): Int32Array {
    return (this.#ends ??= byReturn(this.history));
  }

  /** Returns the proofs for the prefix that ends with `ends[end]`. */
  proofsUntil(end: number): readonly Proof[] {
    const proofs = this.#proofs.get(end) ?? judgeLists(this.history, this.#isLate, this.ends[end]).proofs;
    this.#proofs.set(end, proofs);
    return proofs;
  }
}

/**
 * Finds the first offending transaction. Its return ends the shortest prefix of the history that violates a given
 * level.
 */
export class OffenderSearch {
  readonly #prefixes: JudgedPrefixes;
  readonly #level: IsolationLevel;
  #proof: Proof;
  /** The end of the shortest violating prefix found so far, as an index into `ends`. */
  #last: number;

  /** `proof` must show that the whole history violates the level. */
  constructor(prefixes: JudgedPrefixes, level: IsolationLevel, proof: Proof) {
    this.#prefixes = prefixes;
    this.#level = level;
    this.#proof = proof;
    this.#last = this.#completionIndex(proof);
  }

  /** Searches for the first offending transaction. Yields after each prefix, and may be abandoned at any point. */
  *search(): Generator<void> {
    const probe = (end: number): Generator<void, Violated | undefined> => this.#judge(end);
    this.#last = yield* firstViolated({ to: this.#prefixes.ends.length - 1, next: this.#last }, probe);
  }

  /** Returns the earliest violation found so far. */
  result(): Offense {
    const proof = this.#proof;
    const last = this.#prefixes.ends[this.#last]!;
    const isShown = proof.transactions.includes(last);
    const shown = isShown ? proof : { ...proof, transactions: [last, ...proof.transactions] };
    const [found] = verifyProofs(this.#prefixes.history, [shown]);
    return {
      ...found!,
      impossible: this.#prefixes.history.operation(last).id,
      key: proof.keys.length === 1 ? proof.keys[0] : undefined,
    };
  }

  *#judge(end: number): Generator<void, Violated | undefined> {
    const proof = findProof(this.#level, { proofs: this.#prefixes.proofsUntil(end) });
    yield;
    if (proof === undefined) return undefined;
    this.#proof = proof;
    this.#last = end;
    const next = this.#completionIndex(proof);
    return next < end ? { to: end, next } : { to: end };
  }

  #completionIndex({ transactions }: Proof): number {
    return Math.max(...transactions.map((one) => this.#prefixes.ends.indexOf(one)));
  }
}

/** Returns the smallest proof that rules out the level, if any. Size is the number of transactions. */
export function findProof(level: IsolationLevel, { proofs }: Pick<JudgedLists, 'proofs'>): Proof | undefined {
  const against = proofs.filter((proof) => impliesLevel(level, proof.level));
  const minSize = Math.min(...against.map(({ transactions }) => transactions.length));
  return against.find(({ transactions }) => transactions.length === minSize);
}

/** Sorts the acknowledged transactions by return position, with a counting sort. */
function byReturn({ lists, positions: { returned, isJudged } }: ListHistory): Int32Array {
  const { size, outcome } = lists.columns;
  const isKnown = (one: number): boolean => outcome.cells[one] === Outcome.ok && isJudged?.[one] !== 0;
  const positions = returned.subarray(0, size).map((at, one) => (isKnown(one) ? at : missing));
  const last = positions.reduce((max, at) => Math.max(max, at), 0);
  return groupIndices(positions, last + 1).members;
}
