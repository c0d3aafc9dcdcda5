/** Builds small histories for the tests of a workload's own property. */
import type { Operation, Value } from 'knossos-ts';

export interface Step {
  readonly f: string;
  /** The invocation time in milliseconds. The times also determine the order of events. */
  readonly from: number;
  /** The completion time. Default: 1 ms after `from`. */
  readonly to?: number;
  readonly node?: number;
  readonly type?: Operation['type'];
  readonly input?: Value;
  readonly output?: Value;
}

export const operationsOf = (steps: readonly Step[]): readonly Operation[] =>
  steps
    .map(({ f, from, to = from + 1, node = 0, type = 'ok', input = null, output = null }) => ({
      id: from,
      process: node,
      node: `n${node}`,
      f,
      key: null,
      input,
      type,
      output,
      called: from,
      returned: type === 'info' ? Infinity : to,
      invokedAt: from * 1e6,
      completedAt: to * 1e6,
    }))
    .toSorted((one, other) => one.called - other.called);
