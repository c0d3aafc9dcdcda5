import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { nodeId } from '../../core/ids.ts';
import { formatLogLine, formatSuspicion } from '../../core/logs/log-lines.ts';
import { instant } from '../../core/time.ts';
import { appendToLog } from './node-log.ts';
import { SuspicionWatch } from './suspicion-watch.ts';
import type { Observation } from '../../core/observed/observations.ts';

const n1 = nodeId('n1');
const n2 = nodeId('n2');

/** Watches the log of n1 at 5 s, while incarnation 2 of n2 is alive. */
function start() {
  const folder = mkdtempSync(join(tmpdir(), 'harness-suspicions-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const observed: Observation[] = [];
  const observe = (one: Observation) => void observed.push(one);
  const watch = new SuspicionWatch(new Map([[n1, folder]]), {
    now: () => instant(5e9),
    incarnationOf: () => 2,
    observe,
  });
  const read = () => (watch.readLogs(), observed);
  return { folder, watch, read };
}

const line = (at: number, life: number): string => `${formatLogLine(instant(at), n1, formatSuspicion(n2, life))}\n`;

it('accepts only a suspicion that was logged after the incarnation was seen to end', () => {
  const { folder, watch, read } = start();
  expect(read()).toEqual([]);
  // The node's clock is ahead, but the line was there first.
  appendToLog(folder, line(9e9, 1));
  watch.ended(n2, 1);
  // The first line was still on its way when the end was seen.
  appendToLog(folder, line(4e9, 1) + line(6e9, 1));
  const common = { kind: 'false-suspicion', node: n1, suspect: n2, life: 1, wasAlive: false };
  expect(read()).toEqual([5e9, 4e9].map((at) => ({ ...common, at })));
});

it('waits for the rest of a line, and reports a log that it can no longer read', () => {
  const { folder, read } = start();
  appendToLog(folder, `é\n${line(3e9, 2).slice(0, 20)}`);
  expect(read()).toEqual([]);
  appendToLog(folder, line(3e9, 2).slice(20));
  expect(read()).toEqual([{ kind: 'false-suspicion', node: n1, suspect: n2, life: 2, at: 3e9, wasAlive: true }]);
  rmSync(folder, { recursive: true });
  read();
  expect(read().slice(1)).toMatchObject([{ kind: 'unreadable-log', node: n1 }]);
});
