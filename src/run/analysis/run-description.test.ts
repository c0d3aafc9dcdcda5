import { expect, test } from 'vitest';
import { countOperations } from './run-description.ts';

test("a command of a user's file counts as rejected only if its first reply is a rejection", () => {
  const send = (fileLine: string, output: unknown) => ({
    f: 'runCommand',
    type: 'ok',
    input: { fileLine, command: 'create temporary table t' },
    output,
  });
  const rejection = { rejected: 'the table exists', isAtomic: false };
  const operations = [send('a.sql:1', 'accepted'), send('a.sql:2', rejection), send('a.sql:1', rejection)];
  expect(
    countOperations(operations as never, { reads: { ok: 0, all: 0 }, writes: { ok: 0, all: 0 } }).counts.rejected,
  ).toBe(1);
});
