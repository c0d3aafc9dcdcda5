import { expect, it } from 'vitest';
import { nodeNames } from '../../core/ids.ts';
import type { NodeId } from '../../core/ids.ts';
import { CounterTotals } from './counting.ts';

const [n1, n2] = nodeNames(2) as [NodeId, NodeId];

it('sums the counters of all nodes without counting repeated reports twice', () => {
  const counting = new CounterTotals();
  expect(counting.sums).toBeNull();

  counting.observe(n1, { role: 'scribe', counters: { lines: 3 } });
  counting.observe(n1, { role: 'scribe', counters: { lines: 5, blots: 1 } });
  counting.observe(n2, { role: 'scribe', counters: { lines: 10 } });
  counting.observe(n2, { role: 'scribe' });

  expect(counting.sums).toEqual({ lines: 15, blots: 1 });
});

it('keeps counting when nodes restart from zero', () => {
  const counting = new CounterTotals();

  counting.observe(n1, { role: 'scribe', counters: { lines: 5, blots: 2 } });
  counting.observe(n1, { role: 'scribe', counters: { lines: 2, blots: 2 } });
  counting.observe(n1, { role: 'scribe', counters: { lines: 4, blots: 2 } });

  expect(counting.sums).toEqual({ lines: 9, blots: 4 });
});
