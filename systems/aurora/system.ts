import { UsageError } from '../../src/core/errors.ts';
import { type DeclaredSystem, listBugs, listOptions } from '../shared/declarations.ts';
import { failoverBounds } from '../shared/failover-bounds.ts';
import { sessionClient, withRetryOption } from '../shared/session-client.ts';
import { minSessions } from '../shared/sessions.ts';
import type { AuroraTypes } from './messages.ts';
import { drawState } from './picture.ts';
import { AuroraMachine } from './protocol.ts';
import { bugs, operations, options, parseSettings } from './settings.ts';

const nodeCount = 6;

export const aurora: DeclaredSystem<AuroraTypes> = withRetryOption<DeclaredSystem<AuroraTypes>>({
  kind: 'protocol',
  name: 'aurora',
  vocabulary: { leader: 'writer', follower: 'replica', term: 'epoch' },
  summary: "Aurora's six copies in three zones, with reads on any node: sequential, and available after a zone fails.",
  nodeCount,
  zones: (nodes) => [nodes.slice(0, 2), nodes.slice(2, 4), nodes.slice(4)],
  protocol: {
    name: 'aurora',
    start: (now, context, records, effects) => new AuroraMachine(now, context, records, effects),
  },
  client: sessionClient,
  claims: (given, nodes, roundTrip) => {
    if (nodes.length !== nodeCount)
      throw new UsageError(
        `aurora needs six nodes, two in each of three zones, but the cluster has ${nodes.length}. For other sizes, use --system primary-backup --set copies=majority.`,
      );
    const settings = parseSettings(given);
    const available = settings.maxSessions < minSessions ? ['read'] : operations;
    return [
      {
        model: 'sequential',
        operations,
        assumes: {},
        ...failoverBounds(settings, roundTrip),
        live: (healthy) => (healthy.length >= 4 ? available : []),
      },
    ];
  },
  likelyCause: ({ model, functions }, { bug }) =>
    bug === null && model === 'linearizable' && functions.includes('read')
      ? 'A replica serves reads as of the last durable point that it has heard of, which lags behind the writer. A client never reads an older state than it has seen, but it can miss the writes of other clients. Use --claim sequential.'
      : undefined,
  options: listOptions(options),
  bugs: listBugs(bugs),
  operations,
  drawState,
});
