import { expect, it } from 'vitest';
import { type TimedEvent, call, mark, timedHistory } from '../testing/timed-history.ts';
import { measureOutages } from './outages.ts';

/** One call a second from `from` until before `to`. */
const calls = (from: number, to: number, f: 'read' | 'write', type: 'ok' | 'fail') =>
  Array.from({ length: to - from }, (_, index) =>
    call(from + index, 'n1', f, 'k', null, { type, latency: 0.5 }),
  ).flat();

const final = (at: number) => mark(at, { mark: 'phase', phase: 'final' });

function measure(...parts: (readonly TimedEvent[])[]) {
  const { operations, marks, events } = timedHistory(...parts);
  const { all, writes } = measureOutages(operations, marks, events) ?? {};
  return [all, writes].map(
    (one) => one && `${one.from / 1e9}-${one.to / 1e9} ${one.hasEnded ? 'ended' : 'open'} ${one.failed}`,
  );
}

it('measures an outage of writes while reads succeed', () => {
  const writes = [calls(0, 3, 'write', 'ok'), calls(3, 9, 'write', 'fail'), calls(9, 12, 'write', 'ok')];
  expect(measure(...writes, calls(0, 12, 'read', 'ok'))).toEqual(['0-0.5 ended 0', '3-9.5 ended 6']);
});

it('says that an outage never ended if the final reads fail too', () => {
  const parts = [calls(0, 3, 'read', 'ok'), calls(3, 9, 'read', 'fail'), final(20), calls(20, 22, 'read', 'fail')];
  expect(measure(...parts)).toEqual(['3-21.5 open 8', undefined]);
});

it('counts a call that blocks, but not the time in which the clients are idle', () => {
  const blocked = call(30, 'n1', 'read', 'k', null, { latency: 4 });
  expect(measure(calls(0, 2, 'read', 'ok'), blocked)).toEqual(['30-34 ended 0', undefined]);
});

it('does not take the wait for the final reads, or their retries at one dead node, for an outage', () => {
  const end = [final(20), calls(20, 21, 'read', 'ok'), calls(20, 50, 'read', 'fail')];
  expect(measure(calls(0, 3, 'read', 'ok'), calls(3, 4, 'read', 'fail'), ...end)).toEqual(['0-0.5 ended 0', undefined]);
});

it('does not take one failure and a long idle time for an outage', () => {
  expect(measure(calls(0, 3, 'write', 'ok'), calls(3, 4, 'write', 'fail'), calls(30, 32, 'write', 'ok'))[0]).toBe(
    '0-0.5 ended 0',
  );
});

it('keeps an outage that never ended, although an earlier one was longer', () => {
  const { operations, marks, events } = timedHistory(
    calls(0, 20, 'write', 'fail'),
    calls(20, 22, 'write', 'ok'),
    calls(22, 34, 'write', 'fail'),
  );
  expect(measureOutages(operations, marks, events)).toMatchObject({
    all: { from: 0, to: 20.5e9, hasEnded: true },
    open: { all: { from: 22e9, to: 33.5e9, hasEnded: false, error: 'refused' } },
  });
});
