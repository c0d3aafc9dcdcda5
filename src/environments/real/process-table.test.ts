import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { findDescendants, identify, killProcess, machineId, pidScope } from './process-table.ts';

let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'machine-'))));
afterEach(() => rmSync(folder, { recursive: true }));

describe('the machine id', () => {
  const id = '3d1219c7c4c5404aaa1f6d2a48adfda4';

  test.each([
    ['is missing', null],
    ['is empty, as in Ubuntu images', ''],
    ['is not initialized yet', 'uninitialized\n'],
  ])('is not read from a file that %s', (_, text) => {
    const first = join(folder, 'first');
    const second = join(folder, 'second');
    if (text !== null) writeFileSync(first, text);
    expect(machineId([first, second])).toBeNull();
    writeFileSync(second, `${id}\n`);
    expect(machineId([first, second])).toBe(id);
  });

  test('has a fallback if there is none', () => {
    expect(pidScope()).toEqual({
      machine: expect.stringMatching(/./),
      boot: expect.stringMatching(/./),
      namespace: expect.stringMatching(/./),
    });
  });
});

describe('findDescendants', () => {
  test('includes processes in other process groups', async () => {
    const child = spawn('sh', ['-c', 'setsid sleep 60 & sleep 60 & wait'], { stdio: 'ignore' });
    const shell = identify(child.pid ?? 0);
    if (shell === null) throw new Error('The shell has ended.');
    await expect.poll(() => findDescendants(shell)).toHaveLength(2);
    const [one, other] = findDescendants(shell);
    for (const started of [one, other, shell]) if (started !== undefined) killProcess(started);
    await expect.poll(() => findDescendants(shell)).toEqual([]);
  });

  test('returns nothing for a process that failed to spawn or whose pid was reused', () => {
    expect(findDescendants({ pid: 0, startedAt: '' })).toEqual([]);
    expect(findDescendants({ pid: process.ppid, startedAt: 'earlier' })).toEqual([]);
  });
});
