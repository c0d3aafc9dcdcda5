/** Finds the parts in which two values of a facet differ, so that a report need not quote the whole values. */
import { ignoreErrors } from '../../core/errors.ts';
import type { Json } from '../../core/json.ts';
import type { DifferingPart, MarkedText } from '../../core/store-commands.ts';

/** A differing list element of up to this length is quoted in full, so that a table row still shows its key. */
const maxWholeElement = 60;
/** A differing string of up to this length is highlighted in full. In a longer one, only the differing words are. */
const maxWholeString = 24;
/** The number of characters that a message quotes before and after the first difference between two values. */
const quoted = { before: 60, after: 120 };
/**
 * The limits of a highlighted diff: the length of an unchanged piece, that of a highlighted one, and the number of
 * pieces.
 */
const limits = { equal: 80, marked: 240, pieces: 25 };

type Fields = { readonly [name: string]: Json };
type Pair<T> = readonly [T, T];

const isList = (value: Json | undefined): value is readonly Json[] => Array.isArray(value);
const isFields = (value: Json | undefined): value is Fields =>
  typeof value === 'object' && value !== null && !isList(value);

const toText = (value: Json | undefined): string | undefined => JSON.stringify(value);

const fieldOf = (fields: Fields, name: string): Json | undefined =>
  Object.hasOwn(fields, name) ? fields[name] : undefined;

/** Parses JSON. If redacting a secret has made the text invalid, it is returned as a string. */
const parse = (text: string | undefined): Json | undefined =>
  text === undefined ? undefined : (ignoreErrors(() => [JSON.parse(text) as Json]) ?? [text])[0];

/** Shortens two texts to the surroundings of the first character in which they differ. */
export function excerpt(one: string | undefined, other: string | undefined): Pair<string | null> {
  let at = 0;
  while (one?.[at] !== undefined && one[at] === other?.[at]) at++;
  const start = Math.max(0, at - quoted.before);
  const end = at + quoted.after;
  const cut = (text: string | undefined): string | null =>
    text === undefined ? null : `${start > 0 ? '...' : ''}${text.slice(start, end)}${text.length > end ? '...' : ''}`;
  return [cut(one), cut(other)];
}

/** Computes the multiset difference `elements` minus `others`, and returns the indexes of the remaining elements. */
function listUnpaired(elements: readonly string[], others: readonly string[]): readonly number[] {
  const left = new Map<string, number>();
  for (const text of others) left.set(text, (left.get(text) ?? 0) + 1);
  return elements.flatMap((text, index) => {
    const count = left.get(text) ?? 0;
    left.set(text, count - 1);
    return count > 0 ? [] : index;
  });
}

const toTexts = (list: readonly Json[]): readonly string[] => list.map((element) => JSON.stringify(element));

/** Returns the smallest part in which two different JSON texts differ, or undefined if they differ as a whole. */
export function findPart(one: string | undefined, other: string | undefined): DifferingPart | undefined {
  const part = narrow(parse(one), parse(other), '');
  return part.kind === 'value' && part.path === '' ? undefined : part;
}

function narrow(one: Json | undefined, other: Json | undefined, path: string): DifferingPart {
  if (isList(one) && isList(other)) return narrowLists(one, other, path);
  if (isFields(one) && isFields(other))
    for (const name of Object.keys({ ...one, ...other }))
      if (toText(fieldOf(one, name)) !== toText(fieldOf(other, name)))
        return narrow(fieldOf(one, name), fieldOf(other, name), `${path}.${name}`);
  return { kind: 'value', path, values: excerpt(toText(one), toText(other)) };
}

