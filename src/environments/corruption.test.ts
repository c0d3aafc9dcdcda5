import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { corruptFolder } from './corruption.ts';

/** Creates a folder in which only byte 700 of `wal` is data. */
function createFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'harness-corruption-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'wal'), Buffer.alloc(4096).fill(255, 700, 701));
  writeFileSync(join(folder, 'preallocated'), Buffer.alloc(4096));
  for (const name of ['config', 'server.log']) writeFileSync(join(folder, name), 'text\n'.repeat(5000));
  symlinkSync('config', join(folder, 'link'));
  return folder;
}

const isData = (path: string): boolean => path !== 'config';

it.each([1, 2, 3])('flips one bit of the data, and names it (draw %i)', (draw) => {
  const folder = createFolder();
  const { evidence } = corruptFolder(folder, { damage: 'flip', draw }, isData);
  const content = readFileSync(join(folder, 'wal'));
  expect(evidence).toBe(`flipped bit ${Math.log2(255 - content.readUInt8(700))} in "wal" (size 4,096) at offset 700`);
  expect(content.fill(0, 700, 701)).toEqual(Buffer.alloc(4096));
});

it('truncates a file within its data', () => {
  const folder = createFolder();
  const { evidence } = corruptFolder(folder, { damage: 'truncate', draw: 1 }, isData);
  expect(evidence).toBe('truncated "wal" (size 4,096) at offset 700');
  expect(readFileSync(join(folder, 'wal'))).toHaveLength(700);
});

it('prefers a text log to a PID file', () => {
  const folder = createFolder();
  writeFileSync(join(folder, 'server.pid'), '1');
  expect(corruptFolder(folder, { damage: 'flip', draw: 1 }, (path) => path.startsWith('server')).path).toBe(
    'server.log',
  );
});

it('fails if the node has no data', () => {
  expect(() => corruptFolder(createFolder(), { damage: 'flip', draw: 1 }, (path) => path === 'preallocated')).toThrow(
    'it has written no data',
  );
});
