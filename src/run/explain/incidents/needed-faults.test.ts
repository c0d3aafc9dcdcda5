import { expect, test } from 'vitest';
import type { Disturbance } from '../../../report/shrinkage.ts';
import type { LoggedFault } from '../../facts/fault-log.ts';
import { describeCause } from './needed-faults.ts';

/** Describes a shrunk run that needs all of `faults` and `disturbances`, and has `untested` ones besides. */
function describe(
  faults: readonly unknown[],
  disturbances: readonly Disturbance[] = [],
  untested = { faults: 0, disturbances: 0 },
): string | undefined {
  const all = [...faults, ...Array.from({ length: untested.faults }, () => kill('n9'))];
  const after = {
    faults: all.length,
    disturbances: disturbances.length + untested.disturbances,
    operations: 3,
    clients: 1,
    nodes: 3,
    seconds: 1,
  };
  const neededFaults = faults.map((_, id) => id);
  return describeCause(
    { from: null, before: after, after, isComplete: true, neededFaults, neededDisturbances: disturbances },
    all.map((fault, id) => ({ begin: { id, fault } }) as unknown as LoggedFault),
  );
}

const kill = (...nodes: readonly string[]) => ({ kind: 'kill', nodes });
/** Parses one-way links such as `12 21`, which are the links between n1 and n2. */
const links = (text: string) => text.split(' ').map(([from, to]) => [`n${from}`, `n${to}`]);
const cut = (text: string) => ({ kind: 'partition', cut: links(text) });
const behind: Disturbance = { kind: 'clock-offset', node: 'n2', by: -31e6 };
const message = { from: 'n1', to: 'n2', type: 'append', at: 0 };

test.each([
  [cut('21 31 12 13'), 'a partition that cuts n1 off from n2 and n3'],
  [cut('12 13'), 'a partition that cuts the traffic from n1 to n2 and n3'],
  [cut('12 23'), 'a partition that cuts the traffic from n1 to n2 and from n2 to n3'],
  [cut('12 21 34 43'), 'a partition that cuts the links n1–n2 and n3–n4'],
  [cut('12 21 13 31 23 32'), 'a partition that cuts the links n1–n2, n1–n3 and n2–n3'],
  [{ ...kill('n1', 'n2'), power: true }, 'a power failure on n1 and n2'],
  [{ kind: 'clock', nodes: ['n1'], skew: { type: 'bump', by: -2e9 } }, 'a clock fault on n1 (a jump of 2 s back)'],
  [{ kind: 'clock', nodes: ['n1'], skew: { type: 'drift', rate: 0.07 } }, 'a clock fault on n1 (running 7% fast)'],
  [{ kind: 'packets', links: links('12'), weather: { type: 'loss' } }, 'a packet fault (loss from n1 to n2)'],
  [{ kind: 'disk', nodes: ['n3'], trouble: { type: 'torn' } }, 'a torn write on n3'],
  [{ kind: 'membership', node: 'n3', leads: true }, 'a leadership transfer to n3'],
])('describes %j', (fault, expected) => {
  expect(describe([fault])).toBe(`The failure needs ${expected}.`);
});

test('lists a few needs in full, and counts many', () => {
  const late: Disturbance = { kind: 'delayed', delay: 12e6, ...message };
  expect([
    describe([cut('12 21 13 31'), kill('n2')]),
    describe([kill('n2'), kill('n2')], [late, behind]),
    describe([kill('n1'), kill('n2'), kill('n3'), cut('12')], [late, { kind: 'lost', ...message }]),
  ]).toEqual([
    'The failure needs a partition that cuts n1 off from n2 and n3, and a kill of n2.',
    "The failure needs 2 kills of n2, a delayed message (append from n1 to n2, by 12 ms), and a clock offset (n2's wall clock is 31 ms behind).",
    'The failure needs 3 kills, a partition, a delayed message and a lost message.',
  ]);
});

test('says when no fault is needed', () => {
  expect([describe([]), describe([], [behind]), describe([], [{ kind: 'lost', ...message }])]).toEqual([
    'The failure needs no fault.',
    "The failure needs no fault, only a clock offset: n2's wall clock is 31 ms behind.",
    'The failure needs no fault, only a lost message (append from n1 to n2).',
  ]);
});

test('claims nothing about faults and disturbances that were not tested', () => {
  expect([
    describe([], [], { faults: 2, disturbances: 0 }),
    describe([], [behind], { faults: 1, disturbances: 0 }),
    describe([], [behind], { faults: 0, disturbances: 5 }),
  ]).toEqual([
    undefined,
    "The failure needs a clock offset (n2's wall clock is 31 ms behind). Shrinking did not test 1 fault.",
    "The failure needs no fault, but it needs a clock offset: n2's wall clock is 31 ms behind. Shrinking did not test 5 network or clock events.",
  ]);
});
