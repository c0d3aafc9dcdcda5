import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import { needs } from '../testing/needs.ts';
import { takeProcessStacks } from './process-stacks.ts';
import { findDescendants, identify, isAlive, killProcess } from './process-table.ts';

const python = ['python3', '-c', 'import time; print("up", flush=True); time.sleep(600)'];
const node = [
  process.execPath,
  '-e',
  'process.on("SIGABRT", process.exit); setTimeout(() => {}, 6e5); console.log("up")',
];

test.for([
  ['Python with faulthandler prints its stacks', python, '1', /File "<string>", line 1/],
  ['Python without faulthandler is not signaled', python, '', /^$/],
  ['another runtime that handles the signal is not signaled', node, '1', /^$/],
] as const)(
  'behind a wrapper, %s',
  needs(existsSync('/proc/self/exe') ? null : 'Stacks need /proc.'),
  async ([, command, PYTHONFAULTHANDLER, stacks]) => {
    const env = { ...process.env, PYTHONFAULTHANDLER };
    const child = spawn('sh', ['-c', 'setsid sleep 600 & "$@"; echo ended', 'sh', ...command], { env, detached: true });
    const root = identify(child.pid ?? 0);
    let output = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text: Buffer) => (output += String(text)));
    const read = (): string => [output, (output = '')][0] ?? '';
    let descendants: ReturnType<typeof findDescendants> = [];
    try {
      await expect.poll(() => output, { timeout: 60_000 }).toContain('up');
      descendants = root === null ? [] : findDescendants(root);
      expect(await takeProcessStacks(root, read)).toMatch(stacks);
      // A child in another process group could not be found after its parent's exit.
      await expect.poll(() => descendants.filter(isAlive), { timeout: 20_000 }).toEqual([]);
    } finally {
      for (const one of [root ?? [], descendants].flat()) killProcess(one);
    }
  },
);
