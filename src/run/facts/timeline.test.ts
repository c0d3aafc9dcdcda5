import { expect, it } from 'vitest';
import { nodeId } from '../../core/ids.ts';
import { logReader } from '../../core/logs/log-lines.ts';
import { between } from '../../nemesis/grudge.ts';
import { visibleRoles } from '../../report/timeline.ts';
import { watchRoles } from '../drive/watches/role-watch.ts';
import { type TimedEvent, call, fault, mark, timedHistory } from '../testing/timed-history.ts';
import { buildTimeline } from './timeline.ts';

const n1 = nodeId('n1');
const n2 = nodeId('n2');
const n3 = nodeId('n3');
const leader = (at: number, node: string) => mark(at, { mark: 'leader', node, term: null });

/** Returns the roles as they are drawn, and the disruptions. `log` has the lines of n1. */
async function tell(
  parts: readonly (readonly TimedEvent[])[],
  log: readonly string[] = [],
  environment = 'kubernetes',
) {
  const read = logReader(n1, 0);
  const timeline = await buildTimeline({
    ...timedHistory(...parts),
    nodes: [n1, n2, n3],
    environment,
    readLogs: async (take) => log.forEach((line) => take(read(line))),
  });
  return [
    visibleRoles(timeline)
      .map(({ at, node, role }) => `${at / 1e9} ${node} ${role || 'down'}`)
      .join(', '),
    timeline.disruptions
      .map(({ node, state, from, to }) => `${node} ${state} ${from / 1e9}-${(to ?? NaN) / 1e9}`)
      .join(', '),
  ];
}

it('ends the downtime of a node when it answers, although another node of the same kill stays down', async () => {
  const kill = fault(1, { kind: 'kill', nodes: [n1, n2] }, 5, 20);
  expect(await tell([leader(1, n2), kill, call(6, n2, 'read', 'k', null)])).toEqual([
    '1 n2 leader, 5 n1 down, 5 n2 down, 6.01 n2 up, 20 n1 up',
    'n1 down 5-20, n2 down 5-6.01',
  ]);
});

it('trusts the log of a node over its answers, because a client may have bypassed the node', async () => {
  const log = ['1.0 n1 [leader, leads]', '5.5 n1 [down]', '19.5 n1 [up]', '21.0 n1 [follower]'];
  const kill = fault(1, { kind: 'kill', nodes: [n1] }, 5, 20, 6);
  expect(await tell([kill, call(7, n1, 'read', 'k', null)], log)).toEqual([
    '1 n1 leader, 5.5 n1 down, 19.5 n1 up, 21 n1 follower',
    'n1 down 5.5-19.5',
  ]);
});

it('does not let an answer end a pause, or a kill after which only harness can restart the node', async () => {
  const faults = [fault(1, { kind: 'pause', nodes: [n1] }, 5, 20), fault(2, { kind: 'kill', nodes: [n2] }, 5, 20)];
  const [, disruptions] = await tell(
    [...faults, call(6, n1, 'read', 'k', 1), call(6, n2, 'read', 'k', 1)],
    [],
    'docker',
  );
  expect(disruptions).toBe('n1 paused 5-20, n2 down 5-20');
});

it('takes a stopping node for down only once it has exited', async () => {
  const [, disruptions] = await tell([fault(1, { kind: 'kill', nodes: [n1], graceful: true }, 5, 20, 17)]);
  expect(disruptions).toBe('n1 down 17-20');
});

it('keeps a node down after it has exited', async () => {
  const exit = mark(9, { mark: 'finding', kind: 'exit', node: n1, at: 9e9, text: '' });
  expect(await tell([leader(1, n1), exit])).toEqual(['1 n1 leader, 9 n1 down', '']);
});

it('does not draw a replaced, a paused or an unresponsive leader as leader', async () => {
  const pause = fault(1, { kind: 'pause', nodes: [n2] }, 5, 8);
  const failed = call(12, n2, 'read', 'k', null, { type: 'fail' });
  expect(await tell([leader(1, n1), leader(3, n2), pause, failed])).toEqual([
    '1 n1 leader, 3 n1 up, 3 n2 leader, 5 n2 paused, 8 n2 leader, 12 n2 up',
    'n2 paused 5-8',
  ]);
});

it('draws two leaders while the inspections show both, and no role while a node does not respond', async () => {
  let now = 0;
  const marks: (readonly TimedEvent[])[] = [];
  const inspected = watchRoles((one) => marks.push(mark(now, one)));
  for (const roles of ['leader follower', 'leader follower', 'leader leader', '- leader', 'follower leader']) {
    now++;
    for (const [index, role] of roles.split(' ').entries())
      inspected(index === 0 ? n1 : n2, role === '-' ? null : { role });
  }
  const partition = fault(1, { kind: 'partition', cut: between([[n1], [n2, n3]]) }, 2, 5);
  expect(marks).toHaveLength(5);
  expect(await tell([...marks, leader(1, n1), leader(3, n2), partition])).toEqual([
    '1 n1 leader, 1 n2 follower, 3 n2 leader, 4 n1 up, 5 n1 follower',
    'n1 cut off 2-5',
  ]);
});
