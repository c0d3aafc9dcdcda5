/** Formats an operation as text. Every sentence, label and story that mentions an operation uses `phrase`. */
import type { Operation, Value } from '../history/operation.ts';
import { printable, shortened } from '../history/printable.ts';
import { abridged, fieldOf, isList, showKey, showValue } from '../history/value.ts';
import type { Words } from './data-type.ts';
import { effectsOf, parseParts, type Part } from './effects.ts';

/**
 * - `label` fits into a drawing or a table: `write 42`, `cas 3→4 found 7`.
 * - `noun` can follow "the" or "process 7's": `write of 42`, `refused cas from 3 to 4`.
 * - `keyed` is a noun that also names the key: `write of 42 to x`.
 * - `past` can follow "process 7": `wrote 42 to key x at node n1`.
 */
export type PhraseForm = 'label' | 'noun' | 'keyed' | 'past';

export interface PhraseStyle {
  /** The phrases of the operation's data type. If set, they override the default `noun` and `past` forms. */
  readonly words?: Words | undefined;
  /** Formats a value. Default: like JSON, with long values shortened. */
  readonly value?: (value: Value) => string;
  /** Formats a key. Default: without quotes if it is a plain word. */
  readonly key?: (key: Value) => string;
  /** Whether the `past` and `keyed` forms name a transaction by its id, as in `transaction #12`. Default: false. */
  readonly showsId?: boolean;
}

export function phrase(operation: Operation, form: PhraseForm, style: PhraseStyle = {}): string {
  const { words, value = showValue, key = showKey } = style;
  if (words !== undefined && form === 'noun') return words.noun(operation);
  if (words !== undefined && form === 'past') return words.deed(operation, describeLocation(operation));
  const phrases = new Phrases(operation, value, key);
  return phrases[form](style.showsId);
}

/** Returns a phrase such as ` from key 17`, or an empty string in a history without keys. */
export const formatKey = ({ key }: Operation, preposition: string): string =>
  key === null ? '' : ` ${preposition} key ${showKey(key)}`;

/** Returns ` on key 17 at node n1`, omitting the parts that do not apply. */
export const describeLocation = ({ key, node }: Operation): string =>
  `${key === null ? '' : ` on key ${showKey(key)}`}${node === undefined ? '' : ` at node ${node}`}`;

/** For each function, its past tense and the preposition that goes before the key. */
const verbs: ReadonlyMap<string, readonly [past: string, preposition: string]> = new Map([
  ['read', ['read', 'from']],
  ['write', ['wrote', 'to']],
  ['delete', ['deleted', 'of']],
  ['cas', ['swapped', 'on']],
  ['insert', ['inserted', 'at']],
  ['append', ['appended', 'to']],
]);

/** Functions for which both the input and the result are shown, because the result is more than an acknowledgment. */
const withInputAndResult: ReadonlySet<string> = new Set(['send', 'poll', 'list_committed_offsets']);

class Phrases implements Record<PhraseForm, () => string> {
  readonly #operation: Operation;
  readonly #name: string;
  readonly #show: (value: Value) => string;
  readonly #showKey: (key: Value) => string;
  readonly #isRefused: boolean;
  /** The expected and the new value of a cas. */
  readonly #swap: readonly string[] | undefined;

  constructor(operation: Operation, show: (value: Value) => string, key: (key: Value) => string) {
    const { f, input } = operation;
    this.#operation = operation;
    this.#name = printable(shortened(f));
    this.#show = show;
    this.#showKey = key;
    this.#isRefused = effectsOf(operation).refused;
    this.#swap = f === 'cas' && isList(input) && input.length === 2 ? input.map((one) => show(one)) : undefined;
  }

