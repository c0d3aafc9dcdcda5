/**
 * Finds a value that was returned with another type than it was written with, such as the text "4" for the number 4.
 * The checker treats such a value as never written, although the usual cause is a conversion in the client or the file
 * format. This detection works the same for every model.
 */
import { parseParts } from '../data-types/effects.ts';
import { withAliases } from '../data-types/function-names.ts';
import { readers, updates } from '../formats/events/names.ts';
import type { HistoryEvent, Value } from '../history/operation.ts';
import { isPair, valueKey, type ValueKey } from '../history/value.ts';

/** How many written scalars and how many returned scalars are examined. A wrong type shows up early in a history. */
const maxScalars = 10_000;

/**
 * The functions that make the store compute a number, such as a counter's sum, a balance or a fencing token. The store
 * may then return numbers that appear in no input.
 */
const computing = withAliases(['add', 'transfer', 'acquire'], ['broadcast', 'insert']);
const releases = withAliases(['release']);

type Scalar = string | number | bigint | boolean;

export interface TypeMismatch {
  readonly returned: Value;
  /** The written value that prints like `returned`. Absent if the store computes its numbers, as a counter does. */
  readonly written?: Value;
}

/** Collects the distinct scalars in values, at any depth of lists and records. Stops after `maxScalars` items. */
class Scalars {
  readonly all = new Map<ValueKey, Scalar>();
  left: number = maxScalars;

  add(value: Value | undefined): void {
    if (value === undefined || value === null || this.left <= 0) return;
    this.left--;
    if (typeof value === 'object') for (const part of Object.values(value)) this.add(part);
    else this.all.set(valueKey(value), value);
  }
}

export class TypeMismatchFinder {
  readonly #written = new Scalars();
  readonly #returned = new Scalars();
  #computes = false;

  add({ type, f, value }: HistoryEvent): void {
    if (type === 'invoke' ? this.#written.left <= 0 : type !== 'ok' || this.#returned.left <= 0) return;
    const scalars = type === 'ok' ? this.#returned : this.#written;
    if (f === 'txn') {
      for (const part of parseParts({ input: null, output: value }))
        if ((part.f === 'r') === (type === 'ok')) scalars.add(part.value);
    } else if (type === 'ok') {
      if (!updates.has(f) || (computing.has(f) && typeof value !== 'object')) scalars.add(value);
    } else if (f === 'cas' && isPair(value)) {
      // The expected value of a cas must equal an earlier input, just as a returned value must, so it counts as
      // returned. The same holds for the owner in a release.
      this.#returned.add(value[0]);
      scalars.add(value[1]);
    } else if (releases.has(f)) this.#returned.add(value);
    else if (!readers.has(f)) {
      this.#computes ||= computing.has(f) && (f === 'acquire' || typeof value !== 'string');
      scalars.add(value);
    }
  }

  summary(): { readonly typeMismatch?: TypeMismatch } {
    const unwritten = [...this.#returned.all].flatMap(([name, value]) => (this.#written.all.has(name) ? [] : [value]));
    if (unwritten.length === 0) return {};
    const byText = new Map([...this.#written.all.values()].map((value) => [String(value), value]));
    for (const returned of unwritten) {
      const written = byText.get(String(returned));
      if (written !== undefined) return { typeMismatch: { returned, written } };
    }
    const text = unwritten.find((one) => this.#computes && typeof one === 'string' && /^-?\d+$/.test(one));
    return text === undefined ? {} : { typeMismatch: { returned: text } };
  }
}
