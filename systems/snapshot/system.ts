import { formatCount, pluralize } from '../../src/core/format.ts';
import { type Duration, nanoseconds } from '../../src/core/time.ts';
import { type Claim, slowRoundTrip } from '../../src/protocol/claim.ts';
import { type DeclaredSystem, listBugs, listOptions } from '../shared/declarations.ts';
import { RetryingClient } from '../shared/retrying-client.ts';
import type { SnapshotTypes } from './messages.ts';
import { operations, snapshotProtocol } from './protocol.ts';
import { type Settings, bugs, options, parseSettings } from './settings.ts';
import { drawState } from './picture.ts';

function deriveClaims({ markers, resend, timeout }: Settings, roundTrip: Duration): readonly Claim[] {
  if (markers === 'off') return [];
  // On a lossy network, most snapshots wait for a retransmission.
  const canFinish = timeout >= resend + roundTrip;
  return [
    {
      model: 'linearizable',
      operations,
      assumes: {},
      // Recovery may have to finish an interrupted snapshot and then take a new one. Each takes three hops, and each
      // hop may need several transmissions.
      ...(canFinish ? { recoversWithin: nanoseconds(30 * resend + 3 * roundTrip) } : {}),
      operationTime: nanoseconds(2 * resend + roundTrip),
      live: (healthy, nodes) => (healthy.length === nodes.length ? operations : []),
    },
  ];
}

export const snapshot: DeclaredSystem<SnapshotTypes> = {
  kind: 'protocol',
  name: 'snapshot',
  title: 'Chandy-Lamport',
  summary: 'Chandy-Lamport snapshots of tokens in transit: linearizable counters, but a count needs every node.',
  protocol: snapshotProtocol,
  drawState,
  leadership: 'leaderless',
  client: (context) => new RetryingClient(context, { isReadOnly: ({ f }) => f === 'count' }),
  claims: (given, _nodes, roundTrip = slowRoundTrip) => deriveClaims(parseSettings(given), roundTrip),
  likelyCause: (_violation, given) =>
    given.bug === null && parseSettings(given).markers === 'off'
      ? 'With markers=off, each node reports its balance at a different time. A count misses the tokens in transit, and counts tokens twice if they move from a node that has reported to one that has not.'
      : undefined,
  figures: ({ transfers = 0, snapshots = 0, snapshotsWithTransit = 0 }) =>
    snapshots === 0
      ? []
      : [
          `The nodes made ${pluralize(transfers, 'transfer')}, and ${formatCount(snapshotsWithTransit)} of ${pluralize(snapshots, 'snapshot')} recorded tokens in a channel.`,
        ],
  options: listOptions(options),
  bugs: listBugs(bugs),
  operations,
};
