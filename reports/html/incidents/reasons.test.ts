import { expect, test } from 'vitest';
import { numberReasons } from './reasons.ts';

test('constraints on the same two operations share a number', () => {
  const reasons = [
    { before: 1, after: 2, rule: 'reads-from', why: 'Only #1 wrote it.' },
    { before: 2, after: 3, rule: 'reads-from', why: 'Only #2 wrote it.' },
    { before: 1, after: 2, rule: 'real-time', why: '#1 finished before #2 began.' },
  ];
  expect(numberReasons(reasons)).toEqual([
    { number: 1, before: 1, after: 2, rule: 'real-time', why: 'Only #1 wrote it. #1 finished before #2 began.' },
    { number: 2, before: 2, after: 3, rule: 'reads-from', why: 'Only #2 wrote it.' },
  ]);
});
