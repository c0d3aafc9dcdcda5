import { expect, test } from 'vitest';
import type { HistoryEvent } from 'knossos-ts';
import { checkMemory } from './model-result.ts';

test('a history that does not fit in memory yields advice on the heap limit', () => {
  const events = Array<HistoryEvent>(4_000_000);
  expect(checkMemory(events, 2 ** 31)).toBe(null);
  expect(checkMemory(events, 2 ** 30)).toMatchInlineSnapshot(
    `"2,000,000 operations do not fit in memory at once. Raise the heap limit with NODE_OPTIONS=--max-old-space-size=2048"`,
  );
});
