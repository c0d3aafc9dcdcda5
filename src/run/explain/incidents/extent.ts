/** Divides a run into periods that each start with a fault, and measures the stale reads and lost writes in each. */
import { type Operation, effectsOf, phrase } from 'knossos-ts';
import { findFirstIndex } from '../../../core/binary-search.ts';
import { groupBy } from '../../../core/group-by.ts';
import { formatElapsed } from '../../../core/time-format.ts';
import { type Extent, type SplitBrain, rolesInGroup } from '../../../report/incident.ts';
import type { LoggedFault } from '../../facts/fault-log.ts';
import type { GroupHistory } from '../../facts/group-history.ts';
import { valueId } from '../../facts/value-id.ts';
import { lostWrite, staleRead } from '../../facts/anomalies.ts';
import { findDeposed } from './context.ts';
import { type LossContext, type LostWrite, assessLosses, isSevere } from '../../facts/losses.ts';
import type { MissedWrites } from '../../facts/missed-writes.ts';
import { type SplitBrainInput, findSplitBrain } from './split-brain.ts';
import type { MissedWrite } from '../../facts/stale-reads.ts';
import { nameOperation } from './summary.ts';
import type { Symptom } from './symptoms.ts';

/** What went wrong in one replication group, from the start of a fault until the start of the next. */
export interface Aftermath extends MissedWrites {
  /** When the fault started. 0 stands for the time before the first fault. */
  readonly since: number;
  readonly shard: string | undefined;
  readonly splitBrain?: SplitBrain | undefined;
}

export interface AftermathInput extends SplitBrainInput {
  readonly faults: readonly LoggedFault[];
  readonly shards: GroupHistory;
}

export class Aftermaths {
  readonly missed: MissedWrites;
  readonly #input: AftermathInput;
  /** For each lost write, the history index of the first read that missed it. */
  readonly #missedAt: ReadonlyMap<Operation, number>;
  readonly #known = new Map<string, Aftermath>();
  readonly #starts = new Map<string | undefined, readonly number[]>();

  constructor({ stale, lost: undated }: MissedWrites, input: AftermathInput) {
    this.#input = input;
    const locate = (at: number, { read, write }: MissedWrite): Aftermath =>
      this.at(at, input.shards.groupServing([read, write]));
    const latest = new Map<string | undefined, Aftermath>();
    for (const [{ since, shard }, own] of groupBy(stale, (one) => locate(one.read.invokedAt, one))) {
      const previous = latest.get(shard);
      const joined = previous?.splitBrain && this.#measure(previous.since, shard, [...previous.stale, ...own]);
      // If a split brain continues after the next fault has started, merge both periods, so that it is reported once.
      const continues = joined !== undefined && (joined.splitBrain?.to ?? 0) > since;
      if (continues) {
        this.#starts.set(shard, this.#starts.get(shard)?.filter((at) => at <= joined.since || at > since) ?? []);
        this.#known.delete(`${since} ${shard}`);
      }
      const found = continues ? joined : this.#measure(since, shard, own);
      latest.set(shard, found);
      this.#known.set(`${found.since} ${shard}`, found);
    }
    const { faults, shards } = input;
    const byShard = groupBy(undated, ({ read, write }) => shards.groupServing([read, write]));
    const lost = [...byShard].flatMap(([shard, own]) => assessLosses(own, describeShard(shard, input)));
    const place = (one: LostWrite): Aftermath => {
      const { from, to, read, write } = one;
      // A write that was acknowledged during a split brain counts toward it, even if a read reveals the loss much later.
      const split = locate(write.completedAt, one);
      if (one.wipe === undefined && write.completedAt <= (split.splitBrain?.to ?? -1)) return split;
      if (isSevere(one)) return locate(to, one);
      // A recent write is most likely lost in the next fault.
      const fault = faults.find(({ begunAt, endedAt }) => (endedAt ?? Infinity) >= from && begunAt <= read.invokedAt);
      return locate(fault === undefined ? read.invokedAt : Math.max(from, fault.begunAt), one);
    };
    for (const [found, own] of groupBy(lost, place)) {
      const stableFirst = own.toSorted((one, other) => severityOf(other) - severityOf(one));
      this.#known.set(`${found.since} ${found.shard}`, { ...found, lost: stableFirst });
    }
    this.missed = { stale, lost };
    this.#missedAt = new Map(lost.map(({ write, read }) => [write, read.called]));
  }

