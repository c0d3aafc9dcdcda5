/**
 * Removes a service node from its cluster and adds it back, the way an operator replaces a machine. The cluster is asked
 * to remove the node, its program is stopped, and it rejoins with an empty data folder. Only one change runs at a time.
 * Real and simulated nodes share this code.
 *
 * Wiping a node that is still a voter would make a correct store lose data, and the report of one node proves little. A
 * Raft node uses the latest configuration in its log, which may be uncommitted (Ongaro's dissertation, section 4.1). The
 * next leader may overwrite that entry even if a majority holds it (figure 8 of the Raft paper). A majority is therefore
 * enough only to stop the node. The node is wiped once all other nodes report the removal, because no log is then left
 * that could revert it.
 */
import { posix } from 'node:path';
import { messageOf } from '../../core/errors.ts';
import type { Circumstance } from '../../core/observed/exits.ts';
import type { NodeId } from '../../core/ids.ts';
import { hasLeadership, isLeading } from '../../core/inspection.ts';
import { type Cancel, milliseconds, seconds } from '../../core/time.ts';
import type { NodeAddresses, LaunchContext, UpgradeSource } from '../../protocol/store-node.ts';
import type { World } from '../environment.ts';
import { failure, success, type Result, type Done, type MembershipFault } from '../faults.ts';
import type { Control } from './control.ts';

export interface StoreRoster {
  /** Returns all nodes, with the addresses at which they reach each other. */
  all(): readonly NodeAddresses[];
  readonly roster: Pick<Roster, 'renew' | 'upgrade'>;
}

export interface StoreMembershipParts {
  readonly nodes: ReadonlyMap<NodeId, { readonly isAlive: boolean; settle(): Promise<string> }>;
  readonly control: Pick<Control, 'members' | 'setMembers' | 'inspections'>;
  readonly members: Pick<StoreRoster, 'all'> & { readonly roster: Pick<Roster, 'renew'> };
  readonly world: Pick<World, 'now' | 'after'>;
  /** Reports whether any fault is active. A membership fault no longer counts once its healing has started. */
  readonly hasFaults: () => boolean;
  /** See `StoreDefinition.startBeforeAdd`. */
  readonly startBeforeAdd: boolean;
}

/** The current membership fault, from its injection until the node is confirmed to be a member again. */
interface Change {
  readonly fault: MembershipFault;
  /** In the stage `leaving`, the node keeps running, because the other nodes may not have removed it yet. */
  stage: 'leaving' | 'out' | 'joining';
  isHealing: boolean;
}

/** The result of asking all other nodes whether the node of a change is a member. */
interface Poll {
  /** The answer of a majority of the other nodes, or null if no answer has a majority. */
  readonly isMember: boolean | null;
  readonly isUnanimous: boolean;
  /** Whether the answer has lasted for `stableTime`. It then counts even if some nodes never respond. */
  readonly isStable: boolean;
  readonly text: string;
}

/**
 * The deadline for a change. It is long because other faults may prevent a quorum for a while. The fault scheduler's own
 * timeout is slightly longer.
 */
const timeoutMs = 20_000;
const retryInterval = milliseconds(200);
/**
 * The time in which a cluster commits or discards a pending change. It passes only while no fault is active, the cluster
 * has a leader, and all nodes that answer agree.
 */
const stableTime = seconds(4);

const confirms = (poll: Poll, isMember: boolean): boolean =>
  poll.isMember === isMember && (poll.isUnanimous || poll.isStable);

/** Whether the store has refused the removal. The answer must be stable, because a pending removal may not be visible yet. */
const showsRefusal = ({ isMember, isStable }: Poll): boolean => isMember === true && isStable;

const isResolved = (poll: Poll): boolean => confirms(poll, false) || showsRefusal(poll);

export class StoreMembership {
  readonly #parts: StoreMembershipParts;
  #change: Change | null = null;
  /** The calls of `setMembers` that are in progress, by the node that was asked. They never reject. */
  readonly #calls = new Map<NodeId, Promise<unknown>>();
  /** Why the last call of `setMembers` failed. */
  #lastError: string | null = null;
  #lastPoll: string | null = null;
  #isClosed = false;
  /** Resolves when the last removal has succeeded or given up, which may be after its timeout was reported. */
  #removal: Promise<unknown> = Promise.resolve();

  constructor(parts: StoreMembershipParts) {
    this.#parts = parts;
  }

  isDown(node: NodeId): boolean {
    return this.#change?.stage === 'out' && this.#change.fault.node === node;
  }

