/**
 * Requires progress of each replication group, such as a shard, once the cluster as a whole has served in the liveness
 * phase. A key belongs to the group whose nodes have acknowledged its calls. A key that was never served has no known
 * group, because a failed call may have reached the wrong node.
 *
 * The workload would soon retire the keys of a stuck group, so it is paused. Instead, small batches of calls probe the
 * groups that have not served yet. The workload may have no call left for a group's keys, so the check gives up on a
 * requirement that no call has tested after the first few batches.
 */
import { type HistoryEvent, operationsIn } from 'knossos-ts';
import type { NodeId } from '../../../core/ids.ts';
import { type Instant, instant } from '../../../core/time.ts';
import { GroupHistory } from '../../facts/group-history.ts';
import { marksOf } from '../../history/marks.ts';
import type { Test } from '../../plan/plan.ts';
import { mustGroupServe } from '../../plan/recovery-policy.ts';
import type { LivenessPlan } from '../../plan/script.ts';
import type { EndedOperation, Operations } from '../operations.ts';
import { isUpdate } from '../supervised-liveness.ts';

/** A read or an update that one group has yet to serve. */
export interface GroupRequirement {
  readonly group: string;
  readonly kind: 'read' | 'update';
  /** The nodes that get the probes: the healthy members, or any healthy node if the group has none. */
  readonly nodes: readonly NodeId[];
  readonly isEnforced: boolean;
  /** The key that a read probes. */
  readonly key: string;
  /** The home node of each failed call that was invoked after the recovery time. */
  readonly failedOn: NodeId[];
  lastError?: string;
}

/** A batch lasts at least one operation timeout. After this many, even a client that was busy has completed a probe. */
const maxUntestedBatches = 3;

export class GroupProgress {
  unmet: readonly GroupRequirement[];
  readonly #test: Test;
  readonly #history: GroupHistory;
  readonly #owners = new Map<unknown, string>();
  #batches = 0;
  #nextBatchAt = 0;

  /** `unmet` is empty unless `events`, the history before the phase, shows the keys of at least two groups. */
  constructor(test: Test, events: readonly HistoryEvent[], { healthy, required }: LivenessPlan) {
    this.#test = test;
    this.#history = new GroupHistory(marksOf(events));
    const groups = [...this.#history.divide(operationsIn(events))];
    const membersOf = (group: string): readonly NodeId[] =>
      test.plan.nodes.filter((node) => this.#history.groupsOf(node, Infinity).includes(group));
    const grouped = groups.flatMap(([group]) => membersOf(group));
    this.unmet = groups.flatMap(([group, calls]) => {
      for (const { key } of calls) this.#owners.set(key, group);
      const members = membersOf(group).filter((node) => healthy.includes(node));
      const key = calls.at(-1)?.key;
      if (typeof key !== 'string') return [];
      const isEnforced = mustGroupServe(test, { members: membersOf(group), grouped, healthy });
      const common = { group, nodes: members.length > 0 ? members : healthy.slice(0, 1), key, isEnforced };
      return Array.from(new Set(required.map(({ f }) => this.#kindOf(f))), (kind) => ({
        ...common,
        kind,
        failedOn: [],
      }));
    });
  }

  ended({ home, node = home, call, outcome }: EndedOperation, isTooEarly: boolean): void {
    if (this.unmet.length === 0) return;
    const [server, other] =
      outcome.type === 'ok' && !this.#owners.has(call.key) ? this.#history.groupsOf(node, Infinity) : [];
    if (server !== undefined && other === undefined) this.#owners.set(call.key, server);
    const requirement = this.unmet.find((one) => this.#isTestedBy(one, call));
    if (requirement === undefined) return;
    if (outcome.type === 'ok') return void (this.unmet = this.unmet.filter((one) => one !== requirement));
    requirement.lastError = outcome.error.text;
    if (!isTooEarly) requirement.failedOn.push(home);
  }

  /** Starts a batch of probes if one is due. Until the recovery time ends at `due`, the batches get ever rarer. */
  probe(clients: Pick<Operations, 'pauseClients' | 'sendCall'>, now: Instant, start: number, due: number): void {
    if (now < this.#nextBatchAt || this.unmet.length === 0) return;
    const { operationTimeout, pattern } = this.#test.plan;
    this.#nextBatchAt = now + Math.max(operationTimeout, Math.min(now - start, due - now));
    if (this.#batches++ === maxUntestedBatches)
      this.unmet = this.unmet.filter(({ lastError }) => lastError !== undefined);
    // A script already contains the probes, so its calls must go on.
    if (pattern.kind === 'script') return clients.pauseClients(now);
    clients.pauseClients(instant(this.#nextBatchAt + operationTimeout));
    for (const one of this.unmet)
      for (const node of one.nodes)
        clients.sendCall(node, (call) => this.#isTestedBy(one, call), one.kind === 'read' ? one.key : undefined);
  }

  #isTestedBy({ group, kind }: GroupRequirement, { f, key }: EndedOperation['call']): boolean {
    return this.#owners.get(key) === group && this.#kindOf(f) === kind;
  }

  #kindOf(f: string): GroupRequirement['kind'] {
    return isUpdate(this.#test, f) ? 'update' : 'read';
  }
}
