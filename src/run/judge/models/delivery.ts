/** Checks the claim `total-queue`: no acknowledged value is lost, and no value is dequeued that was not enqueued. */
import { type Counterexample, type HistoryEvent, checkTotalQueue } from 'knossos-ts';
import { type ModelResult, held, refuted, undecided } from './model-result.ts';
import { valueId } from '../../facts/value-id.ts';

export function checkDelivery(events: readonly HistoryEvent[]): ModelResult {
  const { keys } = checkTotalQueue(events, { advice: false });
  for (const { verdict } of keys) if (verdict.valid === false) return describeViolation(verdict.counterexample);
  // A queue without an acknowledged enqueue has nothing to lose.
  const filled = new Set(events.flatMap(({ type, f, key }) => (type === 'ok' && f === 'enqueue' ? valueId(key) : [])));
  for (const { key, verdict } of keys)
    if (verdict.valid === 'unknown' && filled.has(valueId(key)))
      return undecided(`in the queue ${valueId(key)}, ${verdict.detail}`);
  return filled.size === 0 ? undecided('no enqueue was acknowledged') : held('no value was lost or unexpected');
}

function describeViolation({ kind, sentence, operations, impossible }: Counterexample): ModelResult {
  const isLoss = kind === 'lost-write';
  const name = isLoss ? 'lost message' : 'unexpected message';
  const refutation = { name, sentence, operations, impossible, cycle: [], verified: false };
  return refuted(name, isLoss ? { ...refutation, needsFinalPhase: true } : refutation);
}
