import type { KvEntry } from '@nats-io/kv';
import { expect, test } from 'vitest';
import { swap } from './swap.ts';

test('a rejected update is indeterminate, because another leader may still commit it', async () => {
  const rejection = new Error('wrong last sequence: 16');
  const values = {
    get: async () => ({ string: () => '13', revision: 22 }) as KvEntry,
    update: () => Promise.reject(rejection),
  };
  await expect(swap(values, 'k1', 13, 14)).rejects.toBe(rejection);
  expect(await swap(values, 'k1', 12, 14)).toBe(false);
});
