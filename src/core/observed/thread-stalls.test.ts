import { expect, it } from 'vitest';
import { generalizeLine } from './thread-stalls.ts';

it.each([
  ['2025-01-01T00:00:03.404Z [INFO]  raft: election won: term=3 tally=2\n', 'INFO raft election won term tally'],
  ['{"ts":1.5,"msg":"8e9e05c5 became leader at term 2"}\nnext line', 'ts msg became leader at term'],
  ['\nn2 wählt 10.0.0.1:7000', 'wählt'],
  ['12345', ''],
])('reduces %j to its words', (line, words) => {
  expect(generalizeLine(line)).toBe(words);
});
