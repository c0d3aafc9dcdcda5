import { expect, it } from 'vitest';
import { type NodeId, nodeNames } from '../../core/ids.ts';
import { milliseconds } from '../../core/time.ts';
import type { DiskProblem } from '../faults.ts';
import { DiskFaults } from './disk-faults.ts';

const [node] = nodeNames(1) as [NodeId];

/** What the program of the node does when its disk is full. */
type Habit = 'goes on' | 'ends' | 'hangs until it is restarted';

function stage(habit: Habit, syncMs = 1) {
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
            if (habit === 'ends') state.isAlive = false;
            if (habit !== 'goes on') state.isServing = false;
          },
          async requireFull() {
            if (!state.isFull) throw new Error('the disk is not full');
            return 'No space left on device';
          },
          isFilled: () => state.isFull,
          async makeRoom() {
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
  ['goes on', [], 'serves'],
  ['ends', ['stop', 'start'], 'serves'],
  ['hangs until it is restarted', ['stop', 'start'], 'serves after a restart'],
] as const)('a store that %s is up again when its disk has room', async (habit, done, how) => {
  const { ask, faults, log } = stage(habit);
  const full = { type: 'full' } as const;
  expect(await ask('inject', full)).toEqual({ ok: true, value: 'the disk of n1 is full: No space left on device' });
  expect(faults.mayExit(node)).toBe(true);
  expect((await ask('checkActive', full)).ok).toBe(true);
  expect(await ask('heal', full)).toEqual({ ok: true, value: `the disk of n1 has room again, and the node ${how}` });
  expect(log).toEqual(done);
  expect(faults.mayExit(node)).toBe(false);
});

it('does not take a disk for full if somebody else has made room', async () => {
  const { ask, state } = stage('goes on');
  await ask('inject', { type: 'full' });
  state.isFull = false;
  expect(await ask('checkActive', { type: 'full' })).toMatchInlineSnapshot(`
    {
      "error": "n1: somebody else has made room",
      "ok": false,
    }
  `);
});

it('a slow disk is proven by the time that syncs take', async () => {
  const slow = { type: 'slow', sync: milliseconds(100) } as const;
  const { ask, state } = stage('goes on');
  expect(await ask('inject', slow)).toMatchInlineSnapshot(`
    {
      "ok": true,
      "value": "5 syncs on the disk of n1 took 500 ms",
    }
  `);
  state.pause = 0;
  expect(await ask('checkActive', slow)).toMatchInlineSnapshot(`
    {
      "error": "n1: 5 syncs on the disk of n1 took 5 ms, and should take at least 500 ms",
      "ok": false,
    }
  `);
  expect((await ask('heal', slow)).ok).toBe(true);
});

it('refuses what only the simulation has', async () => {
  expect(await stage('goes on').ask('inject', { type: 'torn' })).toMatchInlineSnapshot(`
    {
      "error": "n1: torn is possible in the simulation only",
      "ok": false,
    }
  `);
});
