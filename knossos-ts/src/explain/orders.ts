/**
 * Describes the possible orders of a proof's operations: the longest legal order, why the offending operation cannot
 * follow it, and why the alternatives fail.
 */
import { Rejection, type DataType, type Words, inSteps } from '../data-types/data-type.ts';
import { searchFor } from '../search/search.ts';
import type { Operation } from '../history/operation.ts';
import { pending, until } from '../history/prefix.ts';
import { capitalize, duration, listed } from '../wording.ts';
import type { Counterexample, OrderStep } from '../verdict.ts';
import { bruteForceLimit, hasNoOrder } from './brute-force.ts';
import { nameWithProcess, createNamer } from './phrases.ts';

export type OrderAnalysis = Pick<Counterexample, 'impossible' | 'order' | 'rejected'> & {
  /**
   * Other orders that a reader might try, and why each is illegal. Undefined if there are too many operations to try
   * all orders.
   */
  readonly alternatives: Counterexample['alternatives'] | undefined;
  /** The legal order that ends before the offending operation. */
  readonly found: readonly Operation[];
};

/** The operations of a proof. */
export interface Proof {
  /** The operations as recorded. */
  readonly operations: readonly Operation[];
  /** The operations as of the offending operation's return. Operations that were still pending then have no result. */
  readonly known: readonly Operation[];
  /** See `findOrder`. */
  readonly order?: readonly Operation[] | undefined;
}

export function analyzeOrders(
  dataType: DataType<unknown>,
  { known, operations, order }: Proof,
  offending: Operation,
): OrderAnalysis {
  const orders = legalOrders(dataType, known, offending);
  const found = orders?.longest.operations ?? findOrder(dataType, known, offending, order);
  const { refused, why } = orders?.longest ?? { refused: offending, why: whyRefused(dataType, found, offending) };
  return {
    impossible: refused.id,
    order: replayOrder(dataType, found),
    rejected: { operation: refused.id, why },
    alternatives: orders === undefined ? undefined : listAlternatives(orders, known, operations, dataType.words),
    found,
  };
}

/**
 * Builds a proof from `operations`, which must have no legal order. The proof's `known` omits results that arrived
 * after the offending operation returned, unless the violation depends on them.
 */
export function truncateProof(
  dataType: DataType<unknown>,
  operations: readonly Operation[],
  offending: Operation,
): Proof {
  const known = until(offending, operations).filter((one) => one.type === 'ok' || dataType.readOnly?.(one) !== true);
  const isEnough = known.length > bruteForceLimit || hasNoOrder(dataType, known);
  return { operations, known: isEnough ? known : operations };
}

/**
 * Like `analyzeOrders`, but for an excerpt that depends on omitted operations, such as reads without their writes. It
 * orders all of `history` up to the offending operation's return, but lists only `operations`.
 */
export function analyzeExcerpt(
  dataType: DataType<unknown>,
  history: readonly Operation[],
  operations: readonly Operation[],
  offending: Operation,
): OrderAnalysis {
  const shown = new Set(operations.map(({ id }) => id));
  const steps = inSteps(dataType, until(offending, history));
  const found = operations.length > bruteForceLimit ? [] : findOrder(steps.dataType, steps.operations, offending);
  // Replay the order only if all of its operations are ok, because indeterminate operations may lead to too many states
  // to compute.
  const isClear = found.length > 0 && found.every(({ type }) => type === 'ok');
  return {
    impossible: offending.id,
    order: isClear ? replayOrder(steps.dataType, found, ({ id }) => shown.has(id)) : [],
    rejected: { operation: offending.id, why: isClear ? whyRefused(steps.dataType, found, offending) : noLegalOrder },
    alternatives: undefined,
    found,
  };
}

/**
 * Whether the operations have a legal order if the offending operation's result is ignored. False if there are too many
 * for brute force.
 */
export const isSelfContained = (
  dataType: DataType<unknown>,
  operations: readonly Operation[],
  offending: Operation,
): boolean =>
  operations.length <= bruteForceLimit &&
  !hasNoOrder(
    dataType,
    operations.map((operation) => (operation === offending ? pending(offending) : operation)),
  );

/** Replays an order, and returns the state after each operation that `isShown` accepts. */
export function replayOrder(
  dataType: DataType<unknown>,
  order: readonly Operation[],
  isShown: (operation: Operation) => boolean = () => true,
): OrderStep[] {
  let state = dataType.init;
  return order.flatMap((operation) => {
    const next = dataType.step(state, operation);
    if (!(next instanceof Rejection)) state = next;
    return isShown(operation) ? [{ operation: operation.id, state: dataType.describe(state) }] : [];
  });
}

