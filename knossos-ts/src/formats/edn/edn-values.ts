/**
 * Converts Clojure data to values and back. Distinct data stay distinct, so that a checker never confuses two values:
 * data without a JSON equivalent maps to a string or record that nothing else maps to. There are three exceptions,
 * which no store distinguishes: a list becomes a vector, a set becomes a sorted list, and `1.0` becomes `1`.
 *
 * | EDN              | value                                                       |
 * | ---------------- | ----------------------------------------------------------- |
 * | `:a/b`           | `":a/b"`, and the string `":a/b"` is `{"#text": ":a/b"}`    |
 * | `foo`, `\a`      | `{"#symbol": "foo"}`, `{"#char": "a"}`                      |
 * | `1/2`, `##Inf`   | `{"#ratio": "1/2"}`, `{"##": "Inf"}`                        |
 * | `#inst "2026"`   | `{"#inst": "2026"}`                                         |
 * | `{:a 1, "b" 2}`  | `{"a": 1, "\"b\"": 2}`                                      |
 * | `{1 2, [3] 4}`   | `{"1": 2, "[3]": 4}`                                        |
 */
import type { Value } from '../../history/operation.ts';
import { isList, valueKey } from '../../history/value.ts';
import { escapes, namedCharacters, EdnMap, EdnSet, Keyword, Literal, Tagged, type Edn, readEdn } from './edn-text.ts';
import { isTooDeep, readJson, writeJson } from '../text/json-text.ts';
import { unlessMalformed } from '../../history/history-error.ts';

export type Fields = { readonly [name: string]: Value };

const oneKeyword = /^:[^\s,()[\]{}";]+$/;
const plainName = /^[A-Za-z*!_?<>=.+-][\w*!?<>=.+/-]*$/;
const tag = /^[A-Za-z][\w*!?<>=.+/-]*$/;

/** Tag for values that EDN cannot express. The tagged form is a string of JSON. */
const jsonTag = 'knossos/json';

export function ednToValue(edn: Edn): Value {
  if (typeof edn === 'string') return oneKeyword.test(edn) ? { '#text': edn } : edn;
  if (typeof edn !== 'object' || edn === null) return edn;
  if (edn instanceof Keyword) return `:${edn.name}`;
  if (edn instanceof Literal) return edn.kind === 'float' ? Number(edn.text) : { [`#${edn.kind}`]: edn.text };
  if (edn instanceof EdnSet) return edn.items.map(ednToValue).toSorted(compareCanonically);
  if (edn instanceof Tagged) return untagged(edn);
  if (edn instanceof EdnMap)
    return Object.fromEntries(edn.entries.map(([key, value]) => [toFieldName(key), ednToValue(value)]));
  return edn.map(ednToValue);
}

function untagged({ tag: name, form }: Tagged): Value {
  const value = ednToValue(form);
  if (name !== jsonTag || typeof value !== 'string') return { [`#${name}`]: value };
  return (readJson(value)?.value ?? null) as Value;
}

/** Compares numbers by size and everything else by text; numbers come first. */
function compareCanonically(one: Value, other: Value): number {
  const a = valueKey(one);
  const b = valueKey(other);
  if (typeof a === 'number' && typeof b === 'number') return a - b;
  if (typeof a !== typeof b) return typeof a === 'number' ? -1 : 1;
  return a < b ? -1 : Number(a > b);
}

/** Converts the key of a map to the name of a field. */
function toFieldName(key: Edn): string {
  if (key instanceof Keyword) return key.name;
  if (typeof key !== 'string') return writeEdn(ednToValue(key));
  return isAmbiguous(key) ? JSON.stringify(key) : key;
}

/**
 * Recovers a map's key from a field name. A key that is a list, a map or a tagged element becomes a field name in JSON
 * or EDN syntax, such as `[1 2]`, which this function parses. Any other name is returned unchanged.
 */
export function parseFieldName(name: string): Value {
  if (!/^[[({#]/.test(name)) return name;
  const value = readJson(name)?.value as Value | undefined;
  if (value === undefined) return ednToValue(parseSingleForm(name) ?? name);
  return isTooDeep(value) ? name : value;
}

/**
 * Whether a string key in a map would get the same field name as a key of another type, such as a keyword or a number.
 */
const isAmbiguous = (key: string): boolean =>
  plainName.test(key) || /^["\]})]/.test(key) || parseSingleForm(key) !== undefined;

/** Parses the text if it is a single form other than a symbol. */
function parseSingleForm(text: string): Edn | undefined {
  if (!/^[\d+\-[({#\\:"^;,\s]|^(nil|true|false)$/.test(text)) return undefined;
  const forms = unlessMalformed(() => readEdn(text)) ?? [];
  return forms.length === 1 && !(forms[0] instanceof Literal && forms[0].kind === 'symbol') ? forms[0] : undefined;
}

export function writeEdn(value: Value): string {
  if (value === null || value === undefined) return 'nil';
  if (typeof value === 'string') return oneKeyword.test(value) ? value : JSON.stringify(value);
  if (typeof value === 'number' || typeof value === 'bigint') return writeJson(value);
  if (typeof value !== 'object') return String(value);
  if (isList(value)) return `[${value.map(writeEdn).join(' ')}]`;
  return writeRecord(value);
}

function writeRecord(record: Fields): string {
  const names = Object.keys(record);
  if (names.every((name) => plainName.test(name))) return writeFields(record, names);
  const written = (names.length === 1 ? writeSpecial(record, names[0] ?? '') : undefined) ?? writeFields(record, names);
  return isSame(written, record) ? written : `#${jsonTag} ${JSON.stringify(writeJson(record))}`;
}

function isSame(written: string, record: Fields): boolean {
  const forms = unlessMalformed(() => readEdn(written)) ?? [];
  return forms.length === 1 && valueKey(ednToValue(forms[0] ?? null)) === valueKey(record);
}

const writeFields = (record: Fields, names: readonly string[]): string =>
  `{${names.map((name) => `${writeName(name)} ${writeEdn(record[name] ?? null)}`).join(', ')}}`;

function writeName(name: string): string {
  if (plainName.test(name)) return `:${name}`;
  return parseSingleForm(name) === undefined ? JSON.stringify(name) : name;
}

/**
 * If a single-field record stands for a special EDN form, such as a symbol or a tagged element, returns that form as
 * text. Otherwise returns undefined.
 */
function writeSpecial(record: Fields, name: string): string | undefined {
  const value = record[name] ?? null;
  if (name === '##' && typeof value === 'string') return `##${value}`;
  if (!name.startsWith('#') || !tag.test(name.slice(1))) return undefined;
  if (typeof value === 'string') {
    if (name === '#text') return JSON.stringify(value);
    if (name === '#char') return writeCharacter(value);
    if (name === '#symbol' || name === '#ratio') return value;
    if (name === '#decimal') return `${value}M`;
  }
  return `${name} ${writeEdn(value)}`;
}

function writeCharacter(char: string): string {
  const named = Object.entries(namedCharacters).find(([, meant]) => meant === char)?.[0];
  if (named !== undefined) return `\\${named}`;
  const code = char.charCodeAt(0);
  return code < 0x21 || char in escapes ? `\\u${code.toString(16).padStart(4, '0')}` : `\\${char}`;
}
