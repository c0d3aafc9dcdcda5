/**
 * Places the points of a linearization on the time axis. A history determines only the order of the points. Any
 * increasing times are therefore correct, as long as each point lies within its operation's interval.
 */
import type { OperationColumns } from '../../../operations/columns.ts';
import { outcomes } from '../../../operations/columns.ts';
import { lowerBound } from '../../../operations/lower-bound.ts';
import type { Order } from '../../../operations/orders.ts';

export interface PlacedOrder {
  readonly order: Order;
  /** The index of the operation of each step. */
  readonly operations: Uint32Array;
  /** The time of each step, in ascending order. */
  readonly times: Float64Array;
  /**
   * The operation that ends the legal prefix: its index and its completion time. Null unless the order is a violation.
   */
  readonly end: { readonly operation: number; readonly time: number } | null;
}

/** Returns the index of the operation with this id, or null if the page does not include it. */
export function indexOfId({ id }: OperationColumns, wanted: number): number | null {
  const index = lowerBound(id, wanted);
  return id[index] === wanted ? index : null;
}

/**
 * Assigns a time to each step of a linearization. Returns null if the page omits one of its operations. `axisEnd` is
 * the latest time for the point of an indeterminate operation.
 */
export function placeOrder(order: Order, columns: OperationColumns, axisEnd: number): PlacedOrder | null {
  const { invoked, latency, type } = columns;
  const ok = outcomes.indexOf('ok');
  const returned = (index: number): number => (invoked[index] as number) + (latency[index] as number);
  const found = Array.from(order.ids, (id) => indexOfId(columns, id));
  const last = order.valid === false ? indexOfId(columns, order.impossible) : undefined;
  if (last === null || found.includes(null)) return null;
  const operations = Uint32Array.from(found as number[]);
  const end = last === undefined ? null : { operation: last, time: returned(last) };
  // A step must take effect before its own operation or any later step's operation returns. `deadlines` holds that time
  // for each step, and `sharing` counts the remaining steps with the same deadline.
  const deadlines = new Float64Array(order.length);
  const sharing = new Uint32Array(order.length);
  for (let step = order.length - 1; step >= 0; step--) {
    const index = operations[step] as number;
    const next = deadlines[step + 1] ?? end?.time ?? axisEnd;
    deadlines[step] = type[index] === ok ? Math.min(returned(index), next) : next;
    sharing[step] = deadlines[step] === next ? (sharing[step + 1] ?? 0) + 1 : 1;
  }
  let previous = 0;
  const times = deadlines.map((deadline, step) => {
    const index = operations[step] as number;
    const earliest = Math.max(previous, invoked[index] as number);
    // An indeterminate operation may take effect after its client gave up, but its point stays within its bar if
    // possible.
    const latest = returned(index) > earliest ? Math.min(deadline, returned(index)) : deadline;
    previous = earliest + Math.max(0, latest - earliest) / ((sharing[step] as number) + 1);
    return previous;
  });
  return { order, operations, times, end };
}
