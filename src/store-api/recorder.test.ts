import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { type Recorder, recorder } from './recorder.ts';
import { Refused } from './failures.ts';

let folder: string;
let path: string;
let files = 0;
beforeAll(() => void (folder = mkdtempSync(join(tmpdir(), 'harness-recorder-'))));
beforeEach(() => void (path = join(folder, `${files++}`, 'history.jsonl')));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Returns the history's lines without timestamps, which differ from run to run. */
const lines = (): readonly string[] =>
  readFileSync(path, 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => line.replace(/"time":\d+,/, ''));

describe('each operation is recorded as two lines', () => {
  it('with its input and its result', async () => {
    const record = recorder(path);
    expect(await record('write', 'x', 1, () => 'OK')).toBe('OK');
    expect(await record('read', 'x', async () => 1)).toBe(1);
    expect(await record('cas', 'x', 1, 2, () => false)).toBe(false);
    await record('read', 'y', () => undefined);
    expect(lines()).toEqual([
      '{"index":0,"process":0,"type":"invoke","f":"write","key":"x","value":1}',
      '{"index":1,"process":0,"type":"ok","f":"write","key":"x","value":null}',
      '{"index":2,"process":0,"type":"invoke","f":"read","key":"x","value":null}',
      '{"index":3,"process":0,"type":"ok","f":"read","key":"x","value":1}',
      '{"index":4,"process":0,"type":"invoke","f":"cas","key":"x","value":[1,2]}',
      '{"index":5,"process":0,"type":"ok","f":"cas","key":"x","value":{"swapped":false}}',
      '{"index":6,"process":0,"type":"invoke","f":"read","key":"y","value":null}',
      '{"index":7,"process":0,"type":"ok","f":"read","key":"y","value":null}',
    ]);
  });

  it('with fail for Refused, and with info and a new process for any other error', async () => {
    const one = recorder(path);
    const other = recorder(path);
    const fails = (record: Recorder, error: Error): Promise<unknown> =>
      record('write', 'x', 1, () => Promise.reject(error)).catch((thrown: unknown) => thrown);
    const refused = new Refused('read-only');
    const lost = new Error('socket hang up');
    expect(await fails(one, refused)).toBe(refused);
    expect(await fails(one, lost)).toBe(lost);
    await one('delete', 'x', () => null);
    await other('delete', 'x', () => null);
    expect(lines().filter((_, index) => index % 2 === 1)).toEqual([
      '{"index":1,"process":0,"type":"fail","f":"write","key":"x","value":null,"error":{"code":null,"text":"read-only"}}',
      '{"index":3,"process":0,"type":"info","f":"write","key":"x","value":null,"error":{"code":null,"text":"socket hang up"}}',
      '{"index":5,"process":2,"type":"ok","f":"delete","key":"x","value":null}',
      '{"index":7,"process":1,"type":"ok","f":"delete","key":"x","value":null}',
    ]);
  });
});

it('records that a lock was refused', async () => {
  const record = recorder(path);
  await record('acquire', 'l', () => 'OK');
  await record('acquire', 'l', () => false);
  const answers = lines().map((line) => (JSON.parse(line) as { readonly value: unknown }).value);
  expect(answers).toMatchInlineSnapshot(`
    [
      null,
      null,
      null,
      false,
    ]
  `);
});

it('records an HTTP 500 response as info, and returns it', async () => {
  const record = recorder(path);
  const full = new Response('full', { status: 500 });
  expect(await record('write', 'x', 1, () => full)).toBe(full);
  expect(lines()[1]).toMatchInlineSnapshot(
    `"{"index":1,"process":0,"type":"info","f":"write","key":"x","value":null,"error":{"code":null,"text":"the store responded with HTTP status 500"}}"`,
  );
});

it('rejects a value that cannot be recorded, since a lossy copy could cause a false positive', async () => {
  const record = recorder(path);
  await expect(record('read', 'x', () => Buffer.from('1'))).rejects.toThrow(
    'The read of key x returned a Buffer, which cannot be recorded in a history. Use strings, numbers, booleans, arrays and plain objects.',
  );
  await expect(record('cas', 'x', 1, 2, () => 'OK' as never)).rejects.toThrow(
    'The cas of key x must return whether it swapped the value, true or false; got string.',
  );
  expect(lines().map((line) => /"type":"(\w+)"/.exec(line)?.[1])).toEqual(['invoke', 'info', 'invoke', 'info']);
});

it('reports a deleted history file, and starts a new one for the next recorder', async () => {
  const record = recorder(path);
  await record('write', 'x', 1, () => null);
  rmSync(path);
  await expect(record('write', 'x', 1, () => null)).rejects.toThrow(
    `${path} was deleted during recording. Give each test file its own history file.`,
  );
  await recorder(path)('write', 'x', 2, () => null);
  expect(lines()).toHaveLength(2);
});

describe('an existing file', () => {
  const event = '{"index":0,"time":5,"process":0,"type":"invoke","f":"read","key":"x","value":null';
  const create = (text: string): void => {
    mkdirSync(dirname(path));
    writeFileSync(path, text);
  };

  it.each([
    ['a program', 'export const store = new Map();\n'],
    ['a history of another program', '{"process":0,"type":"invoke","f":"read","value":null}\n'],
    ['a history without keys', `${event.replace('"key":"x",', '')}}\n`],
    ['the history of a run', `${event},"node":"n1"}\n`],
    ['a history with notes', `${event}}\nThis read is stale.`],
  ])('is left alone if it is %s', (_, text) => {
    create(text);

    expect(() => recorder(path)).toThrow(
      `${path} is not a history that a recorder has written, so it was not overwritten. Choose another path, or delete the file.`,
    );
    expect(readFileSync(path, 'utf8')).toBe(text);
  });

  it.each([
    ['no operations', 0, null],
    ['values that name a node', 2, { id: 1, node: 'n1' }],
    ['many operations', 7000, 1],
    ['a very long value', 1, 'x'.repeat(2 ** 21)],
  ])('is overwritten if it is a recording with %s', async (_, length, value) => {
    const earlier = join(folder, `earlier-${files}.jsonl`);
    const record = recorder(earlier);
    await Promise.all(Array.from({ length }, () => record('write', 'x', value, () => null)));
    create(readFileSync(earlier, 'utf8'));

    await recorder(path)('read', 'x', () => 1);

    expect(lines()).toHaveLength(2);
  });
});
