/** Machine limits are reported before a run starts, with exit code 254, the cause and the fix. */
import { mkdirSync } from 'node:fs';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { TempProject, hangLimit, program } from './temp-project.ts';

let project: TempProject;
beforeAll(() => {
  project = new TempProject();
});
afterAll(() => project[Symbol.dispose]());

interface Limits {
  readonly openFiles?: number;
  readonly temporary?: string;
}

async function runWithLimits({ openFiles, temporary }: Limits, ...words: readonly string[]): Promise<string> {
  const limit = openFiles === undefined ? '' : `ulimit -n ${openFiles}; `;
  const { exitCode, stderr } = await execa(
    'sh',
    ['-c', `${limit}exec "$0" "$@"`, process.execPath, program, ...words],
    {
      cwd: project.folder,
      reject: false,
      timeout: hangLimit,
      env: { NO_COLOR: '1', ...(temporary === undefined ? {} : { TMPDIR: temporary }) },
    },
  );
  expect(exitCode).toBe(254);
  return stderr;
}

const local = ['test', '--system', 'raft', '--env', 'local', '--time-limit', '1'];

test('too few open files for the program itself', async () => {
  expect(await runWithLimits({ openFiles: 64 }, 'list')).toMatch(
    /^harness needs at least 200 open files\. Raise the hard limit/,
  );
});

test('too few open files for the links between many nodes', async () => {
  expect(await runWithLimits({ openFiles: 256 }, ...local, '--node-count', '9')).toMatch(
    /^This process has reached its limit of open files\. Raise the hard limit/,
  );
});

test('a temporary folder that does not exist', async () => {
  const temporary = project.path('missing');
  expect(await runWithLimits({ temporary }, ...local)).toBe(
    `The temporary folder ${temporary} does not exist. Create it, or set TMPDIR to another folder.`,
  );
});

test('a temporary folder whose path is too long for sockets', async () => {
  const temporary = project.path('x'.repeat(100));
  mkdirSync(temporary);
  expect(await runWithLimits({ temporary }, ...local)).toMatch(/Set TMPDIR to a folder with a shorter path\.$/);
});