export interface LegalOrder {
  readonly operations: readonly Operation[];
  /** An ok operation that could come next according to real time, but is illegal in the state after this order. */
  readonly refused: Operation;
  readonly why: string;
}

export interface Orders {
  /**
   * The best legal order that ends before the offending operation. It has the most ok operations, and no more info
   * operations than necessary.
   */
  readonly longest: LegalOrder;
  /** The other maximal legal orders, longest first. */
  readonly deadEnds: readonly LegalOrder[];
  /**
   * Pairs of operations whose order is forced only by real time. The data type would allow `early` before `late`, but
   * `late` returned before `early` was called.
   */
  readonly keptOut: readonly { readonly early: Operation; readonly late: Operation }[];
}

/** The maximum number of partial orders to visit. Visiting this many takes a few tenths of a second. */
const maxNodes = 5_000;

interface Node<S> {
  readonly placed: number;
  readonly state: S;
  readonly order: readonly Operation[];
  readonly certain: number;
}

/**
 * Enumerates all legal orders of a few operations. Returns undefined if there are too many operations or orders, or if
 * no order reaches a dead end. If several operations are illegal at a dead end and `offending` is among them, it is
 * reported as the refused operation.
 */
function legalOrders<S>(
  dataType: DataType<S>,
  operations: readonly Operation[],
  offending: Operation,
): Orders | undefined {
  if (operations.length > bruteForceLimit) return undefined;
  const keptOut = new Map<string, { readonly early: Operation; readonly late: Operation }>();
  const ends: (LegalOrder & { readonly certain: number })[] = [];
  const known = new Set<string>();
  const open: Node<S>[] = [{ placed: 0, state: dataType.init, order: [], certain: 0 }];
  for (let node = open.shift(); node !== undefined; node = open.shift()) {
    if (known.size > maxNodes) return undefined;
    const refused: { readonly operation: Operation; readonly why: string }[] = [];
    let goesOn = false;
    for (const [index, operation] of operations.entries()) {
      if ((node.placed & (1 << index)) !== 0) continue;
      const next = dataType.step(node.state, operation);
      const late = findBlocker(operations, node.placed, operation);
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
    const last = refused.find(({ operation }) => operation === offending) ?? refused[0];
    if (!goesOn && last !== undefined) {
      ends.push({ operations: node.order, refused: last.operation, why: last.why, certain: node.certain });
    }
  }
  // The sort is stable, so ties keep the search order, which tries fewer info operations first.
  ends.sort((one, other) => rank(other, offending) - rank(one, offending) || other.certain - one.certain);
  const [longest, ...deadEnds] = ends;
  if (longest === undefined) return undefined;
  return { longest: endingAt(offending, longest, dataType.words), deadEnds, keptOut: [...keptOut.values()] };
}

const rank = ({ operations, refused }: LegalOrder, offending: Operation): number =>
  refused === offending ? 2 : operations.includes(offending) ? 1 : 0;

/**
 * Truncates an order just before the offending operation. The offending operation may be legal at its position and
 * still cause the violation. An example is a refused cas whose new value another operation read.
 */
function endingAt(offending: Operation, order: LegalOrder, words?: Words): LegalOrder {
  const index = order.operations.indexOf(offending);
  if (index === -1) return order;
  const why = `after it, ${nameWithProcess(order.refused, words)} is impossible: ${order.why}`;
  return { operations: order.operations.slice(0, index), refused: offending, why };
}

/**
 * Returns an operation that is not yet in the order (`placed`) but must precede `operation` in real time. If there are
 * several, returns the last to return, which is the closest in time to `operation`.
 */
function findBlocker(operations: readonly Operation[], placed: number, operation: Operation): Operation | undefined {
  let found: Operation | undefined;
  for (const [index, other] of operations.entries()) {
    if ((placed & (1 << index)) !== 0 || other.returned >= operation.called) continue;
    if (found === undefined || other.returned > found.returned) found = other;
  }
  return found;
}

/** The work limit in search units, which amounts to a few tenths of a second. */
const searchWork = 1_000_000;

/**
 * Returns the longest legal order that ends before `offending`, for proofs too large for brute force. `operations` must
 * have a legal order if the result of `offending` is ignored. `known` is such an order for the whole history. It saves
 * the search if `operations` include all of its updates.
 */
export function findOrder(
  dataType: DataType<unknown>,
  operations: readonly Operation[],
  offending: Operation,
  known?: readonly Operation[],
): readonly Operation[] {
  if (known !== undefined) {
    const byId = new Map(operations.map((operation) => [operation.id, operation]));
    if (known.every((one) => byId.has(one.id) || dataType.readOnly?.(one) === true))
      return known.flatMap(({ id }) => byId.get(id) ?? []);
  }
  const others = operations.filter((operation) => operation !== offending);
  return searchOrder(dataType, others) ?? orderUntilEffect(dataType, operations, offending);
}

function searchOrder(dataType: DataType<unknown>, operations: readonly Operation[]): readonly Operation[] | undefined {
  const search = searchFor(dataType, operations);
  return search.advance(searchWork)?.legal === true ? search.order(searchWork) : undefined;
}

/**
 * Returns a legal order up to the offending operation, when other operations depend on that operation's effect. The
 * search treats the offending operation as pending, and the order is cut off just before it.
 */
function orderUntilEffect(
  dataType: DataType<unknown>,
  operations: readonly Operation[],
  offending: Operation,
): readonly Operation[] {
  const open = pending(offending);
  const search = searchFor(
    dataType,
    operations.map((operation) => (operation === offending ? open : operation)),
  );
  search.advance(searchWork);
  const order = search.order(searchWork) ?? [];
  const index = order.indexOf(open);
  return index === -1 ? order : order.slice(0, index);
}

export const noLegalOrder = 'no legal order includes it';

export function stateAfter(dataType: DataType<unknown>, order: readonly Operation[]): unknown {
  let state = dataType.init;
  for (const operation of order) {
    const next = dataType.step(state, operation);
    if (!(next instanceof Rejection)) state = next;
  }
  return state;
}

/** Returns the reason why `offending` cannot follow the operations in `order`. */
export function whyRefused(dataType: DataType<unknown>, order: readonly Operation[], offending: Operation): string {
  const last = dataType.step(stateAfter(dataType, order), offending);
  return last instanceof Rejection ? last.reason : noLegalOrder;
}

type Alternative = Counterexample['alternatives'][number];

const maxAlternatives = { keptOut: 6, deadEnds: 4 };

/**
 * Lists other orders that a reader might try, each with the reason why it is illegal. `known` holds the operations as
 * of the offending operation's return, and `operations` holds them as recorded.
 */
function listAlternatives(
  orders: Orders,
  known: readonly Operation[],
  operations: readonly Operation[],
  words?: Words,
): Alternative[] {
  const { refused } = orders.longest;
  const name = createNamer(known, words);
  // List first the orders that would have made the offending operation legal.
  const keptOut = orders.keptOut.toSorted(
    (one, other) => Number(other.early === refused) - Number(one.early === refused),
  );
  return [
    ...keptOut.slice(0, maxAlternatives.keptOut).map(({ early, late }) => ({
      title: `${capitalize(name(early))} before ${name(late)}`,
      why: `${capitalize(name(late, true))} finished${formatLead(late, early)} before ${name(early, true)} started.`,
    })),
    ...orders.deadEnds.slice(0, maxAlternatives.deadEnds).map((end) => deadEnd(end, name)),
    ...known
      .filter(({ type }) => type === 'info')
      .map((operation) => {
        const isOpen = operations.some(({ id, type }) => id === operation.id && type === 'ok');
        const doubt = isOpen
          ? `${capitalize(name(operation, true))} was still in progress`
          : `The outcome of ${name(operation, true)} is unknown`;
        return {
          title: `${capitalize(name(operation))} taking effect later, or never`,
          why: `${doubt}. No order is legal, wherever it is placed and even if it is omitted.`,
        };
      }),
  ];
}

const formatLead = (late: Operation, early: Operation): string => {
  const length = early.invokedAt - late.completedAt;
  return length >= 1_000 ? ` ${duration(length)}` : '';
};

function deadEnd({ operations, refused, why }: LegalOrder, name: ReturnType<typeof createNamer>): Alternative {
  const title =
    operations.length === 0
      ? `${capitalize(name(refused))} first`
      : `First ${listed(operations.map((one) => name(one)))}`;
  return { title, why: `Then ${name(refused, true)} is impossible: ${why}.` };
}
