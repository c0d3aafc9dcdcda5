import { formatCount, pluralize } from '../../src/core/format.ts';
import { type Duration, milliseconds, nanoseconds } from '../../src/core/time.ts';
import { type Claim, slowRoundTrip } from '../../src/protocol/claim.ts';
import type { AnyConsistencyModel } from '../../src/protocol/guarantees.ts';
import { type DeclaredSystem, listBugs, listOptions } from '../shared/declarations.ts';
import { sessionClient, withRetryOption } from '../shared/session-client.ts';
import { minSessions } from '../shared/sessions.ts';
import type { PaxosTypes } from './messages.ts';
import { paxosProtocol } from './protocol.ts';
import { type Settings, bugs, options, parseSettings } from './settings.ts';
import { drawState } from './picture.ts';

/** The minimum spread of election timeouts at which competing proposers rarely preempt each other. */
const minTimeoutSpread = milliseconds(4);

/** The number of consecutive failed ballots that the recovery bound allows for. */
const maxBallots = 30;

/** With a smaller window, requests can queue up until they all time out, so no recovery bound is claimed. */
const minWindow = 16;

/**
 * Returns the recovery bounds. No bound is claimed if proposers can keep preempting each other. That can happen in
 * three cases: with proposer=any, when a delayed heartbeat can trigger a new ballot, and when all nodes time out
 * together.
 */
function recoveryBounds(settings: Settings, roundTrip: Duration): Pick<Claim, 'recoversWithin' | 'agreesWithin'> {
  const { proposer, heartbeat, electionMin, electionMax, maxSessions, snapshotChunk, snapshotEvery, maxBatch } =
    settings;
  if (proposer === 'any' || electionMin - heartbeat < roundTrip || electionMax - electionMin < minTimeoutSpread)
    return {};
  if (settings.window < minWindow) return {};
  const election = maxBallots * electionMax;
  // The number of round trips for a learner to catch up. It may need an old snapshot, a new snapshot and the log after
  // that, at one round trip per message.
  const fetches = (keys: number): number =>
    2 * Math.ceil((keys + maxSessions) / snapshotChunk) + Math.ceil(snapshotEvery / maxBatch);
  return {
    recoversWithin: nanoseconds(election),
    agreesWithin: (keys) => nanoseconds(Math.ceil(Math.max(election, fetches(keys) * roundTrip))),
  };
}

export const multiPaxos: DeclaredSystem<PaxosTypes> = withRetryOption({
  kind: 'protocol',
  name: 'multi-paxos',
  vocabulary: { term: 'ballot' },
  title: 'Multi-Paxos',
  summary: 'Multi-Paxos: linearizable, and available while a majority is connected.',
  protocol: paxosProtocol,
  drawState,
  client: sessionClient,
  claims: (given, _nodes, roundTrip = slowRoundTrip) => {
    const settings = parseSettings(given);
    const claim = (model: AnyConsistencyModel, operations: readonly string[]): Claim => ({
      model,
      operations,
      assumes: {},
      ...recoveryBounds(settings, roundTrip),
      live: (healthy, nodes) => {
        if (settings.proposer === 'any' || 2 * healthy.length <= nodes.length) return [];
        return settings.maxSessions < minSessions ? ['read'] : operations;
      },
    });
    return [claim('linearizable', ['read', 'write', 'cas']), claim('strict-serializable', ['read', 'txn'])];
  },
  remarks: (given) =>
    parseSettings(given).proposer === 'any'
      ? [
          'With proposer=any, every node proposes the requests that it receives, and retries with a higher ballot when it is preempted. Proposers can preempt each other forever, so progress is not guaranteed (FLP). Safety is not affected.',
        ]
      : [],
  figures: ({ ballots = 0, prepared = 0, chosen = 0 }) => [
    `${pluralize(ballots, 'ballot')} started, of which ${formatCount(prepared)} completed phase 1; ${pluralize(chosen, 'proposal')} chosen.`,
  ],
  options: listOptions(options),
  bugs: listBugs(bugs),
  operations: ['read', 'write', 'cas', 'txn'],
  transactions: ['list-append', 'key-value'],
});
