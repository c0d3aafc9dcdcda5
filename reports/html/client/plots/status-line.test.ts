import { expect, test } from 'vitest';
import { plotted, read } from '../../../plots/testing/plotted.ts';
import { describeTime, describeView } from './status-line.ts';

const reads = Array.from({ length: 2000 }, (_, index) => read(index, index / 200, 10));
const whole = { from: 0, to: 10 };

test('the status line reports how many operations the points represent, and whether the page has all operations', () => {
  expect(describeView(plotted(reads), { from: 1, to: 2 }, 200)).toBe('200 operations in view.');
  expect(describeView(plotted(reads), whole, 1234)).toMatchInlineSnapshot(
    `"2,000 operations in view, drawn as 1,234 points. Overlapping points are merged, except near incidents. Zoom in to see them all."`,
  );
  expect(describeView(plotted(reads, { total: 812_000 }), whole, 2000)).toMatchInlineSnapshot(
    `"2,000 operations in view. This page includes 2,000 of 812,000 operations; quantiles and rates cover all of them."`,
  );
});

test('the text for a time lists the active faults and leaders', () => {
  const run = plotted([], {
    faults: [
      { from: 1, to: 3, kind: 'kill', name: 'kill n1' },
      { from: 2, to: null, kind: 'partition', name: 'partition n1 | n2' },
    ],
    leaders: [
      { from: 0, to: 2.5, node: 'n1', role: 'leader', term: 3 },
      { from: 1, to: null, node: 'n2', role: 'head', term: null },
    ],
  });
  expect(describeTime(run, 2.25)).toBe('2.25 s · kill n1 · partition n1 | n2 · n1 leader in term 3 · n2 head');
  expect(describeTime(run, 0.5)).toBe('0.50 s · n1 leader in term 3');
});
