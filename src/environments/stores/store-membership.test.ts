import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { type NodeId, nodeNames } from '../../core/ids.ts';
import type { Inspection } from '../../core/inspection.ts';
import { inMilliseconds, instant } from '../../core/time.ts';
import type { MembershipFault, Result } from '../faults.ts';
import { Roster, StoreMembership } from './store-membership.ts';

const names = nodeNames(5);
const [n1, n2, n3, n4, n5] = names as [NodeId, NodeId, NodeId, NodeId, NodeId];

beforeEach(() => void vi.useFakeTimers({ now: 0 }));
afterEach(() => void vi.useRealTimers());

const wait = (seconds: number) => vi.advanceTimersByTimeAsync(seconds * 1000);

/** Five nodes that report their latest configuration, even if it is uncommitted. Only a leader accepts a change. */
class FakeStore {
  readonly log: string[] = [];
  /** The nodes on which `setMembers` was called. */
  readonly asked: NodeId[] = [];
  readonly running = new Set<NodeId>(names);
  readonly views = new Map<NodeId, readonly NodeId[]>(names.map((node) => [node, names]));
  readonly inspections = new Map<NodeId, Inspection>();
  readonly membership: StoreMembership;
  /** The nodes that each leader replicates to, including itself. */
  readonly #sides = new Map<NodeId, readonly NodeId[]>();
  hasFaults = false;
  refuses = false;

  constructor(startBeforeAdd = false) {
    this.elect([n2, names]);
    const control = (node: NodeId) => {
      const { running } = this;
      return {
        settle: async () => this.#settle(node),
        get isAlive() {
          return running.has(node);
        },
      };
    };
    this.membership = new StoreMembership({
      startBeforeAdd,
      hasFaults: () => this.hasFaults,
      world: {
        now: () => instant(Date.now() * 1e6),
        after: (delay, fire) => {
          const timer = setTimeout(fire, inMilliseconds(delay));
          return () => clearTimeout(timer);
        },
      },
      nodes: new Map(names.map((node) => [node, control(node)])),
      control: {
        inspections: this.inspections,
        members: async (node) => {
          if (!this.running.has(node)) throw new Error(`${node} is down`);
          return this.views.get(node) ?? [];
        },
        setMembers: async (node, wanted) => {
          this.asked.push(node);
          const side = this.#sides.get(node);
          const members = wanted.map(({ name }) => name);
          if (side === undefined || this.refuses) throw new Error('refused');
          if (startBeforeAdd && !members.every((one) => this.running.has(one))) throw new Error('a member is down');
          for (const one of side) this.views.set(one, members);
          if (side.length < 3) await new Promise((_, reject) => setTimeout(reject, 3000, new Error('no quorum')));
        },
      },
      members: {
        roster: { renew: (node) => void this.log.push(`${node} is wiped`) },
        all: () => names.map((name) => ({ name, client: `${name}:1`, peer: `${name}:2` })),
      },
    });
  }