  /** Returns the circumstance of an exit of the node, from the request of its removal until it is a member again. */
  circumstanceOf(node: NodeId): Circumstance | undefined {
    if (this.#change?.fault.node !== node) return undefined;
    return this.#change.stage === 'joining' ? 'rejoin' : 'removal';
  }

  /**
   * Succeeds when a majority of the other nodes reports the removal, and stops the node. After a failure, the removal may
   * still happen, so the fault must be healed in either case.
   */
  inject(fault: MembershipFault, done: Done<string>): void {
    if (this.#change !== null) return done(failure(`${this.#change.fault.node} has not rejoined the cluster yet`));
    this.#change = { fault, stage: 'leaving', isHealing: false };
    const removal = this.#remove(this.#change);
    this.#removal = removal.catch(() => null);
    this.#answer(removal, done);
  }

  /**
   * Succeeds when the node is confirmed to be a member again. If that takes too long, reports an error but keeps trying,
   * because the cluster may need the node.
   */
  heal(fault: MembershipFault, done: Done<string>): void {
    const change = this.#change;
    if (change?.fault !== fault) return done(success('nothing was changed'));
    change.isHealing = true;
    this.#answer(this.#restore(change), done);
  }

  close(): void {
    this.#isClosed = true;
  }

  #answer(change: Promise<Result<string>>, done: Done<string>): void {
    this.#lastError = null;
    this.#lastPoll = null;
    void new Promise<Result<string>>((resolve) => {
      const timeOut = (): void => resolve(this.#fail(`timed out after ${timeoutMs / 1000} s`));
      const cancel = this.#parts.world.after(milliseconds(timeoutMs), timeOut, true);
      void change.then(resolve, (error: unknown) => resolve(failure(messageOf(error)))).finally(cancel);
    }).then(done);
  }

  #fail(reason: string): Result<string> {
    return failure([reason, this.#lastPoll, this.#lastError].filter((part) => part !== null).join('; '));
  }

  async #remove(change: Change): Promise<Result<string>> {
    const { node } = change.fault;
    const { world } = this.#parts;
    const until = world.now() + milliseconds(timeoutMs);
    const isOver = ({ isMember }: Poll): boolean => isMember === false || change.isHealing || world.now() >= until;
    const { isMember, text } = await this.#requestUntil(change, false, isOver);
    if (isMember !== false) return this.#fail('healed before the removal was confirmed');
    return success(`${text}; ${node}: ${await this.#enter(change, 'out')}`);
  }

  async #restore(change: Change): Promise<Result<string>> {
    const { node } = change.fault;
    const { members, control, nodes, startBeforeAdd } = this.#parts;
    await this.#removal;
    const isRemoved = await this.#resolveRemoval(change);
    if (isRemoved) {
      await this.#enter(change, 'out');
      members.roster.renew(node, [...nodes.keys()]);
    }
    const start = async (): Promise<void> => {
      if (nodes.get(node)?.isAlive === true) return;
      // Mark the node as down first, because a node that exited unexpectedly cannot be restarted otherwise.
      await this.#enter(change, 'out');
      await this.#enter(change, 'joining');
    };
    const { text } = await this.#requestUntil(change, true, async (poll) => {
      if (startBeforeAdd || poll.isMember === true) await start();
      if (!confirms(poll, true)) return false;
      this.#lastPoll = `${poll.text}, but ${node} does not list itself`;
      return (await control.members(node, members.all()).catch(() => null))?.includes(node) === true;
    });
    await Promise.all(this.#calls.values());
    this.#change = null;
    const how = isRemoved ? 'rejoined without data' : 'was not removed, kept its data';
    return success(`${text}; ${node} ${how} and lists itself as a member`);
  }

