import type { HistoryEvent, Value } from 'knossos-ts';
import { expect, test } from 'vitest';
import { nemesisSpans } from './nemesis-spans.ts';

/** Returns the spans of nemesis events that are one second apart. */
const spans = (actions: readonly (readonly [f: string, value?: Value])[]): readonly unknown[] =>
  nemesisSpans(
    actions.map(([f, value = null], index): HistoryEvent => ({
      index,
      time: index * 1e9,
      process: 'nemesis',
      type: 'info',
      f,
      key: null,
      value,
    })),
  ).map(({ from, to, name }) => [from, to, name]);

test("Jepsen's actions, each recorded twice, become intervals or instants", () => {
  const actions = ['start', 'stop', 'kill', 'start', 'bump', 'start-partition'].flatMap(
    (f) => [[f], [f, 'done']] as const,
  );
  expect(spans(actions)).toEqual([
    [0, 2, 'nemesis'],
    [4, 6, 'kill'],
    [8, 8, 'bump'],
    [10, null, 'partition'],
  ]);
});

test("harness's faults are paired by id, and its other marks are left out", () => {
  expect(
    spans([
      ['start-kill', { mark: 'begin', id: 1, targets: 'n1' }],
      ['start-kill', { mark: 'begin', id: 2, targets: 'n2' }],
      ['leader', { mark: 'leader', node: 'n3' }],
      ['stop-kill', { mark: 'end', id: 2 }],
      ['stop-kill', { mark: 'end', id: 1 }],
    ]),
  ).toEqual([
    [0, 4, 'kill n1'],
    [1, 3, 'kill n2'],
  ]);
});
