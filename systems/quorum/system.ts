import type { NodeId } from '../../src/core/ids.ts';
import { type Duration, nanoseconds } from '../../src/core/time.ts';
import { type Claim, slowRoundTrip } from '../../src/protocol/claim.ts';
import { type DeclaredSystem, listBugs, listOptions } from '../shared/declarations.ts';
import { quorumClient } from './client.ts';
import type { QuorumTypes } from './messages.ts';
import { quorumProtocol } from './protocol.ts';
import { bugs, options, quorumsOverlap, parseSettings, type Settings } from './settings.ts';

const operations = ['read', 'write', 'delete'];

/**
 * Returns the operations that must succeed with a given set of healthy nodes. A read needs R replicas, and W replicas
 * for its write-back. A write or delete needs R replicas to obtain its stamp, and W replicas to store it.
 */
const liveOperations =
  ({ r, w, versions, writeBack }: Settings): Claim['live'] =>
  (healthy: readonly NodeId[]) => {
    const needed = { read: writeBack ? Math.max(r, w) : r, write: versions === 'stamp' ? Math.max(r, w) : w };
    return operations.filter((f) => healthy.length >= needed[f === 'read' ? f : 'write']);
  };

/** The number of times a message may have to be sent on a lossy network. */
const maxTransmissions = 4;

/**
 * Bounds the time to converge. First the open rounds must expire, which takes `timeout` plus up to one `resend`
 * interval until the next check. Repair must then cover every key and, with anti-entropy, every peer.
 */
const convergenceBound =
  ({ n, repairInterval, batch, timeout, resend, antiEntropy }: Settings): NonNullable<Claim['convergesWithin']> =>
  (keys) => {
    const rounds = (Math.ceil(keys / batch) + 1) * (antiEntropy ? n : 1);
    return nanoseconds(timeout + resend + maxTransmissions * rounds * repairInterval);
  };

/**
 * Bounds the recovery time. There is no leader election, so a node serves as soon as it is up and its stalled rounds
 * have ended. No bound is claimed if `timeout` is shorter than a slow message exchange.
 */
const recoversWithin = ({ timeout, resend }: Settings, exchange: Duration): Pick<Claim, 'recoversWithin'> =>
  timeout < exchange ? {} : { recoversWithin: nanoseconds(5 * Math.max(timeout, resend)) };

function deriveClaims(settings: Settings, exchange: Duration): readonly Claim[] {
  const { versions, writeBack, handoff, antiEntropy } = settings;
  // Without anti-entropy, a replica that missed a write may never receive it.
  const agreement = antiEntropy ? { agreesWithin: convergenceBound(settings) } : {};
  const common = { operations, ...recoversWithin(settings, exchange), ...agreement, live: liveOperations(settings) };
  if (quorumsOverlap(settings) && versions === 'stamp' && writeBack)
    return [{ model: 'linearizable', assumes: {}, ...common }];
  const eventual = { model: 'eventual', ...common, convergesWithin: convergenceBound(settings) } as const;
  if (antiEntropy) return [{ ...eventual, assumes: {} }];
  // Assume no crashes. If a coordinator crashes after a store but before writing the hint, the replica that missed the
  // write never gets it.
  if (handoff) return [{ ...eventual, assumes: { noCrash: true } }];
  // Read repair only fixes keys that are read, so it does not guarantee convergence.
  return [];
}

export const quorum: DeclaredSystem<QuorumTypes> = {
  kind: 'protocol',
  name: 'quorum',
  summary: 'Dynamo-style leaderless replication: linearizable registers if R > N - W, weaker with other settings.',
  protocol: quorumProtocol,
  leadership: 'leaderless',
  client: quorumClient,
  claims: (given, nodes, exchange = slowRoundTrip) => deriveClaims(parseSettings(given, nodes.length), exchange),
  remarks: (given, nodes) => {
    const settings = parseSettings(given, nodes.length);
    // A planted bug may break the guarantee that overlapping quorums give.
    if (given.bug !== null && quorumsOverlap(settings)) return [];
    const { n, r, w, versions } = settings;
    const latest = versions === 'stamp' ? 'the latest write' : 'the write with the highest wall-clock timestamp';
    return [
      quorumsOverlap(settings)
        ? `R = ${r} > N - W = ${n} - ${w}: every read quorum includes a replica that has ${latest}.`
        : `R = ${r} <= N - W = ${n} - ${w}: a read quorum can miss every replica that has ${latest}.`,
    ];
  },
  options: listOptions(options),
  combinations: [
    { read: 1, write: 1 },
    { read: 1, write: 5 },
    { readRepair: 'off', handoff: 'off', antiEntropy: 'off' },
    { writeBack: 'off', antiEntropy: 'off' },
    { writeBack: 'off', handoff: 'off', antiEntropy: 'off' },
  ],
  bugs: listBugs(bugs),
  operations,
};
