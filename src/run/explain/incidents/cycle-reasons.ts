/** Chooses the ordering constraints that the HTML report draws and lists for a cycle. */
import type { Edge, Operation } from 'knossos-ts';
import type { Reason } from '../../../report/incident.ts';
import type { Refutation } from '../../../report/run-report.ts';

type AnyEdge = Refutation['cycle'][number];

/**
 * The maximum number of facts to draw in place of a cycle. More arrows than this are harder to follow than the cycle
 * itself.
 */
const maxFacts = 10;

/**
 * Returns the ordering constraints that explain a cycle. Normally these are the edges of the cycle. But an inferred
 * edge points backward in time and hides the read that it was inferred from. So if the counterexample's sentence is
 * chronological, this returns the underlying facts in time order instead.
 */
export function explainCycle({ cycle, operations }: Pick<Refutation, 'cycle' | 'operations'>): readonly Reason[] {
  const inferred = cycle.filter(isInferred);
  const isChronological = inferred.length === 1 || (inferred.length === 2 && cycle.length === 2);
  const facts = isChronological ? expandInferredEdges(cycle) : [];
  if (facts.length > 0 && facts.length <= maxFacts) return sortByInvocation(facts, operations);
  // Add the reads-from edges. Otherwise, no arrow would point to the read that closes the cycle.
  const reads = inferred.filter(({ rule }) => rule === 'seen-before-source').map(toReadsFrom);
  return [...cycle.map(toReason), ...distinct(reads)];
}

/** Removes duplicates, and edges from the initial value, which is not drawn. */
const distinct = (reasons: readonly Reason[]): readonly Reason[] =>
  [...new Map(reasons.map((one) => [`${one.before} ${one.after}`, one])).values()].filter(
    ({ before }) => before !== 'initial',
  );

const isInferred = (edge: AnyEdge): edge is Edge =>
  edge.rule === 'seen-before-source' || edge.rule === 'read-before-overwrite';

const toReason = ({ from, to, why, rule }: AnyEdge): Reason => ({ before: from, after: to, why, rule });

/**
 * Replaces each inferred edge with the facts that it was inferred from: its premises, and the reads-from edge of its
 * read.
 */
function expandInferredEdges(cycle: readonly AnyEdge[]): readonly Reason[] {
  const all = new Set(cycle);
  for (const edge of all) if (isInferred(edge)) for (const premise of edge.because) all.add(premise);
  return distinct(Array.from(all, (edge) => (isInferred(edge) ? toReadsFrom(edge) : toReason(edge))));
}

function toReadsFrom({ rule, from, to, read, because }: Edge): Reason {
  const source = rule === 'seen-before-source' ? to : (because[0]?.from ?? 'initial');
  const why = 'the latter observed the value that the former wrote';
  return { before: source, after: read ?? from, why, rule: 'reads-from' };
}

function sortByInvocation(reasons: readonly Reason[], operations: readonly Operation[]): readonly Reason[] {
  const calls = new Map<Reason['after'], number>(operations.map(({ id, called }) => [id, called]));
  const callOf = (id: Reason['after']): number => calls.get(id) ?? 0;
  return reasons.toSorted(
    (one, other) => callOf(one.after) - callOf(other.after) || callOf(other.before) - callOf(one.before),
  );
}
