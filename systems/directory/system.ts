import { pluralize } from '../../src/core/format.ts';
import type { NodeId } from '../../src/core/ids.ts';
import { nanoseconds } from '../../src/core/time.ts';
import { type Claim, slowRoundTrip } from '../../src/protocol/claim.ts';
import type { ClientContext, ClientMachine } from '../../src/protocol/client.ts';
import type { SystemOptions } from '../../src/protocol/protocol.ts';
import type { Violation } from '../../src/protocol/system.ts';
import { type DeclaredSystem, listBugs, listOptions } from '../shared/declarations.ts';
import { RetryingClient } from '../shared/retrying-client.ts';
import { IterativeClient } from './iterative-client.ts';
import type { DirectoryTypes } from './messages.ts';
import { directoryOf, slotCount } from './placement.ts';
import { directoryProtocol, operations } from './protocol.ts';
import { type Settings, bugs, options, parseSettings } from './settings.ts';

/** The average number of transmissions that a phase of a move may need on a lossy network, with a margin. */
const transmissionsPerPhase = 4;

/** Whether a single node orders the operations on a key: the directory, or the only replica. */
const ordersOperations = ({ query, copies }: Settings): boolean => query === 'recursive' || copies === 1;

function deriveClaims(given: SystemOptions, nodes: readonly NodeId[], roundTrip = slowRoundTrip): readonly Claim[] {
  const settings = parseSettings(given);
  if (!ordersOperations(settings)) return [];
  const { moveBatch, resend, timeout } = settings;
  // The number of phases that recovery may take. It first finishes the interrupted move, and may then have to move
  // every slot again. Each batch of slots takes three phases.
  const phases = 3 * (1 + Math.ceil(slotCount / moveBatch));
  const within = nanoseconds(timeout + phases * (transmissionsPerPhase * resend + roundTrip));
  // A read may wait for a write round before its own round starts.
  const canFinish = timeout >= 2 * roundTrip;
  return [
    {
      model: 'linearizable',
      operations,
      assumes: {},
      ...(canFinish ? { recoversWithin: within, agreesWithin: () => within } : {}),
      operationTime: nanoseconds(resend + 2 * roundTrip),
      live: (healthy) => (healthy.length === nodes.length ? operations : []),
    },
  ];
}

function likelyCause({ garbageRead }: Violation, given: SystemOptions): string | undefined {
  if (given.bug !== null || garbageRead !== undefined || ordersOperations(parseSettings(given))) return undefined;
  return 'With query=iterative, no node orders the operations on a key. Reads can see a write on one replica before it reaches another, and two writes can reach the replicas in opposite orders.';
}

function createClient(context: ClientContext): ClientMachine {
  if (parseSettings(context.options).query === 'iterative') return new IterativeClient(context);
  return new RetryingClient({ ...context, home: directoryOf(context.nodes) }, { staysAtHome: true });
}

export const directory: DeclaredSystem<DirectoryTypes> = {
  kind: 'protocol',
  name: 'directory',
  vocabulary: { leader: 'directory' },
  summary: 'Shards placed by consistent hashing behind one directory node: linearizable, but without failover.',
  protocol: directoryProtocol,
  hasFixedLeader: true,
  client: createClient,
  claims: deriveClaims,
  likelyCause,
  figures: ({ membershipChanges = 0, movedSlots = 0 }) => {
    if (membershipChanges === 0) return [];
    const mean = movedSlots / membershipChanges;
    return [
      `On average, a membership change moved ${mean.toFixed(1)} of the ${slotCount} slots (${Math.round((100 * mean) / slotCount)}%) to another first replica, over ${pluralize(membershipChanges, 'change')}.`,
    ];
  },
  options: listOptions(options),
  combinations: [{ query: 'iterative', copies: 1 }],
  bugs: listBugs(bugs),
  operations,
  membership: {
    change: ({ type, node }) => ({ type: `${type}_member`, node }),
    members: ({ members }) => (Array.isArray(members) ? (members as readonly NodeId[]) : []),
  },
};
