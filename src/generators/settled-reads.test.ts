import { expect, test } from 'vitest';
import { seconds } from '../core/time.ts';
import { calls } from './calls.ts';
import { limit } from './combinators.ts';
import { settledReads } from './settled-reads.ts';
import { fail, ok, play } from './testing/play.ts';

test('a failed read does not end the wait for a lagging replica', () => {
  const answers = [ok([]), fail, ok([1])];
  const played = play({
    main: limit(
      1,
      calls(() => ({ f: 'add', key: 'k1', value: 1 })),
    ),
    final: settledReads({
      f: 'elements',
      newest: 1,
      sample: 0,
      repeats: 0,
      shows: (read) => JSON.stringify(read) === '[1]',
    }),
    answer: ({ f }) => (f === 'add' ? ok(1) : (answers.shift() ?? fail)),
  });
  const outcomes = played.flatMap(({ phase, outcome }) => (phase === 'final' ? (outcome ?? []) : []));
  expect(outcomes).toEqual([ok([]), fail, ok([1])]);
});

test('reads that miss an update are repeated until the timeout, less often as the wait grows', () => {
  const played = play({
    main: limit(
      1,
      calls(() => ({ f: 'add', key: 'k1', value: 1 })),
    ),
    final: settledReads({ f: 'elements', newest: 1, sample: 0, repeats: 0, shows: () => false, timeout: seconds(600) }),
  });
  const times = played.flatMap(({ phase, kind, at }) => (phase === 'final' && kind === 'invoke' ? at / 1e9 : []));
  expect(times.at(-1)).toBeCloseTo(600, 0);
  expect(times.length).toBeLessThan(75);
});
