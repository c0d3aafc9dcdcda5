/**
 * Removes unrelated calls from the story of a dependency cycle. The proof needs no other call on its keys, and a step
 * that handles such a call would seem to belong to the proof.
 */
import { effectsOf } from 'knossos-ts';
import { isClient } from '../../../report/message-trace.ts';
import { valueId } from '../../facts/value-id.ts';
import { listProof } from './focus.ts';
import { messagesOf } from './operation-events.ts';
import { type StoryEvent, type StorySources, logPrecision } from './story-event.ts';

/**
 * Removes the steps that handle a request of another call, or that store only values which the proof does not have. A
 * step that is evidence itself stays.
 */
export function withoutOtherCalls(
  steps: readonly StoryEvent[],
  { focus: { incident }, messages, changes }: StorySources,
): readonly StoryEvent[] {
  if (incident.evidence.kind !== 'cycle') return steps;
  const proof = listProof(incident);
  const own = new Set(proof.flatMap((operation) => messagesOf(operation, messages)));
  const requests = new Set(messages.flatMap((one) => (isClient(one.from) && !own.has(one) ? one.id : [])));
  const values = new Set(
    proof.flatMap((one) => [...effectsOf(one).attempts, ...effectsOf(one).reads]).map(({ value }) => valueId(value)),
  );
  const storesOthers = ({ at, actors }: StoryEvent): boolean => {
    const stored = changes.filter((one) => actors?.includes(one.node) && Math.abs(one.at - at) <= logPrecision);
    // A list or a set may hold a value of the proof among others.
    return stored.length > 0 && stored.every(({ value }) => !values.has(value) && !value.startsWith('['));
  };
  return steps.filter(
    (step) => step.evidence !== undefined || !(step.messages?.some((id) => requests.has(id)) || storesOthers(step)),
  );
}
