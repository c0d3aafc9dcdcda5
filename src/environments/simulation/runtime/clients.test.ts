import { expect, test } from 'vitest';
import { nodeId, processId } from '../../../core/ids.ts';
import { seeded } from '../../../core/random.ts';
import { milliseconds } from '../../../core/time.ts';
import { clientId } from '../../../protocol/wire.ts';

import { SimulatedClients } from './clients.ts';
import type { SimulatedNode } from './node.ts';
import { Timeline } from './timeline.ts';

const n1 = nodeId('n1');

test.each([
  { isUndelayed: false, min: 40, max: 80 },
  { isUndelayed: true, min: 0, max: 0 },
])('a fraction of the requests arrives late, even after the client has closed: %o', ({ isUndelayed, min, max }) => {
  const timeline = new Timeline();
  const arrived: number[] = [];
  const node = { running: true, receiveClient: () => void arrived.push(timeline.now()) } as unknown as SimulatedNode;
  const profile = { lateShare: 0.3, latest: milliseconds(800) };
  const clients = new SimulatedClients(timeline, seeded(1), () => node, profile);
  const connection = clients.connect(clientId(processId(1)), { reply: () => {}, undeliverable: () => {} }, isUndelayed);
  for (let attempt = 1; attempt <= 200; attempt++) connection.request(attempt, n1, { type: 'read' });
  connection.close();
  while (timeline.advance());
  expect(arrived).toHaveLength(200);
  const late = arrived.filter((at) => at > milliseconds(1)).length;
  expect(late).toBeGreaterThanOrEqual(min);
  expect(late).toBeLessThanOrEqual(max);
  expect(Math.max(...arrived)).toBeLessThanOrEqual(milliseconds(801));
});
