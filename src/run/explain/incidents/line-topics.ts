/** Determines which log lines concern the keys of an incident, without knowing the system that wrote them. */
import { type Operation, type Value, effectsOf } from 'knossos-ts';
import { wordsOf } from '../../facts/log-words.ts';

/** `related` lines name a key of the incident, `unrelated` lines name only other keys, and `general` lines name none. */
export type Topic = 'related' | 'general' | 'unrelated';

export type Classify = (text: string) => Topic;

/** An identifier that a node generated, such as the transaction id `n1.1.3`. */
const identifier = /\b[a-z]+\d+(?:\.\d+)+\b/gi;

/** The number of identifiers that a classifier remembers. */
const maxIdentifiers = 100_000;

/**
 * Returns a function that creates a line classifier for the given keys. If a line names an identifier together with a
 * key, later lines that name that identifier but no key get the same topic. The lines of each node must therefore be
 * classified in order.
 */
export function lineClassifier(operations: readonly Operation[]): (keys: readonly Value[]) => Classify {
  const all = new Set<string>();
  for (const operation of operations)
    for (const key of effectsOf(operation).keys) if (typeof key === 'string') all.add(key);
  return (keys) => {
    const own = new Set(keys.map(String));
    if (own.size === 0) return () => 'general';
    const known = new Map<string, Topic>();
    return (text) => {
      const named = wordsOf(text).filter((word) => all.has(word));
      const ids = text.match(identifier) ?? [];
      if (named.length === 0) {
        const topics = ids.map((id) => known.get(id));
        return topics.includes('related') ? 'related' : topics.includes('unrelated') ? 'unrelated' : 'general';
      }
      const topic = named.some((word) => own.has(word)) ? 'related' : 'unrelated';
      for (const id of ids) if (known.get(id) !== 'related' && known.size < maxIdentifiers) known.set(id, topic);
      return topic;
    };
  };
}
