import type { Duration } from '../../src/core/time.ts';
import type { Claim } from '../../src/protocol/claim.ts';
import { type DeclaredSystem, listBugs, listOptions } from '../shared/declarations.ts';
import { failoverBounds } from '../shared/failover-bounds.ts';
import { sessionClient, withRetryOption } from '../shared/session-client.ts';
import { minSessions } from '../shared/sessions.ts';
import type { PrimaryBackupTypes } from './messages.ts';
import { PrimaryBackupMachine } from './protocol.ts';
import { type Settings, bugs, majorityOf, options, parseSettings } from './settings.ts';

/** Returns the claim that primary-backup replication makes with these settings. */
function claimOf(settings: Settings, roundTrip?: Duration): Claim {
  const { copies, failover, operations, maxSessions } = settings;
  const { recoversWithin, agreesWithin } = failoverBounds(settings, roundTrip);
  const live: Claim['live'] = (healthy, nodes) => {
    if (healthy.length < (failover === 'timeout' ? nodes.length : majorityOf(nodes.length))) return [];
    return maxSessions < minSessions ? ['read'] : operations;
  };
  return {
    model: copies === 'one' ? 'eventual' : 'linearizable',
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
    start: (now, context, records, effects) => new PrimaryBackupMachine(now, context, records, effects),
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
