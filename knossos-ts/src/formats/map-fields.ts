/** Collects the fields of a Jepsen map from the bytes of a line, in any order and in either EDN or JSON. */
import type { Value } from '../history/operation.ts';
import type { ByteLine } from './byte-line.ts';
import type { JepsenMap } from './jepsen-events.ts';
import { word, type Word } from './word.ts';

const names = ['process', 'type', 'f', 'value', 'index', 'time', 'key', 'error', 'node', 'result'] as const;
export const Field = { process: 0, type: 1, f: 2, index: 4, time: 5 } as const;
/** Bit mask of the required fields, which are the first four in `names`. */
const required = 0b1111;

export class MapFields {
  readonly #words: readonly Word[];
  /** The field order of the previous line, which is tried first. */
  readonly #order: number[] = [];
  readonly #values: (Value | undefined)[] = names.map(() => undefined);
  #seen = 0;

  /** `written` returns the text that introduces a field in this notation. */
  constructor(written: (name: string) => string) {
    this.#words = names.map((name) => word(written(name)));
  }

  /**
   * Consumes the name of the field at the 0-based `position` in its map, and returns its index in `names`. Returns -1
   * if the name is unknown or repeated.
   */
  takeName(line: ByteLine, position: number): number {
    if (position === 0) this.#seen = 0;
    let field = this.#order[position] ?? 0;
    if (!line.take(this.#words[field] as Word)) field = this.#find(line, position);
    if (field < 0 || (this.#seen & (1 << field)) !== 0) return -1;
    this.#seen |= 1 << field;
    return field;
  }

  #find(line: ByteLine, position: number): number {
    const field = this.#words.findIndex((name) => line.take(name));
    if (field >= 0) this.#order[position] = field;
    return field;
  }

  set(field: number, value: Value): void {
    this.#values[field] = value;
  }

  /**
   * Returns the map, or undefined if a required field is missing. All maps have the same shape, which keeps property
   * access fast. The caller sets `line`.
   */
  map(): JepsenMap | undefined {
    if ((this.#seen & required) !== required) return undefined;
    const values = this.#values;
    return {
      line: 0,
      process: values[0],
      type: values[1],
      f: values[2],
      value: values[3],
      index: this.#optional(4),
      time: this.#optional(5),
      key: this.#optional(6),
      error: this.#optional(7),
      node: this.#optional(8),
      result: this.#optional(9),
    };
  }

  #optional(field: number): Value | undefined {
    return (this.#seen & (1 << field)) === 0 ? undefined : this.#values[field];
  }
}
