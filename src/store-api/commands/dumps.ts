/** Brings the result of a `dump` hook into a canonical form, and compares two dumps. */
import { createHash } from 'node:crypto';
import type { RaceData } from '../../core/race.ts';
import { redact, redactCut, redactValue } from '../../core/secrets.ts';
import type { Difference, Digests, FacetRow } from '../../core/store-commands.ts';
import { excerpt, findPart, markDifferences } from './value-differences.ts';

/** A dump in which each facet is its canonical JSON. */
export type CanonicalDump = Digests;

/** The limits of a dump. Every quiet point records a digest of each facet, and every poll transfers the whole dump. */
const maxObjects = 10_000;
const maxDumpLength = 16 * 2 ** 20;
/** A longer string is replaced by its start, its length and its hash. */
const maxStringLength = 200;
const maxDigestLength = 24;
/** The maximum number of differing facets that a report shows for one object. */
const maxRows = 12;

/** Thrown for a result that the user must fix in the definition. The message is a clause that follows `dump`. */
export class InvalidDump extends Error {}

export class TooManyObjects extends InvalidDump {}

/** The name of the facet that holds an object's remaining TTL in seconds. It keeps changing, so it is never compared. */
const lifetime = 'expiresIn';

const hash = (text: string): string => createHash('sha1').update(text).digest('base64url').slice(0, 10);

const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' &&
  value !== null &&
  [Object.prototype, null].includes(Object.getPrototypeOf(value) as null);

const sortedEntries = (record: Readonly<Record<string, unknown>>): [string, unknown][] =>
  Object.entries(record)
    .filter(([, value]) => value !== undefined)
    .toSorted(([one], [other]) => (one < other ? -1 : 1));

const maxDepth = 100;

function toCanonical(value: unknown, place: string, depth = 0): string {
  if (depth > maxDepth) throw new InvalidDump(`must return JSON, but ${place} is circular or nested too deeply`);
  if (typeof value === 'string' && value.length > maxStringLength)
    return JSON.stringify(`${redactCut(value.slice(0, 16))}... (${value.length} characters, hash ${hash(value)})`);
  if (value === null || typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value))
    return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map((item) => toCanonical(item ?? null, place, depth + 1)).join()}]`;
  if (isRecord(value)) {
    const fields = sortedEntries(value).map(
      ([name, item]) => `${JSON.stringify(name)}:${toCanonical(item, place, depth + 1)}`,
    );
    return `{${fields.join()}}`;
  }
  throw new InvalidDump(`must return JSON, but ${place} contains ${describeValue(value)}`);
}

const describeValue = (value: unknown): string =>
  typeof value === 'number' || value === undefined || value === null
    ? String(value)
    : `a value of the type ${value.constructor.name}`;

/** Drops the facets in `mayDiffer`. @throws InvalidDump */
export function canonicalize(dump: unknown, mayDiffer: object): CanonicalDump {
  const shape = 'must return { object: { facet: value } }';
  if (!isRecord(dump)) throw new InvalidDump(`${shape}, but returned ${describeValue(dump)}`);
  const objects = sortedEntries(dump);
  if (objects.length > maxObjects)
    throw new TooManyObjects(`returned ${objects.length} objects, and the limit is ${maxObjects}`);
  let length = 0;
  return Object.fromEntries(
    objects.map(([name, facets]) => {
      if (facets === null) return [name, null];
      if (!isRecord(facets)) throw new InvalidDump(`${shape}, but the object ${name} is ${describeValue(facets)}`);
      if (!['number', 'undefined'].includes(typeof facets[lifetime]))
        throw new InvalidDump(
          `must give ${lifetime} as a number of seconds or leave it out, but ${name} has ${describeValue(facets[lifetime])}`,
        );
      const isCompared = (facet: string): boolean =>
        !Object.hasOwn(mayDiffer, facet) && !Object.hasOwn(mayDiffer, `${String(facets['type'])}.${facet}`);
      const texts = sortedEntries(facets)
        .filter(([facet]) => isCompared(facet))
        .map(([facet, value]) => [facet, toCanonical(value, `the facet ${facet} of ${name}`)] as const);
      for (const [, text] of texts) length += text.length;
      if (length > maxDumpLength)
        throw new InvalidDump('returned more than 16 MiB. Return a hash in the place of large contents');
      return [name, Object.fromEntries(texts)];
    }),
  );
}

const mapValues = <In, Out>(record: Readonly<Record<string, In>>, change: (value: In) => Out): Record<string, Out> =>
  Object.fromEntries(Object.entries(record).map(([name, value]) => [name, change(value)]));

/** Replaces each object whose TTL is at most `within` seconds by null, which excludes it from comparisons. */
export const withoutExpiring = (dump: CanonicalDump, within: number): CanonicalDump =>
  mapValues(dump, (facets) => (Number(facets?.[lifetime]) <= within ? null : facets));

const withoutLifetime = (facets: Readonly<Record<string, string>>): typeof facets =>
  Object.fromEntries(Object.entries(facets).filter(([facet]) => facet !== lifetime));

/** Removes the objects that may expire at any time (the nulls), and the remaining TTL of all other objects. */
export const withoutLifetimes = (dump: CanonicalDump): RaceData =>
  Object.fromEntries(
    Object.entries(dump).flatMap(([name, facets]) => (facets === null ? [] : [[name, withoutLifetime(facets)]])),
  );

/** Returns the canonical JSON of any value that a driver may return, without secrets. */
export function toCanonicalReply(reply: unknown): string {
  const text = JSON.stringify(reply ?? null, (_, value: unknown) =>
    typeof value === 'bigint' ? String(value) : value,
  );
  return toCanonical(redactValue(JSON.parse(text), redact), 'the reply');
}

const toDigest = (text: string): string => (text.length > maxDigestLength ? `#${hash(text)}` : text);

