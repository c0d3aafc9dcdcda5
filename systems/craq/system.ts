import type { NodeId } from '../../src/core/ids.ts';
import { type Duration, nanoseconds } from '../../src/core/time.ts';
import { type Claim, slowRoundTrip } from '../../src/protocol/claim.ts';
import { type DeclaredSystem, listBugs, listOptions } from '../shared/declarations.ts';
import { sessionClient, withRetryOption } from '../shared/session-client.ts';
import { minSessions } from '../shared/sessions.ts';
import type { CraqDialect } from './messages.ts';
import { craqProtocol, readFigures } from './protocol.ts';
import { bugs, options, parseSettings, type Settings } from './settings.ts';
import { drawState } from './picture.ts';

const operations = ['read', 'write', 'cas'];

/** The number of consecutive split votes in the configuration service that the recovery bound allows for. */
const maxElections = 30;

/** The number of consecutive chain repairs that the bound allows for. Each takes a failure timeout and a lease. */
const maxRepairs = 20;

/**
 * Returns the operations that must succeed with a given set of healthy nodes. A majority is enough, because it can
 * reconfigure the chain and includes a node with all committed entries (configuration.ts).
 */
const liveOperations =
  ({ maxSessions }: Settings): Claim['live'] =>
  (healthy: readonly NodeId[], nodes: readonly NodeId[]) => {
    if (2 * healthy.length <= nodes.length) return [];
    return maxSessions < minSessions ? ['read'] : operations;
  };

/** Returns the recovery bound. None is claimed if a slow round trip can outlast the lease or the failure timeout. */
function recoversWithin(
  { lease, leaseExpiryWait, heartbeat, maxSilentBeats, electionMax }: Settings,
  exchange: Duration,
): Pick<Claim, 'recoversWithin'> {
  if (lease - heartbeat < exchange || maxSilentBeats * heartbeat < heartbeat + exchange) return {};
  return {
    recoversWithin: nanoseconds(
      maxElections * electionMax + maxRepairs * (maxSilentBeats * heartbeat + leaseExpiryWait),
    ),
  };
}

/**
 * Returns the convergence bound. It exceeds the recovery bound, because a returning node must catch up before it
 * rejoins the chain.
 */
const convergenceBound = ({ recoversWithin: within }: Pick<Claim, 'recoversWithin'>): Pick<Claim, 'agreesWithin'> =>
  within === undefined ? {} : { agreesWithin: () => (2 * within) as Duration };

export const craq: DeclaredSystem<CraqDialect> = withRetryOption({
  kind: 'protocol',
  name: 'craq',
  vocabulary: { leader: 'head', term: 'epoch' },
  summary: 'Chain replication in which any node can serve reads: linearizable while clock drift is bounded.',
  protocol: craqProtocol,
  drawState,
  client: sessionClient,
  claims: (given, _nodes, exchange = slowRoundTrip) => {
    const settings = parseSettings(given);
    const { reads, maxDrift } = settings;
    const recovery = recoversWithin(settings, exchange);
    const guarantees = {
      operations,
      assumes: { maxDrift },
      ...recovery,
      ...convergenceBound(recovery),
      live: liveOperations(settings),
    };
    return [{ model: reads === 'eventual' ? 'eventual' : 'linearizable', ...guarantees }];
  },
  options: listOptions(options),
  bugs: listBugs(bugs),
  operations,
  roles: ['head', 'middle', 'tail'],
  figures: readFigures,
  membership: {
    change: ({ type, node }) => ({ type: type === 'add' ? 'add_node' : 'remove_node', node }),
    members: ({ members }) => (Array.isArray(members) ? (members as readonly NodeId[]) : []),
  },
});
