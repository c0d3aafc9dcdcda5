import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import type { NodeId } from '../../../core/ids.ts';
import { seconds } from '../../../core/time.ts';
import type { Control } from '../../stores/control.ts';
import { Timeline } from '../runtime/timeline.ts';
import { StatusPoller } from './status-poller.ts';

/** Polls a leader in term 1 and a follower for ten seconds. Returns whether each poll of the follower kept its connection. */
async function poll({ hasFaults = false, term = 1, refuses = false }) {
  const timeline = new Timeline();
  const polls: boolean[] = [];
  const inspect = async (node: NodeId, keepsConnection: boolean) => {
    if (node === 'n1') return { role: 'leader', term: 1 };
    polls.push(keepsConnection);
    if (refuses) throw new Error('it has no leader');
    return { role: 'follower', term };
  };
  const settings = { isStateless: false, hasFaults: () => hasFaults };
  const poller = new StatusPoller(timeline, { inspect } as unknown as Control, settings, () => {});
  for (const node of ['n1', 'n2']) poller.follow(node as NodeId, true);
  poller.start();
  do await setImmediate();
  while (timeline.advance(seconds(9.95)));
  return polls;
}

it.each([
  ["in the leader's term", 5, {}],
  ['in another term', 20, { term: 2 }],
  ['during a fault', 20, { hasFaults: true }],
])('polls a follower %s %i times', async (_, count, settings) => {
  expect(await poll(settings)).toHaveLength(count);
});

it('replaces the connection after the first refusal and every tenth, in case it is dead', async () => {
  expect((await poll({ refuses: true })).flatMap((keeps, index) => (keeps ? [] : index))).toEqual([0, 10]);
});
