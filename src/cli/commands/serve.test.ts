import { mkdtempSync, rmSync } from 'node:fs';
import { get } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { writeRecord } from '../../run/results/records.ts';
import { recordOf } from '../../report/testing/rows.ts';
import { main } from '../main.ts';

const fetchText = (url: string): Promise<string> =>
  new Promise((resolve, reject) => {
    get(url, { agent: false }, (response) => void text(response).then(resolve, reject)).on('error', reject);
  });

test('harness serve serves the results folder on localhost until it is interrupted', async () => {
  const store = mkdtempSync(join(tmpdir(), 'harness-serve-'));
  writeRecord(store, recordOf(1, [{ title: 'raft × pause' }]));
  const printed: string[] = [];
  const notes: string[] = [];
  const terminal = {
    print: (line: string): void => void printed.push(line),
    note: (line: string): void => void notes.push(line),
    colour: false,
  };
  const ended = main(['serve', '--store', store, '--port', '0'], terminal);
  await expect.poll(() => printed).toHaveLength(1);
  const [, address = '', port = ''] = / at (http:\/\/127\.0\.0\.1:(\d+)\/) /.exec(printed[0] ?? '') ?? [];
  expect(await fetchText(address)).toContain('raft × pause');
  expect(JSON.parse(await fetchText(`${address}running.json`))).toEqual({ tests: [], resultsAt: expect.any(Number) });

  expect(await main(['serve', '--store', store, '--port', port], terminal)).toBe(254);
  expect(notes).toEqual([`Port ${port} is in use. Choose another one with --port.`]);

  process.emit('SIGINT', 'SIGINT');
  expect(await ended).toBe(0);
  await expect(fetchText(address)).rejects.toThrow('ECONNREFUSED');
  rmSync(store, { recursive: true });
});
