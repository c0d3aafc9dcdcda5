import { UsageError } from '../../src/core/errors.ts';
import type { NodeId } from '../../src/core/ids.ts';
import { type Duration, inMilliseconds, nanoseconds } from '../../src/core/time.ts';
import { type Claim, slowRoundTrip } from '../../src/protocol/claim.ts';
import type { AnyConsistencyModel } from '../../src/protocol/guarantees.ts';
import type { SystemOptions } from '../../src/protocol/protocol.ts';
import type { Violation } from '../../src/protocol/system.ts';
import { type DeclaredSystem, listBugs, listOptions } from '../shared/declarations.ts';
import { RetryingClient, exponentialBackoff } from '../shared/retrying-client.ts';
import { describeLockTimes } from './lock-times.ts';
import type { ThreePhaseTypes } from './messages.ts';
import { operations, threePhaseProtocol } from './protocol.ts';
import { type Settings, bugs, options, parseSettings } from './settings.ts';

/**
 * Bounds the time to recover and to agree. A dead coordinator is replaced after `suspectAfter` at the latest. No bound
 * is claimed if votes may time out on a slow message exchange.
 */
function bounds(settings: Settings, roundTrip: Duration): Pick<Claim, 'recoversWithin' | 'agreesWithin'> {
  const { heartbeat, suspectAfter, timeout, resend } = settings;
  if (timeout < roundTrip) return {};
  const within = nanoseconds(suspectAfter + 5 * Math.max(heartbeat, timeout, resend));
  return { recoversWithin: within, agreesWithin: () => within };
}

/**
 * Returns the claims. Progress is claimed only if all nodes are healthy: survivors release their locks after a crash,
 * but a new write needs every node's vote.
 */
function claims(given: SystemOptions, _nodes: readonly NodeId[], roundTrip = slowRoundTrip): readonly Claim[] {
  const settings = parseSettings(given);
  const { heartbeat, suspectAfter } = settings;
  if (suspectAfter < 4 * heartbeat)
    throw new UsageError(
      `suspectAfter (${inMilliseconds(suspectAfter)} ms) must be at least four times heartbeat (${inMilliseconds(heartbeat)} ms), or a few lost heartbeats cause a false suspicion. Raise suspectAfter or lower heartbeat.`,
    );
  const claim = (model: AnyConsistencyModel, covered: readonly string[]): Claim => ({
    model,
    operations: covered,
    assumes: { noFalseSuspicion: true },
    ...bounds(settings, roundTrip),
    live: (healthy, nodes) => (healthy.length === nodes.length ? covered : []),
  });
  return [claim('linearizable', ['read', 'write', 'cas', 'insert']), claim('strict-serializable', ['read', 'txn'])];
}

function likelyCause({ faults }: Violation, { bug }: SystemOptions): string | undefined {
  if (bug !== null || !faults.some((fault) => ['partition', 'pause', 'packets'].includes(fault))) return undefined;
  return 'Three-phase commit cannot tell an unreachable node from a dead one. If PRECOMMIT has reached only some nodes, they presume the others dead and commit, while the others presume them dead and abort. It tolerates only crashes: use --nemesis kill.';
}

export const threePhaseCommit: DeclaredSystem<ThreePhaseTypes> = {
  kind: 'protocol',
  name: 'three-phase-commit',
  title: 'Three-phase commit',
  summary:
    'Three-phase commit: survivors decide without the coordinator, but a false suspicion can split the decision.',
  protocol: threePhaseProtocol,
  leadership: 'leaderless',
  interruptsBroadcasts: true,
  client: (context) => new RetryingClient(context, { backoff: exponentialBackoff }),
  claims,
  likelyCause,
  figures: describeLockTimes,
  options: listOptions(options),
  bugs: listBugs(bugs),
  operations,
};
