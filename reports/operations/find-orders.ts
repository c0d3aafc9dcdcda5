/**
 * Linearizes the keys of a history for its page, within a budget, and packs the resulting orders for `orders.ts` to
 * read.
 */
import {
  type DataTypeName,
  type Linearization,
  type Operation,
  type Value,
  keyedOperations,
  linearize,
  operationsByKey,
  printable,
} from 'knossos-ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { clip } from '../wording.ts';
import { IntegerWriter } from './integers.ts';
import { type OrderHeader, type OrdersHeader, orderOfSteps } from './orders.ts';
import { compress, differences } from './pack.ts';
import { writeTexts } from './texts.ts';

/** The history to linearize, or a sentence that says why it has no linearization. */
export type OrderSource = CheckedOperations | { readonly whyNone: string };

interface CheckedOperations {
  readonly operations: readonly Operation[];
  readonly model: DataTypeName;
  readonly initial: Value;
  /** Whether the history is linearized as a whole instead of per key, because transactions may span keys. */
  readonly isWhole: boolean;
  /** The keys to linearize first, in case the budget is too small for all keys. */
  readonly firstKeys: readonly Value[];
  /**
   * Whether the history's check also reached the verdict `valid` for this key. The page must not claim more than the
   * check established.
   */
  readonly isConfirmed: (key: Value, valid: boolean) => boolean;
}

export function runOrderSource(run: RunReport, operations: readonly Operation[], isWhole: boolean): OrderSource {
  const { dataType, models } = run;
  const checked = models.find(({ model }) => model === (isWhole ? 'strict-serializable' : 'linearizable'));
  if (dataType === undefined || checked === undefined)
    return { whyNone: 'They are available only for workloads that are checked against a sequential data type.' };
  if (isWhole && checked.valid === 'unknown') return { whyNone: 'The check did not decide strict serializability.' };
  return {
    operations,
    model: dataType,
    initial: null,
    isWhole,
    firstKeys: run.incidents.flatMap(({ keys }) => keys),
    // Even if the model is violated or undecided for the whole history, single keys may still be linearizable.
    isConfirmed: (_, valid) => checked.valid === valid || (valid && !isWhole),
  };
}

const limits = { operations: 400_000, milliseconds: 10_000, millisecondsPerKey: 3_000, stateLength: 120 } as const;

interface Found {
  readonly first: number;
  readonly linearization: Linearization;
}

/** Returns the packed orders. Keys are left out if the text would be longer than `maxCharacters`. */
export function packOrders(source: OrderSource, maxCharacters: number): string {
  if ('whyNone' in source) return pack([], { isWhole: false, whyNone: source.whyNone });
  for (let found = findOrders(source); ;) {
    const packed = pack(found, { isWhole: source.isWhole, whyNone: null });
    if (packed.length <= maxCharacters || found.length === 0) return packed;
    found = found.slice(0, Math.floor(found.length * Math.min(0.9, maxCharacters / packed.length)));
  }
}

function findOrders(source: CheckedOperations): readonly Found[] {
  const { model, initial, isConfirmed } = source;
  const deadline = performance.now() + limits.milliseconds;
  const found = new Map<number, Found>();
  let left: number = limits.operations;
  for (const operations of groupsToLinearize(source)) {
    const [first] = operations;
    const milliseconds = Math.min(limits.millisecondsPerKey, deadline - performance.now());
    if (milliseconds <= 0) break;
    if (first === undefined || found.has(first.id)) continue;
    if (operations.length > left) break;
    left -= operations.length;
    const own = linearize(operations, { model, initial, milliseconds });
    const isShown = own.valid === 'unknown' || isConfirmed(first.key, own.valid);
    found.set(first.id, { first: first.id, linearization: isShown ? own : unconfirmed });
  }
  return [...found.values()];
}

const unconfirmed: Linearization = { valid: 'unknown', detail: 'the check did not decide its linearizability' };

function* groupsToLinearize({ operations, isWhole, firstKeys }: CheckedOperations): Generator<readonly Operation[]> {
  if (isWhole) {
    yield operations;
    return;
  }
  yield* firstKeys.map(keyedOperations(operations));
  yield* operationsByKey(operations);
}

function pack(found: readonly Found[], rest: Pick<OrdersHeader, 'isWhole' | 'whyNone'>): string {
  const steps = found.flatMap(({ linearization }) => (linearization.valid === 'unknown' ? [] : linearization.order));
  const orders = found.map(toHeader);
  const integers = new IntegerWriter();
  integers.add(differences(Float64Array.from(steps, ({ operation }) => operation)));
  const texts = steps.map(({ state }) => clip(printable(state), limits.stateLength));
  const head: OrdersHeader = { ...rest, orders, states: writeTexts(texts, orderOfSteps(orders), integers) };
  return compress(head, integers);
}

function toHeader({ first, linearization }: Found): OrderHeader {
  if (linearization.valid === 'unknown')
    return { first, length: 0, valid: 'unknown', detail: clip(printable(linearization.detail), 300) };
  const { order, ...verdict } = linearization;
  return { first, length: order.length, ...verdict };
}
