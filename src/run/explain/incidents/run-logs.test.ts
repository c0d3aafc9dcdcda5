import type { Operation } from 'knossos-ts';
import { expect, test } from 'vitest';
import { nodeId } from '../../../core/ids.ts';
import { instant } from '../../../core/time.ts';
import type { ReadLogs } from '../../history/node-logs.ts';
import { lineClassifier } from './line-topics.ts';
import { readExcerpts } from './run-logs.ts';

const parts = [
  ['append', 'k1', 1],
  ['read', 'k2', null],
];
const times = { called: 0, returned: 1, invokedAt: 0, completedAt: 1 };
const transaction: Operation = {
  id: 0,
  process: 0,
  f: 'txn',
  key: null,
  input: parts,
  type: 'ok',
  output: parts,
  ...times,
};

async function excerptOf(
  lines: readonly string[],
  maxLines: number,
  keepsUnrelated = false,
): Promise<readonly string[]> {
  const read: ReadLogs = async (take) => {
    for (const [at, text] of lines.entries()) take({ at: instant(at), node: nodeId('n1'), text });
  };
  const request = {
    window: { from: 0, to: Infinity },
    classify: lineClassifier([transaction])(['k1']),
    keepsUnrelated,
  };
  const [excerpt] = await readExcerpts(read, [request], maxLines);
  return excerpt?.lines.map(({ text }) => text) ?? [];
}

test('an excerpt follows the transactions on its key, and omits other keys unless the run is shrunk', async () => {
  const lines = ['prepared n1.1.1 (k1 = 1)', 'prepared n1.1.2 (k2 = 1)', 'forgot n1.1.1', 'forgot n1.1.2', 'restarted'];
  expect(await excerptOf(lines, 10)).toEqual(['prepared n1.1.1 (k1 = 1)', 'forgot n1.1.1', 'restarted']);
  expect(await excerptOf(lines, 10, true)).toEqual(lines);
});

test('frequent lines do not displace rare lines or lines about the key', async () => {
  const commits = Array.from({ length: 50 }, (_, index) => `committed entry ${index}`);
  expect(await excerptOf(['stored k1 = 1', 'compacted the log', 'stored k1 = 2', ...commits], 5)).toEqual([
    'stored k1 = 1',
    'compacted the log',
    'stored k1 = 2',
    'committed entry 48',
    'committed entry 49',
  ]);
});
