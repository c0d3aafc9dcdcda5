import { type Duration, milliseconds, nanoseconds } from '../../src/core/time.ts';
import { type Claim, slowRoundTrip } from '../../src/protocol/system.ts';
import { type DeclaredSystem, listBugs, listOptions } from '../shared/declarations.ts';
import { sessionClient, withRetryOption } from '../shared/session-client.ts';
import { minSessions } from '../shared/sessions.ts';
import type { PrimaryBackupTypes } from './messages.ts';
import { PrimaryBackupMachine } from './protocol.ts';
import { type Settings, bugs, majorityOf, options, parseSettings } from './settings.ts';

/** The number of failure timeouts that the recovery bound allows for split votes in Raft and for failed views. */
const maxTimeouts = 40;

/** The number of keys and uncommitted entries that the recovery bound allows for in a snapshot. */
const maxSnapshotKeys = 1000;

/** The minimum spread of Raft's election timeouts at which split votes are rare. */
const minTimeoutSpread = milliseconds(4);

/**
 * Returns the recovery bounds. A view change takes up to two state transfers, at one round trip per chunk. No bound is
 * claimed if Raft's shortest election timeout (half of the failure timeout) is too short. It must outlast both a late
 * heartbeat, and a vote followed by a heartbeat.
 */
function recoveryBounds(settings: Settings, roundTrip: Duration): Pick<Claim, 'recoversWithin' | 'agreesWithin'> {
  const { heartbeat, failureTimeout, maxSessions, snapshotChunk } = settings;
  if (failureTimeout / 2 < Math.max(heartbeat + roundTrip / 2, 1.5 * roundTrip, minTimeoutSpread)) return {};
  const within = (keys: number): Duration =>
    nanoseconds(maxTimeouts * failureTimeout + 2 * Math.ceil((keys + maxSessions) / snapshotChunk) * roundTrip);
  return { recoversWithin: within(maxSnapshotKeys), agreesWithin: (keys) => within(maxSnapshotKeys + keys) };
}

/** Returns the claim that primary-backup replication makes with these settings. */
export function claimOf(settings: Settings, roundTrip: Duration = slowRoundTrip): Claim {
  const { copies, failover, reads, operations, maxSessions } = settings;
  const { recoversWithin, agreesWithin } = recoveryBounds(settings, roundTrip);
  const live: Claim['live'] = (healthy, nodes) => {
    if (healthy.length < (failover === 'timeout' ? nodes.length : majorityOf(nodes.length))) return [];
    return maxSessions < minSessions ? ['read'] : operations;
  };
  return {
    model: copies === 'one' ? 'eventual' : reads === 'local' ? 'sequential' : 'linearizable',
    operations,
    assumes: failover === 'timeout' ? { noFalseSuspicion: true } : {},
    ...(recoversWithin && agreesWithin && { recoversWithin, agreesWithin }),
    ...(copies === 'one' && agreesWithin && { convergesWithin: agreesWithin }),
    live,
  };
}

export const primaryBackup: DeclaredSystem<PrimaryBackupTypes> = withRetryOption<DeclaredSystem<PrimaryBackupTypes>>({
  kind: 'protocol',
  name: 'primary-backup',
  vocabulary: { leader: 'primary', term: 'view' },
  summary: 'Primary-backup replication with a view service: linearizable, and available while a majority is connected.',
  protocol: {
    name: 'primary-backup',
    start: (now, context, records, effects) =>
      new PrimaryBackupMachine(now, context, records, effects, parseSettings(context.options)),
  },
  client: sessionClient,
  claims: (given, _nodes, roundTrip) => [claimOf(parseSettings(given), roundTrip)],
  likelyCause: ({ faults, failover }, given) => {
    const settings = parseSettings(given);
    if (given.bug !== null) return undefined;
    if (settings.failover === 'timeout' && faults.includes('partition'))
      return 'Split brain. With failover=timeout, a node takes over without a quorum, so each side of a partition can presume the other dead and serve clients from its own primary. When the sides meet again, the log of the higher view replaces the other. Use failover=service.';
    if (settings.copies === 'one' && failover)
      return 'With copies=one, a primary acknowledges a write before any backup has it, and its successor does not fence it. The old primary can therefore serve stale reads, and a failover can lose acknowledged writes.';
    return undefined;
  },
  options: listOptions(options),
  bugs: listBugs(bugs),
  operations: ['read', 'write', 'cas'],
  restrictOperations: (given) => (given.values['copies'] === 'one' ? parseSettings(given).operations : undefined),
});
