import { expect, it } from 'vitest';
import { nodeNames } from '../../../core/ids.ts';
import type { Fault } from '../../../environments/faults.ts';
import type { Mark, MarkEvent } from '../../history/marks.ts';
import { checkFaultCoverage, failoverRemark, membershipRemarks } from './fault-coverage.ts';
import { faultLog } from '../../facts/fault-log.ts';
import { describeStatement } from '../../../report/reasons.ts';

const nodes = nodeNames(3);
const [n1, n2, n3] = nodes as [(typeof nodes)[0], (typeof nodes)[0], (typeof nodes)[0]];
const pause: Fault = { kind: 'pause', nodes: [n1] };

const leader = (node: string): Mark => ({ mark: 'leader', node, term: null });

/** Returns the remark for a list of marks, each paired with its time in seconds. */
function remark(...marks: readonly (readonly [second: number, mark: Mark])[]): string | null {
  const events = marks.map(([second, mark], index): MarkEvent => ({ index, at: second * 1e9, mark }));
  const found = failoverRemark(faultLog(events), events, nodes);
  return found && describeStatement(found);
}

function during(fault: Fault, from: number, to: number): readonly (readonly [number, Mark])[] {
  const id = from;
  const { kind } = fault;
  return [
    [from, { mark: 'begin', id, nemesis: kind, variant: 'primary', targets: 'n1', nodes: ['n1'], fault }],
    [from, { mark: 'begun', id, kind, held: true, text: '' }],
    [to, { mark: 'end', id, kind }],
    [to, { mark: 'ended', id, kind, held: true, text: '' }],
  ];
}

it('reports that failover was not tested if no node took over from a paused leader', () => {
  expect(remark([0, leader('n1')], ...during(pause, 1, 5), ...during(pause, 7, 10))).toMatchInlineSnapshot(
    `"Failover was not tested: 2 faults hit the leader for up to 4.0 s, but no other node took over. If you expect a failover, make the faults longer (--nemesis-interval, or endAt in a schedule)."`,
  );
});

it('counts only partitions that separate the leader from a majority', () => {
  const cut = (...links: (readonly [typeof n1, typeof n1])[]): Fault => ({ kind: 'partition', cut: links });
  expect(remark([0, leader('n1')], ...during(cut([n1, n2], [n3, n1]), 1, 5))).toContain('a fault hit the leader');
  expect(remark([0, leader('n1')], ...during(cut([n1, n2], [n2, n1]), 1, 5))).toBeNull();
});

it('reports nothing if another node took over, even if that was detected after the fault', () => {
  expect(remark([0, leader('n1')], ...during(pause, 1, 5), [6, leader('n2')])).toBeNull();
});

it('ignores short faults, faults on followers, and systems that report no leader', () => {
  expect(remark([0, leader('n1')], ...during(pause, 1, 1.5))).toBeNull();
  expect(remark([0, leader('n2')], ...during(pause, 1, 5))).toBeNull();
  expect(remark(...during(pause, 1, 5))).toBeNull();
});

it('advises a longer timeout for short faults', () => {
  const marks = [[0, leader('n1')] as const, ...during(pause, 1, 5)];
  const events = marks.map(([second, mark], index) => ({ index, at: second * 1e9, mark }));
  expect(failoverRemark(faultLog(events), events, nodes, { pattern: 'churn', pace: 1e9 })?.advice?.[0]?.text).toContain(
    '(--fault-pattern churn,timeout=TIME, with a TIME above 1 s)',
  );
});

it('excuses a refused membership change only if the store may refuse it', () => {
  const marks = [...during(pause, 1, 2), ...during({ kind: 'membership', node: n1 }, 3, 4)].map(
    ([second, mark], index): MarkEvent => ({
      index,
      at: second * 1e9,
      mark: second > 2 && (mark.mark === 'begun' || mark.mark === 'ended') ? { ...mark, held: false } : mark,
    }),
  );
  const judge = (mayRefuseMembership: boolean): readonly string[] => {
    const input = { nemeses: ['pause'], operations: [], faults: faultLog(marks), marks, mayRefuseMembership };
    return [...checkFaultCoverage(input).flatMap(({ name, met }) => (met ? [] : name)), ...membershipRemarks(input)];
  };
  expect(judge(false)).toEqual(['faults proven', 'faults healed']);
  expect(judge(true)).toEqual([
    'n1 did not rejoin in time after a membership change, so the final checks left it out.',
  ]);
});
