/** The recovery bounds of a system that fails over through an embedded Raft, and then transfers state in chunks. */
import { type Duration, milliseconds, nanoseconds } from '../../src/core/time.ts';
import { type Claim, slowRoundTrip } from '../../src/protocol/claim.ts';

interface FailoverSettings {
  readonly heartbeat: Duration;
  readonly failureTimeout: Duration;
  readonly maxSessions: number;
  readonly snapshotChunk: number;
}

/** The number of failure timeouts that the recovery bound allows for split votes in Raft and for interrupted failovers. */
const maxTimeouts = 40;

/** The number of keys and uncommitted entries that the recovery bound allows for in a snapshot. */
const maxSnapshotKeys = 1000;

/** The minimum spread of Raft's election timeouts at which split votes are rare. */
const minTimeoutSpread = milliseconds(4);

/**
 * Returns the recovery bounds. A failover takes up to two state transfers, at one round trip per chunk. No bound is
 * claimed if Raft's shortest election timeout (half of the failure timeout) is too short. It must outlast both a late
 * heartbeat, and a vote followed by a heartbeat.
 */
export function failoverBounds(
  settings: FailoverSettings,
  roundTrip: Duration = slowRoundTrip,
): Pick<Claim, 'recoversWithin' | 'agreesWithin'> {
  const { heartbeat, failureTimeout, maxSessions, snapshotChunk } = settings;
  if (failureTimeout / 2 < Math.max(heartbeat + roundTrip / 2, 1.5 * roundTrip, minTimeoutSpread)) return {};
  const within = (keys: number): Duration =>
    nanoseconds(maxTimeouts * failureTimeout + 2 * Math.ceil((keys + maxSessions) / snapshotChunk) * roundTrip);
  return { recoversWithin: within(maxSnapshotKeys), agreesWithin: (keys) => within(maxSnapshotKeys + keys) };
}
