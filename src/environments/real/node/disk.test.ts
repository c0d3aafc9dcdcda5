import { mkdir, mkdtemp, readFile, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { DiskWrite } from '../../../protocol/node-runtime.ts';
import { frameRecord } from '../../../protocol/record-log.ts';
import { RealDisk } from './disk.ts';

let folder = '';
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'disk-'));
});
afterEach(() => rm(folder, { recursive: true }));

const append = (...records: string[]): DiskWrite => ({ kind: 'append', records });
const replace = (...records: string[]): DiskWrite => ({ kind: 'replace', records });

const flush = (disk: RealDisk, write: DiskWrite): Promise<Error | null> =>
  new Promise((resolve) => disk.flush(write, resolve));

const recovered = async (): Promise<readonly string[]> => {
  const { disk, records } = await RealDisk.open(folder);
  await disk.close();
  return records;
};

/** Performs the writes, reopens the disk, and returns the recovered records. */
const writeAndRecover = async (...writes: DiskWrite[]): Promise<readonly string[]> => {
  const { disk } = await RealDisk.open(folder);
  for (const write of writes) expect(await flush(disk, write)).toBeNull();
  await disk.close();
  return await recovered();
};

describe('the real disk', () => {
  test('preserves appended records in order across restarts', async () => {
    expect(await writeAndRecover(append('1', '2'), append('{"ü":"😀"}'))).toEqual(['1', '2', '{"ü":"😀"}']);
    expect(await writeAndRecover(append('4'))).toEqual(['1', '2', '{"ü":"😀"}', '4']);
  });

  test('replaces the whole log, and appends to the new one', async () => {
    expect(await writeAndRecover(append('1', '2'), replace('3'), append('4'))).toEqual(['3', '4']);
    expect(await writeAndRecover(replace())).toEqual([]);
  });

  test('truncates a tail torn at any byte, and appends after it', async () => {
    const whole = Buffer.from(frameRecord('"ünbroken"'));
    for (let left = 1; left < whole.length; left++) {
      await writeFile(join(folder, 'log'), Buffer.concat([Buffer.from(frameRecord('"ä"')), whole.subarray(0, left)]));
      const { disk, records, cut } = await RealDisk.open(folder);
      expect({ records, cut }).toEqual({ records: ['"ä"'], cut: left });
      expect(await flush(disk, append('2'))).toBeNull();
      await disk.close();
      expect(await recovered()).toEqual(['"ä"', '2']);
    }
  });

  test('rejects a log that is corrupt before its end, and does not modify it', async () => {
    await writeAndRecover(append('"one"', '"two"', '"three"'));
    const path = join(folder, 'log');
    const damaged = (await readFile(path, 'utf8')).replace('two', 'owt');
    await writeFile(path, damaged);
    await expect(RealDisk.open(folder)).rejects.toThrow(
      new RegExp(`^${path}: Record 2 of the log does not match its checksum`),
    );
    expect(await readFile(path, 'utf8')).toBe(damaged);
  });

  test('refuses to restart without its log', async () => {
    await expect(RealDisk.open(join(folder, 'deleted'), true)).rejects.toMatchObject({ code: 'ENOENT' });
    await expect(RealDisk.open(folder, true)).rejects.toMatchObject({ code: 'ENOENT' });
    expect(await readdir(folder)).toEqual([]);
    await writeAndRecover(append('1'));
    const { disk, records } = await RealDisk.open(folder, true);
    expect(records).toEqual(['1']);
    expect(await flush(disk, append('2'))).toBeNull();
    await disk.close();
    expect(await recovered()).toEqual(['1', '2']);
  });

  test('keeps the old log when a replacement was not finished', async () => {
    await writeAndRecover(append('"old"'));
    await writeFile(join(folder, 'log.next'), frameRecord('"new"').slice(0, 5));
    expect(await writeAndRecover(append('"more"'))).toEqual(['"old"', '"more"']);
    await expect(readFile(join(folder, 'log.next'))).rejects.toThrow('ENOENT');
  });

  test('has written all records when the flush completes', async () => {
    const { disk } = await RealDisk.open(folder);
    expect(await flush(disk, append('1'))).toBeNull();
    expect(await readFile(join(folder, 'log'), 'utf8')).toBe(frameRecord('1'));
    expect(await flush(disk, replace('2'))).toBeNull();
    expect(await readFile(join(folder, 'log'), 'utf8')).toBe(frameRecord('2'));
    await disk.close();
  });

  test('reports write errors, and rejects a second flush while one is in progress', async () => {
    const { disk } = await RealDisk.open(folder);
    const first = flush(disk, append('1'));
    expect(() => disk.flush(append('2'), () => {})).toThrow('a flush was started while another one was in progress');
    expect(await first).toBeNull();
    await disk.close();
    expect(await flush(disk, append('3'))).toMatchObject({ code: 'EBADF' });
    await rm(folder, { recursive: true });
    expect(await flush(disk, replace('4'))).toMatchObject({ code: 'ENOENT' });
    await mkdir(folder);
  });
});
