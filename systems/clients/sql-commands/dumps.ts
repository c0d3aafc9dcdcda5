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
 * Returns a table's rows for the dump, or only their number and checksum if there are many. `select` reads the table. The
 * optional query `checksum` computes the number and a sum of row hashes in the engine, which avoids transferring the
 * rows. A correct engine may refuse to read a table, for example if a generated column overflows.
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
 * Dumps system catalogs, each as one object. Each query returns rows of facet and value. If the engine rejects a query,
 * its object is marked as unreadable, and the report of a passing run says so.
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

/** Narrows a query that returns rows of object, facet and value to one object, and optionally to one of its facets. */
export function filterFacets(query: string, object: string, facet: string | undefined): string {
  const conditions = [`o = ${quoteString(object)}`, ...(facet === undefined ? [] : [`f = ${quoteString(facet)}`])];
  return `WITH facets (o, f, v) AS (${query})\n  SELECT f, v FROM facets WHERE ${conditions.join(' AND ')}`;
}

export const quoteString = (text: string): string => `'${text.replaceAll("'", "''")}'`;

/** Quotes a name, unless it is a letter and a number, as the generator's names are. Any other may be a keyword. */
export const quoteName = (name: string, quote: string = '"'): string =>
  /^[a-z]\d+$/.test(name) ? name : `${quote}${name.replaceAll(quote, quote + quote)}${quote}`;
