/**
 * Verifies anomalies of list-append transactions from the operations alone, sharing no code with the checker. Each
 * cycle edge and each direct anomaly must follow from two or three operations, plus the writers of the elements that
 * they read.
 */
import type { Operation, Value } from '../../../history/operation.ts';
import { isList, sameValue, valueKey, type ValueKey } from '../../../history/value.ts';
import type { TransactionEdge } from '../../anomalies.ts';
import type { FindingName } from '../findings.ts';

interface Part {
  readonly isRead: boolean;
  readonly key: ValueKey;
  /** The element that was appended, or the list that was read. */
  readonly value: Value;
}

interface Append {
  readonly element: Value;
  readonly by: Operation;
}

export class ListVerifier {
  /** The operations involved in the anomalies, by id. */
  readonly #shown = new Map<number, Operation>();
  /** All appends to the keys of those operations, by key. */
  readonly #appends = new Map<ValueKey, Append[]>();

  /**
   * `ids` identifies the operations involved in the anomalies. `history` must include those operations and every other
   * operation on the same keys.
   */
  constructor(history: readonly Operation[], ids: ReadonlySet<number>) {
    for (const operation of history) if (ids.has(operation.id)) this.#shown.set(operation.id, operation);
    for (const operation of this.#shown.values())
      for (const { key } of parseParts(operation)) this.#appends.set(key, []);
    for (const by of history)
      for (const { isRead, key, value } of parseParts(by))
        if (!isRead) this.#appends.get(key)?.push({ element: value, by });
  }

  /** Whether the edge follows from the operations. */
  holds({ from, to, rule }: TransactionEdge): boolean {
    const first = this.#shown.get(from);
    const second = this.#shown.get(to);
    if (first === undefined || second === undefined || first === second) return false;
    if (!this.#happened(first) || !this.#happened(second)) return false;
    if (rule === 'process') return first.process === second.process && first.called < second.called;
    if (rule === 'realtime') return first.returned < second.called;
    return keysOf(first).some((key) => {
      if (rule === 'wr') return this.#ownedBy(first, key).some((one) => isIn(listsRead(second, key), one));
      const isMissed = this.#ownedBy(second, key).some((one) => listsRead(first, key).some((list) => !has(list, one)));
      return rule === 'rw' ? isMissed : this.#isReplaced(first, second, key, isMissed);
    });
  }

  /** Whether the anomaly follows from these operations. The observer comes last. */
  isShown(anomaly: FindingName, involved: readonly number[]): boolean {
    const operations = involved.flatMap((id) => this.#shown.get(id) ?? []);
    const observer = operations.at(-1);
    if (observer === undefined || operations.length < involved.length) return false;
    return operations.some((other) => keysOf(observer).some((key) => this.#isWrong(anomaly, key, observer, other)));
  }

  /**
   * Whether the observer's reads of this key show the anomaly. `other` is the other transaction involved, and may be
   * the observer itself.
   */
  #isWrong(anomaly: FindingName, key: ValueKey, observer: Operation, other: Operation): boolean {
    const lists = listsRead(observer, key);
    const elements = lists.flat();
    const appends = this.#appends.get(key) ?? [];
    const ofElement = (element: Value): readonly Append[] => appends.filter((one) => sameValue(one.element, element));
    const owned = this.#ownedBy(other, key);
    switch (anomaly) {
      case 'garbage':
        return elements.some((one) => ofElement(one).length === 0);
      case 'duplicate':
        return lists.some((list) =>
          list.some((one, index) => index !== indexIn(list, one) && ofElement(one).length < 2),
        );
      case 'G1a':
        return elements.some(
          (one) => ofElement(one).length > 0 && ofElement(one).every(({ by }) => by.type === 'fail'),
        );
      case 'G1b':
        return observer !== other && lists.some((list) => isIntermediate(list, owned));
      case 'reordered':
        return this.#areReordered(key, other);
      case 'future-read':
        return readsTooEarly(observer, key);
      case 'incompatible-order':
        return listsRead(other, key).some((one) => lists.some((list) => areForked(one, list)));
      case 'internal':
        return contradictsItself(observer, key);
      case 'lost-update':
      default:
        return (
          this.#ownedBy(observer, key).length > 0 &&
          observer !== other &&
          owned.length > 0 &&
          listsRead(other, key).some((one) => lists.some((list) => isSameList(one, list)))
        );
    }
  }

  /** Returns the elements that only this operation appended to the key. */
  #ownedBy(operation: Operation, key: ValueKey): readonly Value[] {
    const all = (this.#appends.get(key) ?? []).filter(({ by }) => by.type !== 'fail');
    return all.flatMap(({ element, by }) =>
      by.id === operation.id && all.filter((one) => sameValue(one.element, element)).length === 1 ? [element] : [],
    );
  }

  /** Whether the operation committed: either it was acknowledged, or one of its appends was read. */
  #happened(operation: Operation): boolean {
    if (operation.type !== 'info') return operation.type === 'ok';
    return keysOf(operation).some((key) =>
      this.#ownedBy(operation, key).some((one) => this.#readsOf(key).some((list) => has(list, one))),
    );
  }

  #readsOf(key: ValueKey): readonly (readonly Value[])[] {
    return [...this.#shown.values()].flatMap((operation) => listsRead(operation, key));
  }

  /**
   * Verifies a ww edge. The edge holds in either of two cases:
   *
   * 1. Some read contains an append by `first`, and an append by `second` comes later in that read or is absent.
   *
   * 2. `first` appended to the key, and a read by `first` missed an append by `second`.
   */
  #isReplaced(first: Operation, second: Operation, key: ValueKey, isMissed: boolean): boolean {
    const earlier = this.#ownedBy(first, key);
    const later = this.#ownedBy(second, key);
    if (isMissed && earlier.length > 0) return true;
    return this.#readsOf(key).some((list) =>
      earlier.some((one) =>
        later.some((other) => has(list, one) && (!has(list, other) || indexIn(list, one) < indexIn(list, other))),
      ),
    );
  }

  #areReordered(key: ValueKey, writer: Operation): boolean {
    const owned = this.#ownedBy(writer, key);
    return this.#readsOf(key).some((list) =>
      owned.some((one, index) =>
        owned
          .slice(index + 1)
          .some((next) => has(list, next) && !(has(list, one) && indexIn(list, one) < indexIn(list, next))),
      ),
    );
  }
}