export const toDigests = (dump: CanonicalDump): Digests =>
  mapValues(dump, (facets) => facets && mapValues(withoutLifetime(facets), toDigest));

/** Returns the first facet in which each object differs, for at most `limit` objects. */
export function compareDumps(one: CanonicalDump, other: CanonicalDump, limit: number): Difference[] {
  const differences: Difference[] = [];
  const first = new Map(Object.entries(one));
  const second = new Map(Object.entries(other));
  for (const object of new Set([...first.keys(), ...second.keys()])) {
    const difference = compareObjects(first.get(object), second.get(object));
    if (difference !== undefined && differences.push({ object, ...difference }) === limit) break;
  }
  return differences;
}

type Facets = CanonicalDump[string] | undefined;

function compareObjects(one: Facets, other: Facets): Omit<Difference, 'object'> | undefined {
  if (one === null || other === null) return undefined;
  const typeText = (one ?? other)?.['type'];
  const type = typeText === undefined ? {} : { type: String(JSON.parse(typeText)) };
  if (one === undefined || other === undefined)
    return { ...type, values: excerpt(formatObject(one), formatObject(other)), rows: listRows(one, other) };
  const facet = ['type', ...Object.keys(one), ...Object.keys(other)].find(
    (name) => name !== lifetime && one[name] !== other[name],
  );
  if (facet === undefined) return undefined;
  const part = findPart(one[facet], other[facet]);
  const values = excerpt(one[facet], other[facet]);
  return { ...type, facet, values, ...(part && { part }), rows: listRows(one, other) };
}

function formatObject(facets: Readonly<Record<string, string>> | undefined): string | undefined {
  const fields = Object.entries(withoutLifetime(facets ?? {})).map(
    ([facet, text]) => `${JSON.stringify(facet)}:${text}`,
  );
  return facets && `{${fields.join()}}`;
}

function listRows(one: Facets, other: Facets): readonly FacetRow[] {
  const differing = Object.keys(withoutLifetime({ ...one, ...other })).filter((name) => one?.[name] !== other?.[name]);
  // If one dump lacks the object, the report's heading already shows its type, so the row `type` is redundant.
  const isTypeKnown = (one === undefined || other === undefined) && differing.length > 1;
  return differing
    .filter((facet) => facet !== 'type' || !isTypeKnown)
    .slice(0, maxRows)
    .map((facet) => ({ facet, values: markDifferences(one?.[facet], other?.[facet]) }));
}
