/**
 * The services that a node provides to its coordinators, participants and reader. This file also implements TrueTime
 * (paper, 3).
 */
import type { NodeId } from '../../src/core/ids.ts';
import type { Now } from '../../src/core/time.ts';
import type { Effects } from '../../src/protocol/protocol.ts';
import type { Command, ShardId, ShardRequest, SpannerTypes, Timestamp } from './messages.ts';
import type { Settings } from './settings.ts';

export interface SpannerNode {
  readonly settings: Settings;
  /** The clocks and the effects of the current step. */
  readonly now: Now;
  readonly effects: Effects<SpannerTypes>;
  readonly counters: Record<'readOnly' | 'readWrite' | 'crossShard' | 'waits' | 'waitedMs' | 'cappedWaits', number>;
  /** Sends a message. A message to this node is delivered later in the same step. */
  send(to: NodeId, message: SpannerTypes['message']): void;
  /** Sends a request to the leader of its shard, or drops it if no leader is known. */
  sendToLeader(request: ShardRequest): void;
  /** Appends a command to the log of a shard that this node leads. */
  propose(shard: ShardId, command: Command): void;
}

/** The paper's TT.now(): an interval that contains the true time as long as the clock error is at most epsilon. */
export const trueTime = ({
  now,
  settings,
}: SpannerNode): { readonly earliest: Timestamp; readonly latest: Timestamp } => ({
  earliest: now.wall - settings.epsilon,
  latest: now.wall + settings.epsilon,
});
