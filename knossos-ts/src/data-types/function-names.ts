/** The functions of each data type, and the aliases that clients use for them. */

/** Maps each function to its aliases. The aliases are in lower case and have no separators. */
export type Vocabulary = { readonly [f: string]: readonly string[] };

const register = { read: ['get', 'load'], write: ['put', 'set', 'store'], delete: ['remove', 'del'] };
const cas = ['compareandset', 'compareandswap'];
const insert = ['putifabsent'];
const queue = {
  enqueue: ['offer', 'push', 'put', 'add', 'enq'],
  dequeue: ['poll', 'pop', 'take', 'deq'],
  drain: [],
};
const lock = { acquire: ['lock', 'trylock'], release: ['unlock'] };

export const growOnlySet: Vocabulary = { add: ['broadcast', 'insert'], read: ['get', 'elements', 'finalread'] };

export type DataTypeName =
  | 'register'
  | 'cas-register'
  | 'put-if-absent'
  | 'key-value'
  | 'set'
  | 'fifo-queue'
  | 'unordered-queue'
  | 'counter'
  | 'mutex'
  | 'owned-lock'
  | 'append-string'
  | 'list-append';

export const vocabularies: { readonly [name in DataTypeName]: Vocabulary } = {
  register,
  'cas-register': { ...register, cas },
  'put-if-absent': { ...register, insert },
  'key-value': { ...register, cas, insert, txn: [] },
  set: { ...growOnlySet, remove: ['delete'], contains: [] },
  'fifo-queue': queue,
  'unordered-queue': queue,
  counter: { add: ['increment', 'incr', 'inc'], read: ['get', 'count', 'finalread'] },
  mutex: lock,
  'owned-lock': lock,
  'append-string': { get: ['read'], put: ['write', 'set'], append: [] },
  'list-append': { read: ['get'], append: [], txn: [] },
};

const plainName = (f: string): string => f.toLowerCase().replaceAll(/[-_ ]/g, '');

/** Returns the canonical name of `f` in the vocabulary, if any. Case, dashes, underscores and spaces are ignored. */
export function canonicalName(f: string, vocabulary: Vocabulary): string | undefined {
  if (Object.hasOwn(vocabulary, f)) return f;
  const plain = plainName(f);
  return Object.entries(vocabulary).find(([name, others]) => name === plain || others.includes(plain))?.[0];
}

/** Returns a function that replaces the `f` of an event or operation with its canonical name, if it has one. */
export function renamer(vocabulary: Vocabulary): <T extends { readonly f: string }>(named: T) => T {
  const canonical = Object.keys(vocabulary);
  const names = new Map<string, string>();
  return (named) => {
    // Try the canonical names first. Most names are already canonical, and a few comparisons are faster than a map
    // lookup.
    for (let at = 0; at < canonical.length; at++) if (canonical[at] === named.f) return named;
    let f = names.get(named.f);
    if (f === undefined) names.set(named.f, (f = canonicalName(named.f, vocabulary) ?? named.f));
    return f === named.f ? named : { ...named, f };
  };
}

export type Functions = Pick<ReadonlySet<string>, 'has'>;

/** Returns the set of these functions and all their aliases in any data type, minus the names in `except`. */
export function withAliases(functions: readonly string[], except: readonly string[] = []): Functions {
  const others = Object.values(vocabularies).flatMap((vocabulary) => functions.flatMap((f) => vocabulary[f] ?? []));
  const names = new Set([...functions, ...others].filter((name) => !except.includes(name)));
  const known = new Map<string, boolean>();
  return {
    has(f) {
      let has = known.get(f);
      if (has === undefined && known.size < maxCached) known.set(f, (has = names.has(plainName(f))));
      return has ?? names.has(plainName(f));
    },
  };
}

/** Maximum number of cached lookups. */
const maxCached = 1_000;

/**
 * Returns a hint such as `; rename it to read in the history`, or an empty string if `f` is not an alias of any of
 * `functions`. `functions` is a phrase such as `read, write and cas`.
 */
export function renameHint(f: string, functions: string): string {
  const known = new Set(functions.split(/\W+/));
  const name = Object.values(vocabularies)
    .map((vocabulary) => canonicalName(f, vocabulary))
    .find((one) => one !== undefined && known.has(one));
  return name === undefined ? '' : `; rename it to ${name} in the history`;
}
