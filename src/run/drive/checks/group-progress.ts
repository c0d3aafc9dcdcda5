/**
 * Requires progress of each replication group, such as a shard, once the cluster as a whole has served in the liveness
 * phase. A key belongs to the group whose nodes have acknowledged its calls. Calls on other keys prove nothing, because a
 * failed call may have reached the wrong group.
 *
 * The workload would soon retire the keys of a stuck group, so it is paused, and a few calls per round probe the groups
 * that have not served yet. A group whose calls neither succeed nor fail has no key in use, and is not waited for.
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
  /** The members of the group that are healthy. */
  readonly members: readonly NodeId[];
  readonly isEnforced: boolean;
  /** The key for the next probe. */
  key: string;
  /** The number of rounds of probes since the last failed call. */
  quietRounds: number;
  /** The home node of each failed call that was invoked after the recovery time. */
  readonly failedOn: NodeId[];
  lastError: string;
}

/** A round lasts at least one operation timeout, so a probe has completed after this many. */
const maxQuietRounds = 2;

export class GroupProgress {
  unmet: readonly GroupRequirement[];
  readonly #test: Test;
  readonly #history: GroupHistory;
  readonly #owners = new Map<unknown, string>();
  #nextRound = 0;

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
      const [members, key] = [membersOf(group).filter((node) => healthy.includes(node)), calls.at(-1)?.key];
      if (members.length === 0 || typeof key !== 'string') return [];
      const common = {
        group,
        members,
        key,
        isEnforced: mustGroupServe(test, { members: membersOf(group), grouped, healthy }),
      };
      return Array.from(new Set(required.map(({ f }) => this.#kindOf(f))), (kind) => ({
        ...common,
        kind,
        quietRounds: 0,
        failedOn: [],
        lastError: '',
      }));
    });
  }

  ended({ home, node = home, call: { f, key }, outcome }: EndedOperation, isTooEarly: boolean): void {
    if (this.unmet.length === 0) return;
    const [server, other] =
      outcome.type === 'ok' && !this.#owners.has(key) ? this.#history.groupsOf(node, Infinity) : [];
    if (server !== undefined && other === undefined) this.#owners.set(key, server);
    const own = this.unmet.filter(({ group }) => group === this.#owners.get(key));
    if (server !== undefined) for (const one of own) one.key = key;
    const requirement = own.find(({ kind }) => kind === this.#kindOf(f));
    if (requirement === undefined) return;
    if (outcome.type === 'ok') return void (this.unmet = this.unmet.filter((one) => one !== requirement));
    [requirement.key, requirement.quietRounds, requirement.lastError] = [key, 0, outcome.error.text];
    if (!isTooEarly) requirement.failedOn.push(home);
  }

  /** Starts a round of probes if one is due. Until the recovery time ends at `due`, the rounds get ever rarer. */
  probe(
    clients: Pick<Operations, 'pauseClients' | 'readKey' | 'sendRequest'>,
    now: Instant,
    start: number,
    due: number,
  ): void {
    if (now < this.#nextRound || this.unmet.length === 0) return;
    const { operationTimeout, pattern } = this.#test.plan;
    this.#nextRound = now + Math.max(operationTimeout, Math.min(now - start, due - now));
    this.unmet = this.unmet.filter((one) => one.quietRounds++ < maxQuietRounds);
    // A script already contains the probes, so its calls must go on.
    if (pattern.kind === 'script') return clients.pauseClients(now);
    clients.pauseClients(instant(this.#nextRound + operationTimeout));
    for (const { kind, members, key } of this.unmet)
      for (const node of members)
        if (kind === 'read') clients.readKey(node, key);
        else clients.sendRequest(node, 'write', key);
  }

  #kindOf(f: string): GroupRequirement['kind'] {
    return isUpdate(this.#test, f) ? 'update' : 'read';
  }
}
