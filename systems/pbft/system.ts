import { UsageError } from '../../src/core/errors.ts';
import { pluralize } from '../../src/core/format.ts';
import type { NodeId } from '../../src/core/ids.ts';
import type { Inspection } from '../../src/core/inspection.ts';
import { type Duration, nanoseconds } from '../../src/core/time.ts';
import { type Claim, slowRoundTrip } from '../../src/protocol/claim.ts';
import type { AnyConsistencyModel } from '../../src/protocol/guarantees.ts';
import type { Protocol, SystemOptions } from '../../src/protocol/protocol.ts';
import type { Unsettled } from '../../src/protocol/system.ts';
import { type DeclaredSystem, listBugs, listOptions } from '../shared/declarations.ts';
import { PbftClient } from './client.ts';
import { LyingNode } from './lies.ts';
import type { PbftTypes } from './messages.ts';
import { CorrectNode } from './protocol.ts';
import { operations } from './service.ts';
import { type Settings, bugs, maxBackoff, maxFaulty, options, parseSettings, quorumSize } from './settings.ts';
import { TwinsNode } from './twins.ts';

const minNodes = 4;

/** With smaller chunks, a state transfer could outlast the recovery bound. */
const minSnapshotChunk = 32;

const protocol: Protocol<PbftTypes> = {
  name: 'pbft',
  start: (now, context, records, effects) => {
    if (context.options.byzantine?.includes(context.self) !== true) return new CorrectNode(context, records, effects);
    return parseSettings(context.options).behavior === 'twins'
      ? new TwinsNode(now, context, effects)
      : new LyingNode(context, records, effects);
  },
};

/**
 * Returns the recovery bounds. No bound is claimed if `viewTimeout` is short enough for a correct primary to time out.
 * A request may have to wait for the three phases of the previous batch, and then needs three phases of its own.
 */
function recoveryBounds(
  { viewTimeout, snapshotChunk }: Settings,
  nodeCount: number,
  roundTrip: Duration,
): Pick<Claim, 'recoversWithin' | 'agreesWithin'> {
  if (viewTimeout < 3 * roundTrip || snapshotChunk < minSnapshotChunk) return {};
  // Allow for one failed view per replica. A failed view can cost two timeouts: one while waiting for it to start, and
  // one after it has started.
  const recovery = nodeCount * 2 * maxBackoff * viewTimeout;
  return {
    recoversWithin: nanoseconds(recovery),
    agreesWithin: (keys) => nanoseconds(recovery + Math.ceil((keys / snapshotChunk) * roundTrip)),
  };
}

function claims(given: SystemOptions, nodes: readonly NodeId[], roundTrip = slowRoundTrip): readonly Claim[] {
  const settings = parseSettings(given);
  if (nodes.length < minNodes)
    throw new UsageError(`pbft needs at least ${minNodes} nodes to tolerate a Byzantine one. Raise --node-count.`);
  if (settings.byzantine >= nodes.length)
    throw new UsageError(`pbft: byzantine must be less than the number of nodes, which is ${nodes.length}.`);
  if (settings.byzantine > maxFaulty(nodes.length)) return [];
  const claim = (model: AnyConsistencyModel, covered: readonly string[]): Claim => ({
    model,
    operations: covered,
    assumes: {},
    ...recoveryBounds(settings, nodes.length, roundTrip),
    live: (healthy) => (healthy.length >= quorumSize(nodes.length) ? operations : []),
  });
  return [claim('linearizable', ['read', 'write', 'cas']), claim('strict-serializable', ['read', 'txn'])];
}

/**
 * Checks that all active, correct replicas are in the same view. A Byzantine primary is acceptable. So are up to f
 * replicas that wait indefinitely for a view change that the other replicas do not need.
 */
function atRest(inspections: ReadonlyMap<NodeId, Inspection>, given: SystemOptions): Unsettled | null {
  const views = [...inspections.values()].filter(({ active }) => active === true).map(({ term }) => term);
  const changing = inspections.size - views.length;
  if (changing > maxFaulty(inspections.size + parseSettings(given).byzantine))
    return { summary: `${changing} correct replicas are changing views` };
  return new Set(views).size > 1 ? { summary: 'the correct replicas are in different views' } : null;
}

function remarks(given: SystemOptions, { length }: readonly NodeId[]): readonly string[] {
  const { byzantine } = parseSettings(given);
  if (byzantine <= maxFaulty(length)) return [];
  return [
    `With ${length} replicas, PBFT tolerates f = ${maxFaulty(length)}, but ${byzantine} are Byzantine, so it guarantees nothing. Tolerating ${byzantine} takes ${3 * byzantine + 1} replicas.`,
  ];
}

function figures(counters: { readonly [name: string]: number }): readonly string[] {
  const { batches = 0, batchedRequests = 0, newViews = 0, transfers = 0, rejected = 0 } = counters;
  const { withheld = 0, altered = 0, contradicted = 0 } = counters;
  return [
    `Primaries proposed ${pluralize(batchedRequests, 'request')} in ${pluralize(batches, 'batch', 'batches')}, and started ${pluralize(newViews, 'new view')}.`,
    `Replicas completed ${pluralize(transfers, 'state transfer')}, and rejected ${pluralize(rejected, 'invalid message')}.`,
    ...(contradicted === 0 ? [] : [`Byzantine replicas equivocated ${pluralize(contradicted, 'time')}.`]),
    ...(withheld > 0 && altered + contradicted === 0
      ? ['Byzantine replicas only withheld messages. To let one equivocate as the primary, add --nemesis kill:primary.']
      : []),
  ];
}

const causes = {
  twins:
    'With more than f Byzantine replicas, two quorums need not share a correct one. Equivocating replicas can then commit different batches under one sequence number, and clients see two diverging states.',
  lies: 'A client accepts f + 1 equal replies, so more than f Byzantine replicas can agree on a forged result.',
};

/** Options under which a view change finds many open batches, and no state transfer overwrites a diverged replica. */
const withoutCheckpoints = { behavior: 'twins', pipeline: 100, checkpointEvery: 1000 };

export const pbft: DeclaredSystem<PbftTypes> = {
  kind: 'protocol',
  name: 'pbft',
  title: 'PBFT',
  vocabulary: { leader: 'primary', term: 'view' },
  summary: 'PBFT: linearizable while fewer than a third of the replicas are Byzantine.',
  nodeCount: minNodes,
  protocol,
  client: (context) => new PbftClient(context),
  claims,
  countByzantine: (given) => parseSettings(given).byzantine,
  // A stall with one of four replicas down can be judged only if none is Byzantine.
  repair: { messages: ['status'], options: [0, 0, 1].map((byzantine) => ({ ...withoutCheckpoints, byzantine })) },
  atRest,
  remarks,
  likelyCause: (_violation, given, nodes) => {
    const { byzantine, behavior } = parseSettings(given);
    return byzantine > maxFaulty(nodes?.length ?? minNodes) && given.bug === null
      ? `${causes[behavior]} Lower --set byzantine, or raise --node-count.`
      : undefined;
  },
  figures,
  options: listOptions(options),
  combinations: [{ byzantine: 2 }],
  bugs: listBugs(bugs),
  operations,
  transactions: ['list-append', 'key-value'],
};
