/**
 * Lists the simpler forms of a command, for shrinking. They are found in the text, so a user's statements shrink as the
 * generator's do. A form need not be valid: the engine then rejects it, the failure goes away, and it is not kept.
 */
import { type SqlCommand, listParts } from './command.ts';
import type { Lexicon } from './dialect.ts';
import { readToken } from './lexer.ts';

/** A part of a statement, from `start` up to `end`. */
interface Span {
  readonly start: number;
  readonly end: number;
}

/** A token, or a whole pair of parentheses, which then has the `items` between its commas. */
interface Term extends Span {
  readonly text: string;
  readonly items?: readonly Item[];
}

type Item = readonly Term[];

/** The words that start an optional clause, which lasts until the next one or until one of the `mainWords`. */
const clauseStart =
  /^(?:WHERE|RETURNING|ON (?:CONFLICT|DUPLICATE|DELETE|UPDATE)|OR|AND|NOT NULL|UNIQUE|PRIMARY|DEFAULT|CHECK|COLLATE|REFERENCES|GENERATED|DEFERRABLE|USING|INCLUDE|WITHOUT|STRICT|PARTITION BY|AUTO_?INCREMENT|DESC|CASCADE|LIMIT)\b/i;
const mainWords = /^(?:INTO|INDEX|TABLE|VIEW|GROUP|END|;)$/i;

/** Each form costs a run, so only the first ones of a long statement are listed. */
const maxForms = 60;
const maxStatementLength = 100_000;
const maxDepth = 30;

/** Reads the items up to the parenthesis that closes them. */
function readItems(sql: string, from: number, lexicon: Lexicon, depth: number): { items: Item[]; end: number } {
  const items: Term[][] = [[]];
  let at = from;
  while (at < sql.length) {
    const start = at;
    const { type, text } = readToken(sql, at, lexicon);
    at += text.length;
    if (text === ')' && depth > 0) break;
    if (text === ',') items.push([]);
    else if (text === '(' && depth < maxDepth) {
      const inner = readItems(sql, at, lexicon, depth + 1);
      at = inner.end;
      items.at(-1)?.push({ start, end: at, text, items: inner.items });
    } else if (type !== 'space' && type !== 'comment') items.at(-1)?.push({ start, end: at, text });
  }
  return { items: items.filter(({ length }) => length > 0), end: at };
}

/** Returns a list and all lists inside it, the outer ones first. */
const listLists = (items: readonly Item[]): readonly (readonly Item[])[] => [
  items,
  ...items.flat().flatMap((term) => (term.items === undefined ? [] : listLists(term.items))),
];

/** Returns the span of the items from `from` up to `to`, with one of the commas around them. */
function spanOfItems(items: readonly Item[], from: number, to: number): Span {
  if (from > 0) return { start: items[from - 1]!.at(-1)!.end, end: items[to - 1]!.at(-1)!.end };
  return { start: items[0]![0]!.start, end: items[to]![0]!.start };
}

/** Returns the lists that have one item for each column of an INSERT: its columns, and its rows or its SELECT. */
function findColumnLists(top: readonly Item[]): readonly (readonly Item[])[] {
  const terms = top.flat();
  const [columns, ...groups] = terms.flatMap(({ items }) => (items === undefined ? [] : [items]));
  if (columns === undefined || !/^(?:INSERT|REPLACE)$/i.test(terms[0]?.text ?? '')) return [];
  const selected = findRun(top, /^SELECT$/i, /^FROM$/i);
  return [columns, ...(selected.length > 0 ? [selected] : groups)].filter(({ length }) => length === columns.length);
}

/** Returns the items between a keyword and the next word that matches `until`, such as the rows after VALUES. */
function findRun(top: readonly Item[], keyword: RegExp, until: RegExp): readonly Item[] {
  const terms = top.flat();
  const first = terms.find(({ text }) => keyword.test(text));
  if (first === undefined) return [];
  const end = terms.find(({ start, text }) => start > first.start && until.test(text))?.start ?? Infinity;
  return top
    .map((item) => item.filter(({ start }) => start > first.start && start < end))
    .filter(({ length }) => length);
}

/** Returns the ways to shorten a list: each half of a long one, and each item. */
function listRemovals(lists: readonly (readonly Item[])[]): readonly (readonly Span[])[] {
  const count = lists[0]?.length ?? 0;
  const half = count >> 1;
  const halves = count > 4 ? [[half, count] as const, [0, half] as const] : [];
  const singles = count < 2 || count > 16 ? [] : Array.from({ length: count }, (_, at) => [at, at + 1] as const);
  return [...halves, ...singles.toReversed()].map(([from, to]) => lists.map((items) => spanOfItems(items, from, to)));
}

function listClauses(item: Item): readonly Span[] {
  const startsClause = (at: number): boolean => clauseStart.test(`${item[at]?.text} ${item[at + 1]?.text}`);
  return item.flatMap((term, at) => {
    if (at === 0 || !startsClause(at)) return [];
    // OR REPLACE and its like are two words. A condition goes with the conditions that are joined to it.
    if (/^OR (?:REPLACE|IGNORE|ROLLBACK|ABORT)$/i.test(`${term.text} ${item[at + 1]?.text}`))
      return { start: item[at - 1]!.end, end: item[at + 1]!.end };
    const next = item.findIndex(
      ({ text }, index) => index > at && !/^(?:AND|OR)$/i.test(text) && (startsClause(index) || mainWords.test(text)),
    );
    return { start: item[at - 1]!.end, end: item.at(next < 0 ? -1 : next - 1)!.end };
  });
}

function simplifyStatement(sql: string, lexicon: Lexicon): readonly string[] {
  if (sql.length > maxStatementLength || /^copy\b/i.test(sql)) return [];
  const top = readItems(sql, 0, lexicon, 0).items;
  const lists = listLists(top);
  const columnLists = findColumnLists(top);
  const runs = [
    findRun(top, /^VALUES$/i, /^(?:ON|RETURNING)$/i),
    findRun(top, /^SET$/i, /^(?:FROM|WHERE|RETURNING)$/i),
  ];
  // The other parentheses of a statement that writes are those of functions, which need all their arguments.
  const definitions = /^(?:CREATE|ALTER)\b/i.test(sql) ? lists.slice(1) : [];
  const removals = [
    ...[...runs, ...definitions].flatMap((items) => listRemovals([items])),
    ...listRemovals(columnLists),
    ...lists.flat().flatMap((item) => listClauses(item).map((span) => [span])),
  ];
  const remove = (spans: readonly Span[]): string =>
    spans.reduceRight((text, { start, end }) => text.slice(0, start) + text.slice(end), sql);
  return [...new Set(removals.slice(0, maxForms).map(remove))];
}

export function simplify(command: SqlCommand, lexicon: Lexicon): readonly SqlCommand[] {
  const { begin, statements, isNeutral } = command;
  // Maintenance with fewer words might be another statement, which may change the data.
  if (isNeutral === true && begin === undefined) return [];
  const half = statements.length >> 1;
  const isLong = statements.length > 8;
  const shorter = isLong
    ? [statements.slice(0, half), statements.slice(half), statements.slice(1), statements.slice(0, -1)]
    : [
        ...(half === 0 && begin === undefined ? [] : statements.map((_, at) => statements.toSpliced(at, 1))),
        ...statements.flatMap((sql, at) => simplifyStatement(sql, lexicon).map((form) => statements.with(at, form))),
      ];
  return [...(isLong ? [] : listParts(command)), ...shorter.map((list) => ({ ...command, statements: list }))];
}
