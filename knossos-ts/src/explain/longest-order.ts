/** Finds the longest legal order that ends at the accused operation, if there are too many operations to try all orders. */
import { searchFor } from '../engines/search.ts';
import type { Operation } from '../history/operation.ts';
import { pending } from '../history/prefix.ts';
import { Rejection, type DataType } from '../data-types/data-type.ts';
import type { LegalOrder } from './orders.ts';

/** The work limit in the units of the search: some tenths of a second. */
const work = 1_000_000;

/** `operations`: they have a legal order without the result of `accused`. */
export function longestOrder(
  dataType: DataType<unknown>,
  operations: readonly Operation[],
  accused: Operation,
): LegalOrder {
  const order = ordered(dataType, operations, accused);
  return { operations: order, refused: accused, why: whyRefused(dataType, order, accused) };
}

/** Only the operations of that order. */
export function ordered(
  dataType: DataType<unknown>,
  operations: readonly Operation[],
  accused: Operation,
): readonly Operation[] {
  const others = operations.filter((operation) => operation !== accused);
  return orderOf(dataType, others) ?? withEffectOf(dataType, operations, accused);
}

function orderOf(dataType: DataType<unknown>, operations: readonly Operation[]): readonly Operation[] | undefined {
  const search = searchFor(dataType, operations);
  return search.advance(work)?.legal === true ? search.order(work) : undefined;
}

/** The others may need the effect of the accused operation. The order then ends where they do. */
function withEffectOf(
  dataType: DataType<unknown>,
  operations: readonly Operation[],
  accused: Operation,
): readonly Operation[] {
  const open = pending(accused);
  const search = searchFor(
    dataType,
    operations.map((operation) => (operation === accused ? open : operation)),
  );
  search.advance(work);
  const order = search.order(work) ?? [];
  const place = order.indexOf(open);
  return place === -1 ? order : order.slice(0, place);
}

export const noWay = 'no legal order includes it';

/** Why `accused` cannot happen after these operations. */
export function whyRefused(dataType: DataType<unknown>, order: readonly Operation[], accused: Operation): string {
  let state = dataType.init;
  for (const operation of order) {
    const next = dataType.step(state, operation);
    if (!(next instanceof Rejection)) state = next;
  }
  const last = dataType.step(state, accused);
  return last instanceof Rejection ? last.reason : noWay;
}
