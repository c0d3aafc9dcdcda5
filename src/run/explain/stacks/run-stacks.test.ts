import type { HistoryEvent } from 'knossos-ts';
import { expect, test, vi } from 'vitest';
import type { Cluster } from '../../../environments/environment.ts';
import type { RunFolder } from '../../results/run-folders.ts';
import { saveStacks } from './run-stacks.ts';

const call = (type: string) => ['invoke', type].map((one) => ({ process: 0, type: one, f: 'read', value: null }));
const note = { process: 'nemesis', type: 'info', f: 'note', value: { mark: 'note', text: 'A phase was skipped.' } };

test.each([
  ['before any call', [note], 1],
  ['after a failed call', [...call('ok'), ...call('fail'), note], 1],
  ['in a run that ends with a successful call', [note, ...call('ok')], 0],
])('a note %s', async (_, history, signals) => {
  const takeStacks = vi.fn<() => Promise<string>>(() => Promise.resolve(''));
  const events = history.map((event, index) => ({ ...event, index, time: index, key: null })) as HistoryEvent[];
  await saveStacks({ nodes: ['n0'], diagnostics: { takeStacks } } as unknown as Cluster, events, {} as RunFolder);
  expect(takeStacks).toHaveBeenCalledTimes(signals);
});
