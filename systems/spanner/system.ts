import { formatCount, pluralize } from '../../src/core/format.ts';
import type { NodeId } from '../../src/core/ids.ts';
import type { Inspection } from '../../src/core/inspection.ts';
import { type Duration, inMilliseconds, nanoseconds } from '../../src/core/time.ts';
import { type Claim, slowRoundTrip } from '../../src/protocol/claim.ts';
import type { SystemOptions } from '../../src/protocol/protocol.ts';
import type { Unsettled, Violation } from '../../src/protocol/system.ts';
import { parseSettings as parseRaftSettings } from '../raft/settings.ts';
import { recoveryBounds as raftRecoveryBounds } from '../raft/system.ts';
import { type DeclaredSystem, listBugs, listOptions } from '../shared/declarations.ts';
import { RetryingClient } from '../shared/retrying-client.ts';
import { type SpannerTypes, shardIds } from './messages.ts';
import { SpannerMachine, operations } from './protocol.ts';
import { type Settings, bugs, options, parseSettings } from './settings.ts';
import { drawState } from './picture.ts';

/**
 * The recovery bound assumes that a client waits for at most this many conflicting transactions before it gets its
 * locks.
 */
const maxConflicts = 500;

/**
 * Returns Raft's recovery bounds plus the time spent waiting for locks. No bound is claimed if a read or a commit wait
 * can outlast the timeout.
 */
function recoveryBounds(settings: Settings, roundTrip: Duration): Pick<Claim, 'recoversWithin' | 'agreesWithin'> {
  const { raftOptions, timeout, maxCommitWait } = settings;
  const { agreesWithin } = raftRecoveryBounds(parseRaftSettings(raftOptions), roundTrip);
  if (agreesWithin === undefined || timeout < Math.max(2 * roundTrip, maxCommitWait)) return {};
  const within = (keys: number): Duration =>
    nanoseconds(agreesWithin(keys) + maxConflicts * (maxCommitWait + roundTrip));
  return { recoversWithin: within(0), agreesWithin: within };
}

function deriveClaims(given: SystemOptions, _nodes: readonly NodeId[], roundTrip = slowRoundTrip): readonly Claim[] {
  const settings = parseSettings(given);
  const recovery = recoveryBounds(settings, roundTrip);
  const claim = (model: Claim['model'], covered: readonly string[], assumes: Claim['assumes']): Claim => ({
    model,
    operations: covered,
    assumes,
    ...recovery,
    operationTime: nanoseconds(settings.maxCommitWait + 2 * roundTrip),
    live: (healthy, nodes) => (2 * healthy.length > nodes.length ? covered : []),
  });
  const serializable = claim('serializable', ['read', 'txn'], {});
  if (settings.commitWait === 'off') return [serializable];
  const assumes = { maxClockError: settings.epsilon };
  return [
    claim('linearizable', ['read', 'write', 'cas'], assumes),
    claim('strict-serializable', ['read', 'txn'], assumes),
    serializable,
  ];
}

/** The cluster is at rest if every shard has exactly one leader. */
function atRest(inspections: ReadonlyMap<NodeId, Inspection>): Unsettled | null {
  const led = [...inspections.values()].flatMap(({ shards }) => shards);
  for (const shard of shardIds) {
    const count = led.filter((id) => id === shard).length;
    if (count !== 1) return { summary: `shard s${shard} has ${count === 0 ? 'no leader' : `${count} leaders`}` };
  }
  return null;
}

function likelyCause({ model, garbageRead, faults }: Violation, given: SystemOptions): string | undefined {
  if (given.bug !== null || garbageRead !== undefined || model === 'serializable') return undefined;
  const { commitWait, epsilon } = parseSettings(given);
  if (commitWait !== 'off' && !faults.includes('clock')) return undefined;
  return commitWait === 'off'
    ? 'With commitWait=off, a write is acknowledged while its timestamp may still be in the future. A later read on a node with a slower clock gets a lower timestamp, and misses the write.'
    : `Commit wait covers a clock error of up to ${inMilliseconds(epsilon)} ms (epsilon). With a larger error, a read can get a lower timestamp than an acknowledged write, and miss it. Raise --set epsilon.`;
}

function figures(counters: { readonly [name: string]: number }): readonly string[] {
  const { readOnly = 0, readWrite = 0, crossShard = 0, waits = 0, waitedMs = 0, cappedWaits = 0 } = counters;
  return [
    readOnly + readWrite > 0 &&
      `The nodes completed ${pluralize(readOnly, 'read-only transaction')} and ${pluralize(readWrite, 'read-write transaction')}, of which ${formatCount(crossShard)} committed across shards.`,
    waits > 0 && `A commit wait took ${Number((waitedMs / waits).toPrecision(3))} ms on average.`,
    cappedWaits > 0 &&
      `${pluralize(cappedWaits, 'commit wait')} reached the limit of 5 epsilon, so some clock was outside its bound.`,
  ].filter((figure) => figure !== false);
}

export const spanner: DeclaredSystem<SpannerTypes> = {
  kind: 'protocol',
  name: 'spanner',
  summary: 'Sharded transactions with TrueTime: serializable, and strictly so while clocks stay within their bound.',
  protocol: { name: 'spanner', start: (now, context, _records, effects) => new SpannerMachine(now, context, effects) },
  drawState,
  // The default workload has transactions, because single-key operations never need a commit across shards.
  workload: 'append',
  client: (context) => new RetryingClient(context),
  claims: deriveClaims,
  clockBound: (given) => parseSettings(given).epsilon,
  atRest,
  likelyCause,
  figures,
  options: listOptions(options),
  bugs: listBugs(bugs),
  operations,
  transactions: ['list-append', 'key-value'],
};
