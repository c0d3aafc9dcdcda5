import { describe, expect, test } from 'vitest';
import { changed, command, diverged, dump, judge, second, start, stop } from '../testing/command-histories.ts';

describe('a known change', () => {
  const known = [...start, stop(), { ...changed, input: { known: ['data changed (list items)'] } }];

  test('fails the run without ending it', () => {
    expect(judge(known)).toMatchObject({
      valid: false,
      violation: { isProvisional: true },
    });
  });

  test('gives way to a crash', () => {
    const { valid, tally } = judge(known, { findingAt: 1000 * second });
    expect([valid === false, tally?.knownObjects]).toEqual([false, ['a']]);
  });

  test('gives way to a later failure, whose second run must leave out its object', () => {
    const result = judge([...known, command(), dump('[3]', { end: 'caught-up', ...diverged })]);
    expect(result).toMatchObject({ summary: 'replicas differ (list items)', tally: { knownObjects: ['a'] } });
    expect(result).not.toHaveProperty('violation.isProvisional');
  });
});
