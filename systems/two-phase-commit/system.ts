import type { NodeId } from '../../src/core/ids.ts';
import { type Duration, nanoseconds } from '../../src/core/time.ts';
import { type Claim, slowRoundTrip } from '../../src/protocol/claim.ts';
import type { AnyConsistencyModel } from '../../src/protocol/guarantees.ts';
import { type DeclaredSystem, listBugs, listOptions } from '../shared/declarations.ts';
import { RetryingClient, exponentialBackoff } from '../shared/retrying-client.ts';
import type { TwoPhaseTypes } from './messages.ts';
import { twoPhaseProtocol } from './protocol.ts';
import { bugs, options, parseSettings, type Settings } from './settings.ts';

const single = ['read', 'write', 'cas', 'insert'];
const transactional = ['read', 'txn'];
const operations = [...single, 'txn'];

/**
 * No operation is guaranteed to succeed unless all nodes are healthy. Writes need every participant's vote. Reads of
 * unlocked keys still work, but a transaction whose coordinator is unreachable keeps its keys locked, and those could
 * be any keys.
 */
const live =
  (claimed: readonly string[]) =>
  (healthy: readonly NodeId[], nodes: readonly NodeId[]): readonly string[] =>
    healthy.length === nodes.length ? claimed : [];

/**
 * Bounds the recovery time. Retransmissions and timeout checks happen every `resend`. No bound is claimed if `timeout`
 * is shorter than a slow message exchange.
 */
const recoversWithin = ({ timeout, resend }: Settings, exchange: Duration): Pick<Claim, 'recoversWithin'> =>
  timeout < exchange ? {} : { recoversWithin: nanoseconds(5 * Math.max(timeout, resend)) };

/** Replicas agree within the recovery time, because a participant keeps requesting a decision until it has it. */
const agreementBound = ({ recoversWithin: within }: Pick<Claim, 'recoversWithin'>): Pick<Claim, 'agreesWithin'> =>
  within === undefined ? {} : { agreesWithin: () => within };

export const twoPhaseCommit: DeclaredSystem<TwoPhaseTypes> = {
  kind: 'protocol',
  name: 'two-phase-commit',
  summary: 'Two-phase commit across all replicas: linearizable, but blocks while any node is unreachable.',
  protocol: twoPhaseProtocol,
  leadership: 'leaderless',
  // The nodes do not deduplicate requests, so a write is retried only after a definite error, such as a lock conflict.
  client: (context) => new RetryingClient(context, { backoff: exponentialBackoff }),
  claims: (given, _nodes, exchange = slowRoundTrip) => {
    const settings = parseSettings(given);
    const claim = (model: AnyConsistencyModel, about: readonly string[]): Claim => ({
      model,
      operations: about,
      assumes: {},
      ...recoversWithin(settings, exchange),
      ...agreementBound(recoversWithin(settings, exchange)),
      live: live(about),
    });
    return [claim('linearizable', single), claim('strict-serializable', transactional)];
  },
  options: listOptions(options),
  bugs: listBugs(bugs),
  operations,
};
