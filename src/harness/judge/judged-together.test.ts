import { expect, test } from 'vitest';
import type { HistoryEvent } from 'knossos-ts';
import { crowded } from './judged-together.ts';

test('operations are judged together only if they fit into memory, and the reason says how they would', () => {
  const events = Array<HistoryEvent>(4_000_000);
  expect(crowded(events, 2 ** 31)).toBe(null);
  expect(crowded(events, 2 ** 30)).toMatchInlineSnapshot(
    `"2,000,000 operations do not fit in memory at once. Raise the heap limit with NODE_OPTIONS=--max-old-space-size=2048"`,
  );
});
