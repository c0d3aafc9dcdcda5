import { expect, test } from 'vitest';
import { checkSync } from '../check/check.ts';
import type { Value } from '../history/operation.ts';
import { Script } from '../testing/script.ts';

type Call = readonly [f: 'acquire' | 'release', owner: Value, result: Value, type?: 'info'];

/** Runs the calls sequentially. Returns true if the history is valid, and otherwise the explanation. */
function judge(calls: readonly Call[], initial: Value = null): string | true {
  const script = new Script();
  for (const [process, [f, owner, result, type]] of calls.entries())
    if (type === undefined) script.does(process, f, owner, result);
    else script.invoke(process, f, owner).info(process, f);
  const { verdict } = checkSync(script.events, { model: 'owned-lock', initial });
  if (verdict.valid === true) return true;
  return verdict.valid === false ? verdict.counterexample.sentence : verdict.detail;
}

test.each<[string, readonly Call[]]>([
  [
    'one owner after another',
    [
      ['acquire', 'a', true],
      ['release', 'a', true],
      ['acquire', 'b', null],
    ],
  ],
  [
    'increasing tokens',
    [
      ['acquire', 'a', 3],
      ['release', 'a', null],
      ['acquire', 'b', 8],
    ],
  ],
  [
    'refusals, even of a free lock',
    [
      ['acquire', 'a', false],
      ['acquire', 'b', true],
      ['release', 'a', false],
    ],
  ],
  [
    'a release that may have happened',
    [
      ['acquire', 'a', 1],
      ['release', 'a', null, 'info'],
      ['acquire', 'b', 2],
    ],
  ],
  [
    'an acquire that may have happened',
    [
      ['acquire', 'a', null, 'info'],
      ['release', 'a', true],
      ['acquire', 'b', 1],
    ],
  ],
  [
    'an acquire that may not have happened',
    [
      ['acquire', 'a', null, 'info'],
      ['acquire', 'b', 1],
    ],
  ],
  [
    'other spellings of success',
    [
      ['acquire', 'a', 'a'],
      ['release', 'a', 'OK'],
      ['acquire', 'b', { success: true }],
    ],
  ],
])('accepts %s', (_, calls) => {
  expect(judge(calls)).toBe(true);
});

test.each<[string, string, readonly Call[]]>([
  [
    'two owners at once',
    'Process 1 acquired the lock on key 17 as "b", 2 ms after process 0 had acquired the lock as "a", and no release can have taken effect by then.',
    [
      ['acquire', 'a', true],
      ['acquire', 'b', true],
    ],
  ],
  [
    'a release by another owner',
    'held by "a"',
    [
      ['acquire', 'a', true],
      ['release', 'b', true],
    ],
  ],
  ['a release of a free lock', 'free', [['release', 'b', true]]],
  [
    'the same token again',
    'last token 3',
    [
      ['acquire', 'a', 3],
      ['release', 'a', true],
      ['acquire', 'b', 3],
    ],
  ],
  [
    'a lower token',
    'last token 3',
    [
      ['acquire', 'a', 3],
      ['release', 'a', true],
      ['acquire', 'b', 2],
    ],
  ],
  [
    'an acquire after a refused release',
    'and no release can have taken effect by then',
    [
      ['acquire', 'a', 1],
      ['release', 'a', false],
      ['acquire', 'b', 2],
    ],
  ],
])('rejects %s', (_, reason, calls) => {
  expect(judge(calls)).toContain(reason);
});

test('the lock can start with an owner, who can release it', () => {
  expect(judge([['acquire', 'b', true]], 'a')).toContain('held by "a"');
  expect(
    judge(
      [
        ['release', 'a', null, 'info'],
        ['acquire', 'b', true],
      ],
      'a',
    ),
  ).toBe(true);
});

test('a missing owner or an unrecognized result leaves the verdict undecided', () => {
  expect(judge([['acquire', null, true]])).toContain('the input of an acquire to be the owner');
  expect(judge([['acquire', 'a', { held: 'by b' }]])).toContain('the result of an acquire');
});
