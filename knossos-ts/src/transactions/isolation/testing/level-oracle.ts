/**
 * Decides the isolation levels of tiny histories directly from their definitions, by trying every order and every
 * outcome of the indeterminate transactions.
 */
import type { TinyHistory, TinyTransaction, Shape } from './tiny-histories.ts';

/** For each transaction, a bit set of the transactions that must precede it. */
type Before = readonly number[];

type State = readonly (readonly number[])[];

const has = (set: number, one: number): boolean => ((set >> one) & 1) === 1;
const bit = (one: number): number => 1 << one;

const isSeen = (list: readonly number[], seen: readonly number[], shape: Shape): boolean =>
  shape === 'register'
    ? list.at(-1) === seen.at(-1)
    : list.length === seen.length && list.every((one, position) => one === seen[position]);

/** Returns the state after the transaction, or undefined if its reads do not match the state. */
function execute(transaction: TinyTransaction, state: State, shape: Shape): State | undefined {
  const own = state.map((list) => [...list]);
  for (const [position, { isWrite, key, element }] of transaction.parts.entries()) {
    if (isWrite) own[key]!.push(element);
    else if (transaction.type === 'ok' && !isSeen(own[key]!, transaction.seen[position]!, shape)) return undefined;
  }
  return own;
}

const certain = (transactions: readonly TinyTransaction[]): number =>
  transactions.reduce((set, { type }, position) => (type === 'ok' ? set | bit(position) : set), 0);

/** Whether a transaction may come next. */
const isNext = (transactions: readonly TinyTransaction[], before: Before, done: number, one: number): boolean =>
  !has(done, one) && transactions[one]!.type !== 'fail' && (before[one]! & ~done) === 0;

export function isSerializable({ transactions, keys }: TinyHistory, before: Before, shape: Shape): boolean {
  const needed = certain(transactions);
  const failed = new Set<string>();
  const search = (done: number, state: State): boolean => {
    if ((done & needed) === needed) return true;
    const position = `${done} ${JSON.stringify(state)}`;
    if (failed.has(position)) return false;
    failed.add(position);
    return transactions.some((transaction, one) => {
      const next = isNext(transactions, before, done, one) ? execute(transaction, state, shape) : undefined;
      return next !== undefined && search(done | bit(one), next);
    });
  };
  return search(0, initial(keys));
}

const initial = (keys: number): State => Array.from({ length: keys }, () => []);

/**
 * Whether the history satisfies snapshot isolation. Each transaction must read from a single snapshot. Between that
 * snapshot and the transaction's commit, no other transaction may write the same keys.
 */
export function isSnapshotIsolated({ transactions, keys }: TinyHistory, before: Before, shape: Shape): boolean {
  const needed = certain(transactions);
  const committed = transactions.map(() => -1);
  const writes = transactions.map(({ parts }) => new Set(parts.flatMap((part) => (part.isWrite ? [part.key] : []))));
  const search = (done: number, states: readonly State[], written: readonly ReadonlySet<number>[]): boolean => {
    if ((done & needed) === needed) return true;
    const now = states.length - 1;
    return transactions.some((transaction, one) => {
      if (!isNext(transactions, before, done, one)) return false;
      const own = writes[one]!;
      const first = Math.max(0, ...committed.filter((_, other) => has(before[one]!, other)));
      for (let from = now; from >= first; from--) {
        if (from < now && [...written[from + 1]!].some((key) => own.has(key))) return false;
        const result = execute(transaction, states[from]!, shape);
        if (result === undefined) continue;
        const next = states[now]!.map((list, key) => (own.has(key) ? result[key]! : list));
        committed[one] = now + 1;
        if (search(done | bit(one), [...states, next], [...written, own])) return true;
        committed[one] = -1;
      }
      return false;
    });
  };
  return search(0, [initial(keys)], [new Set()]);
}

interface Query {
  readonly before: Before;
  readonly shape: Shape;
  /** Whether wr dependencies are part of the graph that must be acyclic. */
  readonly withReads: boolean;
}

interface Write {
  readonly element: number;
  readonly by: number;
}

/**
 * Decides Adya's PL-1, or PL-2 if `withReads` is set: some version order must agree with the reads and have no
 * forbidden cycle.
 */
export function isCommitted(
  { transactions, keys }: TinyHistory,
  before: Before,
  { shape, withReads }: Omit<Query, 'before'>,
): boolean {
  const unknown = transactions.flatMap(({ type }, one) => (type === 'info' ? [one] : []));
  for (let choice = 0; choice < bit(unknown.length); choice++) {
    const isOn = transactions.map(
      ({ type }, one) => type === 'ok' || (type === 'info' && has(choice, unknown.indexOf(one))),
    );
    const search = (key: number, orders: readonly (readonly Write[])[]): boolean => {
      if (key === keys) return isOrderly(transactions, isOn, orders, { before, shape, withReads });
      const blocks = transactions.flatMap(({ parts }, by): (readonly Write[])[] => {
        const own = parts.flatMap((part) => (part.isWrite && part.key === key ? [{ element: part.element, by }] : []));
        return isOn[by] === true && own.length > 0 ? [own] : [];
      });
      return permutations(blocks).some(
        (order) => agrees(transactions, key, order.flat(), shape) && search(key + 1, [...orders, order.flat()]),
      );
    };
    if (search(0, [])) return true;
  }
  return false;
}

