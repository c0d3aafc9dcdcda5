import { expect, test } from 'vitest';
import { run } from '../cli/testing/run-command.ts';
import { sequentialEdn } from '../cli/testing/sequential-edn.ts';

/** Checks operations that each start with their process: `0 lock "a" -> 7; 1 unlock "b"`. */
const check = (line: string, ...flags: string[]) =>
  run(
    ['check', '-', ...flags],
    line
      .split('; ')
      .map((one) => sequentialEdn(one.slice(2)).replaceAll(':process 0', `:process ${one[0]}`))
      .join(''),
  );

const named = ['--model', 'owned-lock'];

test.for(['N', '{:success true, :token N}', '{:fence N}', '{:fencingToken N}', '{:acquired true, :fencing-token N}'])(
  'the fencing token in %s must grow, and is not reported as ignored',
  async (shape) => {
    const history = (owner: string, token: string): string =>
      `0 lock "a" -> ${shape.replace('N', '7')}; 0 unlock "a"; 1 lock ${owner} -> ${shape.replace('N', token)}`;
    const results = [
      await check(history('"b"', '8')),
      await check(history('"b"', '3'), ...named),
      await check(history('"a"', '3')),
    ];

    expect(results.map(({ code }) => code)).toEqual([0, 1, 1]);
    expect(results.map(({ out }) => out).join('')).not.toContain('ignoring');
  },
);

test('a refusal may carry the token of the holder', async () => {
  expect((await check('0 lock "a" -> {:token 7}; 1 lock "b" -> {:success false, :token 7}')).code).toBe(0);
});

test.for([
  ['0 lock "a" -> {:success true, :token 7}; 0 unlock "a"', ['--model', 'mutex'], 'token'],
  ['0 lock -> {:success true, :token 7}; 0 unlock', [], 'token'],
  ['0 lock "id1" -> {:uid "id1", :fence 7}; 0 unlock "id2"', [], 'fence'],
  ['0 lock "a" -> {:success true, :token "f3"}; 0 unlock "a"', named, 'token'],
  ['0 write 1 -> {:token 7}; 1 read -> 1', [], 'token'],
] as const)('a token that is not checked is reported: %s', async ([line, flags, field]) => {
  const { code, out } = await check(line, ...flags);

  expect([code, out]).toEqual([0, expect.stringContaining(`ignoring the field "result.${field}"`)]);
});

test.for([
  ['0 lock "a" -> 7; 0 lock "a" -> 7; 0 unlock "a"; 0 unlock "a"; 1 lock "b" -> 8', 'A reentrant lock'],
  ['0 lock "a" -> 7; 0 lock "a" -> 7; 0 unlock "a"; 0 lock "a" -> 7', 'A reentrant lock'],
  ['0 lock "a" -> {:token 7}; 0 lock "a" -> {:token 7}', 'A reentrant lock'],
  ['0 lock "x" -> 5; 1 lock "y" -> 5; 0 unlock "x"; 1 unlock "y"; 1 lock "x" -> 6', 'name different locks'],
  ['0 lock "a" -> 1; 0 unlock "a"; 1 lock "a" -> 1', 'a result of 1 means success'],
  ['0 lock "a" -> 7; 0 unlock 7; 1 lock "b" -> 8', 'the argument of a release is a fencing token'],
] as const)('%s is a violation only with --model', async ([line, doubt]) => {
  const { code, out } = await check(line);

  expect([code, out, (await check(line, ...named)).code]).toEqual([2, expect.stringContaining(doubt), 1]);
});

test.for([
  '0 lock "a" -> 1; 1 lock "b" -> 0; 0 unlock "a" -> 1; 1 lock "b" -> 1',
  '0 lock "x" -> 7; 1 lock "x" -> 0; 0 unlock "x"; 1 lock "x" -> 8',
  '0 lock "x" -> {:fence 7}; 1 lock "x" -> {:fence 0}',
])('0 may be a refusal, with or without --model: %s', async (line) => {
  for (const { code, out } of [await check(line), await check(line, ...named)])
    expect([code, out]).toEqual([2, expect.stringContaining('If a result of 0 means that the call was refused')]);
});

test.for([
  ['0 lock "x" -> 0; 0 unlock "x"; 1 lock "x" -> 1', 0],
  ['0 lock "x" -> 1; 1 lock "x" -> 0; 2 lock "x" -> 1', 1],
  ['0 lock "x" -> 7; 0 unlock "x"; 1 lock "x" -> 0; 1 unlock "x"', 1],
  ['0 lock "x" -> 7; 0 unlock "x"; 1 lock "x" -> {:success true, :token 0}', 1],
  ['0 lock "x" -> 7; 0 unlock "x"; 1 lock "x" -> 1', 1],
  ['0 lock "x" -> 7; 0 unlock "x"; 0 lock "x" -> 7', 1],
  ['0 lock "x" -> 7; 0 lock "x" -> 7; 1 lock "x" -> 8', 1],
  ['0 lock "x" -> 7; 1 lock "y" -> 7; 2 lock "x" -> 8', 1],
] as const)('%s has the exit code %i, with or without --model', async ([line, code]) => {
  expect([(await check(line)).code, (await check(line, ...named)).code]).toEqual([code, code]);
});
