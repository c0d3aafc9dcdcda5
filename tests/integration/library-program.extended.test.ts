/** Tests the compiled knossos-ts CLI in a child process. */
import { closeSync, openSync, readdirSync, statSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { busyHistory } from '../../knossos-ts/src/testing/busy-history.ts';
import { toEvents } from '../../knossos-ts/src/testing/to-events.ts';
import { root } from '../layers/program.ts';
import { TempProject, hangLimit } from './temp-project.ts';

const program = join(root, 'knossos-ts/bin/knossos-ts');

let project: TempProject;
beforeAll(() => {
  project = new TempProject();
});
afterAll(() => project[Symbol.dispose]());

const run = async (words: readonly string[], node: readonly string[] = [], input = '') =>
  execa(process.execPath, [...node, program, ...words], {
    cwd: project.folder,
    reject: false,
    timeout: hangLimit,
    input,
    env: { TMPDIR: project.folder },
  });

const line = (index: number, process: number, type: string, f: string, key: number, value: unknown): string =>
  `${JSON.stringify({ index, time: index, process, type, f, key, value })}\n`;

const stale = [
  line(0, 1, 'invoke', 'write', 5, 1),
  line(1, 1, 'ok', 'write', 5, null),
  line(2, 2, 'invoke', 'read', 5, null),
  line(3, 2, 'ok', 'read', 5, null),
].join('');

it('propagates exit codes, and prints no stack trace', async () => {
  const bad = await run(['check', '-', '--model', 'register'], [], stale);
  expect(bad.stdout).toMatch(/^linearizable as register: false \(violated on key 5\)\n/);
  expect([bad.exitCode, bad.stderr]).toEqual([1, '']);
  const broken = await run(['check', '-', '--model', 'register'], [], `${stale}{}\n`);
  expect([broken.exitCode, broken.stdout, broken.stderr]).toMatchInlineSnapshot(`
    [
      254,
      "",
      "standard input: Line 5: expected "index" to be a non-negative integer, found nothing; set it on all events or on none.",
    ]
  `);
  expect((await run(['check', '-', '--model', 'register'])).exitCode).toBe(2);
});

it('tolerates a closed output pipe', async () => {
  writeFileSync(project.path('stale.jsonl'), stale);
  const pipe = `"${process.execPath}" "${program}" check stale.jsonl -m register | head -n 1; echo "\${PIPESTATUS[0]}"`;
  const { stdout, stderr } = await execa('bash', ['-c', pipe], { cwd: project.folder });
  expect(stdout.split('\n').at(-1)).toBe('1');
  expect(stderr).toBe('');
});

it.each([
  ['the library', `"${program}" check good.jsonl -m register`, 'knossos-ts'],
  ['the harness', `"${join(root, 'bin/harness')}" list`, 'harness'],
  ['harness check', `"${join(root, 'bin/harness')}" check good.jsonl --model register`, 'harness'],
])('%s exits with 255, not 1, if its output cannot be written', async (_, words, who) => {
  writeFileSync(project.path('good.jsonl'), stale.slice(0, stale.indexOf('{"index":2')));
  const command = `"${process.execPath}" ${words} > /dev/full`;
  const { exitCode, stderr } = await execa('bash', ['-c', command], { cwd: project.folder, reject: false });
  expect(exitCode).toBe(255);
  expect(stderr).toContain(`${who} itself failed: ENOSPC: no space left on device, write`);
  expect(stderr).not.toContain('    at ');
});

it.each([program, join(root, 'bin/harness')])('%s searches large histories in threads', async (path) => {
  const load = { operations: 1_000, clients: 12, info: 0.1, values: 20 };
  const operations = Array.from({ length: 25 }, (_, key) =>
    busyHistory({ ...load, key, seed: key }).map((one) => ({ ...one, process: one.process + key * 1e5 })),
  ).flat();
  const events = toEvents(operations).map((event) => `${JSON.stringify(event)}\n`);
  writeFileSync(project.path('busy.jsonl'), events.join(''));

  const endWithThread = 'data:text/javascript,process.on("worker", () => process.exit(77))';
  const words = ['--import', endWithThread, path, 'check', 'busy.jsonl', '--model', 'cas-register'];
  const { exitCode } = await execa(process.execPath, words, { cwd: project.folder, reject: false });

  expect(exitCode).toBe(77);
});

/**
 * Writes a history that cycles through the keys, each with one writer and one reader. The last read of key 7 is stale.
 * The values are long strings, because numbers would be stored outside the heap.
 */
function writeLarge(path: string, operations: number, keys: number): void {
  const file = openSync(path, 'w');
  let index = 0;
  for (let round = 0; index < 2 * operations; round++) {
    let page = '';
    const isLast = index + 4 * keys >= 2 * operations;
    for (let key = 0; key < keys; key++) {
      const writer = 2 * key;
      const reader = 2 * key + 1;
      const valueOf = (number: number): string => `${key} ${number} ${'x'.repeat(400)}`;
      page +=
        line(index++, writer, 'invoke', 'write', key, valueOf(round)) +
        line(index++, reader, 'invoke', 'read', key, null);
      page += line(index++, writer, 'ok', 'write', key, null);
      page += line(index++, reader, 'ok', 'read', key, valueOf(isLast && key === 7 ? round - 3 : round));
    }
    writeSync(file, page);
  }
  closeSync(file);
}

it('checks a file that is larger than its heap, and leaves no temporary files', async () => {
  const path = project.path('large.jsonl');
  writeLarge(path, 100_000, 100);
  expect(statSync(path).size).toBeGreaterThan(48 * 2 ** 20);

  const { exitCode, stdout, stderr } = await run(
    ['check', path, '--model', 'cas-register'],
    ['--max-old-space-size=32', '--max-semi-space-size=2'],
  );

  expect(stderr).toBe('');
  expect(stdout).toMatch(/^linearizable as cas-register: false \(99 of 100 keys passed; violated on key 7\)\n/);
  expect(stdout).toMatch(/100,000 operations \(jsonl\) read in .* and checked in \d+ parts in /);
  expect(exitCode).toBe(1);
  expect(readdirSync(project.folder).filter((name) => name.startsWith('knossos-'))).toEqual([]);
});

it('reports a partial result when interrupted, and removes its temporary files', async () => {
  const path = project.path('large.jsonl');
  const running = execa(
    process.execPath,
    ['--max-old-space-size=32', '--max-semi-space-size=2', program, 'check', path, '--model', 'cas-register'],
    { cwd: project.folder, reject: false, timeout: hangLimit, env: { TMPDIR: project.folder } },
  );
  const hasTempFiles = (): boolean => readdirSync(project.folder).some((name) => name.startsWith('knossos-'));
  await expect.poll(hasTempFiles, { interval: 10 }).toBe(true);

  running.kill('SIGINT');

  const { exitCode, stdout, stderr } = await running;
  expect(stderr).toBe('');
  expect(stdout).toMatch(/^linearizable as cas-register: unknown \(/);
  expect(exitCode).toBe(2);
  expect(hasTempFiles()).toBe(false);
});
