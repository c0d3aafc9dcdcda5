import { describe, expect, it } from 'vitest';
import { nodeId } from '../../core/ids.ts';
import { type TimedEvent, call, fault, timedHistory } from '../testing/timed-history.ts';
import { countServed } from './served.ts';

const kill = (id: number, from: number, to: number, confirmed = from) =>
  fault(id, { kind: 'kill', nodes: [nodeId('n2')] }, from, to, confirmed);

const timed = (f: 'read' | 'write', from: number, to: number, type: 'ok' | 'fail' | 'info' = 'ok') =>
  call(from, 'n1', f, 'k', 1, { type, latency: to - from });

function count(...parts: (readonly TimedEvent[])[]) {
  const { faults, operations } = timedHistory(...parts);
  return countServed(faults, operations);
}

it('counts only the time in which the fault was confirmed', () => {
  const early = [timed('read', 1.1, 1.2), timed('read', 1.3, 1.4, 'fail'), timed('read', 1.9, 2.1)];
  const during = [timed('read', 2.2, 2.3), timed('read', 2.2, 2.3, 'fail'), timed('write', 2.5, 9, 'info')];
  expect(count(kill(1, 1, 3, 2), ...early, ...during, timed('write', 3.1, 3.2)).total).toEqual({
    reads: { ok: 1, all: 2 },
    writes: { ok: 0, all: 1 },
  });
});

it('counts an operation once in the total, although faults overlap', () => {
  const { byFault, total } = count(kill(1, 1, 5), kill(2, 2, 3), timed('read', 2.1, 2.2), timed('read', 2.5, 4));
  expect([...byFault, total].map(({ reads }) => reads)).toEqual([
    { ok: 2, all: 2 },
    { ok: 1, all: 2 },
    { ok: 2, all: 2 },
  ]);
});

describe('an operation that succeeds after the healing', () => {
  /** The fault is active from 1 s to 2 s. Without it, writes take 10 ms. */
  const writesOf = (...times: (readonly [number, number])[]) =>
    count(kill(1, 1, 2), ...[...times, [3.5, 3.51] as const].map(([from, to]) => timed('write', from, to))).total
      .writes;

  it('is not counted if its latency is normal', () => {
    expect(writesOf([1.1, 1.11], [1.99, 2.01])).toEqual({ ok: 1, all: 1 });
  });

  it('is not counted if a slower one was served during the fault', () => {
    expect(writesOf([1.1, 1.4], [1.9, 2.1])).toEqual({ ok: 1, all: 1 });
  });

  it('is unserved if it was blocked', () => {
    expect(writesOf([0.9, 2.01])).toEqual({ ok: 0, all: 1 });
    expect(writesOf([1.1, 1.11], [1.9, 2.01])).toEqual({ ok: 1, all: 2 });
  });
});
