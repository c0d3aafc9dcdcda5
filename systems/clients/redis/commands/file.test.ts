import { expect, test } from 'vitest';
import { parse } from './file.ts';

test('a file has the quoting of redis-cli, comments and transactions', () => {
  const text = `# A title\nSELECT 0\nset "a b" 'it\\'s'\n\n  MULTI\nRPUSH l "\\x00\\n" é ""\nexec\n`;
  expect([...parse(text)]).toEqual([
    { line: 3, command: ['SET', 'a b', "it's"] },
    { line: 5, command: { batch: 'MULTI', commands: [['RPUSH', 'l', '\0\n', '\u00C3\u00A9', '']] } },
  ]);
});

test.each([
  ['SET a "b', 'unbalanced'],
  ['replicaof other 6379', 'reach another host'],
  ['SELECT 1', 'another database'],
  ['SUBSCRIBE news', 'changes the connection'],
  ['*3', 'wire protocol'],
  ['SET a <x*5>', 'placeholder'],
  ['MULTI\nSET a 1', 'Add EXEC'],
])('%j is refused with its line', (text, phrase) => {
  expect([...parse(`PING\n${text}\n`)].at(-1)).toEqual({ line: 2, problem: expect.stringContaining(phrase) });
});
