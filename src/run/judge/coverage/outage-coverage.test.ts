import type { Operation } from 'knossos-ts';
import { expect, test } from 'vitest';
import type { LoggedFault } from '../../facts/fault-log.ts';
import { type OutageInput, checkOutages } from './outage-coverage.ts';

const logged = (from: number, to: number, kind = 'kill', held = true): LoggedFault =>
  ({ begunAt: from * 1e9, endedAt: to * 1e9, begin: { fault: { kind } }, proof: { held } }) as LoggedFault;

/** Checks a run with ten reads and ten writes per second. Times are in seconds. */
function check(
  length: number,
  fails: (f: string, at: number, index: number) => boolean,
  { faults = [], ...more }: Partial<Omit<OutageInput, 'faults'>> & { faults?: Parameters<typeof logged>[] } = {},
): string | null {
  const operations = Array.from({ length: 20 * length }, (_, index) => {
    const f = index % 2 === 0 ? 'read' : 'write';
    const at = index / 20;
    const type = fails(f, at, index) ? 'fail' : 'ok';
    return { f, key: 'k', input: 1, type, invokedAt: at * 1e9, completedAt: at * 1e9 } as Operation;
  });
  const { met, text } = checkOutages({
    operations,
    faults: faults.map((fault) => logged(...fault)),
    main: { from: 0, to: length * 1e9 },
    keepsMajority: false,
    recovery: 10e9,
    events: [],
    ...more,
  });
  return met ? null : text;
}

test('writes that stop for good are an outage, although reads go on', () => {
  expect(check(120, (f, at) => f === 'write' && at > 6.1, { faults: [[10, 70]] })).toBe(
    'No write succeeded from 6.05 s until the end at 120 s, although no fault was active for 54 s of that time; 1,139 calls failed.',
  );
});

test('a long outage counts even if the cluster recovers', () => {
  expect(check(120, (f, at) => f === 'read' && at > 20 && at < 40)).toBe(
    'No read succeeded from 20 s until 40 s, although no fault was active for 20 s of that time; 199 calls failed.',
  );
});

test('followers may refuse most calls', () => {
  expect(check(120, (_f, _at, index) => index % 22 > 1)).toBeNull();
});

test('a slow election is no outage, at the start or after a fault', () => {
  expect(check(10, (_f, at) => at < 8)).toBeNull();
  expect(check(60, (_f, at) => at > 10 && at < 48, { faults: [[10, 40]] })).toBeNull();
});

test('a store gets three times its failover time', () => {
  expect(check(60, (_f, at) => at > 10 && at < 25, { recovery: 18e9 })).toBeNull();
});

test('faults that leave a majority working do not excuse an outage for most of the run', () => {
  const stops = (_f: string, at: number): boolean => at > 8;
  expect(check(20, stops, { faults: [[5, 20]] })).toBeNull();
  expect(check(20, stops, { faults: [[5, 20]], keepsMajority: true })).toMatch(/the faults left a majority working/);
});

test('a few calls that time out show an outage, unless a fault may have blocked them', () => {
  const operations = [6, 11, 16].map(
    (at) =>
      ({ f: 'add', key: 'k', input: 1, type: 'info', invokedAt: at * 1e9, completedAt: (at + 5) * 1e9 }) as Operation,
  );
  const input = { operations, main: { from: 6e9, to: 20e9 }, keepsMajority: false, recovery: 10e9 };
  const fault = logged(6, 15);
  expect([[], [fault]].map((faults) => checkOutages({ events: [], ...input, faults }).met)).toEqual([false, true]);
});

test('an admin call explains an outage only if it succeeds', () => {
  const stops = (_f: string, at: number): boolean => at > 10 && at < 40;
  expect(check(60, stops, { faults: [[10, 40, 'admin', true]] })).toBeNull();
  expect(check(60, stops, { faults: [[10, 40, 'admin', false]] })).toMatch(/no fault was active for 30 s/);
});

test('a group must keep serving, but only while it gets calls', () => {
  const checkGroup = (isCalled: (at: number) => boolean): string | null => {
    const calls = Array.from({ length: 600 }, (_, index) => index / 10)
      .filter(isCalled)
      .map((at) => {
        const type = at > 20 && at < 40 ? 'fail' : 'ok';
        return { f: 'read', key: 'j', type, invokedAt: at * 1e9, completedAt: at * 1e9 } as Operation;
      });
    return check(60, () => false, { groups: new Map([['shard2', calls]]) });
  };
  expect(checkGroup(() => true)).toBe(
    'No read succeeded in shard2 from 20.1 s until 40 s, although no fault was active for 19.9 s of that time; 199 calls failed.',
  );
  expect(checkGroup((at) => at < 25 || at > 39)).toBeNull();
});
