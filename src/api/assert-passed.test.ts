import { expect, it } from 'vitest';
import { assertPassed } from './assert-passed.ts';
import { bareResult } from '../frontend/result.ts';

it('accepts a pass', () => {
  expect(() => assertPassed(bareResult({ exitCode: 0, headline: 'Passed.', reasons: [] }))).not.toThrow();
});

it('fails an undecided result with its reasons', () => {
  const result = bareResult({ exitCode: 2, headline: 'Inconclusive.', reasons: ['No fault was injected.'] });
  expect(() => assertPassed(result)).toThrow(new Error('Inconclusive.\n  reason    No fault was injected.'));
});

it('explains a failure, and escapes control characters', () => {
  const evidence = { kind: 'progress', text: '' } as const;
  const result = {
    ...bareResult({ exitCode: 1, headline: 'Failed.', reasons: [] }),
    incidents: [{ sentence: 'Read \u001b[2J.', likelyCause: 'A cache.', evidence }],
    cause: 'The failure needs a kill of n1.',
    commands: ['A: add → 1', 'B: add → 1'],
    report: '/run/index.html',
    replayCommand: 'harness replay run',
    repeatCommand: 'harness test --seed 1',
  };
  expect(() => assertPassed(result)).toThrowErrorMatchingInlineSnapshot(`
    [Error: Failed.
      incident  Read \\u001b[2J.
      cause     The failure needs a kill of n1.
      commands  A: add → 1
                B: add → 1
      hint      A cache. (this run did not verify the hint)
      report    /run/index.html
      replay    harness replay run
      repeat    harness test --seed 1]
  `);
});

it('refuses a result that was not awaited', () => {
  expect(() => assertPassed(Promise.resolve() as never)).toThrow('Await the call');
});
