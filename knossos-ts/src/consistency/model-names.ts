/** The names that Jepsen (jepsen.io/consistency), Elle (`elle.consistency-model`) and Adya use for models. */

const aliases = {
  'PL-1': 'read-uncommitted',
  'PL-2': 'read-committed',
  'PL-2.99': 'repeatable-read',
  'PL-SI': 'snapshot-isolation',
  'PL-3': 'serializable',
  'PL-SS': 'strict-serializable',
  'strong-session-PL-1': 'strong-session-read-uncommitted',
  'strong-session-PL-2': 'strong-session-read-committed',
  'strong-PL-1': 'strong-read-uncommitted',
  'strong-PL-2': 'strong-read-committed',
  'conflict-serializable': 'serializable',
  'session-serializable': 'strong-session-serializable',
  'strong-serializable': 'strict-serializable',
  PRAM: 'pram',
} as const;

/** Another name for a consistency model or an isolation level. */
export type ModelAlias = keyof typeof aliases | 'repeatable-read' | 'strong-session-serializable';

const plainAliases: ReadonlyMap<string, string> = new Map(
  Object.entries(aliases).map(([alias, name]) => [alias.toLowerCase(), name]),
);

/**
 * Returns our name for a model. Also accepts keywords and nouns, such as `:PL-3` and `Strong Serializability`. The
 * result may be the name of no model.
 */
export function standardModelName(name: string): string {
  const plain = name
    .trim()
    .toLowerCase()
    .replaceAll(/[\s_]+/g, '-')
    .replaceAll(/^:|-consistency$/g, '')
    .replace(/izability$/, 'izable');
  return plainAliases.get(plain) ?? plain;
}

/**
 * Returns the name of the model that is checked for `name`. Adya's repeatable read differs from serializability only in
 * predicate reads, which histories do not have.
 */
export function checkedModelName(name: string): string {
  const standard = standardModelName(name);
  return standard === 'repeatable-read' ? 'serializable' : standard;
}

export const repeatableReadNote: string =
  "repeatable-read has Adya's meaning (PL-2.99), which equals serializable in a history without predicate reads. Vendors' levels of that name are weaker: for PostgreSQL's, check snapshot-isolation; for MySQL's, read-committed.";

/** Elle's models that have no checker, with the nearest weaker and stronger levels that have one. */
const unsupported: readonly (readonly [names: string, weaker: string | undefined, stronger: string])[] = [
  ['monotonic-atomic-view', 'read-committed', 'read-atomic'],
  [
    'cursor-stability pl-cs monotonic-view pl-2l monotonic-snapshot-read pl-msr',
    'read-committed',
    'snapshot-isolation',
  ],
  ['consistent-view pl-2+ forward-consistent-view pl-fcv', 'read-committed', 'snapshot-isolation'],
  ['causal-cerone parallel-snapshot-isolation prefix rola', 'read-atomic', 'snapshot-isolation'],
  ['update-serializable pl-3u', 'read-committed', 'serializable'],
  ['view-serializable 1sr', undefined, 'serializable'],
];

/** Returns a message that names the nearest levels if `name` is a model of Jepsen or Elle that has no checker. */
export function describeUnsupportedModel(name: string): string | undefined {
  const [, weaker, stronger] = unsupported.find(([names]) => names.split(' ').includes(standardModelName(name))) ?? [];
  if (stronger === undefined) return undefined;
  const nearest = weaker === undefined ? 'level is' : `levels are ${weaker} (weaker) and`;
  return `The model ${name} cannot be checked. The nearest ${nearest} ${stronger} (stronger).`;
}
