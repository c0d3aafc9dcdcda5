/** Checks whether a given order explains a whole history sequentially, in one pass without a search. */
import { casInput, casResult, producedValue } from '../../data-types/register-values.ts';
import { addToGroup, groupBy } from '../../grouping.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { sameValue, valueKey, type ValueKey } from '../../history/value.ts';
import { isListHistory } from '../index/build-index.ts';
import type { Absence, HistoryIndex } from '../index/history-index.ts';

/**
 * Whether the order contains every successful operation exactly once, respects session order, and reproduces every
 * result. Indeterminate operations may be left out. A result of false does not mean that no other order is legal.
 */
export function isLegalOrder(order: readonly Operation[], history: readonly Operation[], initial: Value): boolean {
  const required = history.reduce((count, { type }) => count + (type === 'ok' ? 1 : 0), 0);
  const last = new Map<number, number>();
  // Use the whole history to decide whether the keys hold lists. A single read that returns a list is not enough,
  // because a register can hold a list too.
  const areLists = isListHistory(history);
  const values = new Map<ValueKey, Value>();
  const lists = new Map<ValueKey, Value[]>();
  let done = 0;
  for (const operation of order) {
    if (operation.type === 'fail' || operation.called <= (last.get(operation.process) ?? -Infinity)) return false;
    last.set(operation.process, operation.called);
    if (operation.type === 'ok') done++;
    const key = valueKey(operation.key);
    if (operation.f === 'append') {
      addToGroup(lists, key, operation.input);
    } else if (areLists && operation.f === 'read' && operation.type === 'ok') {
      if (!sameValue(lists.get(key) ?? [], operation.output ?? [])) return false;
    } else {
      const state = values.has(key) ? (values.get(key) as Value) : initial;
      const next = step(state, operation);
      if (next === undefined) return false;
      values.set(key, next);
    }
  }
  return done === required;
}

/** Applies an operation to a register. Returns undefined if its result is impossible in this state. */
function step(state: Value, operation: Operation): Value | undefined {
  if (operation.f === 'write') return operation.input;
  if (operation.f === 'delete') return null;
  if (operation.f === 'read')
    return operation.type === 'info' || sameValue(state, operation.output) ? state : undefined;
  const [from, to] = casInput(operation);
  const result = casResult(operation);
  // An indeterminate cas may have failed.
  if (result === undefined) return sameValue(state, from) ? to : state;
  if (result.swapped) return sameValue(state, from) ? to : undefined;
  if (sameValue(state, from)) return undefined;
  return result.current === undefined || sameValue(state, result.current) ? state : undefined;
}

/** The operations with these ids, in order; undefined if an id is unknown. */
export function resolveIds(ids: readonly number[], history: readonly Operation[]): Operation[] | undefined {
  const byId = new Map(history.map((operation) => [operation.id, operation]));
  const order = ids.map((id) => byId.get(id));
  return order.every((operation) => operation !== undefined) ? order : undefined;
}

/**
 * Inserts the absences (failed cas operations that did not report the current value) into an order of all other
 * operations. Each absence is placed as early as possible. Returns undefined if an absence fits nowhere between its
 * neighbors in its session. In that case, the absences might still fit into a different order.
 */
export function insertAbsences(index: HistoryIndex, order: Int32Array): Operation[] | undefined {
  const { operations, absences, key } = index;
  if (absences.length === 0) return Array.from(order, (vertex) => operations[vertex] as Operation);
  const queues = groupAbsences(absences);
  const current: Value[] = index.keys.map(() => index.initial);
  const open = new Set<Absence[]>();
  const result: Operation[] = [];
  const isAbsent = ({ key: of, absent }: Absence): boolean => !sameValue(current[of] as Value, absent);
  const placeReady = (): void => {
    for (const queue of open) {
      for (let next = queue[0]; next !== undefined && isAbsent(next); next = queue[0]) {
        result.push(next.operation);
        queue.shift();
      }
      if (queue.length === 0) open.delete(queue);
    }
  };
  for (const queue of queues.get(-1) ?? []) open.add(queue);
  placeReady();
  for (const vertex of order) {
    // Fail if an earlier absence from this operation's session has not been placed yet.
    for (const queue of open) if (queue[0]?.until === vertex) return undefined;
    const operation = operations[vertex] as Operation;
    result.push(operation);
    const left = producedValue(operation);
    if (left !== undefined) current[key[vertex] as number] = left;
    for (const queue of queues.get(vertex) ?? []) open.add(queue);
    placeReady();
  }
  return open.size === 0 ? result : undefined;
}

/**
 * Groups the absences by the vertex that precedes them in their session. Each queue holds consecutive absences of one
 * session.
 */
function groupAbsences(absences: readonly Absence[]): Map<number, Absence[][]> {
  const bySession = groupBy(absences, ({ operation, after }) => `${operation.process} ${after}`);
  return groupBy(bySession.values(), (queue) => queue[0]?.after);
}
