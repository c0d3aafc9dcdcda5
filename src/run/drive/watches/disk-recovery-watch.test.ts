import { expect, it } from 'vitest';
import { instant } from '../../../core/time.ts';
import type { Mark } from '../../history/marks.ts';
import type { EndedOperation } from '../operations.ts';
import { fakeTest } from '../../testing/fake-test.ts';
import { DiskRecoveryWatch } from './disk-recovery-watch.ts';

/** The fault is lifted at the time 10, and the operation is invoked at 30. */
function recovers({ startedAt = 20, wroteAt = 40, isHealed = true, f = 'write', type = 'ok', node = 'n1' }) {
  const observed: unknown[] = [];
  const watch = new DiskRecoveryWatch(fakeTest(), { diskTimes: () => ({ startedAt, wroteAt }) }, (one) =>
    observed.push(one),
  );
  watch.marked(instant(0), {
    mark: 'begin',
    id: 1,
    fault: { kind: 'disk', nodes: ['n1'], trouble: { type: 'full' } },
  } as unknown as Mark);
  watch.marked(instant(10), { mark: 'end', id: 1 } as Mark);
  watch.marked(instant(25), { mark: 'ended', id: 1, held: isHealed } as Mark);
  const operation = {
    node,
    call: { f, key: 'k', value: 1 },
    outcome: { type, value: 1 },
    invokedAt: 30,
  } as EndedOperation;
  watch.ended(operation);
  watch.ended(operation);
  return observed;
}

it('reports once that a restarted node has stored an acknowledged write', () => {
  expect(recovers({})).toEqual([{ kind: 'recovered-disk', node: 'n1', fault: 1 }]);
});

it.each([
  ['the node has not restarted since the fault', { startedAt: 5 }],
  ['the node has not written to its own disk', { wroteAt: 25 }],
  ['the fault has not healed', { isHealed: false }],
  ['the operation only reads', { f: 'read' }],
  ['the write was not acknowledged', { type: 'info' }],
  ['another node served the write', { node: 'n2' }],
])('reports nothing if %s', (_, change) => {
  expect(recovers(change)).toEqual([]);
});
