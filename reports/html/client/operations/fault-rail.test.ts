import { expect, test } from 'vitest';
import type { FaultSpan } from '../../../operations/run-operations.ts';
import { FaultRail } from './fault-rail.ts';

const fault = (from: number, to: number | null, kind: string): FaultSpan => ({ from, to, kind, name: kind });

test('concurrent faults get separate slots and keep them', () => {
  const rail = new FaultRail([fault(0, 4, 'kill'), fault(1, 3, 'pause'), fault(4, 6, 'disk'), fault(5, null, 'clock')]);
  expect([-1, 0, 2, 3, 4, 5, 7].map((time) => rail.at(time))).toEqual([
    [null, null, null],
    ['kill', null, null],
    ['kill', 'pause', null],
    ['kill', null, null],
    ['disk', null, null],
    ['disk', 'clock', null],
    [null, 'clock', null],
  ]);
});

test('excess faults share the last slot', () => {
  const rail = new FaultRail(['kill', 'pause', 'disk', 'clock'].map((kind) => fault(0, 1, kind)));
  expect(rail.at(0)).toEqual(['kill', 'pause', 'clock']);
});
