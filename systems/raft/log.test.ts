import { expect, test } from 'vitest';
import type { Entry } from './messages.ts';
import { Log } from './log.ts';

const entry = (term: number): Entry => ({ term, command: { kind: 'no-op' } });

function buildLog(...terms: number[]): Log {
  const log = new Log();
  for (const term of terms) log.append(entry(term));
  return log;
}

test('the empty log ends at index 0 of term 0', () => {
  const log = buildLog();

  expect([log.lastIndex, log.lastTerm, log.termAt(0), log.termAt(1)]).toEqual([0, 0, 0, undefined]);
});

test('term boundaries are found, also for a term without entries', () => {
  const log = buildLog(1, 1, 3, 3, 3, 5);

  expect([1, 2, 3, 4, 5, 6].map((term) => log.firstIndexOf(term))).toEqual([1, 3, 3, 6, 6, 7]);
  expect([0, 1, 2, 3, 4, 5, 6].map((term) => log.lastIndexOf(term))).toEqual([null, 2, null, 5, null, 6, null]);
});

test('replaceFrom truncates later entries and refuses to leave a gap', () => {
  const log = buildLog(1, 1, 1, 1);

  log.replaceFrom(3, [entry(2)]);

  expect(log.slice(1, 10).map(({ term }) => term)).toEqual([1, 1, 2]);
  expect(() => log.replaceFrom(5, [entry(2)])).toThrow('cannot write at index 5: the log holds entries 1 to 3');
  expect(() => log.at(4)).toThrow('entry 4 is outside the log, which holds entries 1 to 3');
});

test('logs are compared by last term, then by length', () => {
  const log = buildLog(1, 2, 2);

  expect(log.isUpToDate(2, 3)).toBe(true);
  expect(log.isUpToDate(2, 2)).toBe(false);
  expect(log.isUpToDate(1, 9)).toBe(false);
  expect(log.isUpToDate(3, 1)).toBe(true);
});

test('compaction discards entries but keeps the term at the base', () => {
  const log = buildLog(1, 1, 2, 2, 3);

  log.compactUpTo(3);

  expect([log.base, log.lastIndex, log.lastTerm]).toEqual([3, 5, 3]);
  expect([2, 3, 4, 5, 6].map((index) => log.termAt(index))).toEqual([undefined, 2, 2, 3, undefined]);
  expect(log.slice(4, 9).map(({ term }) => term)).toEqual([2, 3]);
  expect([1, 2, 3, 4].map((term) => log.firstIndexOf(term))).toEqual([4, 4, 5, 6]);
  expect([1, 2, 3].map((term) => log.lastIndexOf(term))).toEqual([null, 4, 5]);
  expect(() => log.at(3)).toThrow('entry 3 is outside the log, which holds entries 4 to 5');
  expect(() => log.replaceFrom(3, [])).toThrow('cannot write at index 3: the log holds entries 4 to 5');
  log.compactUpTo(5);
  expect([log.lastIndex, log.lastTerm, log.lastIndexOf(3)]).toEqual([5, 3, 5]);
});

test('a snapshot retains the later entries of a matching log, and replaces any other log', () => {
  const agrees = buildLog(1, 1, 2, 2);
  agrees.resetTo(3, 2);
  expect([agrees.base, agrees.lastIndex]).toEqual([3, 4]);

  const differs = buildLog(1, 1, 1, 1);
  differs.resetTo(3, 2);
  expect([differs.base, differs.lastIndex, differs.lastTerm]).toEqual([3, 3, 2]);

  const lags = buildLog(1, 1);
  lags.resetTo(7, 2);
  expect([lags.base, lags.lastIndex, lags.append(entry(3))]).toEqual([7, 7, 8]);
});
