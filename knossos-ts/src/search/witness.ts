/**
 * Reconstructs the linearization that leads to the furthest configuration. The path of configurations records only the
 * search's moves, so free operations are missing from it. Each is inserted at the first place where it changes nothing
 * (rule R1 in moves.ts), or where a blind operation hides its effect (rule R6).
 */
import type { Operation } from '../history/operation.ts';
import { Field, skip } from './configurations.ts';
import type { Moves } from './moves.ts';
import { Hint } from './plan.ts';

/** Returns undefined if the reconstruction exceeds `work`. */
export function reconstructOrder(moves: Moves, work: number): Operation[] | undefined {
  const { configurations, furthest, furthestEvent } = moves;
  const { plan, states } = moves.shared;
  const { hints, slotOf, returnOf, callsBefore } = plan;
  const path: number[] = [];
  for (let at = furthest; at > 0; at = configurations.get(at, Field.parent)) path.push(at);
  const moved = new Set(path.slice(0, -1).map((configuration) => configurations.get(configuration, Field.via)));
  const order: number[] = [];
  const used: number[] = [];
  let waiting: number[] = [];
  let state = states.initial;
  let called = 0;
  let spent = 0;
  /** Appends to the order each waiting operation that fits at this position. */
  const place = (fits: (operation: number) => boolean): void => {
    spent += waiting.length + 1;
    waiting = waiting.filter((operation) => !(fits(operation) && order.push(operation) > 0));
  };
  for (let configuration = path.pop(); configuration !== undefined; configuration = path.pop()) {
    const event = configurations.get(configuration, Field.event);
    // Queue the newly invoked operations that no move linearizes. Omit any that are still pending at the furthest
    // event, because the order does not need them.
    for (; called < (callsBefore[event + 1] as number); called++) {
      if (!moved.has(called) && (returnOf[called] as number) < furthestEvent) waiting.push(called);
    }
    place((operation) => states.after(state, operation) === state);
    if (spent >= work) return undefined;
    const via = path.length === 0 ? skip : configurations.get(path.at(-1) as number, Field.via);
    if (via === skip) continue;
    if (((hints[via] as number) & Hint.blind) !== 0)
      place((operation) => ((hints[operation] as number) & Hint.total) !== 0);
    state = states.after(state, via);
    if (slotOf[via] !== -1) order.push(via);
    else {
      const kind = plan.classOf[via] as number;
      used[kind] = (used[kind] ?? -1) + 1;
      order.push(plan.classes[kind]?.[used[kind]] as number);
    }
  }
  return order.map((operation) => plan.operations[operation] as Operation);
}
