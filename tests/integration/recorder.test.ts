/** Tests `harness check` on histories written by the recorder. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { main } from '../../src/main.ts';
import { type Recorder, recorder } from '../../src/store-api/recorder.ts';

let folder: string;
let path: string;
let files = 0;
beforeAll(() => void (folder = mkdtempSync(join(tmpdir(), 'harness-recorder-'))));
beforeEach(() => void (path = join(folder, `${files++}.jsonl`)));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

async function check(...words: readonly string[]): Promise<{ readonly code: number; readonly out: string }> {
  const out: string[] = [];
  const print = (line: string): void => void out.push(line);
  const code = await main(['check', path, ...words], { print, note: print, colour: false });
  return { code, out: out.join('\n') };
}

/** Four clients write and read two keys. If `lags` is set, the later reads return stale values. */
async function runClients(lags: boolean): Promise<void> {
  const values = new Map<string, readonly number[]>();
  let next = 1;
  const client = async (record: Recorder): Promise<void> => {
    for (let turn = 0; turn < 50; turn++) {
      const key = turn % 2 === 0 ? 'x' : 'y';
      const value = next++;
      await record('write', key, value, async () => {
        await sleep(0);
        values.set(key, [...(values.get(key) ?? []), value]);
      });
      await record('read', key, async () => {
        await sleep(0);
        return values.get(key)?.at(lags && turn > 25 ? -6 : -1);
      });
    }
  };
  await Promise.all([1, 2, 3, 4].map(() => client(recorder(path))));
}

it('passes a correct store', async () => {
  await runClients(false);
  expect(await check('--models', 'all')).toMatchObject({
    code: 0,
    out: expect.stringContaining('Strongest models that hold: linearizable.'),
  });
});

it('finds the stale reads of a lagging store', async () => {
  await runClients(true);
  expect(await check()).toMatchObject({
    code: 1,
    out: expect.stringContaining('linearizable as cas-register: false'),
  });
});

it('does not check session guarantees if the calls of one recorder overlapped', async () => {
  const record = recorder(path);
  await Promise.all([record('write', 'x', 1, () => sleep(1)), record('write', 'x', 2, () => sleep(1))]);
  await record('write', 'x', 3, () => null);
  await record('read', 'x', () => 1);
  const { code, out } = await check('--models', 'all');
  expect(out).toContain('  linearizable         broken\n');
  expect(out).toContain(
    '  read-your-writes     unknown: calls of one client overlapped, so its session order is unknown; use one recorder per client, and wait for each call to finish before starting the next\n',
  );
  expect(code).toBe(1);
});

it('infers the session guarantees despite overlapping calls if the history is linearizable', async () => {
  const record = recorder(path);
  await Promise.all([record('write', 'x', 1, () => sleep(1)), record('write', 'y', 2, () => sleep(1))]);
  await recorder(path)('read', 'x', () => 1);
  expect((await check('--models', 'read-your-writes')).out).toContain('holds, since linearizable does');
});
