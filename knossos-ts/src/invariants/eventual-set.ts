/**
 * An eventually consistent grow-only set, as in the `set-full` checker of Jepsen and the broadcast and g-set workloads
 * of Maelstrom. Reads may be stale. An element is invented if it appears in a read although no add could have inserted
 * it. An element is lost if it was acknowledged or read earlier, but is missing from the final read.
 */
import { membersSeen, missingElement, set } from '../data-types/set.ts';
import { growOnlySet } from '../data-types/function-names.ts';
import { describeLocation } from '../explain/phrases.ts';
import { pluralize } from '../text/format.ts';
import { reportsNoEffect } from '../history/results.ts';
import type { Operation, Value } from '../history/operation.ts';
import { showValue, valueKey, type ValueKey } from '../history/value.ts';
import type { Verdict } from '../verdict.ts';
import { undecided, violation, type Invariant, type InvariantOptions, type KeyChecker } from './invariant.ts';

/** The initial value may be null or a list of members. */
export const eventualSet: Invariant = {
  vocabulary: growOnlySet,
  rule: 'no element may be lost or invented, and reads before the final one may be stale',
  checker: (options) => new EventualSet(options),
};

interface Element {
  readonly value: Value;
  readonly adds: Operation[];
  /** The first read that returned the element. To save memory, the stored output contains only this element. */
  firstRead?: Operation;
}

class EventualSet implements KeyChecker {
  readonly #precedes: InvariantOptions['precedes'];
  readonly #initial: ReadonlySet<ValueKey>;
  readonly #elements = new Map<ValueKey, Element>();
  /** The successful read that was invoked last. */
  #lastRead: Operation | undefined;
  #lastAddCalled = -1;

  constructor({ initial, precedes }: InvariantOptions) {
    this.#precedes = precedes;
    this.#initial = new Set(set(initial).init.map((value) => valueKey(this.#element(value).value)));
  }

  add(operation: Operation): void {
    const { f, type, input, called } = operation;
    if (f === 'add') {
      this.#element(input).adds.push(operation);
      if (type !== 'fail') this.#lastAddCalled = Math.max(this.#lastAddCalled, called);
    } else if (type === 'ok') {
      for (const value of membersSeen(operation)) this.#element(value).firstRead ??= { ...operation, output: [value] };
      if (called > (this.#lastRead?.called ?? -1)) this.#lastRead = operation;
    }
  }

  #element(value: Value): Element {
    const known = this.#elements.get(valueKey(value));
    if (known !== undefined) return known;
    const element = { value, adds: [] };
    this.#elements.set(valueKey(value), element);
    return element;
  }

  verdict(): Verdict {
    const last = this.#lastRead;
    if (last === undefined) return undecided('no read succeeded, so a lost element would not have been noticed');
    const { adds: [bare] = [], firstRead: readNull } = this.#elements.get(valueKey(null)) ?? {};
    if (bare !== undefined && readNull === undefined) return undecided(missingElement(bare).message);
    const elements = [...this.#elements.values()];
    const invented = elements.find((element) => this.#isInvented(element));
    if (invented !== undefined) return reportInvented(invented, this.#precedes);

    const members = new Set(membersSeen(last).map((value) => valueKey(value)));
    const due = elements.filter((one) => this.#initial.has(valueKey(one.value)) || this.#evidence(one, last));
    const missing = due.filter(({ value }) => !members.has(valueKey(value)));
    const [lost] = missing;
    if (lost === undefined) {
      const isTested = due.some((element) => this.#evidence(element, last));
      return isTested ? { valid: true } : undecided('no read succeeded after an add was acknowledged');
    }
    if (last.called > this.#lastAddCalled) return reportLost(lost, last, this.#evidence(lost, last), missing.length);
    return undecided(
      `the last read misses ${pluralize(missing.length, 'element')}, which may be delayed or lost; end the history with a read after all adds`,
    );
  }

  #isInvented({ value, adds, firstRead }: Element): boolean {
    if (firstRead === undefined || this.#initial.has(valueKey(value))) return false;
    return adds.every((add) => add.type === 'fail' || this.#precedes(firstRead, add));
  }

  /** Returns an add or a read that proves that the element was in the set before `read` started. */
  #evidence({ adds, firstRead }: Element, read: Operation): Operation | undefined {
    const acknowledged = adds.find(
      (add) => add.type === 'ok' && !reportsNoEffect(add.output) && this.#precedes(add, read),
    );
    return acknowledged ?? (firstRead !== undefined && this.#precedes(firstRead, read) ? firstRead : undefined);
  }
}

function reportInvented({ value, adds, firstRead }: Element, precedes: InvariantOptions['precedes']): Verdict {
  const read = firstRead as Operation;
  const failed = adds.find((add) => !precedes(read, add));
  const start = `Process ${read.process} read a set with ${showValue(value)}${describeLocation(read)}, but`;
  if (failed !== undefined)
    return violation(`${start} process ${failed.process}'s add of it failed.`, read, [failed], { failed: failed.id });
  return violation(`${start} no add of it ${adds.length === 0 ? 'was ever invoked' : 'had been invoked yet'}.`, read);
}

function reportLost({ value }: Element, last: Operation, evidence: Operation | undefined, lost: number): Verdict {
  const known =
    evidence === undefined
      ? 'the set started with it'
      : evidence.f === 'add'
        ? `process ${evidence.process}'s add of it had been acknowledged`
        : `process ${evidence.process} had read it`;
  const total = lost > 1 ? ` In all, ${pluralize(lost, 'element')} were lost.` : '';
  const sentence = `Element ${showValue(value)} was lost: ${known}, but process ${last.process}'s final read${describeLocation(last)} misses it.${total}`;
  return violation(sentence, last, evidence === undefined ? [] : [evidence]);
}
