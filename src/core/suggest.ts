import { distance } from 'fastest-levenshtein';
import { UsageError } from './errors.ts';

/**
 * Returns the error for an unknown name: `Unknown system "rfat". Did you mean raft? Known: craq, raft.` The nearest
 * known name is suggested only if at most half of the given name would have to change.
 */
export function unknownName(kind: string, name: string, known: readonly string[]): UsageError {
  const sorted = known.toSorted();
  const nearest = sorted.toSorted((one, other) => distance(name, one) - distance(name, other))[0];
  const near = nearest !== undefined && distance(name, nearest) <= Math.ceil(name.length / 2);
  const hint = near ? ` Did you mean ${nearest}?` : '';
  return new UsageError(`Unknown ${kind} "${name}".${hint} Known: ${sorted.join(', ')}.`);
}
