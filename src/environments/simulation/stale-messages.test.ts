import { expect, test } from 'vitest';
import { nodeId } from '../../core/ids.ts';
import { milliseconds, seconds } from '../../core/time.ts';
import { encodeFrame } from '../../protocol/wire.ts';
import { Timeline } from './runtime/timeline.ts';
import { StaleMessages } from './stale-messages.ts';

/** Sends a reply to a node at time 0. The node then takes the roles, one per second. */
function send(roles: readonly string[], { first = 'leader', dropsAll = false } = {}) {
  const timeline = new Timeline();
  const from = nodeId('n1');
  const to = nodeId('n2');
  const random = { chance: () => true, unit: () => 0 } as never;
  const stale = new StaleMessages(timeline, random, { probability: 1, maxHold: seconds(9), normal: milliseconds(1) });
  const take = (role: string) => stale.onStep({ node: to, before: {}, after: { role } } as never);
  const result = { arrivals: [] as number[], recorded: null as number | null };
  take(first);
  const delivery = { from, to, transit: undefined, arrive: () => result.arrivals.push(timeline.now()) };
  stale.hold(delivery, encodeFrame(from, to, { type: 'reply' }), (delay) => (result.recorded = delay));
  for (const [index, role] of roles.entries()) timeline.after(seconds(index + 1), () => take(role));
  if (dropsAll) stale.dropAll();
  while (timeline.advance());
  return result;
}

test('a held message arrives once, when its recipient has the same role again', () => {
  expect(send(['follower', 'candidate', 'leader', 'follower', 'leader'])).toEqual({ arrivals: [3e9], recorded: 3e9 });
});

test('it arrives after the longest hold if the recipient never has that role again', () => {
  expect(send(['follower', 'candidate'])).toEqual({ arrivals: [9e9], recorded: 9e9 });
});

test('a message for a follower may arrive when that follower times out', () => {
  expect(send(['candidate'], { first: 'follower' })).toEqual({ arrivals: [1e9], recorded: 1e9 });
});

test('a dropped message never arrives, and a script records its loss', () => {
  expect(send(['follower', 'leader'], { dropsAll: true })).toEqual({ arrivals: [], recorded: null });
});

test('votes are held ever less often while elections fail, and as often as at first once one has succeeded', () => {
  const from = nodeId('n1');
  const to = nodeId('n2');
  const probabilities = [] as number[];
  const random = { chance: (probability: number) => probabilities.push(probability) < 0 } as never;
  const settings = { probability: 0.4, maxHold: seconds(9), normal: milliseconds(1) };
  const stale = new StaleMessages(new Timeline(), random, settings);
  for (const [term, role] of ['candidate', 'candidate', 'candidate', 'candidate', 'leader'].entries()) {
    stale.onStep({ node: to, before: {}, after: { role, term } } as never);
    stale.hold({ from, to, transit: undefined, arrive() {} }, encodeFrame(from, to, { type: 'vote' }), undefined);
  }
  expect(probabilities.map((one) => one.toFixed(2))).toEqual(['0.40', '0.28', '0.23', '0.20', '0.40']);
});

/** Sends a follower 300 appends and then a snapshot, and restarts it after a second. Returns what arrives by then. */
function restartFollower(chance: (probability: number) => boolean) {
  const timeline = new Timeline();
  const from = nodeId('n1');
  const to = nodeId('n2');
  const settings = { probability: 1, maxHold: seconds(9), normal: milliseconds(1) };
  const stale = new StaleMessages(timeline, { chance, unit: () => 0 } as never, settings);
  const result = { released: [] as string[], lost: [] as string[] };
  stale.onStep({ node: to, before: {}, after: { role: 'follower' } } as never);
  for (const type of [...Array.from({ length: 300 }, () => 'append'), 'snapshot']) {
    const arrive = () => timeline.now() < seconds(9) && result.released.push(type);
    const revise = (delay: number | null) => delay === null && result.lost.push(type);
    stale.hold({ from, to, transit: undefined, arrive }, encodeFrame(from, to, { type }), revise);
  }
  timeline.after(seconds(1), () => stale.onStart(to));
  while (timeline.advance());
  return result;
}

test('a restarted follower gets only the rarest held message', () => {
  expect(restartFollower((probability) => probability > 0.5)).toEqual({ released: ['snapshot'], lost: [] });
});

test('only rare messages are lost', () => {
  expect(restartFollower(() => true)).toEqual({ released: ['append'], lost: ['snapshot'] });
});

test('without any role, messages are held for a random time once the cluster has had time to elect a leader', () => {
  const timeline = new Timeline();
  const from = nodeId('n1');
  const to = nodeId('n2');
  const random = { chance: (probability: number) => probability > 0.9, unit: () => 0.5 } as never;
  const stale = new StaleMessages(timeline, random, { probability: 1, maxHold: seconds(8), normal: milliseconds(1) });
  const arrivals: string[] = [];
  for (const data of [...Array.from({ length: 110 }, () => 'a long heartbeat'), 'vote']) {
    const delivery = {
      from,
      to,
      transit: undefined,
      arrive: () => arrivals.push(`${data} at ${timeline.now() / 1e9}`),
    };
    stale.hold(delivery, encodeFrame(from, to, { type: 'raft', data }), undefined);
  }
  while (timeline.advance());
  expect(arrivals).toEqual(['a long heartbeat at 4', 'vote at 4']);
});

test('messages to and from a service are never held', () => {
  const node = nodeId('n1');
  const service = nodeId('lin-kv');
  const random = { chance: () => true, unit: () => 0.5 } as never;
  const settings = { probability: 1, maxHold: seconds(8), normal: milliseconds(1) };
  const stale = new StaleMessages(new Timeline(), random, settings);
  const holds = (from: typeof node, to: typeof node) =>
    stale.hold({ from, to, transit: undefined, arrive() {} }, encodeFrame(from, to, { type: 'read' }), undefined);
  expect(Array.from({ length: 200 }, () => holds(node, service) || holds(service, node))).not.toContain(true);
});
