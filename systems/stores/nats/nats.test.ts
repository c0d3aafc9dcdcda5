import { expect, test, vi } from 'vitest';
import { nodeId } from '../../../src/core/ids.ts';
import { nats } from './nats.ts';

vi.mock('../../clients/greeting.ts', () => ({ expectGreeting: async () => {} }));
vi.mock('@nats-io/transport-node', () => ({ connect: async () => ({ close: () => {} }) }));
vi.mock('@nats-io/jetstream', () => ({ jetstream: () => ({ jetstreamManager: async () => ({}) }) }));
vi.mock('@nats-io/kv', () => ({
  Kvm: class {
    open = async (): Promise<object> => ({
      get: async () => ({ string: () => '13', revision: 22 }),
      update: () => Promise.reject(new Error('wrong last sequence: 16')),
    });
  },
}));

test('a rejected update is indeterminate, because another leader may still commit it', async () => {
  const context = { node: nodeId('n1'), options: { bug: null, values: {} }, run: 'test' };
  const connection = await nats.connect('127.0.0.1', 1, context);
  const request = { type: 'cas', key: 'k1', from: 13, to: 14 };
  await expect(connection.request(request)).rejects.toThrow('wrong last sequence: 16');
  connection.close();
});
