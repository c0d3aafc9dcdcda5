/** The reasons that a page draws and lists for a cycle. */
import type { Edge, Operation } from 'knossos-ts';
import type { Reason } from '../../../report/incident.ts';
import type { Refutation } from '../../../report/run-report.ts';

type AnyEdge = Refutation['cycle'][number];

/**
 * An edge that was concluded from others points back in time, and hides the read that matters. Where the sentence tells a
 * story, the reasons are therefore the facts of that story, in the order of time. Otherwise they are the edges of the cycle.
 */
export function reasonsOf({ cycle, operations }: Pick<Refutation, 'cycle' | 'operations'>): readonly Reason[] {
  const concluded = cycle.filter(isConcluded);
  const isOfOneKey = new Set(operations.map(({ key }) => key)).size === 1;
  const isStory =
    (concluded.length === 1 || (concluded.length === 2 && cycle.length === 2 && isOfOneKey)) &&
    !concluded.some(({ because }) => because.some(isConcluded));
  if (!isStory) return cycle.map(reasonOf);
  const facts = cycle.flatMap((edge) => (isConcluded(edge) ? premisesOf(edge) : [reasonOf(edge)]));
  const distinct = new Map(facts.map((fact) => [`${fact.before} ${fact.after}`, fact]));
  return inOrderOfTime(
    [...distinct.values()].filter(({ before }) => before !== 'initial'),
    operations,
  );
}

const isConcluded = (edge: AnyEdge): edge is Edge =>
  edge.rule === 'seen-before-source' || edge.rule === 'read-before-overwrite';

const reasonOf = ({ from, to, why, rule }: AnyEdge): Reason => ({ before: from, after: to, why, rule });

/** The path that an edge rests on, and what its read observed. */
function premisesOf({ rule, from, to, read, because }: Edge): readonly Reason[] {
  const source = rule === 'seen-before-source' ? to : (because[0]?.from ?? 'initial');
  const why = 'the second observed what the first had written';
  return [...because.map(reasonOf), { before: source, after: read ?? from, why, rule: 'reads-from' }];
}

function inOrderOfTime(reasons: readonly Reason[], operations: readonly Operation[]): readonly Reason[] {
  const calls = new Map<Reason['after'], number>(operations.map(({ id, called }) => [id, called]));
  const callOf = (id: Reason['after']): number => calls.get(id) ?? 0;
  return reasons.toSorted(
    (one, other) => callOf(one.after) - callOf(other.after) || callOf(other.before) - callOf(one.before),
  );
}