  /** Replaces the leaders. Each one overwrites the configuration on its side of the network. */
  elect(...sides: (readonly [leader: NodeId, side: readonly NodeId[]])[]): void {
    this.hasFaults = sides.some(([, side]) => side.length < names.length);
    this.#sides.clear();
    for (const [leader, side] of sides) {
      this.#sides.set(leader, side);
      for (const node of side) this.views.set(node, this.views.get(leader) ?? []);
    }
    for (const node of names) this.inspections.set(node, { role: this.#sides.has(node) ? 'leader' : 'follower' });
  }

  /** Starts a step, and logs its result. */
  start(step: 'inject' | 'heal', fault: MembershipFault): void {
    const log = (result: Result<string>) =>
      this.log.push(result.ok ? `${step}: ${result.value}` : `${step} failed: ${result.error}`);
    this.membership[step](fault, log);
  }

  async run(step: 'inject' | 'heal', fault: MembershipFault, seconds = 1): Promise<void> {
    this.start(step, fault);
    await wait(seconds);
  }

  #settle(node: NodeId): string {
    const isDown = this.membership.isDown(node);
    if (this.running.has(node) === isDown) this.log.push(`${node} ${isDown ? 'stops' : 'starts'}`);
    this.running[isDown ? 'delete' : 'add'](node);
    return isDown ? 'is gone' : 'runs';
  }
}

const withoutN5: MembershipFault = { kind: 'membership', node: n5 };

it.each([false, true])('stops, wipes and restarts a removed node (startBeforeAdd: %s)', async (startBeforeAdd) => {
  const store = new FakeStore(startBeforeAdd);
  await store.run('inject', withoutN5);
  await store.run('heal', withoutN5);
  expect(store.log).toEqual([
    'n5 stops',
    'inject: n5 is no member according to n1 n2 n3 n4; n5: is gone',
    'n5 is wiped',
    'n5 starts',
    'heal: n5 is a member according to n1 n2 n3 n4; n5 rejoined without data and lists itself as a member',
  ]);
  expect(store.membership.circumstanceOf(n5)).toBeUndefined();
});

it('starts a returning node only once it is listed, and keeps trying after the timeout', async () => {
  const store = new FakeStore();
  await store.run('inject', withoutN5);
  store.refuses = true;
  await store.run('heal', withoutN5, 21);
  store.refuses = false;
  await wait(1);
  expect(store.log.slice(2)).toMatchInlineSnapshot(`
    [
      "n5 is wiped",
      "heal failed: timed out after 20 s; n5 is no member according to n1 n2 n3 n4; refused",
      "n5 starts",
    ]
  `);
  expect(store.membership.circumstanceOf(n5)).toBeUndefined();
});

it('restarts a node that exits while rejoining, and names that circumstance', async () => {
  const store = new FakeStore(true);
  await store.run('inject', withoutN5);
  store.refuses = true;
  await store.run('heal', withoutN5);
  store.running.delete(n5);
  await wait(1);
  expect(store.log.slice(2)).toEqual(['n5 is wiped', 'n5 starts', 'n5 starts']);
  expect(store.membership.circumstanceOf(n5)).toBe('rejoin');
});

it('asks a deposed leader first, does not believe it, and asks the other nodes without waiting for it', async () => {
  const store = new FakeStore();
  store.elect([n2, [n1, n2]]);
  await store.run('inject', withoutN5, 0.7);
  expect([store.asked, store.log]).toEqual([[n2, n1, n3, n4], []]);
});

it('asks the node itself to leave only if it is the leader', async () => {
  const store = new FakeStore();
  store.elect([n5, names]);
  await store.run('inject', withoutN5);
  expect([store.asked, store.log[0]]).toEqual([[n5], 'n5 stops']);
});

it('does not wipe a node while another node could still revert its removal', async () => {
  const store = new FakeStore();
  store.elect([n2, [n1, n2, n3]]);
  await store.run('inject', withoutN5);
  store.running.delete(n4);
  await store.run('heal', withoutN5, 10);
  store.running.add(n4);
  store.refuses = true;
  store.elect([n4, names]);
  await wait(9);
  expect(store.log).toMatchInlineSnapshot(`
    [
      "n5 stops",
      "inject: n5 is no member according to n1 n2 n3; n5: is gone",
      "n5 starts",
      "heal: n5 is a member according to n1 n2 n3 n4; n5 was not removed, kept its data and lists itself as a member",
    ]
  `);
});

it('completes a removal that is healed before it was confirmed', async () => {
  const store = new FakeStore();
  store.elect([n2, [n1, n2]]);
  await store.run('inject', withoutN5);
  await store.run('heal', withoutN5, 10);
  store.elect([n3, names]);
  await wait(4);
  expect(store.log).toMatchInlineSnapshot(`
    [
      "inject failed: healed before the removal was confirmed; n5 is a member according to n3 n4; refused",
      "n5 stops",
      "n5 is wiped",
      "n5 starts",
      "heal: n5 is a member according to n1 n2 n3 n4; n5 rejoined without data and lists itself as a member",
    ]
  `);
});

it('does not take a removal for refused while the cluster has no leader', async () => {
  const store = new FakeStore();
  store.elect();
  store.start('inject', withoutN5);
  await store.run('heal', withoutN5, 15);
  expect(store.membership.circumstanceOf(n5)).toBe('removal');
});

it('notices a removal that takes effect after the last request', async () => {
  const store = new FakeStore();
  store.refuses = true;
  store.start('inject', withoutN5);
  await store.run('heal', withoutN5, 6);
  for (const node of names) store.views.set(node, [n1, n2, n3, n4]);
  await wait(1);
  expect(store.log.slice(1)).toEqual(['n5 stops', 'n5 is wiped']);
});

it('does without a node that stays silent although no fault is active', async () => {
  const store = new FakeStore();
  store.running.delete(n1);
  await store.run('inject', withoutN5);
  await store.run('heal', withoutN5, 10);
  expect(store.log.at(-1)).toMatchInlineSnapshot(
    `"heal: n5 is a member according to n2 n3 n4; n5 rejoined without data and lists itself as a member"`,
  );
});

it('removes no other node until the first has rejoined', async () => {
  const store = new FakeStore();
  const second: MembershipFault = { kind: 'membership', node: n2 };
  await store.run('inject', withoutN5);
  await store.run('inject', second);
  await store.run('heal', second);
  expect(store.log.slice(2)).toEqual([
    'inject failed: n5 has not rejoined the cluster yet',
    'heal: nothing was changed',
  ]);
});

it('gives a returning node a new folder', () => {
  const roster = new Roster(names);
  expect(roster.placement(n3, '/data').joins).toBe(false);
  roster.renew(n3, names);
  expect(roster.placement(n3, '/data')).toEqual({ self: n3, nodes: names, joins: true, directory: '/data/again-1' });
});
