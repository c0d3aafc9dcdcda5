import { distance } from 'fastest-levenshtein';
import { UsageError } from './errors.ts';

const sortLetters = (name: string): string => name.split('').toSorted().join('');

/**
 * Returns the error for an unknown name: `Unknown system "rfat". Did you mean raft? Known: craq, raft.` The nearest
 * known name is suggested only if at most half of the given name would have to change. Among equally near names, the
 * one with the most similar letters wins, so that "srot" suggests "sort" and not "drop".
 */
export function unknownName(kind: string, name: string, known: readonly string[]): UsageError {
  const sorted = known.toSorted();
  const letterDistance = (other: string): number => distance(sortLetters(name), sortLetters(other));
  const nearest = sorted.toSorted(
    (one, other) => distance(name, one) - distance(name, other) || letterDistance(one) - letterDistance(other),
  )[0];
  const near = nearest !== undefined && distance(name, nearest) <= Math.ceil(name.length / 2);
  const hint = near ? ` Did you mean ${nearest}?` : '';
  return new UsageError(`Unknown ${kind} "${name}".${hint} Known: ${sorted.join(', ')}.`);
}
