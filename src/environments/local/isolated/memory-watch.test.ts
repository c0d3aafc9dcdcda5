import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { watchMemory } from './memory-watch.ts';

it('names the largest node of a cluster that exceeds its memory', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'memory-'));
  const mebibyte = 2 ** 20;
  for (const [node, size] of Object.entries({ n1: 1, n2: 2 })) {
    mkdirSync(join(folder.path, node, 'data'), { recursive: true });
    writeFileSync(join(folder.path, node, 'data/log'), randomBytes(size * mebibyte));
  }
  expect(watchMemory([folder.path], 4 * mebibyte)()).toBeNull();
  expect(watchMemory([folder.path], 2 * mebibyte)()).toBe(
    'The data and logs of n2 take 2 MiB. Isolated processes keep their files in memory, and a cluster may use 2 MiB. Make the store write less, or search with --env sim.',
  );
});
