/**
 * The state of one consumer. Programs rely on the order in which Maelstrom's client sends its requests, so a consumer
 * follows the same rules:
 *
 * - It takes a new set of keys by listing their committed offsets, but ignores the result. A new key starts at offset
 *   0, and a key that it keeps stays at its position.
 * - It polls all its keys at once, each from one past the highest offset that it has received.
 * - After a poll with messages, its next request commits the highest offset that the poll returned for each key.
 */
import { noKey } from '../../../src/core/ids.ts';
import type { Call } from '../../../src/protocol/client.ts';
import type { Outcome } from '../../../src/protocol/outcomes.ts';
import type { Messages } from '../../log/logs.ts';

export interface Consumer {
  /** The offset at which the next poll of each assigned key starts. */
  readonly positions: ReadonlyMap<string, number>;
  /** The commit that must be the next call. */
  readonly commit: Call | null;
}

export const newConsumer: Consumer = { positions: new Map(), commit: null };

/**
 * Builds a `list_committed_offsets` call. Its input maps each key to null, so that all multi-key calls have the same
 * kind of input: an object indexed by key.
 */
export const listCall = (keys: readonly string[]): Call => ({
  f: 'list_committed_offsets',
  key: noKey,
  value: Object.fromEntries(keys.map((key) => [key, null])),
});

export const pollCall = ({ positions }: Consumer): Call => ({
  f: 'poll',
  key: noKey,
  value: Object.fromEntries(positions),
});

/** Returns the highest offset of each key that has messages. */
export const highestOffsets = (messages: Messages): readonly (readonly [key: string, offset: number])[] =>
  Object.entries(messages)
    .filter(([, pairs]) => pairs.length > 0)
    .map(([key, pairs]) => [key, pairs.reduce((max, [offset]) => Math.max(max, offset), -Infinity)]);

/**
 * Returns the consumer's state after a call has completed. An indeterminate call resets the state, because a new
 * process takes over.
 */
export function advanceConsumer(consumer: Consumer, { f, value }: Call, outcome: Outcome): Consumer {
  const { positions } = consumer;
  if (outcome.type === 'info') return newConsumer;
  if (f === 'commit_offsets') return { positions, commit: null };
  if (outcome.type === 'fail' || f === 'send') return consumer;
  if (f === 'list_committed_offsets')
    return {
      positions: new Map(Object.keys(value as object).map((key) => [key, positions.get(key) ?? 0])),
      commit: null,
    };
  const highest = highestOffsets(outcome.value as Messages);
  if (highest.length === 0) return consumer;
  const advanced = new Map(positions);
  for (const [key, offset] of highest) advanced.set(key, Math.max(positions.get(key) ?? 0, offset + 1));
  return { positions: advanced, commit: { f: 'commit_offsets', key: noKey, value: Object.fromEntries(highest) } };
}
