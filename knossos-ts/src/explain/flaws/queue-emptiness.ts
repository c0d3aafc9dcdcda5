/** Detects a dequeue that found the queue empty although it contained a value all the time. */
import type { Operation } from '../../history/operation.ts';
import { showValue } from '../../history/value.ts';
import { queueWords } from '../../data-types/fifo-queue.ts';
import { EmptyMoments, type Passage, type Passages } from '../../data-types/queue-passages.ts';
import { deed, gap, whose } from '../phrases.ts';
import type { Flaw } from './flaw.ts';
import { absence, atMost, operationsOf, shownValues, takersBefore } from './queue-proof.ts';

export function calledEmpty(passages: Passages, empties: readonly Operation[]): Flaw | undefined {
  const moments = new EmptyMoments(passages);
  for (const subject of empties.toSorted((one, other) => one.called - other.called)) {
    if (moments.from(subject.called) <= subject.returned) continue;
    return neverEmpty(subject, coverOf(subject, passages), passages.untaken);
  }
  return undefined;
}

/**
 * Values that together cover the duration of the operation: at each moment at least one of them is certainly in the
 * queue.
 */
function coverOf({ called, returned }: Operation, { all, untaken }: Passages): readonly Passage[] {
  const cover: Passage[] = [];
  const enough = untaken.find(({ outCalled }) => outCalled > returned);
  let next = 0;
  let slowest: Passage | undefined;
  for (let moment = called; moment <= returned;) {
    for (; (all[next]?.inReturned ?? Infinity) < moment; next++) {
      if (slowest === undefined || (all[next] as Passage).outCalled > slowest.outCalled) slowest = all[next];
    }
    if (slowest === undefined) break;
    // Among values that nobody returned and that stay to the end, the first one has the shortest explanation.
    cover.push(slowest.rank >= 0 && slowest.outCalled > returned ? (enough ?? slowest) : slowest);
    moment = slowest.outCalled;
  }
  return cover;
}

function neverEmpty(subject: Operation, cover: readonly Passage[], untaken: readonly Passage[]): Flaw {
  const [inside] = cover as readonly [Passage];
  const rank = Math.max(...cover.map((passage) => passage.rank));
  const who = `Process ${subject.process} ${deed(subject, queueWords)}`;
  if (cover.length > 1 || rank > 0) {
    const last = untaken[rank];
    const takers = takersBefore(rank, untaken);
    const unseen = last === undefined ? [] : untaken.slice(0, rank + 1);
    const seen = cover.filter((passage) => passage.rank < 0);
    const values = [...seen, ...unseen];
    const also =
      last === undefined
        ? ''
        : `; no dequeue returned ${seen.length > 0 ? shownValues(unseen) : unseen.length > 1 ? 'any of them' : 'it'}, and ${atMost(takers)} can have removed a value in time`;
    // The dequeue of the last value, too, began only when another value was in the queue, or never.
    const operations = [
      ...[...seen, ...unseen].flatMap(({ enqueue, dequeue }) => [...operationsOf(enqueue), ...operationsOf(dequeue)]),
      subject,
    ];
    // If a dequeue with an unknown outcome could have taken a value that came out later, its actual dequeue is shown.
    const late = operations.some(({ type, called }) => type === 'info' && called <= subject.returned)
      ? seen.map(({ dequeue }) => dequeue)
      : [];
    return {
      sentence: `${who}, although the queue was never empty during that call: it contained ${shownValues(values)}${also}.`,
      operations: [...new Set(operations)].filter((one) => one.called <= subject.returned || late.includes(one)),
      subject,
    };
  }
  const out = inside.rank < 0 ? inside.dequeue : undefined;
  const still = out === undefined ? absence(inside) : 'was dequeued only later';
  const value = showValue(inside.value);
  const since =
    inside.enqueue === undefined
      ? `although ${value} was in the initial queue and`
      : `${gap(inside.enqueue.completedAt, subject.invokedAt, 'after')} ${whose(inside.enqueue, queueWords)} finished, although ${value}`;
  return {
    sentence: `${who}, ${since} ${still}.`,
    operations: [...operationsOf(inside.enqueue), subject, ...operationsOf(out)],
    subject,
  };
}
