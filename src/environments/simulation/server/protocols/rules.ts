/** The rules by which the parsers tell names from data, and queries from writes. */
import type { Rules } from './protocol.ts';

const uuid = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/gi;

/** Whether a word without digits is probably a random token, because it is long and changes its case often. */
const isToken = (word: string): boolean => word.length >= 16 && word.split(/(?<=[a-z])[A-Z]/).length * 5 > word.length;

const isData = (word: string): boolean => (/[\d@]/.test(word) && !/^v\d$/.test(word)) || isToken(word);

/** Returns a `hideData` function that replaces each part with data by the result of `abbreviate`. */
export const hidingBy =
  (abbreviate: (word: string) => string): Rules['hideData'] =>
  (name, part = /[^/:]+/g) =>
    name.replaceAll(uuid, '*').replaceAll(part, (word) => (isData(word) ? abbreviate(word) : word));

/** Matches a word with a number, such as `order_17` or `line_item_3`, and captures the word with its separator. */
const numbered = /^((?:[A-Za-z][a-z]+(?:[A-Z_][a-z]+)*|[A-Z]+(?:_[A-Z]+)*)_)\d+$/;

const version = /^v\d+(?:p\d+)?(?:(?:alpha|beta)\d*)?$/;

/** Matches a word without digits, or the name of a type with one small number, such as `S3Store`. */
const identifier = /^(?:[A-Za-z_]+|[A-Z][A-Za-z]*\d\d?(?:[A-Z][A-Za-z]+)?)$/;

/** Keeps a dotted name with a version, such as `shop.v1.Orders`, and the word of `order_17`. */
function keepName(word: string): string {
  const parts = word.split('.');
  const others = parts.filter((one) => !version.test(one));
  const hasVersion = others.length > 0 && others.length < parts.length;
  if (hasVersion && others.every((one) => identifier.test(one) && !isToken(one))) return word;
  const prefix = numbered.exec(word)?.[1] ?? '';
  return isToken(prefix) ? '*' : `${prefix}*`;
}

/** The keywords and built-in functions that may precede a parenthesis in a query that changes nothing. */
export const harmlessWords: string =
  'select|from|join|on|using|where|and|or|not|in|any|all|exists|as|by|having|case|when|then|else|union|distinct|over|filter|values|lateral|index|between|like|array|row|cast|convert|coalesce|nullif|if|ifnull|count|sum|min|max|avg|greatest|least|abs|round|lower|upper|length|concat|substring|extract|date_trunc|unnest|row_number|group_concat|now|unix_timestamp|version|database|set_config|last_insert_id|(?:var)?char|numeric|decimal';

/** These families are listed by their members, because a user's own function may be called `to_archive`. */
const harmlessFamilies = [
  '(?:array|string|range|jsonb?(?:_object)?)_agg',
  'to_(?:char|date|number|timestamp|hex|jsonb?|tsvector|tsquery|reg(?:class|type|proc|namespace)|days|seconds|base64)',
  'current_(?:catalog|database|date|role|schemas?|setting|time|timestamp|user)',
  'jsonb?_(?:array|object)(?:agg)?',
  'jsonb?_(?:build_(?:array|object)|array_(?:length|elements(?:_text)?)|object_keys|(?:each|extract_path)(?:_text)?)',
  'jsonb?_(?:(?:to|populate)_record(?:set)?|path_(?:exists|match|query(?:_array|_first)?)|strip_nulls|pretty|typeof)',
  'jsonb?_(?:set|insert|replace|remove|extract|unquote|quote|contains(?:_path)?|exists|keys|length|query|table|type|valid|value)',
];

const harmless = new RegExp(`^(?:${[harmlessWords, ...harmlessFamilies].join('|')})$`, 'i');

export const namingRules: Rules = {
  readsStreams: false,
  hideData: hidingBy(keepName),
  isHarmless: (word, schema = 'pg_catalog') => harmless.test(word) && schema.toLowerCase() === 'pg_catalog',
};
