import { expect, test } from 'vitest';
import { maxConcurrent, annotationRows } from './annotations.ts';
import { plotted } from './testing/plotted.ts';

const fault = (from: number, to: number | null, name: string) => ({ from, to, kind: 'kill', name });
const names = (run: Parameters<typeof annotationRows>[0]): unknown =>
  annotationRows(run).map(({ title, items }) => [
    title,
    ...items.map((item) => `${item.names[0]} ${item.from}-${item.to}`),
  ]);

test('incidents, faults and leaders have separate rows, and overlapping items are stacked', () => {
  const run = plotted([], {
    incidents: [{ from: 1, to: 2, name: 'key 17' }],
    faults: [fault(1, 4, 'kill n1'), fault(2, 3, 'kill n2'), fault(3.5, 5, 'kill n3'), fault(4, null, 'kill n4')],
    leaders: [
      { from: 0, to: 3, node: 'n1', role: 'leader' },
      { from: 2, to: null, node: 'n2', role: 'leader' },
    ] as never,
  });
  expect(names(run)).toEqual([
    ['incidents', 'key 17 1-2'],
    ['faults', 'kill n1 1-4', 'kill n4 4-10'],
    ['', 'kill n2 2-3', 'kill n3 3.5-5'],
    ['leader', 'n1 0-3'],
    ['', 'n2 2-10'],
  ]);
});

test('a run without annotations has no rows, and concurrent faults use at most three', () => {
  expect(annotationRows(plotted([]))).toEqual([]);
  const faults = Array.from({ length: 9 }, (_, index) => fault(index / 10, 5, `kill n${index}`));
  expect(annotationRows(plotted([], { faults })).map(({ items }) => items.length)).toEqual([1, 1, 7]);
});

test('a fault that has ended does not count as concurrent', () => {
  const faults = [fault(0, 2, 'a'), fault(1, 3, 'b'), fault(2.1, null, 'c'), fault(3.1, 4, 'd'), fault(3.5, 4, 'e')];
  expect([maxConcurrent([]), maxConcurrent(faults.slice(0, 3)), maxConcurrent(faults)]).toEqual([0, 2, 3]);
});
