/** If a disk is full, the harness reports which one and how to fix it, and still checks the recorded history. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, beforeEach, describe, expect, it, test } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { projectWith, replaceText } from './simulated-stores.ts';
import { TempProject, program } from './temp-project.ts';
import { SmallDisk, whyNoSmallDisk } from './small-disk.ts';

const whyNot = whyNoSmallDisk();
let project: TempProject;
beforeAll(() => {
  project = new TempProject();
});
afterAll(() => project[Symbol.dispose]());
beforeEach(({ skip }) => skip(whyNot !== null, whyNot ?? ''));

const noSpace = (path: string): string =>
  `No space left on ${path}. Free some space, or choose another folder with --store DIR.`;
const simulated = (store: string, ...more: readonly string[]) =>
  project.inProcess(
    'test',
    '--system',
    'raft',
    '--env',
    'sim',
    '--time-limit',
    '5',
    '--seed',
    '1',
    '--store',
    store,
    ...more,
  );

describe('a full results folder', () => {
  it('is rejected before the run, and no run folder is created', async () => {
    using disk = new SmallDisk(256);
    disk.fill(0);
    expect(await simulated(disk.path)).toMatchObject({ code: 254, err: noSpace(disk.path) });
    expect(existsSync(join(disk.path, 'latest'))).toBe(false);
  });

  it('truncates the saved history if it fills up during the run, but the history is still checked', async () => {
    using disk = new SmallDisk(256);
    disk.fill(32);
    const { code, out } = await simulated(disk.path);
    expect(out.split('\n').slice(1, 3)).toEqual([
      '? Inconclusive: this run did not test Raft thoroughly enough.',
      `  why         The saved history is incomplete. ${noSpace(disk.path)}`,
    ]);
    expect(out).toMatch(/✓ linearizable {2}holds \(claimed\)/);
    expect(code).toBe(2);
    const again = await project.harness('check', join(disk.path, 'latest'));
    expect(again.out).toContain('The run was cut short: its history has no end mark.');
    expect(again.code).toBe(2);
  });

  it('loses only the reports, not the verdict, if it fills up after the run', async () => {
    using disk = new SmallDisk(256);
    disk.fill(180);
    const { code, out, err } = await simulated(disk.path);
    expect(err.split('\n').slice(0, 2)).toEqual([
      `Warning: history.edn could not be written: ${noSpace(disk.path)}`,
      `The run could not be saved: ${noSpace(disk.path)}`,
    ]);
    expect(out).toContain('✓ Raft passed: the history is linearizable.');
    expect(out).not.toContain('index.html');
    expect(code).toBe(2);
  });

  it('does not affect the verdicts of a batch, but the command exits 2 because its results were lost', async () => {
    using disk = new SmallDisk(256);
    disk.fill(0);
    const { code, out, err } = await simulated(disk.path, '--seeds', '2');
    expect(err).toContain(`The run of seed 1 could not be saved: ${noSpace(disk.path)}`);
    expect(err).toContain(`The record of this command could not be saved: ${noSpace(disk.path)}`);
    expect(out).toContain('All 2 seeds passed.');
    expect(code).toBe(2);
    const words = 'matrix --env sim --system raft --nemesis kill --seeds 2 --seed 1 --time-limit 4 --reporter junit';
    const matrix = await project.harness(...words.split(' '), '--store', disk.path);
    expect(matrix.out).toMatch(/^1 cell: 1 passed, 0 failed, 0 undecided\.$/m);
    expect(matrix.err).toContain('The run of raft × kill could not be saved: ');
    expect(matrix.err).toContain('The junit file could not be saved: ');
    expect(matrix.code).toBe(2);
  });
});

test('a read-only results folder is rejected before the run', async () => {
  using disk = new SmallDisk(256);
  disk.makeReadOnly();
  expect(await simulated(disk.path)).toMatchObject({
    code: 254,
    err: `${disk.path} is on a read-only file system. Make it writable, or choose another folder with --store DIR.`,
  });
  expect(await simulated(disk.path, '--seeds', '2')).toMatchObject({
    code: 254,
    err: `Cannot write to ${disk.path}: ${disk.path} is on a read-only file system. Choose another folder with --store.`,
  });
});

test('deleting runs on a read-only file system reports a single error', async () => {
  using disk = new SmallDisk(8192);
  await simulated(disk.path);
  disk.makeReadOnly();
  const words = ['clean', '--runs', '--older-than', '0s', '--include-newest', '--store', disk.path];
  expect(await project.harness(...words)).toEqual({
    code: 254,
    out: '',
    err: `Cannot write to ${disk.path}: ${disk.path} is on a read-only file system. Choose another folder with --store.`,
  });
});

test('no space for the temporary copy of a history is a machine error, not a violation', async () => {
  using disk = new SmallDisk(256);
  disk.fill(0);
  const event = { index: 0, time: 0, process: 0, f: 'write', key: 'k', value: 'x'.repeat(10_000), type: 'invoke' };
  const { exitCode, stderr } = await execa(process.execPath, [program, 'check', '-'], {
    input: `${JSON.stringify(event)}\n`,
    env: { TMPDIR: disk.path },
    reject: false,
  });
  expect(stderr).toBe(
    `No space left for temporary files in ${disk.path}. Free some space, or set TMPDIR to another folder.`,
  );
  expect(exitCode).toBe(254);
});

test('a full temporary folder is not blamed on a simulated server', needs(whyNoServers), async () => {
  using disk = new SmallDisk(1024);
  using own = await projectWith('Python', new TempProject({ TMPDIR: disk.path }));
  // The server's stores to mapped memory fail with SIGBUS, which looks like a crash.
  const fill =
    'import mmap\nfile = open("big", "w+b")\nfile.truncate(2**21)\nmmap.mmap(file.fileno(), 0).write(bytes(2**21))';
  replaceText(own, 'store.py', '\nrecover()', `\n${fill}\nrecover()`);
  const { code, err } = await own.harness('explore', '--node-count', '1', '--seeds', '1');
  expect([code, err]).toEqual([
    254,
    `No space left on ${disk.path}. Free some space, or set TMPDIR to another folder.`,
  ]);
});
