/**
 * An eventually consistent grow-only set, as in the `set-full` checker of Jepsen and the broadcast and g-set workloads
 * of Maelstrom. Reads may be stale. An element is invented if it appears in a read although no add could have inserted
 * it. An element is lost if it was acknowledged or read earlier, but is missing from a final read.
 */
import { membersSeen, missingElement, set } from '../data-types/set.ts';
import { growOnlySet } from '../data-types/function-names.ts';
import { describeLocation } from '../data-types/phrase.ts';
import { pluralize } from '../wording.ts';
import type { Operation, Value } from '../history/operation.ts';
import { isList, showValue, valueKey, type ValueKey } from '../history/value.ts';
import type { Verdict } from '../verdict.ts';
import { undecided, violation, type Invariant, type InvariantOptions } from './invariant.ts';
import { EventualChecker, isAcknowledged, uncheckedAdds, type EventualAnalysis, type LastReads } from './last-reads.ts';

/** The initial value may be null or a list of members. */
export const eventualSet: Invariant = {
  vocabulary: growOnlySet,
  rule: 'no element may be lost or invented, and reads before the final ones may be stale',
  needsFinalReads: true,
  checker: (options) => new EventualSet(options),
};

export interface SetAnalysis extends EventualAnalysis {
  /** The invented elements, in the order in which they were first read. */
  readonly invented: readonly InventedElement[];
  /** The number of elements that were required to appear in at least one final read. */
  readonly due: number;
  readonly missing: readonly MissingElement[];
}

export interface InventedElement {
  readonly value: Value;
  /** The first read that returned the element. */
  readonly read: Operation;
  /** An add of the element that is recorded as failed. */
  readonly failed: Operation | undefined;
}

export interface MissingElement {
  readonly value: Value;
  /**
   * Proof that the element was in the set: an acknowledged add, or a read that returned the element. Undefined for an
   * initial element.
   */
  readonly evidence: Operation | undefined;
  /** The reads that started after `evidence` but lack the element. Never empty. */
  readonly lacking: readonly Operation[];
  /** Whether the element is missing from every final read that was required to return it. */
  readonly isLost: boolean;
}

interface Element {
  readonly value: Value;
  readonly adds: Operation[];
  /** The first read to return the element. To save memory, the stored output contains only this element. */
  firstRead?: Operation;
  /**
   * Set if a read listed the element more than once: the highest number of copies in one read, and that read's process.
   */
  repeats?: { readonly copies: number; readonly process: number };
}

interface Comparison extends Pick<SetAnalysis, 'due' | 'missing'> {
  readonly isTested: boolean;
  /**
   * The number of acknowledged elements that were never verified: no read returned them, and no reader's last read was
   * required to.
   */
  readonly unchecked: number;
}

export class EventualSet extends EventualChecker<SetAnalysis> {
  readonly #precedes: InvariantOptions['precedes'];
  readonly #initial: ReadonlySet<ValueKey>;
  readonly #elements = new Map<ValueKey, Element>();

  constructor({ initial, precedes }: Pick<InvariantOptions, 'initial' | 'precedes'>) {
    super();
    this.#precedes = precedes;
    this.#initial = new Set(set(initial).init.map((value) => valueKey(this.#element(value).value)));
  }

  protected record(operation: Operation): void {
    if (operation.f === 'add') return void this.#element(operation.input).adds.push(operation);
    const { type, output, returned } = operation;
    if (type !== 'ok') return;
    const members = membersSeen(operation);
    for (const value of members) {
      const element = this.#element(value);
      if (returned < (element.firstRead?.returned ?? Infinity)) element.firstRead = { ...operation, output: [value] };
    }
    if (isList(output) && output.length > members.length) this.#countRepeats(output, operation.process);
  }

