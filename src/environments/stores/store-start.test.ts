import { expect, it, vi } from 'vitest';
import { nodeNames } from '../../core/ids.ts';
import { instant, plus } from '../../core/time.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import { queryStore, startStore } from './store-start.ts';

const system = { origin: { kind: 'launched' }, version: async () => '' } as unknown as StoreSystem;
const { signal } = new AbortController();
const remarks = async () => ['A remark.'];
const warnings = ["The store's version function failed on n2: no answer."];

it.each([
  [
    { n1: '1.0', n2: '1.0' },
    { version: '1.0', warnings: [] },
  ],
  [
    { n1: '1.0', n2: '1.1' },
    { version: '1.0, 1.1', warnings: [] },
  ],
  [{ n1: '1.0' }, { version: '1.0, unknown', warnings }],
  [
    { n1: 'unknown', n2: 'unknown' },
    { version: null, warnings: [] },
  ],
])('reports the versions of all nodes: %j', async (answers: { readonly [node: string]: string }, expected) => {
  const version = async (node: string) => answers[node] ?? (await Promise.reject<string>(new Error('no answer')));
  expect(await queryStore(system, { version, remarks }, nodeNames(2), signal)).toEqual({ ...expected, remarks: [] });
});

it('does not retry after an interruption', async () => {
  const version = vi.fn<() => Promise<string>>().mockRejectedValue(new Error('no answer'));
  await queryStore(system, { version, remarks }, nodeNames(1), AbortSignal.abort());
  expect(version).toHaveBeenCalledOnce();
});

it('reports each remark once, and no version for a store without a version function', async () => {
  const control = { version: async () => '1.0', remarks };
  expect(
    await queryStore(
      { origin: system.origin, nodeRemarks: remarks } as unknown as StoreSystem,
      control,
      nodeNames(2),
      signal,
    ),
  ).toEqual({
    version: null,
    remarks: ['A remark.'],
    warnings: [],
  });
});

/** Starts two nodes, of which n1 becomes ready only through the setup. Returns the steps. */
async function start(inspect: () => Promise<{ role: string }>): Promise<readonly string[]> {
  const steps: string[] = [];
  let now = instant(0);
  let finishSetUp: (() => void) | undefined;
  const isSetUp = new Promise<void>((resolve) => (finishSetUp = resolve));
  await startStore(
    {
      system: { ...system, setUp: async () => {}, needsSetUp: (node) => node === 'n1', inspectsAfterSetUp: true },
      nodes: nodeNames(2),
      first: [],
      world: {
        now: () => now,
        after(delay, fire) {
          now = plus(now, delay);
          fire();
          return () => {};
        },
      },
      async startNode(node) {
        if (node === 'n1') await isSetUp;
        steps.push(`ready ${node}`);
      },
      control: {
        unready: new Map(),
        async setUp(node) {
          steps.push(`setup ${node}`);
          finishSetUp?.();
        },
        async inspect(node) {
          steps.push(`status ${node}`);
          return await inspect();
        },
      },
    },
    signal,
  );
  return steps;
}

it('runs the setup when the nodes that do not depend on it are ready, and asks for the status last', async () => {
  expect(await start(async () => ({ role: 'node' }))).toEqual([
    'ready n2',
    'setup n2',
    'ready n1',
    'status n1',
    'status n2',
  ]);
});

it('gives up on a status that keeps failing', async () => {
  await expect(start(() => Promise.reject(new Error('the status function failed: no')))).rejects.toThrow(
    'n1 reported no status within 30 s of the setup: the status function failed: no.',
  );
});
