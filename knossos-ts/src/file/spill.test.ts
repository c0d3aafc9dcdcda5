import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { Spill } from './spill.ts';

const openFiles = (): number => readdirSync('/dev/fd').length;

test('disposing of an unfinished spill closes its files, whose space would otherwise stay in use', () => {
  const before = openFiles();

  new Spill(50)[Symbol.dispose]();

  expect(openFiles()).toBeLessThan(before + 25);
});
