import type { NodeId } from '../../src/core/ids.ts';
import { type Duration, milliseconds, nanoseconds } from '../../src/core/time.ts';
import { type Claim, slowRoundTrip } from '../../src/protocol/claim.ts';
import type { AnyConsistencyModel } from '../../src/protocol/guarantees.ts';
import { type DeclaredSystem, listBugs, listOptions } from '../shared/declarations.ts';
import { sessionClient, withRetryOption } from '../shared/session-client.ts';
import { minSessions } from '../shared/sessions.ts';
import type { RaftDialect } from './messages.ts';
import { raftProtocol } from './protocol.ts';
import { bugs, options, parseSettings, type Settings } from './settings.ts';
import { drawState } from './picture.ts';

const single = ['read', 'write', 'cas', 'delete'];
const transactional = ['read', 'txn'];

/** The minimum spread of election timeouts at which split votes are rare. */
const minTimeoutSpread = milliseconds(4);

/** The number of consecutive split votes that the recovery bound allows for. */
const maxElections = 30;

const liveOperations =
  ({ maxSessions }: Settings, operations: readonly string[]): Claim['live'] =>
  (healthy, nodes) => {
    if (2 * healthy.length <= nodes.length) return [];
    return maxSessions < minSessions ? ['read'] : operations;
  };

/**
 * Returns the recovery bounds. Raft requires a broadcast to be much faster than the election timeout (paper, 5.6). If a
 * slow heartbeat can trigger an election, or all nodes time out together, elections can repeat indefinitely and no
 * bound is claimed.
 */
export function recoveryBounds(settings: Settings, exchange: Duration): Pick<Claim, 'recoversWithin' | 'agreesWithin'> {
  const { heartbeat, electionMin, electionMax, maxSessions, snapshotChunk } = settings;
  if (electionMin - heartbeat < exchange || electionMax - electionMin < minTimeoutSpread) return {};
  // The number of round trips for a follower to catch up. It may need the rest of an old snapshot and then a new one,
  // at one round trip per chunk.
  const catchUp = (keys: number): number => 2 * Math.ceil((keys + maxSessions) / snapshotChunk) * exchange;
  const within = (keys: number): Duration =>
    nanoseconds(Math.ceil(Math.max(maxElections * electionMax, catchUp(keys))));
  return { recoversWithin: within(0), agreesWithin: within };
}

export const raft: DeclaredSystem<RaftDialect> = withRetryOption({
  kind: 'protocol',
  name: 'raft',
  summary: 'Raft: linearizable, and available while a majority is connected.',
  protocol: raftProtocol,
  drawState,
  client: sessionClient,
  claims: (given, _nodes, exchange = slowRoundTrip) => {
    // Parsing here reports inconsistent timeouts before any node starts.
    const settings = parseSettings(given);
    const { reads, maxDrift } = settings;
    const recovery = recoveryBounds(settings, exchange);
    const claim = (model: AnyConsistencyModel, operations: readonly string[]): Claim => ({
      model,
      operations,
      assumes: reads === 'lease' ? { maxDrift } : {},
      ...recovery,
      live: liveOperations(settings, operations),
    });
    // Transactions are ordered by the log. Single-key reads bypass it, and may be stale with reads=local.
    return reads === 'local'
      ? [claim('sequential', single), claim('session-serializable', transactional)]
      : [claim('linearizable', single), claim('strict-serializable', transactional)];
  },
  options: listOptions(options),
  bugs: listBugs(bugs),
  operations: [...single, 'txn'],
  transactions: ['list-append', 'key-value'],
  membership: {
    change: ({ type, node }) => ({ type: type === 'add' ? 'add_server' : 'remove_server', node }),
    transfer: (to) => ({ type: 'transfer', to }),
    members: ({ members }) => (Array.isArray(members) ? (members as readonly NodeId[]) : []),
    fewest: 1,
  },
});
