import { describe, expect, test } from 'vitest';
import type { RunOperations } from '../../../operations/run-operations.ts';
import { clusterEvents, Rows } from './rows.ts';

const invoked = Float64Array.of(0, 1, 2, 3, 4, 5);

const cluster: Pick<RunOperations, 'faults' | 'leaders'> = {
  faults: [
    { from: 1.5, to: 3.5, kind: 'kill', name: 'kill n1' },
    { from: 4.5, to: null, kind: 'partition', name: 'partition n1 | n2' },
  ],
  leaders: [
    { from: 0, to: 1.5, node: 'n1', role: 'leader', term: 1 },
    { from: 2, to: null, node: 'n2', role: 'head', term: null },
  ],
};

/** Returns the index of each operation row and the text of each event row. */
const shown = (rows: Rows): readonly (number | string)[] =>
  Array.from({ length: rows.length }, (_, index) => {
    const row = rows.at(index);
    return row.kind === 'event' ? row.event.text : row.operation;
  });

const listed = (...operations: readonly number[]): Rows =>
  new Rows(Uint32Array.from(operations), invoked, clusterEvents(cluster));

describe('the rows', () => {
  test('list all operations and events in time order', () => {
    expect(shown(listed(0, 1, 2, 3, 4, 5))).toMatchInlineSnapshot(`
      [
        "n1 becomes leader in term 1",
        0,
        1,
        "kill n1 starts",
        "n2 becomes head",
        2,
        3,
        "kill n1 ends",
        4,
        "partition n1 | n2 starts",
        5,
      ]
    `);
  });

  test('omit events that are relevant to no listed operation', () => {
    expect(shown(listed(1, 4))).toMatchInlineSnapshot(`
      [
        "n1 becomes leader in term 1",
        1,
        "n2 becomes head",
        4,
      ]
    `);
    expect(shown(listed(3))).toEqual(['kill n1 starts', 'n2 becomes head', 3, 'kill n1 ends']);
    expect(shown(listed())).toEqual([]);
  });

  test('can be looked up by operation, and have a time', () => {
    const rows = listed(0, 1, 2, 3, 4, 5);
    const indexes = Array.from(invoked.keys(), (operation) => rows.rowOf(operation));
    expect(indexes).toEqual([1, 2, 5, 6, 8, 10]);
    expect(indexes.map((index) => rows.timeAt(index ?? 0))).toEqual([...invoked]);
    expect([rows.timeAt(3), rows.timeAt(11)]).toEqual([1.5, Infinity]);
    expect(listed(1, 4).rowOf(2)).toBeNull();
  });
});
