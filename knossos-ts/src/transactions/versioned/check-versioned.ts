/**
 * Checks transactions over versioned registers for the three forms of serializability. Every write names the version
 * that it overwrites, so the version order is known and a cycle search is exact (Adya 1999; Elle, VLDB 2020). The edges
 * place each transaction between the version that it read and the next version, so every topological order is legal.
 *
 * The cycle search and the wording of cycles are shared with the isolation checkers. Only the inference of dependencies
 * is specific to this folder. Versioned transactions compare version numbers, can be rejected with the current
 * versions, and do not see their own writes. `TransactionColumns` cannot represent any of these features.
 */
import { firstRefuted, type Refuted } from '../../history/first-violated.ts';
import { marksNoRealTime } from '../../history/markers.ts';
import type { HistoryEvent, Operation, Value } from '../../history/operation.ts';
import { pairWithTies } from '../../intake/pair-operations.ts';
import {
  offenderSearchTimeout,
  timeLimitReached,
  type TransactionAnalysis,
  type TransactionOptions,
  type TransactionVerdict,
  withoutRealTime,
} from '../analysis.ts';
import type { TransactionCounterexample } from '../anomalies.ts';
import { findDirectAnomaly, explainCycle } from './explain.ts';
import { VersionedGraph } from './graph.ts';
import { findShortestCycle, type Step, findSuspects, isAcyclic } from '../graph/cycles.ts';
import { dataDependencies, Dependency } from '../graph/dependency-graph.ts';
import { transactionModels, type TransactionModel } from '../models.ts';
import { traceSources, type Sources } from './sources.ts';
import { parseTransaction } from './transaction.ts';
import { verifyDirect, verifyCycle } from './verify.ts';

/** @throws HistoryError when the history is malformed, or contains functions other than `read` and `txn`. */
export function checkVersioned(history: Iterable<HistoryEvent>, options: TransactionOptions): TransactionAnalysis {
  const started = performance.now();
  const { events, operations } = pairWithTies(history, options.ties ?? 'concurrent');
  const deadline = started + (options.milliseconds ?? 60_000);
  const initial = options.initial ?? null;
  const { verdicts, transactions } = judgeTransactions(operations, {
    initial,
    isLate: () => performance.now() > deadline,
  });
  const isLate = offenderSearchTimeout(started, deadline);
  const marked = markOffenders(verdicts, operations, { initial, isLate });
  const analysis = { verdicts: marked, transactions, milliseconds: performance.now() - started };
  return events.some(marksNoRealTime) ? withoutRealTime(analysis) : analysis;
}

export interface Judging {
  readonly initial: Value;
  /** Reports whether the time limit has been reached. Polled between passes over the history. */
  readonly isLate: () => boolean;
}

type Verdicts = ReadonlyMap<TransactionModel, TransactionVerdict>;

/** Like `checkVersioned`, but takes operations in invocation order and skips the search for the offending operation. */
export function judgeTransactions(
  operations: readonly Operation[],
  { initial, isLate }: Judging,
): { readonly verdicts: Verdicts; readonly transactions: number } {
  const sources = traceSources(operations.map(parseTransaction), initial);
  const transactions = sources.happened.reduce((sum, one) => sum + one, 0);
  const direct = findDirectAnomaly(sources);
  const answer = (verdicts: Verdicts) => ({ verdicts, transactions });
  if (direct !== null) {
    const verified = verifyDirect(direct.anomaly, direct.operations, operations, initial);
    return answer(all((model) => ({ valid: false, counterexample: { model, ...direct, cycle: [], verified } })));
  }
  if (isLate()) return answer(all(() => late));
  return answer(judgeCycles(new VersionedGraph(sources), sources, operations, { initial, isLate }));
}

/**
 * Finds the shortest violating prefix of the history for each violated model. Replaces the model's counterexample with
 * one from that prefix, in which the offending transaction is marked.
 */
export function markOffenders(verdicts: Verdicts, operations: readonly Operation[], judging: Judging): Verdicts {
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

const late: TransactionVerdict = { valid: 'unknown', reason: 'time', detail: timeLimitReached };

const all = (verdict: (model: TransactionModel) => TransactionVerdict): Verdicts =>
  new Map(transactionModels.map((model) => [model, verdict(model)]));

/** The kinds of `Dependency` that each model adds to the data dependencies. */
const orders: { readonly [model in TransactionModel]: number } = {
  serializable: 0,
  'session-serializable': Dependency.process,
  'strict-serializable': Dependency.process | Dependency.realtime,
};

/** The `Dependency` masks to search for a cycle, most severe anomaly first: G0, then G1c, then cycles with rw edges. */
const bySeverity: readonly number[] = [Dependency.ww, Dependency.ww | Dependency.wr, dataDependencies];

function judgeCycles(
  graph: VersionedGraph,
  sources: Sources,
  operations: readonly Operation[],
  { initial, isLate }: Judging,
): Verdicts {
  const [ambiguity] = sources.ambiguities;
  const acyclic: TransactionVerdict =
    ambiguity === undefined ? { valid: true } : { valid: 'unknown', reason: 'ambiguous', detail: ambiguity };
  if (isAcyclic(graph, { kinds: dataDependencies | orders['strict-serializable'], isSnapshot: false }))
    return all(() => acyclic);
  const verdicts = new Map<TransactionModel, TransactionVerdict>();
  let shortest: Omit<TransactionCounterexample, 'model'> | undefined;
  for (const model of transactionModels.toReversed()) {
    if (isLate()) break;
    // A cycle that violates a weaker model also violates this model. Search again anyway, because this model may have a
    // shorter cycle, unless the known cycle has only two edges.
    const steps = shortest?.cycle.length === 2 ? undefined : findCycle(graph, orders[model], isLate);
    if (steps !== undefined && steps.length < (shortest?.cycle.length ?? Infinity)) {
      const explanation = explainCycle(steps, graph, sources);
      shortest = { ...explanation, verified: verifyCycle(model, explanation.cycle, operations, initial) };
    }
    verdicts.set(model, shortest === undefined ? acyclic : { valid: false, counterexample: { model, ...shortest } });
  }
  return all((model) => verdicts.get(model) ?? late);
}

/** Returns a short cycle of the most severe kind, or undefined if the graph is acyclic. */
function findCycle(graph: VersionedGraph, order: number, isLate: () => boolean): readonly Step[] | undefined {
  for (const kinds of bySeverity) {
    const rules = { kinds: kinds | order, isSnapshot: false };
    const among = findSuspects(graph, rules.kinds);
    if (among.vertices.length === 0) continue;
    // In a large component, the search can exhaust its budget. Fall back to a linear-time search from only the last
    // suspect (see `findSuspects`). That always finds a cycle: the last suspect either lies on one, or has a path to a
    // transaction that returned before the suspect was invoked.
    const last = { ...among, vertices: among.vertices.slice(-1) };
    const steps =
      findShortestCycle(graph, rules, among, { edges: 24 * graph.causes.length, isLate }) ??
      findShortestCycle(graph, rules, last, { edges: Infinity, isLate: () => false });
    if (steps === undefined) throw new Error(`No cycle was found through transaction ${last.vertices[0]}`);
    return steps;
  }
  return undefined;
}
