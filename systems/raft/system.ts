import type { NodeId } from '../../src/core/ids.ts';
import { type Duration, milliseconds, nanoseconds } from '../../src/core/time.ts';
import { slowExchange } from '../../src/protocol/system.ts';
import type { AnyConsistencyModel, Claim, ProtocolSystem } from '../../src/protocol/system.ts';
import { bugs } from './bugs.ts';
import { RaftClient } from './client.ts';
import type { RaftDialect } from './dialect.ts';
import { raftProtocol } from './protocol.ts';
import { options, settingsOf } from './settings.ts';
import type { Settings } from './settings.ts';

const single = ['read', 'write', 'cas'];
const transactional = ['read', 'txn'];

/** Of operations that change something; with fewer sessions, clients may go on robbing each other of theirs for ever. */
const fewestSessions = 24;

/** Two nodes of which one asks this much earlier than the other seldom split the votes. */
const leastSpread = milliseconds(4);

/** An election that is split is repeated; that many in a row are not. */
const elections = 30;

const liveWith =
  ({ maxSessions }: Settings, promised: readonly string[]): Claim['live'] =>
  (healthy, nodes) => {
    if (2 * healthy.length <= nodes.length) return [];
    return maxSessions < fewestSessions ? ['read'] : promised;
  };

/**
 * Raft needs a broadcast to take far less time than an election timeout (paper, 5.6). Where a heartbeat that is merely
 * slow looks like a dead leader, or where all nodes campaign at once, elections may follow each other for long, and
 * nothing is said of when that ends.
 */
function recoveryOf(settings: Settings, exchange: Duration): Pick<Claim, 'recoversWithin' | 'agreesWithin'> {
  const { heartbeat, electionMin, electionMax, maxSessions, snapshotChunk } = settings;
  if (electionMin - heartbeat < exchange || electionMax - electionMin < leastSpread) return {};
  // A follower may need the rest of an old snapshot and then a new one, and each part waits for the one before.
  const catchUp = (keys: number): number => 2 * Math.ceil((keys + maxSessions) / snapshotChunk) * exchange;
  const within = (keys: number): Duration => nanoseconds(Math.ceil(Math.max(elections * electionMax, catchUp(keys))));
  return { recoversWithin: within(0), agreesWithin: within };
}

export const raft: ProtocolSystem<RaftDialect> & { readonly bugs: typeof bugs } = {
  kind: 'protocol',
  name: 'raft',
  summary: 'A replicated log with a leader: linearizable while a majority is well, silent otherwise.',
  protocol: raftProtocol,
  client: (context) => new RaftClient(context),
  claims: (given, _nodes, exchange = slowExchange) => {
    // Says now, not on a node, that timeouts contradict each other.
    const settings = settingsOf(given);
    const { reads, maxDrift } = settings;
    const recovery = recoveryOf(settings, exchange);
    const claim = (model: AnyConsistencyModel, operations: readonly string[]): Claim => ({
      model,
      operations,
      assumes: reads === 'lease' ? { maxDrift } : {},
      ...recovery,
      live: liveWith(settings, operations),
    });
    // Transactions have their place in the log. Reads of single keys are in between, and local ones may be old.
    return reads === 'local'
      ? [claim('sequential', single), claim('session-serializable', transactional)]
      : [claim('linearizable', single), claim('strict-serializable', transactional)];
  },
  options,
  bugs,
  operations: [...single, 'txn'],
  transactions: ['list-append', 'key-value'],
  membership: {
    change: ({ type, node }) => ({ type: type === 'add' ? 'add_server' : 'remove_server', node }),
    transfer: (to) => ({ type: 'transfer', to }),
    members: ({ members }) => (Array.isArray(members) ? (members as readonly NodeId[]) : []),
    fewest: 1,
  },
};