const indexIn = (list: readonly Value[], element: Value): number => list.findIndex((one) => sameValue(one, element));
const has = (list: readonly Value[], element: Value): boolean => indexIn(list, element) >= 0;
const isIn = (lists: readonly (readonly Value[])[], element: Value): boolean =>
  lists.some((list) => has(list, element));

const isSameList = (one: readonly Value[], other: readonly Value[]): boolean =>
  one.length === other.length && !areForked(one, other);

const areForked = (one: readonly Value[], other: readonly Value[]): boolean =>
  one.some((element, index) => index < other.length && !sameValue(element, other[index]!));

/** Whether the list ends with an element of `owned`, but lacks some other element of `owned`. */
const isIntermediate = (list: readonly Value[], owned: readonly Value[]): boolean =>
  list.length > 0 && has(owned, list.at(-1)!) && owned.some((one) => !has(list, one));

function parseParts({ f, type, key, input, output }: Operation): readonly Part[] {
  if (f === 'append') return [{ isRead: false, key: valueKey(key), value: input }];
  if (f === 'read') return [{ isRead: true, key: valueKey(key), value: type === 'ok' ? output : null }];
  const result = typeof output === 'object' && output !== null && !isList(output) ? (output['parts'] ?? null) : output;
  const rows = type === 'ok' && isList(result) ? result : input;
  return (isList(rows) ? rows : []).flatMap((row): readonly Part[] => {
    if (!isList(row)) return [];
    const [name, of = null, value = null] = row;
    return [{ isRead: name !== 'append' && name !== ':append', key: valueKey(of), value }];
  });
}

const keysOf = (operation: Operation): readonly ValueKey[] => [...new Set(parseParts(operation).map(({ key }) => key))];

/** Returns the lists that an operation read from a key. Null counts as the empty list. */
function listsRead(operation: Operation, key: ValueKey): readonly (readonly Value[])[] {
  if (operation.type !== 'ok') return [];
  return parseParts(operation).flatMap(({ isRead, key: of, value }) =>
    isRead && of === key ? [isList(value) ? value : []] : [],
  );
}

function readsTooEarly(operation: Operation, key: ValueKey): boolean {
  const parts = parseParts(operation).filter(({ key: of }) => of === key);
  return parts.some(
    ({ isRead, value: list }, index) =>
      isRead && isList(list) && parts.slice(index).some((later) => !later.isRead && has(list, later.value)),
  );
}

/** Whether a read contradicts the operation's earlier reads and appends. */
function contradictsItself(operation: Operation, key: ValueKey): boolean {
  let known: readonly Value[] | undefined;
  let own: readonly Value[] = [];
  for (const { isRead, key: of, value } of parseParts(operation)) {
    if (of !== key) continue;
    if (!isRead) own = [...own, value];
    else {
      const list = isList(value) ? value : [];
      const start = known ?? list.slice(0, Math.max(list.length - own.length, 0));
      if (!isSameList([...start, ...own], list)) return true;
      known = list;
      own = [];
    }
  }
  return false;
}
