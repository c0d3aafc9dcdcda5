/**
 * Rearranges the inferred edges of a cycle for its explanation. An edge is inferred if it follows from the result of a
 * read, and is not simply session order, real time or the observation of a write.
 */
import type { Edge } from './edges.ts';

export const isInferred = ({ read }: Edge): boolean => read !== undefined;

/**
 * Restates a cycle through an inferred edge of a register. Such a cycle has three parts: the path from a write to a
 * newer write, the path from the newer write to a read, and the fact that the read returned the older value. One of the
 * two paths is in the cycle, and the other is the premise of the edge. This function swaps them.
 */
export function turnAround(edge: Edge, cycle: readonly Edge[]): Edge[] {
  const start = cycle.indexOf(edge);
  const rest = [...cycle.slice(start + 1), ...cycle.slice(0, start)];
  const read = edge.read as number;
  const turned: Edge =
    edge.rule === 'seen-before-source'
      ? {
          ...edge,
          from: read,
          to: edge.from,
          rule: 'read-before-overwrite',
          because: edge.to === 'initial' ? [] : rest,
        }
      : { ...edge, from: edge.to, to: edge.because[0]!.from, rule: 'seen-before-source', because: rest };
  return [...edge.because, turned];
}

/**
 * Returns an equivalent cycle that has several inferred edges, if the proof has several. Otherwise the cycle would blame
 * one process for what is a disagreement between two.
 */
export function exposeInferences(cycle: readonly Edge[]): readonly Edge[] {
  const [edge, other] = cycle.filter(isInferred);
  if (edge === undefined || other !== undefined || !throughSwaps(edge).because.some(isInferred)) return cycle;
  return turnAround(edge, cycle);
}

/**
 * Follows nested `seen-before-source` edges while each depends on just one other such edge, and returns the innermost.
 * Cas operations cause this nesting: a write is ordered before a cas only because the write precedes a read of the
 * value that the cas wrote.
 */
export function throughSwaps(edge: Edge): Edge {
  let last = edge;
  while (last.rule === 'seen-before-source' && last.because.length === 1 && last.because[0]?.rule === last.rule)
    last = last.because[0];
  return last;
}
