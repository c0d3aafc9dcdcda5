import { expect, it } from 'vitest';
import type { NodeId } from '../../core/ids.ts';
import type { World } from '../environment.ts';
import { AdminCalls } from './admin-calls.ts';

it('gives each call a connection of its own', async () => {
  const events: string[] = [];
  const connect: World['connect'] = (client, listener) => {
    events.push(`open ${client}`);
    return {
      request: (attempt) => queueMicrotask(() => listener.reply(attempt, { type: 'ok' })),
      close: () => void events.push(`close ${client}`),
    };
  };
  const calls = new AdminCalls({ now: () => 0, after: () => () => {}, connect } as unknown as World);
  for (const name of ['compact', 'snapshot'])
    await new Promise((resolve) => calls.inject({ kind: 'admin', nodes: ['n1' as NodeId], name }, resolve));
  expect(events).toEqual([
    'open harness-admin-1',
    'close harness-admin-1',
    'open harness-admin-2',
    'close harness-admin-2',
  ]);
});
