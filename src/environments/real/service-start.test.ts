import { expect, it, vi } from 'vitest';
import { nodeNames } from '../../core/ids.ts';
import type { ServiceSystem } from '../../protocol/system.ts';
import { queryVersion } from './service-start.ts';

const system = { version: async () => '' } as unknown as ServiceSystem;
const { signal } = new AbortController();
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
])('reports the versions of all nodes: %j', async (answers: { readonly [node: string]: string }, expected) => {
  const version = async (node: string) => answers[node] ?? (await Promise.reject<string>(new Error('no answer')));
  expect(await queryVersion(system, { version }, nodeNames(2), signal)).toEqual(expected);
});

it('does not retry after an interruption', async () => {
  const version = vi.fn<() => Promise<string>>().mockRejectedValue(new Error('no answer'));
  await queryVersion(system, { version }, nodeNames(1), AbortSignal.abort());
  expect(version).toHaveBeenCalledOnce();
});

it('reports no version for a store without a version function', async () => {
  const control = { version: async () => '1.0' };
  expect(await queryVersion({} as ServiceSystem, control, nodeNames(1), signal)).toEqual({
    version: null,
    warnings: [],
  });
});
