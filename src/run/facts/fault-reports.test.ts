import type { Operation } from 'knossos-ts';
import { describe, expect, it } from 'vitest';
import { instant } from '../../core/time.ts';
import type { Link } from '../../environments/faults.ts';
import { type Mark, markEvent, marksOf } from '../history/marks.ts';
import { faultLog, isWithin } from './fault-log.ts';
import { faultReports, partitionSides } from './fault-reports.ts';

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

const served = { reads: { ok: 1, all: 2 }, writes: { ok: 3, all: 4 } };

describe('the fault log', () => {
  it('records the steps of a fault', () => {
    expect(faultReports(logged(begin, answer('begun'), end, answer('ended')), [served], [], ['n2'])).toEqual([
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
        confirmed: { from: 1000, to: 2000 },
        served,
        recovery: null,
      },
    ]);
  });

  it('measures the time from healing to the next write', () => {
    const write = (called: number, returned: number, type: Operation['type'] = 'ok'): Operation => ({
      ...operation(called, returned, type),
      f: 'write',
      input: called,
    });
    const recoveryOf = (...operations: Operation[]) =>
      faultReports(logged(begin, answer('begun'), end, answer('ended')), [served], operations, ['n2'])[0]?.recovery;
    const blocked = [write(11, 12, 'fail'), write(13, Infinity, 'info')];

    expect(recoveryOf(...blocked, write(14, 15), operation(31, 32))).toBeNull();
    // The fault was healed at index 30, at 3000 ns.
    const refused = { ...write(31, 32), f: 'cas', input: [1, 2], output: { swapped: false, current: 3 } };
    const later = [
      { ...write(15, 33), completedAt: 3300 },
      { ...write(40, 44), completedAt: 4400 },
    ];
    expect(recoveryOf(...blocked, refused, ...later)).toBe(300);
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
    const [fault] = faultReports(logged(begin), [served], [], ['n2']);
    expect(fault).toMatchObject({
      endedAt: null,
      confirmed: null,
      proof: { held: false, text: 'The run ended before the fault was confirmed.' },
      healed: { held: false, text: 'The run ended before the fault was healed.' },
    });
  });
});

const cut = (...links: readonly string[]): readonly Link[] => links.map((link) => link.split(' ') as unknown as Link);

it('groups the nodes that can reach each other, directly or indirectly', () => {
  expect(partitionSides(cut('a b', 'b a', 'a c', 'c a'), ['a', 'b', 'c'])).toEqual([['a'], ['b', 'c']]);
  expect(partitionSides(cut('a c', 'c a'), ['a', 'b', 'c'])).toEqual([['a', 'b', 'c']]);
  expect(partitionSides(cut('a b', 'a c'), ['a', 'b', 'c'])).toEqual([['a'], ['b', 'c']]);
});
