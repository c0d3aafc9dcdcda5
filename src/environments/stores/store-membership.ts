/**
 * Removes a service node from its cluster and adds it back, the way an operator replaces a machine. The other nodes are
 * asked to remove the node, its program is stopped, and it rejoins with an empty data folder. A change is confirmed
 * when another node reports the new members. Only one change runs at a time. Real and simulated nodes share this code.
 */
import { posix } from 'node:path';
import { messageOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { milliseconds } from '../../core/time.ts';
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
  readonly control: Pick<Control, 'members' | 'setMembers'>;
  readonly members: Pick<StoreRoster, 'all'> & { readonly roster: Pick<Roster, 'renew'> };
  readonly world: Pick<World, 'now' | 'after'>;
  /** The deadline for confirming a change. */
  readonly timeoutMs?: number;
}

/** The current membership fault, from its injection until the node has rejoined. */
interface Change {
  readonly fault: MembershipFault;
  /** In the stage `leaving`, the node keeps running, because the other nodes may not have removed it yet. */
  stage: 'leaving' | 'out' | 'joining';
}

/**
 * The default deadline for a change. It is long because other faults may prevent a quorum for a while. The fault
 * scheduler's own timeout is slightly longer.
 */
const defaultTimeoutMs = 20_000;
const retryInterval = milliseconds(200);

const never = (): boolean => false;

export class StoreMembership {
  readonly #parts: StoreMembershipParts;
  readonly #timeoutMs: number;
  #change: Change | null = null;
  /** Why the last attempt failed. */
  #lastError: string | null = null;
  #isClosed = false;
  /** Resolves when the last removal has succeeded or given up, which may be after its timeout was reported. */
  #removal: Promise<unknown> = Promise.resolve();

  constructor(parts: StoreMembershipParts) {
    this.#parts = parts;
    this.#timeoutMs = parts.timeoutMs ?? defaultTimeoutMs;
  }

  isDown(node: NodeId): boolean {
    return this.#change?.stage === 'out' && this.#change.fault.node === node;
  }

  /**
   * Reports whether a membership fault explains an exit of the node. A node may exit when it learns that it was
   * removed, or while it cannot rejoin.
   */
  mayExit(node: NodeId): boolean {
    return this.#change?.fault.node === node;
  }

  inject(fault: MembershipFault, done: Done<string>): void {
    if (this.#change !== null) return done(failure(`${this.#change.fault.node} has not rejoined the cluster yet`));
    const change: Change = { fault, stage: 'leaving' };
    this.#change = change;
    const { world } = this.#parts;
    const until = world.now() + milliseconds(this.#timeoutMs);
    const removal = this.#remove(change, () => world.now() >= until);
    this.#removal = removal.catch(() => null);
    this.#answer(removal, done);
  }

  /**
   * Adds the node back. If it does not rejoin in time, reports an error but keeps trying, because the cluster may need
   * the node.
   */
  heal(fault: MembershipFault, done: Done<string>): void {
    const change = this.#change;
    if (change?.fault !== fault) return done(success('nothing was changed'));
    this.#answer(this.#add(change), done);
  }

  close(): void {
    this.#isClosed = true;
  }

  #answer(change: Promise<Result<string>>, done: Done<string>): void {
    this.#lastError = null;
    void new Promise<Result<string>>((resolve) => {
      const timeOut = (): void =>
        resolve(
          failure(
            `timed out after ${this.#timeoutMs / 1000} s${this.#lastError === null ? '' : `: ${this.#lastError}`}`,
          ),
        );
      const cancel = this.#parts.world.after(milliseconds(this.#timeoutMs), timeOut, true);
      void change.then(resolve, (error: unknown) => resolve(failure(messageOf(error)))).finally(cancel);
    }).then(done);
  }

  async #remove(change: Change, isExpired: () => boolean): Promise<Result<string>> {
    const { node } = change.fault;
    const removed = await this.#changeMembers(change, false, isExpired);
    if (!removed.ok) return removed;
    change.stage = 'out';
    return success(`${removed.value}; ${node}: ${await this.#settle(node)}`);
  }

  async #add(change: Change): Promise<Result<string>> {
    const { node } = change.fault;
    const { members } = this.#parts;
    await this.#removal;
    // A node may only restart without its data once its removal is confirmed.
    if (change.stage === 'leaving') await this.#remove(change, never);
    members.roster.renew(
      node,
      members.all().map(({ name }) => name),
    );
    const added = await this.#changeMembers(change, true, never);
    const joined = await this.#retry(never, async () => {
      if (this.#parts.nodes.get(node)?.isAlive !== true) await this.#restart(change);
      const shown = await this.#parts.control.members(node, members.all());
      if (!shown.includes(node)) throw new Error(`${node} reports only the members ${shown.join(' ')}`);
      return `${node} rejoined without data and lists itself as a member`;
    });
    if (!added.ok || !joined.ok) return joined;
    this.#change = null;
    return success(`${added.value}; ${joined.value}`);
  }

  /**
   * Sends the change to the other nodes in turn, until one of them reports the new members. A lagging node may report the
   * same members from before the previous change, so a report counts only if the node's view has changed, or if all
   * other nodes agree. Otherwise a node could lose its data while it is still a member.
   */
  async #changeMembers(
    { fault: { node } }: Change,
    isMember: boolean,
    isExpired: () => boolean,
  ): Promise<Result<string>> {
    const { control, members } = this.#parts;
    const all = members.all();
    const others = all.filter(({ name }) => name !== node);
    let turn = 0;
    const [sawOld, sawNew] = [new Set<NodeId>(), new Set<NodeId>()];
    return await this.#retry(isExpired, async () => {
      const asked = others[turn++ % others.length]?.name ?? node;
      const before = await control.members(asked, all).catch(() => null);
      if (before?.includes(node) === !isMember) sawOld.add(asked);
      await control.setMembers(asked, isMember ? all : others, all);
      const shown = await control.members(asked, all);
      if (shown.includes(node) !== isMember) throw new Error(`${asked} still reports members ${shown.join(' ')}`);
      if (sawNew.add(asked).size < others.length && !sawOld.has(asked))
        throw new Error(`only ${[...sawNew].join(' ')} confirmed the members ${shown.join(' ')}`);
      return `${asked} reports members ${shown.join(' ')}`;
    });
  }

  /**
   * Restarts the node. It is marked as down first, because a node that exited unexpectedly cannot be restarted
   * otherwise.
   */
  async #restart(change: Change): Promise<void> {
    change.stage = 'out';
    await this.#settle(change.fault.node);
    change.stage = 'joining';
    await this.#settle(change.fault.node);
  }

  async #settle(node: NodeId): Promise<string> {
    return (await this.#parts.nodes.get(node)?.settle()) ?? '';
  }

  async #retry(isExpired: () => boolean, attempt: () => Promise<string>): Promise<Result<string>> {
    while (!this.#isClosed && !isExpired()) {
      try {
        return success(await attempt());
      } catch (error) {
        this.#lastError = messageOf(error);
        await new Promise<void>((resume) => void this.#parts.world.after(retryInterval, resume, true));
      }
    }
    return failure(this.#lastError ?? 'the cluster was shut down');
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
