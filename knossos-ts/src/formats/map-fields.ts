/** Collects the fields of one of Jepsen's maps from the bytes of a line, in any order and any notation. */
import type { Value } from '../history/operation.ts';
import type { ByteLine } from './byte-line.ts';
import type { JepsenMap } from './jepsen-events.ts';
import { word, type Word } from './word.ts';

const names = ['process', 'type', 'f', 'value', 'index', 'time', 'key', 'error', 'node', 'result'] as const;
export const Field = { process: 0, type: 1, f: 2, index: 4, time: 5 } as const;
/** The first four, as bits. */
const required = 0b1111;

export class MapFields {
  readonly #words: readonly Word[];
  /** The field at each place of the line before. */
  readonly #order: number[] = [];
  readonly #values: (Value | undefined)[] = names.map(() => undefined);
  #seen = 0;

  /** `written`: the text that begins a field. */
  constructor(written: (name: string) => string) {
    this.#words = names.map((name) => word(written(name)));
  }

  /**
   * Steps over the name of the field at this place of its map, from 0, and returns its number. Returns -1 if it is
   * unknown or repeated.
   */
  takeName(line: ByteLine, place: number): number {
    if (place === 0) this.#seen = 0;
    let field = this.#order[place] ?? 0;
    if (!line.take(this.#words[field] as Word)) field = this.#find(line, place);
    if (field < 0 || (this.#seen & (1 << field)) !== 0) return -1;
    this.#seen |= 1 << field;
    return field;
  }

  #find(line: ByteLine, place: number): number {
    const field = this.#words.findIndex((name) => line.take(name));
    if (field >= 0) this.#order[place] = field;
    return field;
  }

  set(field: number, value: Value): void {
    this.#values[field] = value;
  }

  /** Undefined if a field is missing. All maps have the same shape, which makes reading them fast. The caller sets `line`. */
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
