import { UsageError } from '../../src/core/errors.ts';
import type { PrimaryBackupTypes } from '../primary-backup/messages.ts';
import { PrimaryBackupMachine } from '../primary-backup/protocol.ts';
import { claimOf } from '../primary-backup/system.ts';
import { type DeclaredSystem, listBugs, listOptions } from '../shared/declarations.ts';
import { sessionClient, withRetryOption } from '../shared/session-client.ts';
import { bugs, options, parseAuroraSettings } from './settings.ts';

const nodeCount = 6;

export const aurora: DeclaredSystem<PrimaryBackupTypes> = withRetryOption<DeclaredSystem<PrimaryBackupTypes>>({
  kind: 'protocol',
  name: 'aurora',
  vocabulary: { leader: 'primary', term: 'view' },
  summary: "Aurora's six copies in three zones, with reads on any node: sequential, and available after a zone fails.",
  nodeCount,
  zones: (nodes) => [nodes.slice(0, 2), nodes.slice(2, 4), nodes.slice(4)],
  protocol: {
    name: 'aurora',
    start: (now, context, records, effects) =>
      new PrimaryBackupMachine(now, context, records, effects, parseAuroraSettings(context.options)),
  },
  client: sessionClient,
  claims: (given, nodes, roundTrip) => {
    if (nodes.length !== nodeCount)
      throw new UsageError(
        `aurora needs six nodes, two in each of three zones, but the cluster has ${nodes.length}. For other sizes, use --system primary-backup --set copies=majority.`,
      );
    return [claimOf(parseAuroraSettings(given), roundTrip)];
  },
  likelyCause: ({ model, functions }, { bug }) =>
    bug === null && model === 'linearizable' && functions.includes('read')
      ? 'Any node serves reads from the entries that it has applied, and a backup lags behind the primary. A client never reads an older state than it has seen, but it can miss the writes of other clients.'
      : undefined,
  options: listOptions(options),
  bugs: listBugs(bugs),
  operations: ['read', 'write', 'cas'],
});
