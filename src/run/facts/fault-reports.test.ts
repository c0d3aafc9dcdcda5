import type { Operation } from 'knossos-ts';
import { describe, expect, it, test } from 'vitest';
import { seeded } from '../../core/random.ts';
import { instant } from '../../core/time.ts';
import type { Link } from '../../environments/faults.ts';
import { type Mark, markEvent, marksOf } from '../history/marks.ts';
import { faultLog, isWithin } from './fault-log.ts';
import { faultReports, servedDuring, partitionSides, OperationIndex, hasWritten } from './fault-reports.ts';

const begin: Mark = {
  mark: 'begin',
  id: 4,
  nemesis: 'kill',
  variant: 'one',
  targets: 'n2',
  nodes: ['n2'],
  fault: { kind: 'kill', nodes: ['n2' as never] },
};
const answer = (mark: 'begun' | 'ended', held = true): Mark => ({
  mark,
  id: 4,
  kind: 'kill',
  held,
  text: `${mark} ${held}`,
});
const end: Mark = { mark: 'end', id: 4, kind: 'kill' };

/** Builds a fault log from marks at the history indexes 0, 10, 20 and so on. */
const logged = (...marks: readonly Mark[]) =>
  faultLog(marksOf(marks.map((mark, step) => ({ index: step * 10, ...markEvent(instant(step * 1000), mark) }))));

const operation = (called: number, returned: number, type: Operation['type'] = 'ok'): Operation => ({
  id: called,
  process: 1,
  f: 'read',
  key: 'k',
  input: null,
  output: null,
  type,
  called,
  returned,
  invokedAt: called,
  completedAt: returned,
});

describe('the fault log', () => {
  it('records the steps of a fault, and counts the operations invoked while it was active', () => {
    const operations = [
      operation(5, 8),
      operation(11, 12),
      operation(13, 25),
      operation(15, Infinity, 'info'),
      operation(21, 23),
    ];
    expect(faultReports(logged(begin, answer('begun'), end, answer('ended')), operations, ['n2'])).toEqual([
      {
        id: 4,
        nemesis: 'kill',
        variant: 'one',
        kind: 'kill',
        targets: 'n2',
        nodes: ['n2'],
        begunAt: 0,
        endedAt: 3000,
        proof: { held: true, text: 'begun true' },
        healed: { held: true, text: 'ended true' },
        during: { ok: 2, fail: 0, info: 1 },
        served: { reads: { ok: 0, all: 0 }, writes: { ok: 0, all: 0 }, waited: 0 },
        writes: { ok: 0, all: 0, againAfter: null },
      },
    ]);
  });

  it('counts the successful writes during a fault, and measures the time from healing to the next write', () => {
    const write = (called: number, returned: number, type: Operation['type'] = 'ok'): Operation => ({
      ...operation(called, returned, type),
      f: 'write',
      input: called,
    });
    const writesOf = (...operations: Operation[]) =>
      faultReports(logged(begin, answer('begun'), end, answer('ended')), operations, ['n2'])[0]?.writes;
    const blocked = [write(11, 12, 'fail'), write(13, Infinity, 'info')];

    expect(writesOf(...blocked, operation(14, 15), operation(31, 32))).toEqual({ ok: 0, all: 2, againAfter: null });
    // The fault was healed at index 30, at 3000 ns. A write that completed after that does not count as successful
    // during the fault.
    const refused = { ...write(12, 13), f: 'cas', input: [1, 2], output: { swapped: false, current: 3 } };
    const later = [
      { ...write(15, 33), completedAt: 3300 },
      { ...write(40, 44), completedAt: 4400 },
    ];
    expect(writesOf(...blocked, refused, ...later)).toEqual({ ok: 0, all: 4, againAfter: 300 });
    expect(writesOf(...blocked, write(11, 19), ...later)?.ok).toBe(1);
  });

  it('counts an operation as within a fault only if it ran entirely while the fault was confirmed', () => {
    const [fault] = logged(begin, answer('begun'), end, answer('ended'));
    const within = (called: number, returned: number): boolean =>
      fault !== undefined && isWithin(fault, operation(called, returned));
    expect(within(11, 19)).toBe(true);
    expect([within(9, 15), within(15, 21), within(21, 25), within(31, 35)]).toMatchInlineSnapshot(`
      [
        false,
        false,
        false,
        false,
      ]
    `);
    const [unconfirmed] = logged(begin, answer('begun', false), end, answer('ended'));
    expect(unconfirmed !== undefined && isWithin(unconfirmed, operation(11, 19))).toBe(false);
  });

  it('reports a fault without an end as not healed', () => {
    const [fault] = faultReports(logged(begin), [], ['n2']);
    expect(fault).toMatchObject({
      endedAt: null,
      proof: { held: false, text: 'The run ended before the fault was confirmed.' },
      healed: { held: false, text: 'The run ended before the fault was healed.' },
    });
  });
});

