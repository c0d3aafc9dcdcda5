/** The parts of a dump that the dialects share. */
import { createHash } from 'node:crypto';
import { groupBy } from '../../../src/core/group-by.ts';
import type { Json } from '../../../src/core/json.ts';
import { unreadable } from '../../../src/core/store-commands.ts';
import type { Reader } from './dialect.ts';

export type Objects = Record<string, Record<string, Json | undefined>>;

/** Collects rows of an object, a facet and a value. Several values of one facet become a sorted list. */
export function collectFacets(rows: readonly (readonly Json[])[]): Objects {
  const objects = groupBy(rows as readonly (readonly string[])[], ([object = '']) => object);
  return Object.fromEntries(
    [...objects].map(([object, own]) => {
      const facets = [...groupBy(own, ([, facet = '']) => facet)].map(([facet, found]) => {
        const values = found.map(([, , value = '']) => value).toSorted();
        return [facet, values.length === 1 ? values[0] : values];
      });
      return [object, Object.fromEntries(facets)];
    }),
  );
}

/** A larger table is compared by its number of rows and a checksum. */
const maxListedRows = 30;

/**
 * Returns the facet `rows`. `select` reads a table. `checksum` returns its number of rows and a sum of their hashes, which
 * saves their transfer if the engine has its functions. A correct engine may refuse to read a table, for example if a generated column overflows.
 */
export async function readRows(reader: Reader, select: string, checksum?: string): Promise<Json> {
  const rows = await reader.tryRead(checksum === undefined ? select : `${select} LIMIT ${maxListedRows + 1}`);
  if (rows === undefined) return unreadable;
  const texts = rows.map((row) => JSON.stringify(row.length === 1 ? row[0] : row)).toSorted();
  if (texts.length <= maxListedRows) return texts.map((text) => JSON.parse(text) as Json);
  const hash = (): string => createHash('sha1').update(texts.join('\n')).digest('base64url').slice(0, 10);
  const [summary] = checksum === undefined ? [[texts.length, hash()]] : ((await reader.tryRead(checksum)) ?? []);
  if (summary === undefined) return await readRows(reader, select);
  return `${summary[0] as string} rows with the checksum ${summary[1] as string}`;
}

/**
 * Returns an object for each query, whose rows are a facet and a value. If the engine refuses a query, its object is
 * unreadable, which a pass mentions.
 */
export async function readCatalogs({ tryRead }: Reader, queries: Readonly<Record<string, string>>): Promise<Objects> {
  const objects: Objects = {};
  for (const [name, query] of Object.entries(queries)) {
    const rows = await tryRead(query);
    const facets = rows === undefined ? { rows: unreadable } : collectFacets(rows.map((row) => [name, ...row]))[name];
    if (facets !== undefined) objects[name] = { ...facets, type: 'catalog' };
  }
  return objects;
}

/** Returns a query for the rows of `query` that belong to an object, and to one of its facets. `query` is as for `collectFacets`. */
export function filterFacets(query: string, object: string, facet: string | undefined): string {
  const conditions = [`o = ${quoteString(object)}`, ...(facet === undefined ? [] : [`f = ${quoteString(facet)}`])];
  return `WITH facets (o, f, v) AS (${query})\n  SELECT f, v FROM facets WHERE ${conditions.join(' AND ')}`;
}

export const quoteString = (text: string): string => `'${text.replaceAll("'", "''")}'`;

/** Quotes a name, unless it is a letter and a number, as the generator's names are. Any other may be a keyword. */
export const quoteName = (name: string, quote: string = '"'): string =>
  /^[a-z]\d+$/.test(name) ? name : `${quote}${name.replaceAll(quote, quote + quote)}${quote}`;
