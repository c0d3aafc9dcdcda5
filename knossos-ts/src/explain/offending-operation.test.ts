import { expect, test } from 'vitest';
import { checkSync } from '../check/check.ts';
import type { DataTypeName } from '../data-types/catalogue.ts';
import type { HistoryEvent, Operation } from '../history/operation.ts';
import { Script } from '../testing/script.ts';
import type { Counterexample } from '../verdict.ts';

function counterexampleOf(events: readonly HistoryEvent[], model: DataTypeName = 'cas-register'): Counterexample {
  const { verdict } = checkSync(events, { model });
  if (verdict.valid !== false) throw new Error(`It is ${verdict.valid}`);
  return verdict.counterexample;
}

const offendingOperation = ({ operations, impossible }: Counterexample): Operation | undefined =>
  operations.find(({ id }) => id === impossible);

test('the first of several stale reads is reported, not the stalest', () => {
  const script = new Script().does(1, 'write', 1, null).does(1, 'write', 2, null).does(2, 'read', null, 1);
  const { events } = script.wait(5_000).does(3, 'read', null, null);

  const found = counterexampleOf(events);

  expect(found.sentence).toMatchInlineSnapshot(
    `"Process 2 read 1 from key 17, 1 ms after process 1's write of 2 was acknowledged."`,
  );
  expect(offendingOperation(found)).toMatchObject({ process: 2, f: 'read' });
});

test('a cas that is refused after its value was read is reported, not the read', () => {
  const script = new Script().does(1, 'write', 1, null).invoke(2, 'cas', [1, 5]).does(3, 'read', null, 5);
  const { events } = script.does(1, 'write', 9, null).ok(2, 'cas', { swapped: false });

  expect(counterexampleOf(events)).toMatchObject({
    sentence:
      'Process 2 had its cas from 1 to 5 refused on key 17, although process 3 had read 5 by then, and no other operation had tried to write 5.',
    impossible: 2,
    verified: true,
  });
});

test('a false empty result is reported when the pending dequeue that could explain it returns', () => {
  const script = new Script().does(1, 'enqueue', 1, null).does(1, 'enqueue', 2, null).does(1, 'dequeue', null, 1);
  script.invoke(2, 'dequeue').does(3, 'dequeue', null, null).does(1, 'enqueue', 3, null).ok(2, 'dequeue', 3);

  const found = counterexampleOf(script.events, 'unordered-queue');

  expect(offendingOperation(found)).toMatchObject({ process: 2, output: 3 });
  expect(found).toMatchObject({
    sentence:
      "Process 3 found the queue empty on key 17, 4 ms after process 1's enqueue of 2 finished, although 2 was never dequeued; this became certain when process 2 dequeued 3 on key 17.",
    verified: true,
  });
});

test('the verdict shows the key that was violated first', () => {
  const late = new Script('late');
  const early = new Script('early');
  late.does(1, 'write', 1, null).wait(900).does(1, 'read', null, null);
  early.wait(100).does(2, 'write', 1, null).wait(9).does(2, 'write', 2, null).does(2, 'read', null, 1);
  const events = [...late.events, ...early.events]
    .toSorted((one, other) => one.time - other.time)
    .map((event, index) => ({ ...event, index }));

  expect(counterexampleOf(events)).toMatchObject({ key: 'early', operations: { length: 3 } });
});

test('a drain is reported at the first impossible value', () => {
  const script = new Script().does(1, 'enqueue', 1, null).does(1, 'enqueue', 2, null).does(2, 'drain', null, [1, 7, 2]);

  const found = counterexampleOf(script.events, 'fifo-queue');

  expect(offendingOperation(found)).toMatchObject({ id: 4.2, output: 7 });
  expect(found.sentence).toMatchInlineSnapshot(`"Process 2 dequeued 7 on key 17, but nothing ever enqueued 7 there."`);
});