function agrees(transactions: readonly TinyTransaction[], key: number, order: readonly Write[], shape: Shape): boolean {
  const elements = order.map(({ element }) => element);
  return transactions.every(
    ({ type, parts, seen }, reader) =>
      type !== 'ok' ||
      parts.every((part, position) => {
        if (part.isWrite || part.key !== key) return true;
        const list = seen[position]!;
        if (shape === 'list') return isSeen(elements.slice(0, list.length), list, 'list');
        if (list.length === 0) return true;
        const source = elements.indexOf(list.at(-1)!);
        if (source < 0) return false;
        // If a transaction reads another transaction's final write and then writes the same key, the reader's write
        // must come later in the version order.
        const { by } = order[source]!;
        const overwrites = parts.slice(position).some((later) => later.isWrite && later.key === key);
        return (
          !overwrites ||
          by === reader ||
          order[source + 1]?.by === by ||
          order.findIndex((one) => one.by === reader) > source
        );
      }),
  );
}

function isOrderly(
  transactions: readonly TinyTransaction[],
  isOn: readonly boolean[],
  orders: readonly (readonly Write[])[],
  { before, shape, withReads }: Query,
): boolean {
  const edges = transactions.map((_, one) =>
    transactions.reduce((set, _other, other) => {
      const isFirst = isOn[one] === true && isOn[other] === true && has(before[one]!, other);
      return isFirst ? set | bit(other) : set;
    }, 0),
  );
  for (const order of orders)
    for (const [position, { by }] of order.entries()) {
      const above = order[position + 1];
      if (above !== undefined && above.by !== by) edges[above.by]! |= bit(by);
    }
  if (withReads && !addReads(transactions, orders, edges, shape)) return false;
  let left = [...transactions.keys()].filter((one) => isOn[one]);
  for (;;) {
    const set = left.reduce((all, one) => all | bit(one), 0);
    const blocked = left.filter((one) => (edges[one]! & set) !== 0);
    if (blocked.length === 0) return true;
    if (blocked.length === left.length) return false;
    left = blocked;
  }
}

/** Adds the wr edges. Returns false on an intermediate read, or if a transaction read its own later write. */
function addReads(
  transactions: readonly TinyTransaction[],
  orders: readonly (readonly Write[])[],
  edges: number[],
  shape: Shape,
): boolean {
  return transactions.every(
    ({ type, parts, seen }, reader) =>
      type !== 'ok' ||
      parts.every((part, position) => {
        const list = seen[position]!;
        const last = list.at(-1);
        if (part.isWrite || last === undefined) return true;
        const { by } = orders[part.key]!.find(({ element }) => element === last)!;
        const later = parts.slice(position).filter((one) => one.isWrite && one.key === part.key);
        if (later.some(({ element }) => (shape === 'list' ? list.includes(element) : element === last))) return false;
        if (by === reader) return true;
        edges[reader]! |= bit(by);
        return transactions[by]!.parts.findLast((one) => one.isWrite && one.key === part.key)!.element === last;
      }),
  );
}

const permutations = <T>(all: readonly T[]): readonly (readonly T[])[] =>
  all.length < 2
    ? [all]
    : all.flatMap((first) => permutations(all.filter((one) => one !== first)).map((rest) => [first, ...rest]));

/**
 * Decides read atomic for a history that satisfies read committed, by the axioms of Cerone et al. (2015). There must be
 * an order in which each transaction sees some set of earlier transactions, and sees all of their writes. A list read
 * also shows earlier appends by transactions outside that set.
 */
export function isReadAtomic({ transactions, keys }: TinyHistory, shape: Shape): boolean {
  const needed = certain(transactions);
  const apply = (state: State, one: number): State =>
    execute({ ...transactions[one]!, type: 'info' }, state, shape) as State;
  const snapshot = (order: readonly number[], visible: number): State => {
    const states = order.reduce((all, one) => [...all, apply(all.at(-1)!, one)], [initial(keys)]);
    return initial(keys).map((_, key) => {
      const writes = (one: number): boolean =>
        transactions[one]!.parts.some((part) => part.isWrite && part.key === key);
      return states[order.findLastIndex((one) => has(visible, one) && writes(one)) + 1]![key]!;
    });
  };
  const search = (order: readonly number[], done: number): boolean =>
    (done & needed) === needed ||
    transactions.some((transaction, one) => {
      if (has(done, one) || transaction.type === 'fail') return false;
      const subsets = Array.from({ length: done + 1 }, (_, set) => set).filter((set) => (set & ~done) === 0);
      const isLegal = subsets.some((visible) => execute(transaction, snapshot(order, visible), shape) !== undefined);
      return isLegal && search([...order, one], done | bit(one));
    });
  return search([], 0);
}