function narrowLists(one: readonly Json[], other: readonly Json[], path: string): DifferingPart {
  const texts = [toTexts(one), toTexts(other)] as const;
  const at = (one.length < other.length ? texts[1] : texts[0]).findIndex((_, i) => texts[0][i] !== texts[1][i]);
  const place = `${path}[${at}]`;
  const values = excerpt(texts[0][at], texts[1][at]);
  const unpaired = [listUnpaired(texts[0], texts[1]), listUnpaired(texts[1], texts[0])] as const;
  if (unpaired.every(({ length }) => length === 0)) return { kind: 'order', path: place, values };
  if (unpaired.every(([first]) => first === at)) {
    const isShort = isList(one[at]) && (texts[0][at] ?? '').length <= maxWholeElement;
    return isShort ? { kind: 'value', path: place, values } : narrow(one[at], other[at], place);
  }
  for (const side of [0, 1] as const) {
    const known = new Set(texts[side === 0 ? 1 : 0]);
    const own = texts[side].filter((text) => !known.has(text));
    if (own.length > 0)
      return { kind: 'elements', path, side, first: excerpt(own[0], undefined)[0] ?? '', count: own.length };
  }
  // The lists differ only in how often they have some elements.
  return { kind: 'value', path: place, values };
}

/** Collects the pieces of a `MarkedText`. */
class Pieces {
  readonly #texts = [''];

  add(text: string, isMarked: boolean = false): void {
    if (text === '') return;
    if ((this.#texts.length % 2 === 0) === isMarked) this.#texts.push(`${this.#texts.pop()}${text}`);
    else this.#texts.push(text);
  }

  get shortened(): MarkedText {
    const kept = this.#texts.slice(0, limits.pieces).map((text, index) => {
      const limit = index % 2 === 0 ? limits.equal : limits.marked;
      return text.length <= limit ? text : `${text.slice(0, limit / 2 - 2)} … ${text.slice(2 - limit / 2)}`;
    });
    return this.#texts.length > limits.pieces ? [...kept, '…'] : kept;
  }
}

/** Returns both JSON texts with their differences marked, and with long equal stretches shortened. */
export function markDifferences(one: string | undefined, other: string | undefined): Pair<MarkedText | null> {
  const values = [parse(one), parse(other)] as const;
  return [markSide(values[0], values[1]), markSide(values[1], values[0])];
}

function markSide(own: Json | undefined, opposite: Json | undefined): MarkedText | null {
  if (own === undefined) return null;
  const pieces = new Pieces();
  mark(own, opposite, pieces);
  return pieces.shortened;
}

function mark(own: Json, opposite: Json | undefined, pieces: Pieces): void {
  const text = JSON.stringify(own);
  if (text === toText(opposite)) pieces.add(text);
  else if (isList(own) && isList(opposite)) markList(own, opposite, pieces);
  else if (isFields(own) && isFields(opposite)) {
    pieces.add('{');
    for (const [index, [name, value]] of Object.entries(own).entries()) {
      pieces.add(index === 0 ? '' : ',');
      pieces.add(`${JSON.stringify(name)}:`, !Object.hasOwn(opposite, name));
      mark(value, fieldOf(opposite, name), pieces);
    }
    pieces.add('}');
  } else if (typeof own === 'string' && typeof opposite === 'string' && own.length > maxWholeString)
    markWords(text, JSON.stringify(opposite), pieces);
  else pieces.add(text, true);
}

/** Marks the elements that the other list lacks. If both have the same elements, it marks those that have moved. */
function markList(own: readonly Json[], opposite: readonly Json[], pieces: Pieces): void {
  const texts = toTexts(own);
  const others = toTexts(opposite);
  const unpaired = new Set(listUnpaired(texts, others));
  const unpairedOthers = new Set(listUnpaired(others, texts));
  const isReordered = unpaired.size + unpairedOthers.size === 0;
  pieces.add('[');
  for (const [index, text] of texts.entries()) {
    pieces.add(index === 0 ? '' : ',');
    if (unpaired.has(index) && unpairedOthers.has(index)) mark(own[index] as Json, opposite[index], pieces);
    else pieces.add(text, isReordered ? text !== others[index] : unpaired.has(index));
  }
  pieces.add(']');
}

function markWords(own: string, opposite: string, pieces: Pieces): void {
  const words = own.split(/\b/);
  const others = opposite.split(/\b/);
  const shared = Math.min(words.length, others.length);
  let start = 0;
  while (start < shared && words[start] === others[start]) start++;
  let tail = 0;
  while (start + tail < shared && words.at(-1 - tail) === others.at(-1 - tail)) tail++;
  pieces.add(words.slice(0, start).join(''));
  pieces.add(words.slice(start, words.length - tail).join(''), true);
  pieces.add(words.slice(words.length - tail).join(''));
}
