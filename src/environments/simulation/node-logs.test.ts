import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { NodeId } from '../../core/ids.ts';
import { nodeNames } from '../../core/ids.ts';
import { type Instant, instant } from '../../core/time.ts';
import { NodeLogs } from './node-logs.ts';

const [n1, n2] = nodeNames(2) as [NodeId, NodeId];
let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'logs-'))));
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const now = (): Instant => instant(1_500_000_000);
const logOf = (node: NodeId): string => readFileSync(join(folder, node, 'node.log'), 'utf8');

test('writes lines in chunks, and the remainder on flush', () => {
  const logs = new NodeLogs(folder, now);
  logs.add(n1, 'ready');
  expect(readdirSync(join(folder, n1))).toEqual([]);
  for (let count = 0; count < 10_000; count++) logs.add(n2, 'ready');
  const early = logOf(n2).split('\n').length;
  expect(early).toBeGreaterThan(5_000);
  logs.flush();
  logs.flush();
  expect(logOf(n1)).toBe('    1.500000 n1 ready\n');
  expect(logOf(n2)).toBe('    1.500000 n2 ready\n'.repeat(10_000));
});

test('ignores a deleted folder', () => {
  const logs = new NodeLogs(folder, now);
  logs.add(n1, 'ready');
  rmSync(folder, { recursive: true });
  logs.flush();
  expect(() => readdirSync(folder)).toThrow('ENOENT');
});
