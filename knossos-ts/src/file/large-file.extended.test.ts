/** Tests files larger than an eighth of Node's heap, by running the compiled library in a process with a small heap. */
import { execFile } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, readdirSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';

const library = new URL('../../dist/index.js', import.meta.url).href;

let folder = '';
beforeAll(() => void (folder = mkdtempSync(join(tmpdir(), 'knossos-test-'))));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const keys = 50;

/** Writes a legal history in which each key gets the values of `valueAt` in turn, and the last operation reads. */
function fileOf(name: string, operations: number, valueAt: (number: number) => unknown): string {
  const path = join(folder, name);
  const file = openSync(path, 'w');
  for (let number = 0, page = ''; number < operations; number++) {
    const isRead = number === operations - 1;
    const [input, output] = isRead ? [null, valueAt(number - keys)] : [valueAt(number), null];
    for (const [type, at] of [['invoke', 2 * number] as const, ['ok', 2 * number + 1] as const]) {
      const event = { index: at, time: at, process: 1, type, f: isRead ? 'read' : 'write', key: number % keys };
      page += `${JSON.stringify({ ...event, value: type === 'invoke' ? input : output })}\n`;
    }
    if (page.length > 2 ** 20 || number === operations - 1) {
      writeSync(file, page);
      page = '';
    }
  }
  closeSync(file);
  return path;
}

/** Checks the file with a 128 MB heap. At that size, files of up to 22 MB are never split. */
async function check(path: string): Promise<{ readonly valid: unknown; readonly parts: number }> {
  const script = `
    const { checkFile } = await import(${JSON.stringify(library)});
    const options = { model: 'cas-register', workers: 0, temporaryFolder: ${JSON.stringify(folder)} };
    const { verdict, parts } = await checkFile(${JSON.stringify(path)}, options);
    console.log(JSON.stringify({ valid: verdict.valid, parts }));`;
  const words = ['--max-old-space-size=128', '--input-type=module', '-e', script];
  const { stdout } = await promisify(execFile)(process.execPath, words);
  return JSON.parse(stdout) as { valid: unknown; parts: number };
}

test('a register history is checked as a whole, because its columns are stored outside the heap', async () => {
  const path = fileOf('registers.jsonl', 140_000, (number) => number);

  expect(await check(path)).toEqual({ valid: true, parts: 1 });
});

test('a history whose long values fill the heap is checked in parts', async () => {
  const path = fileOf('long-values.jsonl', 40_000, (number) => `${number} ${'x'.repeat(2_000)}`);

  const { valid, parts } = await check(path);

  expect(valid).toBe(true);
  expect(parts).toBeGreaterThan(1);
  expect(readdirSync(folder).filter((name) => !name.endsWith('.jsonl'))).toEqual([]);
});