  #measure(since: number, shard: string | undefined, stale: readonly MissedWrite[]): Aftermath {
    const recent = stale.filter(({ write }) => write.completedAt >= since);
    return { since, shard, stale, lost: [], splitBrain: findSplitBrain(recent, this.#input) };
  }

  /**
   * Returns the aftermath that contains `time` in the group `shard`. All times between the starts of two consecutive
   * faults that affected the group yield the same object.
   */
  at(time: number, shard: string | undefined): Aftermath {
    const { faults, shards } = this.#input;
    const starts = this.#starts.get(shard) ?? shards.faultsAround(shard, faults).map(({ begunAt }) => begunAt);
    this.#starts.set(shard, starts);
    const since = starts[findFirstIndex(starts.length, (index) => (starts[index] as number) > time) - 1] ?? 0;
    const id = `${since} ${shard}`;
    const found = this.#known.get(id) ?? { since, shard, stale: [], lost: [] };
    this.#known.set(id, found);
    return found;
  }

  /**
   * Returns the aftermath that a symptom belongs to. For a lost write, that is the aftermath in which the write was
   * lost, because a read may reveal the loss only after later faults.
   */
  of({ onset, shard, lost = [] }: Symptom): Aftermath {
    const isOwn = ({ write }: MissedWrite): boolean => lost.some(({ id }) => id === write.id);
    return (lost.length > 0 ? this.all.find((one) => one.lost.some(isOwn)) : undefined) ?? this.at(onset, shard);
  }

  /** Whether its stale reads only reflect lost writes that are already attributed to another fault. */
  onlyRevealsLosses({ stale, lost }: Aftermath): boolean {
    return (
      lost.length === 0 && stale.every(({ read, write }) => read.called >= (this.#missedAt.get(write) ?? Infinity))
    );
  }

  get all(): readonly Aftermath[] {
    return [...this.#known.values()];
  }
}

const severityOf = (loss: LostWrite): number => Number(isSevere(loss)) + Number(loss.wasStable === true);

function describeShard(
  shard: string | undefined,
  { operations, faults, shards, leaders }: AftermathInput,
): LossContext {
  const roles = rolesInGroup(leaders, shard);
  const own = groupBy(operations, ({ key }) => valueId(key));
  // A key belongs to the group that first served it.
  const isOwn = (same: readonly Operation[]): boolean =>
    shard === undefined || shards.groupServing(same.filter(({ type }) => type === 'ok').slice(0, 1)) === shard;
  return {
    operations: [...own.values()].filter(isOwn).flat(),
    faults: shards.faultsAround(shard, faults),
    isFromDeposed: (write) => findDeposed([write], roles) !== undefined,
  };
}

/** Summarizes the period, keys and nodes of an aftermath's stale reads. Returns undefined if it has fewer than two. */
export function measureExtent({ stale }: Aftermath, operations: readonly Operation[]): Extent | undefined {
  const [first, second] = stale;
  if (first === undefined || second === undefined) return undefined;
  const from = first.read.invokedAt;
  const to = (stale.at(-1) as MissedWrite).read.completedAt;
  const keys = new Set(stale.map(({ read }) => valueId(read.key)));
  const isRead = (one: Operation): boolean =>
    one.type === 'ok' && one.invokedAt >= from && one.invokedAt <= to && keys.has(valueId(one.key));
  const nodes = nodesOf(stale.map(({ read }) => read));
  const serving = nodesOf(operations.filter((one) => isRead(one) && effectsOf(one).readOnly));
  const otherNodes = serving.filter((node) => !nodes.includes(node));
  const absent = stale.filter(({ read }) => effectsOf(read).reads[0]?.value === null).length;
  return { from, to, staleReads: stale.length, absent, keyCount: keys.size, nodes, otherNodes };
}

const nodesOf = (operations: readonly Operation[]): readonly string[] =>
  [...new Set(operations.flatMap(({ node }) => node ?? []))].toSorted();

/**
 * Builds a symptom from the first lost write of an aftermath, or else from its first stale read. The symptom is a
 * violation of linearizability with just two operations. The checker's own result is not enough: it has only the first
 * violation of each key, which may be less severe or harder to read.
 */
export function toSymptom({ stale, lost, shard }: Aftermath): Symptom | null {
  // Of the writes that one read missed, name the latest.
  const { read, write } =
    lost.findLast((one) => one.read === lost[0]?.read && one.wasStable === lost[0].wasStable) ?? stale[0] ?? {};
  if (read === undefined || write === undefined) return null;
  const delay = formatElapsed(read.invokedAt - write.completedAt);
  const sentence = `Process ${read.process} ${phrase(read, 'past')}, although ${nameOperation(write)} was acknowledged ${delay} earlier.`;
  const why = 'the write was acknowledged before the read started';
  const reasons = [{ before: write.id, after: read.id, why, rule: 'real-time' }];
  const operations = [write, read];
  return {
    sentence,
    anomaly: lost.length > 0 ? lostWrite : staleRead,
    lost: lost.length > 0 ? [write] : [],
    isDerived: true,
    shard,
    onset: read.invokedAt,
    models: ['linearizable'],
    promised: true,
    window: { from: isSevere(lost[0]) ? (lost[0]?.from ?? 0) : write.completedAt, to: read.completedAt },
    keys: [read.key],
    nodes: nodesOf([read]),
    evidence: { kind: 'cycle', operations, impossible: read.id, alsoImpossible: [], reasons, verified: false },
    at: read,
  };
}
