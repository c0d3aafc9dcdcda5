/**
 * Finds a linearization for display: a legal order of the operations, with the state after each. The engines supply the
 * order, and it is replayed against the data type to get the states, so an illegal order is never returned.
 */
import { dataTypeNamed, type DataTypeName } from '../data-types/catalogue.ts';
import type { Cell, Cells } from '../data-types/cells.ts';
import { inSteps, Rejection, type DataType } from '../data-types/data-type.ts';
import { renamer, vocabularies } from '../data-types/function-names.ts';
import type { Operation, Value } from '../history/operation.ts';
import { pairOperations } from '../intake/pair-operations.ts';
import { pending, until } from '../history/prefix.ts';
import { valueKey, type ValueKey } from '../history/value.ts';
import type { KeyVerdict, OrderStep, Verdict } from '../verdict.ts';
import { checkSync } from './check.ts';
import { eventsOf, type ImpossibleOptions } from './impossible-operations.ts';
import { interpretOperations } from './interpret-operations.ts';

export type Linearization =
  /**
   * `order` contains every ok operation, and the indeterminate operations that are assumed to have taken effect. A
   * queue drain has one step per value.
   */
  | { readonly valid: true; readonly order: readonly OrderStep[] }
  /**
   * `order` is a linearization of the longest legal prefix, which ends just before the operation `impossible` returns.
   * Operations in progress at that time count as indeterminate.
   */
  | { readonly valid: false; readonly order: readonly OrderStep[]; readonly impossible: number }
  | { readonly valid: 'unknown'; readonly detail: string };

/**
 * Returns a linearization of `operations`, which must come from `pairOperations`. They must belong to a single key,
 * unless the data type supports transactions. A state then shows only the keys that its operation touched.
 */
export function linearize(
  operations: readonly Operation[],
  { model, initial = null, milliseconds = 1_000 }: Omit<ImpossibleOptions, 'most'>,
): Linearization {
  const deadline = performance.now() + milliseconds;
  let history: readonly Operation[] = operations
    .filter(({ type }) => type !== 'fail')
    .map(renamer(vocabularies[model]));
  let impossible: number | undefined;
  for (;;) {
    const { events, invoked } = eventsOf(history, new Set());
    const budget = { milliseconds: Math.max(0, deadline - performance.now()) };
    const { verdict, keys } = checkSync(events, { model, initial, ties: 'ordered', budget, witness: true });
    if (verdict.valid === 'unknown') return { valid: 'unknown', detail: whyUndecided(verdict, keys) };
    // The steps of a drain have ids such as 7.1 and 7.2. Rounding down yields the id of the drain.
    const original = (id: number): Operation => invoked.get(Math.floor(id)) as Operation;
    if (verdict.valid) {
      const witnesses = keys.map((key) => (key.verdict.valid === true ? (key.verdict.witness ?? []) : []));
      const steps = replay(model, initial, pairOperations(events), witnesses);
      if (steps === undefined) return { valid: 'unknown', detail: 'the checker returned no order' };
      const order = steps.map(({ operation, state }) => ({ operation: original(operation).id, state }));
      return impossible === undefined ? { valid: true, order } : { valid: false, order, impossible };
    }
    // Check the shortened history again, because another key may have been violated even earlier.
    const last = original(verdict.counterexample.impossible);
    if (last.type !== 'ok') return { valid: 'unknown', detail: 'the first impossible operation is unknown' };
    impossible = last.id;
    history = until(last, history).map((operation) => (operation.id === last.id ? pending(operation) : operation));
  }
}

function whyUndecided(verdict: Verdict & { readonly valid: 'unknown' }, keys: readonly KeyVerdict[]): string {
  if (verdict.reason === 'time') return 'no order was found within the time limit';
  return keys.flatMap((key) => (key.verdict.valid === 'unknown' ? key.verdict.detail : []))[0] ?? verdict.detail;
}

/**
 * Replays the legal orders that the engines found (witnesses), and returns each step with its state. Returns undefined
 * if the witnesses are incomplete or illegal.
 */
function replay(
  model: DataTypeName,
  initial: Value,
  history: readonly Operation[],
  witnesses: readonly (readonly number[])[],
): readonly OrderStep[] | undefined {
  const named = dataTypeNamed(model, initial);
  const { dataType, operations } = inSteps(named, interpretOperations(named, history).operations);
  const byId = new Map(operations.map((operation) => [operation.id, operation]));
  const order = merge(witnesses.map((ids) => ids.flatMap((id) => byId.get(id) ?? [])));
  if (order.filter(isOk).length !== operations.filter(isOk).length) return undefined;
  const apply = dataType.partsOf === undefined ? objectStepper(dataType) : mapStepper(dataType as DataType<Cells>);
  const steps: OrderStep[] = [];
  // Omit indeterminate operations at the end of the order, because nothing observed them. Also omit indeterminate
  // reads, because they have no effect.
  for (const operation of order.slice(0, order.findLastIndex(isOk) + 1)) {
    if (!isOk(operation) && dataType.readOnly?.(operation) === true) continue;
    const state = apply(operation);
    if (state === undefined) return undefined;
    steps.push({ operation: operation.id, state });
  }
  return steps;
}

const isOk = ({ type }: Operation): boolean => type === 'ok';

/**
 * Merges the orders of independent keys into one order that respects real time. Each operation is placed as early as
 * possible: at its own invocation or at the position of its predecessor on the same key, whichever is later.
 */
function merge(orders: readonly (readonly Operation[])[]): readonly Operation[] {
  const placed = orders.flatMap((order) => {
    let position = -Infinity;
    return order.map((operation) => ({ operation, position: (position = Math.max(position, operation.called)) }));
  });
  return placed.toSorted((one, other) => one.position - other.position).map(({ operation }) => operation);
}

/** Applies the next operation, and describes the resulting state. Returns undefined if the operation is illegal. */
type Stepper = (operation: Operation) => string | undefined;

function objectStepper(dataType: DataType<unknown>): Stepper {
  let state = dataType.init;
  return (operation) => {
    state = dataType.step(state, operation);
    return state instanceof Rejection ? undefined : dataType.describe(state);
  };
}

/**
 * Returns a stepper that applies each operation only to the keys that it touches, so that the cost does not grow with
 * the number of keys.
 */
function mapStepper(dataType: DataType<Cells>): Stepper {
  const all = new Map<ValueKey, Cell>();
  return (operation) => {
    const touched = (dataType.partsOf?.(operation) ?? []).flatMap((key) => all.get(valueKey(key)) ?? []);
    const cells = dataType.step(new Map(touched.map((cell) => [valueKey(cell.key), cell])), operation);
    if (cells instanceof Rejection) return undefined;
    for (const [key, cell] of cells) all.set(key, cell);
    return cells.size === 0 ? 'initial' : dataType.describe(cells);
  };
}