  label(): string {
    const { f, input, type, output } = this.#operation;
    if (f === 'txn' && isList(input)) return `txn ${this.#parts()}${this.#conflicts(': refused, ')}`;
    const { target } = effectsOf(this.#operation);
    const hasResult = type === 'ok' && input === null && target !== 'register';
    const shown = this.#swap?.join('→') ?? (hasResult ? this.#show(output) : this.#input());
    const call = shown === undefined ? this.#name : `${this.#name} ${shown}`;
    if (this.#isRefused && target === 'register') return call + (this.#found(' found ') || ' refused');
    return withInputAndResult.has(f) && input !== null && output !== null ? `${call} → ${this.#show(output)}` : call;
  }

  noun(): string {
    return `${this.#isRefused ? 'refused ' : ''}${this.#call()}`;
  }

  keyed(showsId = false): string {
    const { id, f, key } = this.#operation;
    if (f === 'txn') return `${this.noun()}${showsId ? ` #${id}` : ''} (${this.#parts()})`;
    const on = key === null ? '' : ` ${verbs.get(f)?.[1] ?? 'on'} ${this.#showKey(key)}`;
    return this.noun() + on + this.#found(' that found ');
  }

  past(showsId = false): string {
    const { id, f, key, input, output, node } = this.#operation;
    const at = node === undefined ? '' : ` at node ${node}`;
    const on = (preposition: string): string => (key === null ? '' : ` ${preposition} key ${this.#showKey(key)}`);
    if (f === 'txn') {
      const name = showsId ? `transaction #${id}` : `${this.#isRefused ? 'its' : 'a'} transaction`;
      if (!this.#isRefused) return `completed ${name} (${this.#parts()})${at}`;
      return `had ${name} (${this.#parts()}) refused${at}${this.#conflicts(' because ')}`;
    }
    if (this.#isRefused)
      return `had its ${this.#call()} refused${on('on')}${at}${this.#found(' and found the value ')}`;
    if (f === 'delete' && input === null) return `deleted ${key === null ? 'the value' : on('').trim()}${at}`;
    const [verb, preposition = 'on'] = f === 'delete' ? [] : (verbs.get(f) ?? []);
    const object = this.#swap?.join(' for ') ?? this.#show(f === 'read' ? output : input);
    if (verb !== undefined) return `${verb} ${object}${on(preposition)}${at}`;
    const isEcho = effectsOf(this.#operation).attempts.length > 0 && !withInputAndResult.has(f);
    const result = output === null || isEcho ? '' : ` with the result ${this.#show(output)}`;
    return `called ${this.#name}${input === null ? '' : `(${object})`}${on('on')}${at}${result}`;
  }

  /** The noun without the outcome: `read of 41`, `cas from 3 to 4`, `delete`. */
  #call(): string {
    const { f, type, output } = this.#operation;
    if (f === 'txn') return 'transaction';
    if (this.#swap !== undefined) return `cas from ${this.#swap.join(' to ')}`;
    const object = f === 'read' ? (type === 'ok' ? this.#show(output) : undefined) : this.#input();
    return object === undefined ? this.#name : `${this.#name} of ${object}`;
  }

  /** Formats the input. Returns undefined if the function takes no input. */
  #input(): string | undefined {
    const { f, input } = this.#operation;
    return input === null && f !== 'write' ? undefined : this.#show(input);
  }

  /**
   * Returns `prefix` followed by the value that a refused register operation found. Returns an empty string if the
   * operation reported no value.
   */
  #found(prefix: string): string {
    const [found] = this.#isRefused ? effectsOf(this.#operation).reads : [];
    return found === undefined ? '' : prefix + this.#show(found.value);
  }

  /**
   * Formats the parts of a transaction, for example `if alice is 3, alice := 70, read bob = 80 (2)`. Here 3 and 2 are
   * versions.
   */
  #parts(): string {
    return abridged(parseParts(this.#operation), (part) => `${part.f === 'c' ? 'if ' : ''}${this.#part(part)}`);
  }

  /**
   * Returns `prefix` followed by the versions that a refused transaction found. Returns an empty string if the
   * transaction reported no versions.
   */
  #conflicts(prefix: string): string {
    const current = parseParts({ input: fieldOf(this.#operation.output, 'current') ?? null, output: null });
    return current.length === 0 ? '' : prefix + abridged(current, (part) => this.#part(part));
  }

  #part({ f, key, value, version }: Part): string {
    const on = this.#showKey(key);
    if (value === undefined) return `read ${on}`;
    const shown = this.#show(value);
    if (f === 'r') return `read ${on} = ${shown}${version === undefined ? '' : ` (${this.#show(version)})`}`;
    return f === 'append' ? `append ${shown} to ${on}` : `${on} ${f === 'w' ? ':=' : 'is'} ${shown}`;
  }
}
