/**
 * Types for EDN data that has no JavaScript equivalent. Nil, booleans, numbers, strings and lists are plain JavaScript
 * values.
 */

/** `:name`, without the colon. */
export class Keyword {
  readonly name: string;

  constructor(name: string) {
    this.name = name;
  }
}

export class EdnMap {
  readonly entries: readonly (readonly [Edn, Edn])[];
  /** The line on which the map starts. */
  readonly line: number;

  constructor(entries: readonly (readonly [Edn, Edn])[], line: number) {
    this.entries = entries;
    this.line = line;
  }

  /** Returns the value stored under the keyword `:name`, or undefined if there is none. */
  get(name: string): Edn | undefined {
    return this.entries.find(([key]) => key instanceof Keyword && key.name === name)?.[1];
  }
}

export class EdnSet {
  readonly items: readonly Edn[];

  constructor(items: readonly Edn[]) {
    this.items = items;
  }
}

/** `#tag form`. */
export class Tagged {
  readonly tag: string;
  readonly form: Edn;

  constructor(tag: string, form: Edn) {
    this.tag = tag;
    this.form = form;
  }
}

export type LiteralKind = 'symbol' | 'char' | 'ratio' | 'decimal' | 'float' | '#';

/**
 * A value that is identified by its text: a symbol, a character, a ratio, a decimal or floating-point number with more
 * digits than a JavaScript number holds, `##Inf` and the like.
 */
export class Literal {
  readonly kind: LiteralKind;
  /** The character itself. For all other kinds the text as written, without `M` and `##`. */
  readonly text: string;

  constructor(kind: LiteralKind, text: string) {
    this.kind = kind;
    this.text = text;
  }
}

/**
 * A parsed EDN form. Integers beyond Number.MAX_SAFE_INTEGER are bigints. Numbers with a point or an exponent are
 * floats.
 */
export type Edn =
  | null
  | boolean
  | number
  | bigint
  | string
  | Keyword
  | EdnMap
  | EdnSet
  | Tagged
  | Literal
  | readonly Edn[];
