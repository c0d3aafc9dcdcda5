import { expect, it } from 'vitest';
import { nodeId } from '../../core/ids.ts';
import { type TimedEvent, call, mark, timedHistory } from '../testing/timed-history.ts';
import { GroupHistory } from './group-history.ts';
import { findOpenOutage, measureServices, reportOutages } from './outages.ts';

function measureOutages(...parts: (readonly TimedEvent[])[]) {
  const { operations, marks, events } = timedHistory(...parts);
  const groups = new GroupHistory(marks).divide(operations);
  return reportOutages(measureServices(operations, groups, marks, events.at(-1)?.time ?? 0), events, (one) => one);
}

/** One call a second from `from` until before `to`. */
const calls = (from: number, to: number, f: 'read' | 'write', type: 'ok' | 'fail') =>
  Array.from({ length: to - from }, (_, index) =>
    call(from + index, 'n1', f, 'k', null, { type, latency: 0.5 }),
  ).flat();

const final = (at: number) => mark(at, { mark: 'phase', phase: 'final' });

function measure(...parts: (readonly TimedEvent[])[]) {
  const { all, writes } = measureOutages(...parts);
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
  const outages = measureOutages(
    calls(0, 20, 'write', 'fail'),
    calls(20, 22, 'write', 'ok'),
    calls(22, 34, 'write', 'fail'),
  );
  expect(outages).toMatchObject({
    all: { from: 0, to: 20.5e9, hasEnded: true },
    open: { all: { from: 22e9, to: 33.5e9, hasEnded: false, error: 'refused' } },
  });
});

const member = (node: string, name: string) =>
  mark(0, { mark: 'groups', node: nodeId(node), groups: [{ name, leads: true }] });

/** Group a serves the key k on n1 throughout. The calls on the key j of group b fail at n1, and succeed at n2. */
const sharded = [member('n1', 'a'), member('n2', 'b'), calls(0, 60, 'read', 'ok')];
const callsOfB = (from: number, to: number, type: 'ok' | 'fail', node = type === 'ok' ? 'n2' : 'n1') =>
  Array.from({ length: 10 * (to - from) }, (_, index) =>
    call(from + index / 10, node, 'read', 'j', null, { type }),
  ).flat();

it('assigns a failed call to the group of its key, and ends the outage when that group gets no more calls', () => {
  const { list } = measureOutages(...sharded, callsOfB(0, 10, 'ok'), callsOfB(10, 15, 'fail'), callsOfB(50, 60, 'ok'));
  expect(list).toEqual([{ from: 10e9, to: 14.91e9, hasEnded: true, failed: 50, error: 'refused', group: 'b' }]);
});

it('finds the group that never served again', () => {
  const outages = measureOutages(...sharded, callsOfB(0, 10, 'ok'), callsOfB(10, 60, 'fail'));
  expect(findOpenOutage(outages)).toMatchObject({ from: 10e9, to: 59.91e9, hasEnded: false, group: 'b' });
});

it.each([
  ['another group', 'n1'],
  ['a router', 'n3'],
])('measures no groups if %s has served a key', (_, node) => {
  const other = call(20, node, 'read', node === 'n1' ? 'j' : 'i', null);
  expect(measureOutages(...sharded, callsOfB(0, 10, 'ok'), other).byGroup).toBeUndefined();
});
