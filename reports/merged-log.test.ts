import { expect, it } from 'vitest';
import type { FaultReport } from '../src/report/run-report.ts';
import { mergeLog } from './merged-log.ts';

it.each([
  [[], 'power n1 starts'],
  [[{ kind: 'lost-data' }], 'power n1 starts (n1 lost 22 unsynced bytes in wal)'],
])('a fault with the effects %j is logged as "%s"', (effects, text) => {
  const proof = { held: true, text: 'n1 lost 22 unsynced bytes in wal' };
  const fault = { nemesis: 'power', kind: 'kill', targets: 'n1', begunAt: 1, endedAt: null, proof, effects };
  expect(mergeLog([], [fault as unknown as FaultReport], [], 2)).toMatchObject([{ text }]);
});
