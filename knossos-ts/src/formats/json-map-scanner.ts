/**
 * Fast path for JSON with one Jepsen map per line and fields in any order, which works directly on the bytes. Any other
 * line, including a malformed one, falls back to the general reader.
 */
import type { Value } from '../history/operation.ts';
import type { JepsenMap } from './jepsen-events.ts';
import { maxListDepth, JsonValueLine } from './json-value-line.ts';
import { Field, MapFields } from './map-fields.ts';
import type { LineScanner } from './scanned-lines.ts';

const [space, comma, openRecord] = [32, 44, 123] as const;

export class JsonMapScanner extends JsonValueLine implements LineScanner<JepsenMap> {
  readonly #fields = new MapFields((name) => `"${name}":`);

  scan(from: number): JepsenMap | undefined {
    this.at = from;
    if (!this.takeByte(openRecord)) return undefined;
    let position = 0;
    do {
      this.takeByte(space);
      const field = this.#fields.takeName(this, position++);
      if (field < 0) return undefined;
      this.takeByte(space);
      const value = field === Field.time ? this.#time() : this.takeValue(maxListDepth);
      if (value === undefined) return undefined;
      this.#fields.set(field, value);
    } while (this.takeByte(comma));
    return this.takeEnd() ? this.#fields.map() : undefined;
  }

  /** Scans integer times only. Fractional times fall back to the general reader, which keeps all their digits. */
  #time(): Value | undefined {
    const from = this.at;
    const number = this.takeNumber();
    if (number >= 0) return number;
    const end = this.at;
    this.at = from;
    const long = this.takeValue(0);
    return this.at === end ? long : undefined;
  }
}
