import { expect, it } from 'vitest';
import { type NodeId, nodeNames } from '../../core/ids.ts';
import { milliseconds } from '../../core/time.ts';
import type { DiskProblem } from '../faults.ts';
import { DiskFaults } from './disk-faults.ts';

const [node] = nodeNames(1) as [NodeId];

/** How the node's program reacts to a full disk. */
type Reaction = 'keeps serving' | 'exits' | 'hangs until it is restarted';

function setUp(reaction: Reaction, syncMs = 1) {
  const log: string[] = [];
  const state = { isAlive: true, isServing: true, isFull: false, pause: 0 };
  const faults = new DiskFaults({
    recoveryMs: 50,
    disks: new Map([
      [
        node,
        {
          async fill() {
            state.isFull = true;
            if (reaction === 'exits') state.isAlive = false;
            if (reaction !== 'keeps serving') state.isServing = false;
          },
          async requireFull() {
            if (!state.isFull) throw new Error('the disk is not full');
            return 'No space left on device';
          },
          isFilled: () => state.isFull,
          async freeSpace() {
            state.isFull = false;
          },
          slowDown: (writes) => void (state.pause = writes === null ? 0 : 1000 / writes),
          timeSyncs: async (count) => count * Math.max(syncMs, state.pause),
        },
      ],
    ]),
    nodes: new Map([
      [
        node,
        {
          get isAlive() {
            return state.isAlive;
          },
          async settle() {
            const isDown = faults.isDown(node);
            log.push(isDown ? 'stop' : 'start');
            state.isAlive = !isDown;
            state.isServing = !isDown;
            return '';
          },
        },
      ],
    ]),
    control: {
      async inspect() {
        if (!state.isServing) throw new Error('it does not serve');
        return { role: 'node' };
      },
    },
  });
  const ask = async (step: 'inject' | 'checkActive' | 'heal', trouble: DiskProblem) =>
    await faults[step](1, { kind: 'disk', nodes: [node], trouble });
  return { ask, faults, log, state };
}

it.each([
  ['keeps serving', [], 'is serving'],
  ['exits', ['stop', 'start'], 'is serving'],
  ['hangs until it is restarted', ['stop', 'start'], 'is serving after a restart'],
] as const)('a store that %s is up again once its disk has free space', async (reaction, done, how) => {
  const { ask, faults, log } = setUp(reaction);
  const full = { type: 'full' } as const;
  expect(await ask('inject', full)).toEqual({ ok: true, value: 'the disk of n1 is full: No space left on device' });
  expect(faults.circumstanceOf(node)).toBe('disk-error');
  expect((await ask('checkActive', full)).ok).toBe(true);
  expect(await ask('heal', full)).toEqual({
    ok: true,
    value: `the disk of n1 has free space again, and the node ${how}`,
  });
  expect(log).toEqual(done);
  expect(faults.circumstanceOf(node)).toBeUndefined();
});

it('detects that disk space was freed externally', async () => {
  const { ask, state } = setUp('keeps serving');
  await ask('inject', { type: 'full' });
  state.isFull = false;
  expect(await ask('checkActive', { type: 'full' })).toMatchInlineSnapshot(`
    {
      "error": "n1: disk space was freed externally",
      "ok": false,
    }
  `);
});

it('confirms a slow disk by timing syncs', async () => {
  const slow = { type: 'slow', sync: milliseconds(100) } as const;
  const { ask, state } = setUp('keeps serving');
  expect(await ask('inject', slow)).toMatchInlineSnapshot(`
    {
      "ok": true,
      "value": "5 syncs on the disk of n1 took 500 ms",
    }
  `);
  state.pause = 0;
  expect(await ask('checkActive', slow)).toMatchInlineSnapshot(`
    {
      "error": "n1: 5 syncs on the disk of n1 took 5 ms (expected at least 500 ms)",
      "ok": false,
    }
  `);
  expect((await ask('heal', slow)).ok).toBe(true);
});

it('rejects disk faults that only the simulation supports', async () => {
  expect(await setUp('keeps serving').ask('inject', { type: 'torn' })).toMatchInlineSnapshot(`
    {
      "error": "n1: disk:torn is supported only in the simulation",
      "ok": false,
    }
  `);
});
