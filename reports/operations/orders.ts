/** The linearizations that a page embeds for its history view. `find-orders.ts` computes and packs them. */
import { readTexts } from './texts.ts';
import { decompress, prefixSums } from './unpack.ts';

/** The result of linearizing one key, or a whole history of transactions. */
export type OrderHeader = {
  /** The id of the key's first operation, which identifies the key. */
  readonly first: number;
  /** The number of steps. */
  readonly length: number;
} & (
  | { readonly valid: true }
  /**
   * Not linearizable. The steps are the longest legal prefix, which ends when the operation with the id `impossible`
   * returns.
   */
  | { readonly valid: false; readonly impossible: number }
  | { readonly valid: 'unknown'; readonly detail: string }
);

export interface OrdersHeader {
  /** Whether there is one order for the whole history instead of one per key. */
  readonly isWhole: boolean;
  /** A sentence that explains why the history has no linearizations at all. Null if linearizing it is possible. */
  readonly whyNone: string | null;
  readonly orders: readonly OrderHeader[];
  readonly states: readonly string[];
}

export type Order = OrderHeader & {
  /** The operation id of each step. */
  readonly ids: Float64Array;
  /** Returns the state after a step. */
  readonly state: (step: number) => string;
};

export interface Orders extends Pick<OrdersHeader, 'isWhole' | 'whyNone'> {
  readonly orders: readonly Order[];
}

/** Treats all orders as one list of steps, and returns for each step the index of the order that it came from. */
export function orderOfSteps(orders: readonly OrderHeader[]): Uint32Array {
  const indexes = new Uint32Array(orders.reduce((sum, { length }) => sum + length, 0));
  let start = 0;
  for (const [index, { length }] of orders.entries()) indexes.fill(index, start, (start += length));
  return indexes;
}

export async function unpackOrders(text: string): Promise<Orders> {
  const [head, integers] = await decompress(text);
  const { orders, states, ...rest } = head as OrdersHeader;
  const ids = prefixSums(integers.take());
  const state = readTexts(states, orderOfSteps(orders), integers);
  let end = 0;
  return {
    ...rest,
    orders: orders.map((order) => {
      const start = end;
      end += order.length;
      return { ...order, ids: ids.subarray(start, end), state: (step) => state(start + step) };
    }),
  };
}
