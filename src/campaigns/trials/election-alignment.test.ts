import { expect, it } from 'vitest';
import { nodeId } from '../../core/ids.ts';
import { instant } from '../../core/time.ts';
import type { Sequencer } from '../../environments/environment.ts';
import { fakeTest } from '../../run/testing/fake-test.ts';
import { call, inject, kill, scriptOf } from '../../run/testing/scripts.ts';
import { ElectionAlignment } from './election-alignment.ts';

/** As recorded, n1 is elected at 100, gets a write and is killed. Plays that with other elections, by time. */
function play(winners: Record<number, string>): string[] {
  const actions = [call(110, 'write', 1, { client: 1 }), inject(120, 1, kill('n1'))];
  const plan = { ...fakeTest().plan, nodes: ['n0', 'n1', 'n2'].map(nodeId), concurrency: 3 };
  const alignment = new ElectionAlignment(scriptOf({ actions, end: { at: instant(200) } }), plan, {
    elections: [{ node: nodeId('n1'), at: 100 }],
    tolerance: 50,
  });
  let now = 0;
  alignment.useClock(() => instant(now));
  const timers = new Map<() => void, number>();
  const place: Sequencer['place'] = (at, _, fire) => {
    timers.set(fire, at);
    return () => void timers.delete(fire);
  };
  const played: string[] = [];
  const playNext = (): void => {
    const next = actions[played.length];
    if (next === undefined) return;
    alignment.place({ place } as Sequencer, next, () => {
      const one = alignment.adapt(next);
      if (one.type !== 'heal') played.push(`${now} ${one.type === 'call' ? `c${one.client}` : one.targets}`);
      playNext();
    });
  };
  playNext();
  for (; now < 300; now++) {
    const winner = winners[now];
    if (winner !== undefined) alignment.elected(nodeId(winner));
    for (const [fire, at] of timers) if (at <= now && timers.delete(fire)) fire();
  }
  return played;
}

it.each([
  ['as recorded', { 100: 'n1' }, ['110 c1', '120 n1']],
  ['later, on the other winner', { 130: 'n2' }, ['140 c2', '150 n2']],
  ['earlier', { 70: 'n0' }, ['80 c0', '90 n0']],
  ['on time, on a leader that was elected long before', { 10: 'n2' }, ['110 c2', '120 n2']],
  ['after the tolerance, if no leader is elected', {}, ['160 c1', '170 n1']],
])('plays the actions after an election %s', (_, winners, played) => {
  expect(play(winners)).toEqual(played);
});