  #element(value: Value): Element {
    const known = this.#elements.get(valueKey(value));
    if (known !== undefined) return known;
    const element = { value, adds: [] };
    this.#elements.set(valueKey(value), element);
    return element;
  }

  #countRepeats(values: readonly Value[], process: number): void {
    const counts = new Map<Element, number>();
    for (const element of values.map((value) => this.#element(value))) {
      const copies = (counts.get(element) ?? 0) + 1;
      counts.set(element, copies);
      if (copies > (element.repeats?.copies ?? 1)) element.repeats = { copies, process };
    }
  }

  override warnings(): readonly string[] {
    const { value = null, repeats } =
      [...this.#elements.values()].find((one) => (one.repeats?.copies ?? 0) > one.adds.length) ?? {};
    if (repeats === undefined) return super.warnings();
    return [
      ...super.warnings(),
      `Process ${repeats.process} read ${showValue(value)} more than once in one result, and more often than it was added. If duplicates are an error, use --model set.`,
    ];
  }

  protected analyzeReads(last: LastReads): SetAnalysis {
    const invented = this.#findInvented();
    const { due, isTested, missing, unchecked } = this.#findMissing(last.reads);
    const facts = {
      finalReads: last.finalReads,
      invented,
      ...(last.areFinal ? { due, missing } : { due: 0, missing: [] }),
    };
    const { adds: [bare] = [], firstRead: readNull } = this.#elements.get(valueKey(null)) ?? {};
    if (bare !== undefined && readNull === undefined)
      return { ...facts, verdict: undecided(missingElement(bare).message) };
    if (invented[0] !== undefined) return { ...facts, verdict: this.#reportInvented(invented[0]) };
    if (last.reads.length === 0)
      return { ...facts, verdict: undecided('no final read succeeded, so a lost element would not have been noticed') };
    const [first] = missing;
    if (first === undefined) {
      if (!isTested) return { ...facts, verdict: undecided('no read succeeded after an add was acknowledged') };
      return { ...facts, verdict: unchecked > 0 ? uncheckedAdds(unchecked) : { valid: true } };
    }
    const problem = `process ${first.lacking[0]?.process}'s last read misses ${showValue(first.value)}`;
    const findProof = ({ lacking, isLost }: MissingElement) => lacking.find((read) => last.provesLoss(read, isLost));
    const proven = missing.find(findProof);
    const lost = proven && this.#reportMissing(proven, findProof(proven) as Operation, missing.length);
    return { ...facts, ...last.unlessLate(lost, problem, (read) => membersSeen(read).length) };
  }

  #findInvented(): readonly InventedElement[] {
    return [...this.#elements.values()]
      .flatMap(({ value, adds, firstRead: read }) => {
        if (read === undefined || this.#initial.has(valueKey(value))) return [];
        const earlier = adds.filter((add) => !this.#precedes(read, add));
        return earlier.every(({ type }) => type === 'fail') ? [{ value, read, failed: earlier[0] }] : [];
      })
      .toSorted((one, other) => one.read.returned - other.read.returned);
  }

  #findMissing(reads: readonly Operation[]): Comparison {
    const contents = new Map(reads.map((read) => [read, new Set(membersSeen(read).map((value) => valueKey(value)))]));
    const missing: MissingElement[] = [];
    let due = 0;
    let unchecked = 0;
    let isTested = false;
    for (const [key, element] of this.#elements) {
      const evidence = (read: Operation): Operation | undefined => this.#evidence(element, read);
      const later = reads.filter((read) => this.#initial.has(key) || evidence(read) !== undefined);
      if (later.length > 0) due++;
      else if (element.firstRead === undefined && element.adds.some(isAcknowledged)) unchecked++;
      isTested ||= later.some(evidence);
      const lacking = later.filter((read) => contents.get(read)?.has(key) !== true);
      if (lacking[0] === undefined) continue;
      const isLost = lacking.length === later.length;
      missing.push({ value: element.value, evidence: evidence(lacking[0]), lacking, isLost });
    }
    return { due, isTested, missing, unchecked };
  }

  /** Returns an add or a read that proves that the element was in the set before `read` started. */
  #evidence({ adds, firstRead }: Element, read: Operation): Operation | undefined {
    const acknowledged = adds.find((add) => isAcknowledged(add) && this.#precedes(add, read));
    return acknowledged ?? (firstRead !== undefined && this.#precedes(firstRead, read) ? firstRead : undefined);
  }

  #reportInvented({ value, read, failed }: InventedElement): Verdict {
    const start = `Process ${read.process} read a set with ${showValue(value)}${describeLocation(read)}, but`;
    if (failed !== undefined)
      return violation('aborted-read', `${start} process ${failed.process}'s add of it failed.`, read, [failed], {
        failed: failed.id,
      });
    const [later] = this.#element(value).adds;
    const when = later === undefined ? 'was ever invoked' : 'had been invoked yet';
    return violation(later === undefined ? 'garbage-read' : 'future-read', `${start} no add of it ${when}.`, read);
  }

  #reportMissing({ value, isLost }: MissingElement, read: Operation, missing: number): Verdict {
    const evidence = this.#evidence(this.#element(value), read);
    const known =
      evidence === undefined
        ? 'the set started with it'
        : evidence.f === 'add'
          ? `process ${evidence.process}'s add of it had been acknowledged`
          : `process ${evidence.process} had read it`;
    const total =
      missing > 1 ? ` In all, ${pluralize(missing, 'element')} ${isLost ? 'were lost' : 'are missing'}.` : '';
    const sentence = `Element ${showValue(value)} ${isLost ? 'was lost' : 'did not reach every node'}: ${known}, but process ${read.process}'s final read${describeLocation(read)} misses it.${total}`;
    return violation(isLost ? 'lost-write' : 'stale-read', sentence, read, evidence === undefined ? [] : [evidence]);
  }
}
