import { expect, it } from 'vitest';
import { nodeId } from '../../core/ids.ts';
import { between } from '../../nemesis/grudge.ts';
import { type TimedEvent, call, fault, mark, timedHistory } from '../testing/timed-history.ts';
import { GroupHistory } from './group-history.ts';
import { withMajority } from './majority.ts';
import { buildTimeline, withReleases } from './timeline.ts';

const n1 = nodeId('n1');
const n2 = nodeId('n2');
const n3 = nodeId('n3');
const nodes = [n1, n2, n3];

/** Assesses an outage from 10 s to 20 s in a cluster that n1 leads. */
const assess = (...parts: (readonly TimedEvent[])[]) => assessWith(false, parts);

async function assessWith(neverFailsOver: boolean, parts: (readonly TimedEvent[])[]) {
  const run = { ...timedHistory(mark(0, { mark: 'leader', node: n1, term: 1 }), ...parts), nodes };
  const timeline = await buildTimeline({ ...run, environment: 'docker', readLogs: async () => {} });
  const cluster = { ...run, ...timeline, faults: withReleases(run.faults, timeline) };
  const outage = { from: 10e9, to: 20e9, hasEnded: true, failed: 50 };
  const input = { ...cluster, shards: new GroupHistory(run.marks), roleOf: () => undefined, neverFailsOver };
  const { majority, majorityLoss } = withMajority(outage, outage.to, input);
  return { majority, loss: majorityLoss && { ...majorityLoss, at: majorityLoss.at / 1e9 } };
}

const kill = (id: number, node: typeof n1, from: number, to: number) =>
  fault(id, { kind: 'kill', nodes: [node] }, from, to);

it('distinguishes the loss of a follower from the loss of the leader', async () => {
  expect(await assess(fault(1, { kind: 'partition', cut: between([[n3], [n1, n2]]) }, 9, 18))).toEqual({
    majority: 'intact',
  });
  expect(await assess(kill(1, n1, 10, 18))).toEqual({ majority: 'without-leader' });
});

it('attributes an outage to the second of two faults, which took the majority away', async () => {
  expect(await assess(kill(1, n3, 2, 18), kill(2, n2, 10.1, 18))).toEqual({
    loss: { at: 10.1, fault: 2, otherFaults: [1] },
  });
});

it('names a partition that took the majority away only together with a kill', async () => {
  const bridge = fault(1, { kind: 'partition', cut: between([[n1], [n2]]) }, 2, 18);
  expect(await assess(bridge, kill(2, n3, 10, 18))).toEqual({ loss: { at: 10, fault: 2, otherFaults: [1] } });
});

it('dates the loss of the majority in the middle of a failover', async () => {
  expect(await assess(kill(1, n1, 10, 18), kill(2, n2, 13, 18))).toEqual({
    majority: 'without-leader',
    loss: { at: 13, fault: 2, otherFaults: [1] },
  });
});

it('does not attribute an outage to the loss of a majority that the store did not need', async () => {
  const both = { kind: 'kill', nodes: [n2, n3] } as const;
  expect(await assess(fault(1, both, 10, 30))).toEqual({});
  expect(await assess(fault(1, both, 2, 18), fault(2, { kind: 'pause', nodes: [n1] }, 9.9, 18))).toEqual({});
});

it('counts a restarted node toward the majority only once it has answered', async () => {
  const faults = [kill(1, n2, 2, 4), kill(2, n3, 10, 18)];
  expect(await assess(...faults)).toEqual({});
  expect(await assess(...faults, call(6, n2, 'read', 'k', null))).toEqual({ majority: 'intact' });
});

it('claims nothing if two nodes of the majority reach each other only through a third', async () => {
  expect(await assess(fault(1, { kind: 'partition', cut: between([[n1], [n2]]) }, 9, 18))).toEqual({});
});

it('attributes no outage to a lost majority if the store never fails over', async () => {
  expect(await assessWith(true, [kill(1, n3, 2, 18), kill(2, n2, 10.1, 18)])).toEqual({});
});
