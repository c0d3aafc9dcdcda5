import { expect, test } from 'vitest';
import { checkSync } from '../check-history.ts';
import { historyOf } from './testing/history-of.ts';

test('handles a session with more writes than fit into one clock chain', () => {
  const writes = Array.from({ length: 66_000 }, (_, value) => [
    { process: 0, type: 'invoke' as const, f: 'write', key: 'x', value: value + 1 },
    { process: 0, type: 'ok' as const, f: 'write', key: 'x', value: null },
  ]).flat();
  const reads = (value: number) => [
    { process: 1, type: 'invoke' as const, f: 'read', key: 'x', value: null },
    { process: 1, type: 'ok' as const, f: 'read', key: 'x', value },
  ];
  // No order explains the last two processes, so the check needs clocks.
  const crossing = historyOf('', '', 'w y 1; r z 0', 'w z 1; r y 0');
  const valid = (...seen: number[]) => {
    const events = [...crossing, ...writes, ...seen.flatMap(reads)];
    const history = events.map((event, index) => ({ ...event, index, time: index }));
    return checkSync(history, { models: ['causal'], initial: 0 }).verdicts.get('causal')?.valid;
  };
  expect([valid(100, 65_900, 65_901), valid(65_901, 65_900), valid(65_900, 100)]).toEqual([true, false, false]);
});
