/**
 * All legal orders of a few operations: how long they are, where they end, and which operations only real time
 * excluded.
 */
import type { Operation } from '../history/operation.ts';
import { Rejection, type DataType, type Words } from '../data-types/data-type.ts';
import { bruteForceLimit } from './brute-force.ts';
import { whose } from './phrases.ts';

export interface LegalOrder {
  readonly operations: readonly Operation[];
  /** An ok operation that could be next, but is illegal in this state. */
  readonly refused: Operation;
  readonly why: string;
}

export interface Orders {
  /**
   * The legal order that ends at the accused operation, with the most ok operations, and no more info operations than
   * necessary.
   */
  readonly longest: LegalOrder;
  /** The ends of the other legal orders, longest first. */
  readonly deadEnds: readonly LegalOrder[];
  /**
   * `early` was legal at some point of an order, but `late`, which returned before `early` was called, was not in the
   * order yet.
   */
  readonly keptOut: readonly { readonly early: Operation; readonly late: Operation }[];
}

/** The limit for partial orders: some tenths of a second. */
const mostNodes = 5_000;

interface Node<S> {
  readonly placed: number;
  readonly state: S;
  readonly order: readonly Operation[];
  readonly certain: number;
}

/**
 * Undefined if there are too many operations or orders for brute force, or if nothing is wrong with them. `accused`: the operation
 * to refuse if there is a choice.
 */
export function legalOrders<S>(
  dataType: DataType<S>,
  operations: readonly Operation[],
  accused: Operation,
): Orders | undefined {
  if (operations.length > bruteForceLimit) return undefined;
  const keptOut = new Map<string, { readonly early: Operation; readonly late: Operation }>();
  const ends: (LegalOrder & { readonly certain: number })[] = [];
  const known = new Set<string>();
  const open: Node<S>[] = [{ placed: 0, state: dataType.init, order: [], certain: 0 }];
  for (let node = open.shift(); node !== undefined; node = open.shift()) {
    if (known.size > mostNodes) return undefined;
    const refused: { readonly operation: Operation; readonly why: string }[] = [];
    let goesOn = false;
    for (const [index, operation] of operations.entries()) {
      if ((node.placed & (1 << index)) !== 0) continue;
      const next = dataType.step(node.state, operation);
      const late = blocker(operations, node.placed, operation);
      if (late !== undefined) {
        if (!(next instanceof Rejection)) keptOut.set(`${operation.id} ${late.id}`, { early: operation, late });
      } else if (next instanceof Rejection) {
        if (operation.type === 'ok') refused.push({ operation, why: next.reason });
      } else {
        goesOn ||= operation.type === 'ok';
        const placed = node.placed | (1 << index);
        const key = `${placed} ${dataType.key(next)}`;
        if (known.has(key)) continue;
        known.add(key);
        const certain = node.certain + Number(operation.type === 'ok');
        open.push({ placed, state: next, order: [...node.order, operation], certain });
      }
    }
    const last = refused.find(({ operation }) => operation === accused) ?? refused[0];
    if (!goesOn && last !== undefined) {
      ends.push({ operations: node.order, refused: last.operation, why: last.why, certain: node.certain });
    }
  }
  // The sort is stable, so among equals the order of the search remains, which tries few info operations before many.
  ends.sort((one, other) => rank(other, accused) - rank(one, accused) || other.certain - one.certain);
  const [longest, ...deadEnds] = ends;
  if (longest === undefined) return undefined;
  return { longest: endingAt(accused, longest, dataType.words), deadEnds, keptOut: [...keptOut.values()] };
}

const rank = ({ operations, refused }: LegalOrder, accused: Operation): number =>
  refused === accused ? 2 : operations.includes(accused) ? 1 : 0;

/**
 * An operation may fit where it stands and still be the one that is wrong: a refused cas, if somebody saw its value. The
 * order then ends before it.
 */
export function endingAt(accused: Operation, order: LegalOrder, words?: Words): LegalOrder {
  const place = order.operations.indexOf(accused);
  if (place === -1) return order;
  const why = `after it, ${whose(order.refused, words)} is impossible: ${order.why}`;
  return { operations: order.operations.slice(0, place), refused: accused, why };
}

/**
 * An operation that must precede this one and is not in the order yet. Among several, the one that returned last,
 * because it is closest.
 */
function blocker(operations: readonly Operation[], placed: number, operation: Operation): Operation | undefined {
  let found: Operation | undefined;
  for (const [index, other] of operations.entries()) {
    if ((placed & (1 << index)) !== 0 || other.returned >= operation.called) continue;
    if (found === undefined || other.returned > found.returned) found = other;
  }
  return found;
}
