import { expect, test } from 'vitest';
import type { Parser } from './protocol.ts';
import { Reader, maxPieceBytes } from './reader.ts';

test.each([3 * maxPieceBytes, 'line'] as const)('only the start of a very large piece is kept: %s', (need) => {
  function* parse(): Parser {
    for (;;) yield { name: `${(yield need).length}`, role: 'read' };
  }
  const reader = new Reader(parse());
  const writes = [0, 0, 10].map((last) => Buffer.alloc(maxPieceBytes).fill(last, maxPieceBytes - 1));
  expect(writes.map((bytes) => reader.read(bytes))).toEqual([[], [], [{ name: `${maxPieceBytes}`, role: 'read' }]]);
});

test.each([-1, Number.NaN])('a length of %d makes the connection unreadable', (length) => {
  function* parse(): Parser {
    for (;;) yield length;
  }
  expect(new Reader(parse()).read(Buffer.of(1))).toBeNull();
});
