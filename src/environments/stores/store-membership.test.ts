import { expect, it } from 'vitest';
import { type NodeId, nodeNames } from '../../core/ids.ts';
import type { Result } from '../faults.ts';
import { realClock } from '../os/clock.ts';
import type { MembershipFault } from '../faults.ts';
import { Roster, StoreMembership } from './store-membership.ts';

const clock = realClock(Date.now());
const names = nodeNames(3);
const [n1, n2, n3] = names as [NodeId, NodeId, NodeId];

/**
 * Sets up three nodes that agree on their members. The first `refuses` changes fail, and n3 exits `exits` times while
 * it rejoins. With `isLagging`, n1 has missed the last addition of n3.
 */
function setUp({ refuses = 0, exits = 0, timeoutMs = 5_000, isLagging = false } = {}) {
  const running = new Set<NodeId>(names);
  const log: string[] = [];
  const roster = new Roster(names);
  let members: readonly NodeId[] = names;
  const settle = (node: NodeId) => async (): Promise<string> => {
    const isDown = membership.isDown(node);
    if (running.has(node) === isDown) log.push(`${node} ${isDown ? 'stops' : 'starts'}`);
    if (isDown) running.delete(node);
    else running.add(node);
    return isDown ? 'is gone' : 'runs';
  };
  const membership: StoreMembership = new StoreMembership({
    timeoutMs,
    world: { now: () => clock.monotonic(), after: (delay, fire) => clock.after(delay, fire) },
    nodes: new Map(
      names.map((node) => [
        node,
        {
          settle: settle(node),
          get isAlive() {
            return running.has(node);
          },
        },
      ]),
    ),
    control: {
      async members(node) {
        if (node === n3 && exits-- > 0) running.delete(n3);
        if (!running.has(node)) throw new Error(`${node} is not there`);
        return isLagging && node === n1 ? [n1, n2] : members;
      },
      async setMembers(node, wanted) {
        if (isLagging && node === n1) return;
        if (refuses-- > 0) throw new Error('there is no majority');
        members = wanted.map(({ name }) => name);
        log.push(`${node} is asked for ${members.join(' ')}`);
      },
    },
    members: { roster, all: () => names.map((name) => ({ name, client: `${name}:1`, peer: `${name}:2` })) },
  });
  const ask = (step: 'inject' | 'heal', fault: MembershipFault) =>
    new Promise<Result<string>>((resolve) => membership[step](fault, resolve));
  return { ask, log, membership, roster };
}

const without = (node: NodeId): MembershipFault => ({ kind: 'membership', node });

it('stops a node once it is removed, and restarts it without data once it is added back', async () => {
  const { ask, log, roster } = setUp();
  const fault = without(n3);
  expect(await ask('inject', fault)).toMatchInlineSnapshot(`
    {
      "ok": true,
      "value": "n1 reports members n1 n2; n3: is gone",
    }
  `);
  expect(roster.placement(n3, '/data').joins).toBe(false);
  expect(await ask('heal', fault)).toMatchInlineSnapshot(`
    {
      "ok": true,
      "value": "n1 reports members n1 n2 n3; n3 rejoined without data and lists itself as a member",
    }
  `);
  expect(roster.placement(n3, '/data')).toEqual({ self: n3, nodes: names, joins: true, directory: '/data/again-1' });
  expect(log).toMatchInlineSnapshot(`
    [
      "n1 is asked for n1 n2",
      "n3 stops",
      "n1 is asked for n1 n2 n3",
      "n3 starts",
    ]
  `);
});

it('restarts a node that exits while rejoining, without counting the exit against the store', async () => {
  const { ask, log, membership } = setUp({ exits: 1 });
  const fault = without(n3);
  await ask('inject', fault);
  expect(membership.mayExit(n3)).toBe(true);
  expect((await ask('heal', fault)).ok).toBe(true);
  expect(log.filter((line) => line === 'n3 starts')).toHaveLength(2);
  expect(membership.mayExit(n3)).toBe(false);
});

it('completes a removal that timed out before discarding the data of the node', async () => {
  const { ask, log, membership } = setUp({ refuses: 2, timeoutMs: 100 });
  const fault = without(n3);
  expect(await ask('inject', fault)).toMatchInlineSnapshot(`
    {
      "error": "timed out after 0.1 s: there is no majority",
      "ok": false,
    }
  `);
  expect(membership.isDown(n3)).toBe(false);
  await ask('heal', fault);
  await expect.poll(() => membership.mayExit(n3)).toBe(false);
  expect(log.map((line) => line.replace(/^n[12] is/, 'one is'))).toMatchInlineSnapshot(`
    [
      "one is asked for n1 n2",
      "n3 stops",
      "one is asked for n1 n2 n3",
      "n3 starts",
    ]
  `);
});

it('does not take the outdated members of a lagging node for a removal', async () => {
  const { ask, log } = setUp({ isLagging: true });
  await ask('inject', without(n3));
  expect(log).toEqual(['n2 is asked for n1 n2', 'n3 stops']);
});

it('removes no other node until the first has rejoined', async () => {
  const { ask } = setUp();
  await ask('inject', without(n3));
  const second = without(n2);
  expect(await ask('inject', second)).toMatchInlineSnapshot(`
    {
      "error": "n3 has not rejoined the cluster yet",
      "ok": false,
    }
  `);
  expect(await ask('heal', second)).toEqual({ ok: true, value: 'nothing was changed' });
});
