/**
 * Chooses the key step of a story: the event with the strongest evidence in the causal past of the failure. A wrong
 * pointer is worse than none, so a story without such an event has no key step.
 */
import { clientId } from '../../../protocol/wire.ts';
import { type EvidenceKind, type StoryEvent, type StorySources, evidenceKinds, logPrecision } from './story-event.ts';

/** Shrinking or the history shows that these precede the failure, even if they only prevented messages. */
const provenCauses: ReadonlySet<EvidenceKind> = new Set(['lost-data', 'needed-node-fault', 'only-fault']);

/** `events` must be sorted by time. */
export function findKeyStep(events: readonly StoryEvent[], sources: StorySources): StoryEvent | undefined {
  const isInPast = causalPast(sources);
  const { nodes } = sources.focus.incident;
  for (const kind of evidenceKinds) {
    const own = events.filter((event) => event.evidence === kind && (provenCauses.has(kind) || isInPast(event)));
    // Nothing tells several needed faults apart, except that one of them is at the node that failed.
    const isNeeded = kind === 'needed-node-fault' || kind === 'late-message';
    const near =
      own.length > 1 && isNeeded ? own.filter(({ actors }) => actors?.some((one) => nodes.includes(one))) : own;
    if (near.length === 1 || (near.length > 1 && !isNeeded))
      // Later events are consequences of the first, but the signs of a stall all last until its end.
      return kind === 'no-progress' ? near.toSorted((one, other) => other.score - one.score)[0] : near[0];
  }
  return undefined;
}

/** Returns whether an event happened before an operation of the evidence, or before the end of a failed node. */
function causalPast({ focus, messages, isComplete }: StorySources): (event: StoryEvent) => boolean {
  const { evidence, incident, window } = focus;
  // A stall or a divergence involves every node, and a sample of the messages cannot rule anything out.
  if (!isComplete || !('operations' in incident.evidence || incident.evidence.kind === 'crash')) return () => true;
  /** The time of each actor's last step in the causal past. */
  const latest = new Map<string, number>();
  const extend = (actor: string, at: number): void => void latest.set(actor, Math.max(at, latest.get(actor) ?? 0));
  for (const node of incident.nodes) extend(node, window.to);
  for (const { process, node, completedAt } of evidence)
    for (const actor of [clientId(process), ...(node === undefined ? [] : [node])]) extend(actor, completedAt);
  const arrived = messages.toReversed().toSorted((one, other) => (other.receivedAt ?? -1) - (one.receivedAt ?? -1));
  for (const { from, to, sentAt, receivedAt } of arrived)
    if (receivedAt !== null && receivedAt <= (latest.get(to) ?? -1)) extend(from, sentAt);
  return ({ actors = [], at, from = at }) =>
    actors.some((one) => from <= (latest.get(one) ?? -Infinity) + logPrecision);
}