const timedOperation = (f: string, type: Operation['type'], invokedAt: number, completedAt: number): Operation => ({
  id: invokedAt,
  process: 1,
  f,
  key: 'k',
  input: f === 'write' ? 1 : null,
  output: null,
  type,
  called: invokedAt,
  returned: type === 'info' ? Infinity : completedAt,
  invokedAt,
  completedAt,
});

const normal = { reads: 0, writes: 0 };

it('counts reads and writes during a fault, and only the waiting time within the fault', () => {
  const operations = [
    timedOperation('read', 'ok', 50, 90),
    timedOperation('read', 'ok', 90, 110),
    timedOperation('read', 'fail', 120, 130),
    timedOperation('write', 'ok', 140, 150),
    // This write was blocked until after the fault was healed.
    timedOperation('write', 'ok', 150, 250),
    timedOperation('write', 'info', 160, Infinity),
    timedOperation('read', 'ok', 200, 210),
  ];
  expect(servedDuring({ from: 100, to: 200 }, operations, normal)).toEqual({
    reads: { ok: 1, all: 2 },
    writes: { ok: 1, all: 3 },
    waited: 10 + 10 + 10 + 50 + 40,
  });
});

describe('an operation that succeeds after the healing', () => {
  /** The fault is active from 1000 to 2000 ns. Without it, writes take 10 ns. */
  const writesOf = (...times: (readonly [number, number])[]) => {
    const writes = [...times, [3500, 3510] as const].map(([from, to]) => ({
      ...timedOperation('write', 'ok', from, to),
      called: from / 100,
      returned: to / 100,
    }));
    return faultReports(logged(begin, answer('begun'), end, answer('ended')), writes, ['n2'])[0]?.served?.writes;
  };

  it('is not counted if its latency is normal', () => {
    expect(writesOf([1100, 1110], [1990, 2010])).toEqual({ ok: 1, all: 1 });
  });

  it('is not counted if a slower one was served during the fault', () => {
    expect(writesOf([1100, 1400], [1900, 2100])).toEqual({ ok: 1, all: 1 });
  });

  it('is unserved if it was blocked', () => {
    expect(writesOf([1100, 2010])).toEqual({ ok: 0, all: 1 });
    expect(writesOf([1100, 1110], [1900, 2010])).toEqual({ ok: 1, all: 2 });
  });
});

const cut = (...links: readonly string[]): readonly Link[] => links.map((link) => link.split(' ') as unknown as Link);

it('groups the nodes that can reach each other, directly or indirectly', () => {
  expect(partitionSides(cut('a b', 'b a', 'a c', 'c a'), ['a', 'b', 'c'])).toEqual([['a'], ['b', 'c']]);
  expect(partitionSides(cut('a c', 'c a'), ['a', 'b', 'c'])).toEqual([['a', 'b', 'c']]);
  expect(partitionSides(cut('a b', 'a c'), ['a', 'b', 'c'])).toEqual([['a'], ['b', 'c']]);
});

const random = seeded('operations around faults');

/** History indexes equal times. One in ten operations never completes, and another one in ten ends as info. */
const operations = Array.from({ length: 300 }, (_, id): Operation => {
  const called = 10 * id + random.below(10);
  const finish = called + 1 + random.below(200);
  const fate = random.below(10);
  return {
    id,
    process: id,
    f: random.pick(['read', 'write']),
    key: 'k',
    input: id,
    output: null,
    type: fate < 2 ? 'info' : random.pick(['ok', 'fail']),
    called,
    returned: fate < 2 ? Infinity : finish,
    invokedAt: called,
    completedAt: fate === 0 ? Infinity : finish,
  };
});
const moments = Array.from({ length: 91 }, (_, index) => 37 * index - 50);
const around = new OperationIndex(operations, random.shuffle(moments));

test('the index finds the same operations as a full scan', () => {
  for (const from of moments) {
    const to = from + random.below(400);
    expect([...around.calledBetween(from, to)]).toEqual(
      operations.filter(({ called }) => called > from && called < to),
    );
    expect(servedDuring({ from, to }, around.near(from, to), normal)).toEqual(
      servedDuring({ from, to }, operations, normal),
    );
    const later = operations.filter((one) => hasWritten(one) && one.returned > from);
    const first = later.length === 0 ? null : Math.min(...later.map(({ completedAt }) => completedAt));
    expect(around.writtenAfter(from)).toBe(first);
  }
});

test('the index skips operations that ended long before the fault', () => {
  const near = [...around.near(2000, 2100)].filter(({ completedAt }) => completedAt !== Infinity);
  expect(near.every(({ invokedAt }) => invokedAt > 1799 && invokedAt < 2100)).toBe(true);
});