  /**
   * Returns true once the removal is confirmed, or false if the store keeps refusing it. An unconfirmed removal is
   * completed if possible, because a request that timed out cannot be withdrawn.
   */
  async #resolveRemoval(change: Change): Promise<boolean> {
    let poll = await this.#pollUntil(change, () => true);
    while (!isResolved(poll)) {
      poll = await this.#requestUntil(change, false, isResolved);
      await Promise.all(this.#calls.values());
      // The last request may still take effect, so a refusal must also last without requests.
      if (showsRefusal(poll)) poll = await this.#pollUntil(change, (one) => one.isMember !== true || one.isStable);
    }
    // A removal that is still in progress could revert the addition.
    await Promise.all(this.#calls.values());
    return poll.isMember === false;
  }

  /**
   * Requests the change from one node per `retryInterval`, until `isDone` accepts a poll. No request waits for another,
   * because a node without a quorum may not answer. The first request, and every second one after it, goes to a node that
   * reports itself as the leader, even if it is deposed. The others go to the node that has waited longest.
   */
  async #requestUntil(
    change: Change,
    isMember: boolean,
    isDone: (poll: Poll) => boolean | Promise<boolean>,
  ): Promise<Poll> {
    const { node } = change.fault;
    const { control, members, world, startBeforeAdd } = this.#parts;
    const all = members.all();
    const wanted = all.filter(({ name }) => isMember || name !== node);
    const queue = new Set(all.map(({ name }) => name));
    const isAsked = (one: NodeId): boolean =>
      one !== node || (isMember ? startBeforeAdd && change.stage === 'joining' : this.#leads(node));
    let cancel: Cancel | undefined;
    const request = (prefersLeader: boolean): void => {
      cancel = world.after(retryInterval, () => request(!prefersLeader), true);
      const idle = [...queue].filter((one) => isAsked(one) && !this.#calls.has(one));
      const asked = idle.find((one) => prefersLeader && this.#leads(one)) ?? idle[0];
      if (asked === undefined || this.#isClosed) return;
      queue.delete(asked);
      queue.add(asked);
      const call = control.setMembers(asked, wanted, all).catch((error: unknown) => {
        this.#lastError = messageOf(error);
      });
      this.#calls.set(
        asked,
        call.finally(() => this.#calls.delete(asked)),
      );
    };
    request(true);
    return await this.#pollUntil(change, isDone).finally(() => cancel?.());
  }

  async #pollUntil({ fault: { node } }: Change, isDone: (poll: Poll) => boolean | Promise<boolean>): Promise<Poll> {
    const { control, members, nodes, world, hasFaults } = this.#parts;
    const others = [...nodes.keys()].filter((one) => one !== node);
    let previous: boolean | null = null;
    let calmSince = Infinity;
    while (!this.#isClosed) {
      const views = await Promise.all(
        others.map((one) => control.members(one, members.all()).catch((): readonly NodeId[] => [])),
      );
      // An empty list is no answer, because it comes from a node that has not loaded a configuration yet.
      const answered = others.filter((_, index) => views[index]?.length !== 0);
      const listing = others.filter((_, index) => views[index]?.includes(node) === true);
      const omitting = answered.filter((one) => !listing.includes(one));
      const isMember = 2 * listing.length > others.length ? true : 2 * omitting.length > others.length ? false : null;
      const agreeing = isMember === false ? omitting : listing;
      const isCalm = !hasFaults() && agreeing.length === answered.length && !this.#lacksLeader();
      calmSince = isCalm && isMember === previous ? Math.min(calmSince, world.now()) : Infinity;
      previous = isMember;
      const isStable = world.now() - calmSince >= stableTime;
      const text = `${node} is ${isMember === false ? 'no' : 'a'} member according to ${agreeing.join(' ') || 'no other node'}`;
      const poll = { isMember, isUnanimous: agreeing.length === others.length, isStable, text };
      this.#lastPoll = text;
      if (await isDone(poll)) return poll;
      await new Promise<void>((resume) => void world.after(retryInterval, resume, true));
    }
    throw new Error('the cluster was shut down');
  }

  #leads(node: NodeId): boolean {
    const inspection = this.#parts.control.inspections.get(node);
    return inspection !== undefined && isLeading(inspection);
  }

  /** Whether the store has leaders, but no running node reports itself as one. */
  #lacksLeader(): boolean {
    const { control, nodes } = this.#parts;
    const hasLeader = [...nodes].some(([node, { isAlive }]) => isAlive && this.#leads(node));
    return !hasLeader && [...control.inspections.values()].some(hasLeadership);
  }

  /** Moves the change to a stage, and stops or starts its node accordingly. */
  async #enter(change: Change, stage: Change['stage']): Promise<string> {
    change.stage = stage;
    return (await this.#parts.nodes.get(change.fault.node)?.settle()) ?? '';
  }
}

/**
 * Tracks the member list and the data folder with which each service node starts. Both change when a node is removed
 * and added back.
 */
export class Roster {
  readonly #nodes: readonly NodeId[];
  /**
   * For each node that has rejoined without its data: the members that it joined, and how many times it has rejoined.
   */
  readonly #joined = new Map<NodeId, { readonly members: readonly NodeId[]; readonly times: number }>();
  /** The nodes whose data folder has not been created yet. */
  readonly #fresh: Set<NodeId>;
  /** The nodes that still run the old version. */
  readonly #old: Map<NodeId, UpgradeSource | undefined>;

  constructor(nodes: readonly NodeId[], upgradeFrom?: UpgradeSource) {
    this.#nodes = nodes;
    this.#old = new Map(nodes.map((node) => [node, upgradeFrom]));
    this.#fresh = new Set(nodes);
  }

  /** Returns the old version, or undefined if the node runs the new one. */
  oldVersion(node: NodeId): UpgradeSource | undefined {
    return this.#old.get(node);
  }

  upgrade(node: NodeId): void {
    this.#old.delete(node);
  }

  /**
   * Returns the members and the data folder with which the node starts. `folder` is the node's original data folder. A
   * node that has rejoined gets a subfolder of `folder`, so that its old data remains for inspection.
   */
  placement(self: NodeId, folder: string): Pick<LaunchContext, 'self' | 'nodes' | 'joins' | 'directory'> {
    const joined = this.#joined.get(self);
    if (joined === undefined) return { self, nodes: this.#nodes, joins: false, directory: folder };
    return { self, nodes: joined.members, joins: true, directory: posix.join(folder, `again-${joined.times}`) };
  }

  /** Records that the node restarts without data and joins these members, which include the node itself. */
  renew(node: NodeId, members: readonly NodeId[]): void {
    this.#joined.set(node, { members, times: (this.#joined.get(node)?.times ?? 0) + 1 });
    this.#fresh.add(node);
  }

  /** Reports whether the node's data folder must be created. Returns true only once per folder. */
  takeFresh(node: NodeId): boolean {
    return this.#fresh.delete(node);
  }
}
