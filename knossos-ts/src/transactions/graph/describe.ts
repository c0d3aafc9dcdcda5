/** Wording that the explanations of all transaction checkers share. */
import type { Operation } from '../../history/operation.ts';
import { capitalize, count, duration } from '../../wording.ts';
import type { TransactionEdge } from '../anomalies.ts';
import type { Step } from './cycles.ts';
import { Dependency } from './dependency-graph.ts';

/** Capitalizes a clause and adds a period. */
export const sentence = (text: string): string => `${capitalize(text)}.`;

/** Formats a transaction as `process 3's transaction #12`. */
export const formatTransaction = ({ process, id }: Operation): string => `process ${process}'s transaction #${id}`;

/** Formats the time from the completion of `first` to the invocation of `second`: `431 ms`. */
export function formatGap(first: Operation, second: Operation): string {
  const nanoseconds = second.invokedAt - first.completedAt;
  return nanoseconds < 1e6 ? 'less than 1 ms' : duration(nanoseconds);
}

/**
 * The phrases with which an edge's explanation (`why`) refers to its two transactions. `describeCycle` replaces them
 * with the transactions' ids in its brief sentence.
 */
export const the = { first: 'the first', second: 'the second' } as const;

/** Describes a process or real-time edge. Returns undefined for a data dependency. */
export function describeOrderEdge(kind: number, first: Operation, second: Operation): TransactionEdge | undefined {
  const ends = { from: first.id, to: second.id };
  if (kind === Dependency.process)
    return { ...ends, rule: 'process', why: `process ${first.process} ran them in this order` };
  return kind === Dependency.realtime
    ? {
        ...ends,
        rule: 'realtime',
        why: `${the.first} completed ${formatGap(first, second)} before ${the.second} started`,
      }
    : undefined;
}

/** The maximum number of edges that a sentence describes. */
const maxSteps = 5;

/**
 * Describes a dependency cycle in a full and a brief sentence. The full sentence lists the edges and ends with
 * `remark`. The brief sentence explains only one edge, preferably an anti-dependency, because that edge shows which
 * write a transaction missed.
 */
export function describeCycle(
  edges: readonly TransactionEdge[],
  steps: readonly Pick<Step, 'from' | 'to'>[],
  operation: (transaction: number) => Operation,
  remark = '',
): { readonly sentence: string; readonly brief: string } {
  const { from, to, why } = edges.find(({ rule }) => rule === 'rw') ?? edges[0]!;
  const edge = why.replaceAll(the.first, `transaction #${from}`).replaceAll(the.second, `transaction #${to}`);
  return {
    sentence: `Dependency cycle: ${describeSteps(edges, steps, operation)}${remark}.`,
    brief: sentence(`${edge}, and this closes a dependency cycle of ${edges.length} transactions`),
  };
}

/** Describes the edges of a cycle as a clause without a final period. */
export function describeSteps(
  edges: readonly TransactionEdge[],
  steps: readonly Pick<Step, 'from' | 'to'>[],
  operation: (transaction: number) => Operation,
): string {
  const clauses = edges.slice(0, maxSteps).map(({ why }, index) => {
    const { from, to } = steps[index]!;
    return `${formatTransaction(operation(from))} must precede ${formatTransaction(operation(to))}, because ${why}`;
  });
  const left = edges.length - clauses.length;
  const rest = left === 1 ? '1 more edge leads' : `${count(left)} more edges lead`;
  if (left > 0) clauses.push(`${rest} back to ${formatTransaction(operation(steps[0]!.from))}`);
  return clauses.join('; ');
}
