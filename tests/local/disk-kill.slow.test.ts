import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { seeded } from '../../src/core/random.ts';
import { RealDisk } from '../../src/environments/real/node/disk.ts';
import { diskDriver } from './programs.ts';

test('a process killed at any moment keeps every durable record, and replaces its log atomically', async () => {
  const seed = Date.now();
  const random = seeded(seed);
  const folder = mkdtempSync(join(tmpdir(), 'disk-kill-'));
  for (let incarnation = 1; incarnation <= 12; incarnation++) {
    // Each process continues where the previous one was killed.
    const child = execa(process.execPath, [fileURLToPath(diskDriver), folder], { reject: false, lines: true });
    const killAfter = 1 + random.below(40);
    let durable = 0;
    let lineCount = 0;
    for await (const line of child) {
      lineCount++;
      durable = Number(line);
      // Kill it at a random moment during its next writes.
      if (lineCount === killAfter) setTimeout(() => child.kill('SIGKILL'), random.below(8));
    }
    await child;
    const { disk, records } = await RealDisk.open(folder);
    await disk.close();
    const kept = records.map((record) => JSON.parse(record) as { number: number; kind: string });
    const first = kept[0]?.number ?? 0;
    const last = kept.at(-1)?.number ?? 0;
    // The log starts with the latest replacement or the very first record, and has no gaps.
    const whole = Array.from({ length: last - first + 1 }, (_, index) => first + index).map((number) => ({
      number,
      kind: number % 5 === 0 ? 'replace' : 'append',
    }));
    expect({ seed, incarnation, kept }).toEqual({ seed, incarnation, kept: whole });
    expect({ seed, incarnation, first }).toEqual({ seed, incarnation, first: Math.max(1, last - (last % 5)) });
    // The kill may have truncated the last line, which only makes `durable` smaller.
    expect({ seed, incarnation, kept: last >= durable }).toEqual({ seed, incarnation, kept: true });
  }
  rmSync(folder, { recursive: true });
});
