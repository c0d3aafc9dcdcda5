/** Chooses the linearization that the history view shows, and describes it. */
import { formatCount, pluralize } from '../../../../src/core/format.ts';
import type { Order, Orders } from '../../../operations/orders.ts';
import { describeInstant } from '../operations/details.ts';
import type { ViewState } from '../view-state.ts';
import { type PlacedOrder, indexOfId, placeOrder } from './points.ts';

export interface ChosenOrder {
  readonly placed: PlacedOrder | null;
  /** Text that explains the linearization points, or why there are none. */
  readonly text: string;
}

export class OrderChoice {
  readonly #state: ViewState;
  readonly #orders: Orders;
  /** The linearization of each key, by key index. */
  readonly #byKey: ReadonlyMap<number | undefined, Order>;
  #last: { readonly key: number | null; readonly chosen: ChosenOrder } | undefined;

  constructor(state: ViewState, orders: Orders) {
    const { operations } = state.run;
    this.#state = state;
    this.#orders = orders;
    const keyOf = ({ first }: Order): number | undefined => operations.key.index[indexOfId(operations, first) ?? -1];
    this.#byKey = new Map(orders.orders.map((order) => [keyOf(order), order]));
  }

  /**
   * The linearization to show: that of the filtered key or, without a key filter, that of the selected operation's key.
   */
  get current(): ChosenOrder {
    const { filter, selected, run } = this.#state;
    const { names, index } = run.operations.key;
    const key = this.#orders.isWhole || names.length === 1 ? 0 : (filter.key ?? index[selected ?? -1] ?? null);
    if (this.#last?.key !== key) this.#last = { key, chosen: this.#choose(key) };
    return this.#last.chosen;
  }

  #choose(key: number | null): ChosenOrder {
    const { run, whole } = this.#state;
    const { whyNone, isWhole, orders } = this.#orders;
    if (whyNone !== null) return none(`No linearization points. ${whyNone}`);
    if (key === null) return none('Choose a key or select an operation to see linearization points and states.');
    const name = isWhole ? '' : (run.operations.key.names[key] as string);
    const subject = name === '' ? 'the history' : `key ${name}`;
    const order = isWhole ? orders[0] : this.#byKey.get(key);
    if (order?.valid === 'unknown')
      return none(`No linearization points for ${subject}: ${order.detail.replace(/\.$/, '')}.`);
    const placed = order === undefined ? null : placeOrder(order, run.operations, whole.to);
    if (placed === null) return none(`No linearization points for ${subject}: they exceed the limits of this page.`);
    const states = isWhole ? ' A state shows the keys that its transaction touched.' : '';
    return {
      placed,
      text: `${this.#describe(
        placed,
        subject.replace(/^./, (first) => first.toUpperCase()),
      )}${states}`,
    };
  }

  #describe({ order, end }: PlacedOrder, subject: string): string {
    const { run } = this.#state;
    const steps = pluralize(order.length, 'step');
    if (end === null)
      return `${subject} is linearizable. The points show one legal order (${steps}); there may be others.`;
    const { process, text } = run.operations;
    return (
      `${subject} is not linearizable. The points show its longest legal prefix (${steps}), which ends at ` +
      `${describeInstant(run, end.time)}, when process ${process[end.operation]} completes ${text(end.operation)}. ` +
      'Operations in progress at that time count as indeterminate.'
    );
  }
}

const none = (text: string): ChosenOrder => ({ placed: null, text });

/**
 * Describes an operation's position in the linearization, as in `step 3 of 20, state after: 7`. Returns null if the
 * operation is not part of it.
 */
export function describeStep({ order, operations, end }: PlacedOrder, index: number): string | null {
  const step = operations.lastIndexOf(index);
  if (step !== -1)
    return `step ${formatCount(step + 1)} of ${formatCount(order.length)}, state after: ${order.state(step)}`;
  return index === end?.operation ? 'the legal prefix ends when it returns' : null;
}
