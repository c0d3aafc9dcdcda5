import { expect, it } from 'vitest';
import { nodeId } from '../../core/ids.ts';
import { call, fault, timedHistory } from '../testing/timed-history.ts';
import { findFailedRestarts, findFirstFailedStart, findRestartBefore } from './restarts.ts';

const n2 = nodeId('n2');

/** n2 is restarted at 14 s. It serves a call at each of `servedAt`. */
function relate(exitAt: number, ...servedAt: number[]) {
  const served = servedAt.map((at) => call(at, n2, 'read', 'k', null));
  const run = {
    ...timedHistory(fault(1, { kind: 'kill', nodes: [n2] }, 10, 14), ...served),
    roles: [],
    disruptions: [{ node: n2, state: 'down', from: 10e9, to: 14e9, fault: 1 }] as const,
  };
  const exit = { kind: 'exit', node: n2, at: exitAt * 1e9, text: '' };
  return [findRestartBefore(n2, exit.at, run) !== undefined, findFailedRestarts([exit], run).length > 0];
}

it('relates an exit to the restart before it, unless the node had long been serving again', () => {
  const cases = [relate(15), relate(40, 5), relate(40), relate(40, 20), relate(100, 5), relate(9)];
  expect(cases.map(([follows]) => follows)).toEqual([true, true, false, false, false, false]);
});

it('takes a restart for failed only if the node never served again', () => {
  expect([relate(15, 5), relate(15, 5, 30)].map(([, failed]) => failed)).toEqual([true, false]);
});

it.each([
  ['exited after each kill', '10: 14:up 15: 24:up 25:', [15, 1]],
  ['ran between its exits', '10: 14:up 15: 16:up 17:follower 20: 24:up 25:', [25, 2]],
  ['stayed up for long between its exits', '10: 14:up 14.1: 14.2:up 20: 24:up 25:', [25, 2]],
  ['was killed again while it started', '10: 16:up 20: 24:up 25:', [25, 2]],
  ['never exited by itself', '10: 16:up 20: 24:up', undefined],
])('finds the first of the final failed starts of a node that %s', (_, changes, expected) => {
  const roles = changes.split(' ').map((change) => {
    const [at, role = ''] = change.split(':');
    return { at: Number(at) * 1e9, node: n2, role, term: null, leads: false };
  });
  const kills = [10, 20].map((at, index) => fault(index + 1, { kind: 'kill', nodes: [n2] }, at, at + 4));
  const found = findFirstFailedStart(n2, { ...timedHistory(...kills), roles, disruptions: [] });
  expect(found && [found.at / 1e9, found.fault.begin.id]).toEqual(expected);
});
