/**
 * Checks whether transactions are strictly serializable, and which weaker models they satisfy otherwise. Every write
 * names the version that it replaces, so searching for cycles is enough (Adya 1999; Elle, VLDB 2020). Serializability
 * requires that the dependencies between versions have no cycle; session serializability adds the order of each
 * process, and strict serializability adds real time. Without a cycle, every order that follows the edges is legal, so
 * the verdict is exact.
 */
import { firstRefuted, type Refuted } from '../explain/first-violated.ts';
import { marksNoRealTime } from '../history/no-real-time.ts';
import type { HistoryEvent, Operation, Value } from '../history/operation.ts';
import { pairWithTies } from '../history/pair-operations.ts';
import type { TransactionAnalysis, TransactionOptions, TransactionVerdict } from './analysis.ts';
import type { TransactionCounterexample } from './anomalies.ts';
import { componentsOf, successorsOf } from './components.ts';
import { directAnomaly } from './direct.ts';
import { dependenciesOf, passage, type DependencyGraph } from './graph.ts';
import { transactionModels, type TransactionModel } from './models.ts';
import { shortestCycle } from './shortest-cycle.ts';
import { sourcesOf, type Sources } from './sources.ts';
import { explainCycle } from './explain-cycle.ts';
import { transactionOf } from './transaction.ts';
import { verifyAlone, verifyCycle } from './verify.ts';
import { withoutRealTime } from './without-real-time.ts';

/** @throws HistoryError when the history is malformed, or contains functions other than `read` and `txn`. */
export function checkVersioned(history: Iterable<HistoryEvent>, options: TransactionOptions): TransactionAnalysis {
  const begun = performance.now();
  const { events, operations } = pairWithTies(history, options.ties ?? 'concurrent');
  const deadline = begun + (options.milliseconds ?? 60_000);
  const initial = options.initial ?? null;
  const { verdicts, transactions } = judgeTransactions(operations, {
    initial,
    isLate: () => performance.now() > deadline,
  });
  // The first impossible transaction is looked for as long again as the check has taken.
  const now = performance.now();
  const until = Math.min(deadline, now + Math.max(now - begun, leastForAccusing));
  const accused = accusing(verdicts, operations, { initial, isLate: () => performance.now() > until });
  const analysis = { verdicts: accused, transactions, milliseconds: performance.now() - begun };
  return events.some(marksNoRealTime) ? withoutRealTime(analysis) : analysis;
}

/** In milliseconds. */
const leastForAccusing = 1_000;

export interface Judging {
  readonly initial: Value;
  /** Called between the passes. Each pass takes time linear in the history. */
  readonly isLate: () => boolean;
}

type Verdicts = ReadonlyMap<TransactionModel, TransactionVerdict>;

/** Like `checkVersioned`, for operations instead of events. */
export function judgeTransactions(
  operations: readonly Operation[],
  { initial, isLate }: Judging,
): { readonly verdicts: Verdicts; readonly transactions: number } {
  const sources = sourcesOf(operations.map(transactionOf), initial);
  const transactions = sources.happened.reduce((sum, one) => sum + one, 0);
  const direct = directAnomaly(sources);
  const answer = (verdicts: Verdicts) => ({ verdicts, transactions });
  if (direct !== null) {
    const verified = verifyAlone(direct.anomaly, direct.operations, operations, initial);
    return answer(all((model) => ({ valid: false, counterexample: { model, ...direct, cycle: [], verified } })));
  }
  if (isLate()) return answer(all(() => late));
  return answer(judgeCycles(dependenciesOf(sources), sources, operations, { initial, isLate }));
}

/** Accuses the first impossible transaction in each counterexample. */
export function accusing(verdicts: Verdicts, operations: readonly Operation[], judging: Judging): Verdicts {
  const known = new Map<number, Verdicts>();
  const verdictsAt = (last: Operation, prefix: readonly Operation[]): Verdicts => {
    const found = known.get(last.id) ?? judgeTransactions(prefix, judging).verdicts;
    known.set(last.id, found);
    return found;
  };
  return new Map(
    [...verdicts].map(([model, verdict]): readonly [TransactionModel, TransactionVerdict] => {
      if (verdict.valid !== false) return [model, verdict];
      const refute = (
        prefix: readonly Operation[],
        last: Operation,
      ): Refuted<TransactionCounterexample> | undefined => {
        const found = verdictsAt(last, prefix).get(model);
        if (found?.valid !== false) return undefined;
        const { counterexample } = found;
        return { involved: counterexample.operations.map(({ id }) => id), explain: () => counterexample };
      };
      const steps = firstRefuted(operations, verdict.counterexample, refute, judging.isLate);
      for (;;) {
        const step = steps.next();
        if (step.done === true) return [model, { valid: false, counterexample: step.value }];
      }
    }),
  );
}

const late: TransactionVerdict = { valid: 'unknown', reason: 'time', detail: 'the time for checking was over' };

const all = (verdict: (model: TransactionModel) => TransactionVerdict): Verdicts =>
  new Map(transactionModels.map((model) => [model, verdict(model)]));

/** The rules that each model adds to the dependencies, as indices into `rules`: process order, real time. */
const orders: { readonly [model in TransactionModel]: readonly number[] } = {
  serializable: [],
  'session-serializable': [3],
  'strict-serializable': [3, 4, passage],
};

/**
 * Writes only, then with reads of them, then with reads that missed them: the most severe anomaly is reported first.
 */
const dependencies: readonly (readonly number[])[] = [[0], [0, 1], [0, 1, 2]];

function judgeCycles(
  graph: DependencyGraph,
  sources: Sources,
  operations: readonly Operation[],
  judging: Judging,
): Verdicts {
  const [doubt] = sources.doubts;
  const sound: TransactionVerdict =
    doubt === undefined ? { valid: true } : { valid: 'unknown', reason: 'ambiguous', detail: doubt };
  if (isAcyclic(graph)) return all(() => sound);
  const verdicts = new Map<TransactionModel, TransactionVerdict>();
  let broken: TransactionCounterexample | null = null;
  for (const model of transactionModels.toReversed()) {
    if (judging.isLate()) return all((one) => verdicts.get(one) ?? late);
    // A cycle that violates one model also violates the stronger ones, but those may have a shorter cycle.
    if (broken === null || broken.cycle.length > 2) {
      const own = cycleAgainst(model, graph, sources, operations, judging.initial);
      if (own !== null && (broken === null || own.cycle.length < broken.cycle.length)) broken = own;
    }
    verdicts.set(model, broken === null ? sound : { valid: false, counterexample: { ...broken, model } });
  }
  return all((model) => verdicts.get(model) ?? late);
}

/** One pass that settles all models in the usual case, which is that there is no cycle. */
function isAcyclic(graph: DependencyGraph): boolean {
  const successors = successorsOf(graph.vertices, graph, () => true);
  return componentsOf(graph.vertices, successors).sizes.length === graph.vertices;
}

function cycleAgainst(
  model: TransactionModel,
  graph: DependencyGraph,
  sources: Sources,
  operations: readonly Operation[],
  initial: Value,
): TransactionCounterexample | null {
  const inTime = orders[model];
  for (const kinds of dependencies) {
    const wanted = new Set([...kinds, ...inTime]);
    const successors = successorsOf(graph.vertices, graph, (edge) => wanted.has(graph.rule[edge]!));
    const cycle = shortestCycle(graph, successors, sources.transactions, inTime.includes(4));
    if (cycle === null) continue;
    const explanation = explainCycle(cycle, graph, sources);
    return { model, ...explanation, verified: verifyCycle(model, explanation.cycle, operations, initial) };
  }
  return null;
}
