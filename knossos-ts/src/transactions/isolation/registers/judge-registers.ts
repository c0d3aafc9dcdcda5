/** Decides the isolation levels of register transactions, and finds the transactions that rule out each level. */
import { findShortestCycle, type Step, findSuspects } from '../../graph/cycles.ts';
import { dataDependencies, Dependency } from '../../graph/dependency-graph.ts';
import type { FindingName } from '../findings.ts';
import { formDependencies, strictestRules } from '../judge-levels.ts';
import {
  impliesLevel,
  isolationLevels,
  levelAt,
  type IsolationLevel,
  type LevelVerdict,
  type Rank,
} from '../../levels.ts';
import { type RegisterOrders, smallestContradiction } from './register-orders.ts';
import { findWriteCycle } from './write-cycles.ts';

export interface RegisterProof {
  /** The weakest level that the proof rules out. */
  readonly level: IsolationLevel;
  /** Transactions that have no legal order. */
  readonly transactions: readonly number[];
  /** A cycle through these transactions that every version order contains. Absent if none was found. */
  readonly steps?: readonly Step[];
}

export interface JudgedRegisters {
  readonly levels: ReadonlyMap<IsolationLevel, LevelVerdict>;
  readonly proofs: readonly RegisterProof[];
}

const maxGuesses = 5;

/** The weakest level that each finding rules out. */
const ruledOutBy: readonly (readonly [IsolationLevel, readonly FindingName[]])[] = [
  ['read-uncommitted', ['garbage']],
  ['read-committed', ['G1a', 'G1b', 'future-read']],
  ['snapshot-isolation', ['internal', 'lost-update']],
];

/**
 * Decides the isolation levels. The search for a version order runs only for the `wanted` levels. Any other level that
 * would need a search is `unknown`, unless its verdict follows from another level.
 */
export const judgeRegisters = (orders: RegisterOrders, wanted: readonly IsolationLevel[]): JudgedRegisters =>
  new LevelJudge(orders).run(wanted);

class LevelJudge {
  readonly #orders: RegisterOrders;
  readonly #forms: readonly number[];
  readonly #verdicts = new Map<IsolationLevel, boolean>();
  readonly #proofs: RegisterProof[] = [];

  constructor(orders: RegisterOrders) {
    this.#orders = orders;
    this.#forms = formDependencies(orders.known);
  }

  run(wanted: readonly IsolationLevel[]): JudgedRegisters {
    const { findings, isAmbiguous } = this.#orders.sources;
    for (const [level, names] of ruledOutBy) if (names.some((name) => findings.has(name))) this.#set(level, false);
    const offenders = this.#search({ form: 2, base: 3 });
    if (offenders !== undefined) guessWithoutOffenders(this.#orders, offenders);
    for (const form of this.#forms.keys()) this.#judgeCommitted(form);
    for (const form of this.#forms.keys()) this.#judgeUncommitted(form);
    for (const form of this.#forms.keys())
      for (const base of form === 2 ? [2] : [3, 2])
        if (wanted.includes(levelAt({ form, base }))) this.#search({ form, base });
    // Keys with duplicate values were skipped, so no level can be confirmed.
    const canHold = !isAmbiguous.includes(1);
    const verdictOf = (level: IsolationLevel): LevelVerdict => {
      const verdict = this.#verdicts.get(level);
      return verdict === undefined || (verdict && !canHold) ? 'unknown' : verdict;
    };
    return { levels: new Map(isolationLevels.map((level) => [level, verdictOf(level)])), proofs: this.#proofs };
  }

  /** Records a verdict, along with the verdicts that it implies for weaker or stronger levels. */
  #set(level: IsolationLevel, holds: boolean): void {
    for (const other of isolationLevels)
      if (holds ? impliesLevel(level, other) : impliesLevel(other, level)) this.#verdicts.set(other, holds);
  }

  /**
   * Decides one form of read uncommitted (see ../../levels.ts). Does nothing if the same form of read committed
   * holds, because that implies it.
   */
  #judgeUncommitted(form: number): void {
    const level = levelAt({ form, base: 0 });
    if (this.#verdicts.has(level)) return;
    const { graph, sources, isLate } = this.#orders;
    const steps = findWriteCycle(graph, sources, this.#forms[form]!, isLate);
    // An interrupted search does not show that there is no cycle.
    if (steps === undefined && isLate()) return;
    this.#set(level, steps === undefined);
    if (steps !== undefined) this.#proofs.push({ level, transactions: steps.map(({ from }) => from), steps });
  }

  /** Decides a form of read committed, which does not depend on the version order. */
  #judgeCommitted(form: number): void {
    const level = levelAt({ form, base: 1 });
    if (this.#verdicts.has(level)) return;
    const rules = { kinds: Dependency.wr | this.#forms[form]!, isSnapshot: false };
    const holds = this.#orders.isAcyclic(rules);
    this.#set(level, holds);
    if (holds) return;
    const { graph, isLate } = this.#orders;
    const steps = findShortestCycle(graph, rules, findSuspects(graph, rules.kinds), { isLate });
    if (steps !== undefined) this.#proofs.push({ level, transactions: steps.map(({ from }) => from), steps });
  }

  /**
   * Decides a form of snapshot isolation or serializability. Returns the transactions that violate the level, if any.
   */
  #search({ form, base }: Rank): readonly number[] | undefined {
    if (this.#verdicts.has(levelAt({ form, base }))) return undefined;
    const orders = this.#orders;
    const rules = { kinds: dataDependencies | this.#forms[form]!, isSnapshot: base === 2 };
    const verdict = orders.hasOrder(rules);
    if (verdict === true) this.#set(levelAt({ form, base }), true);
    if (verdict !== false) return undefined;
    const transactions = smallestContradiction(orders, orders.contradiction, rules) ?? orders.contradiction;
    const isSnapshot =
      rules.isSnapshot || orders.solve(transactions, { ...rules, isSnapshot: true }).kind === 'impossible';
    const level = levelAt({ form, base: isSnapshot ? 2 : 3 });
    this.#set(level, false);
    this.#proofs.push({ level, transactions });
    return transactions;
  }
}

/**
 * Guesses the version order again before the weaker levels are checked. The new guess ignores the timestamps of the
 * transactions that violate real time, because those would distort the estimated commit times of nearby transactions.
 */
function guessWithoutOffenders(orders: RegisterOrders, first: readonly number[]): void {
  const strictest = strictestRules(orders.known);
  const free = new Set<number>();
  let offenders: readonly number[] | undefined = first;
  for (let guess = 0; guess < maxGuesses && offenders !== undefined && !orders.isLate(); guess++) {
    for (const one of offenders) free.add(one);
    orders.guessWithout(free);
    if (orders.isAcyclic({ kinds: dataDependencies, isSnapshot: false }) || orders.hasOrder(strictest) !== false)
      return;
    offenders = smallestContradiction(orders, orders.contradiction, strictest);
  }
}
