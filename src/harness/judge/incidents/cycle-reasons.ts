/** The reasons that a page draws and lists for a cycle. */
import type { Edge, Operation } from 'knossos-ts';
import type { Reason } from '../../../report/incident.ts';
import type { Refutation } from '../../../report/run-report.ts';

type AnyEdge = Refutation['cycle'][number];

/** More arrows would be harder to follow than the cycle. */
const mostFacts = 10;

/**
 * An edge that was concluded from others points back in time, and hides the read that matters. Where the sentence tells a
 * story, the reasons are therefore the facts of that story, in the order of time. Otherwise they are the edges of the cycle.
 */
export function reasonsOf({ cycle, operations }: Pick<Refutation, 'cycle' | 'operations'>): readonly Reason[] {
  const concluded = cycle.filter(isConcluded);
  const isStory = concluded.length === 1 || (concluded.length === 2 && cycle.length === 2);
  const story = isStory ? factsOf(cycle) : [];
  if (story.length > 0 && story.length <= mostFacts) return inOrderOfTime(story, operations);
  // Without these, the read that makes the cycle would have no arrow.
  const reads = concluded.filter(({ rule }) => rule === 'seen-before-source').map(observationOf);
  return [...cycle.map(reasonOf), ...distinct(reads)];
}

/** Without those that begin at the initial value, which is not drawn. */
const distinct = (reasons: readonly Reason[]): readonly Reason[] =>
  [...new Map(reasons.map((one) => [`${one.before} ${one.after}`, one])).values()].filter(
    ({ before }) => before !== 'initial',
  );

const isConcluded = (edge: AnyEdge): edge is Edge =>
  edge.rule === 'seen-before-source' || edge.rule === 'read-before-overwrite';

const reasonOf = ({ from, to, why, rule }: AnyEdge): Reason => ({ before: from, after: to, why, rule });

/** Replaces each concluded edge by the path that it rests on, and by what its read observed. */
function factsOf(cycle: readonly AnyEdge[]): readonly Reason[] {
  const all = new Set(cycle);
  for (const edge of all) if (isConcluded(edge)) for (const premise of edge.because) all.add(premise);
  return distinct(Array.from(all, (edge) => (isConcluded(edge) ? observationOf(edge) : reasonOf(edge))));
}

function observationOf({ rule, from, to, read, because }: Edge): Reason {
  const source = rule === 'seen-before-source' ? to : (because[0]?.from ?? 'initial');
  const why = 'the second observed what the first had written';
  return { before: source, after: read ?? from, why, rule: 'reads-from' };
}

function inOrderOfTime(reasons: readonly Reason[], operations: readonly Operation[]): readonly Reason[] {
  const calls = new Map<Reason['after'], number>(operations.map(({ id, called }) => [id, called]));
  const callOf = (id: Reason['after']): number => calls.get(id) ?? 0;
  return reasons.toSorted(
    (one, other) => callOf(one.after) - callOf(other.after) || callOf(other.before) - callOf(one.before),
  );
}
