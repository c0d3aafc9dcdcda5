/**
 * Takes a node of a service out of its cluster, and in again, as operators replace a machine: the others are asked to remove
 * it, its program is stopped, and it comes back with an empty folder. The proof is what one of the others reports. There is
 * one change at a time.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import type { ServiceNode } from '../../protocol/service.ts';
import { failure, success } from '../answers.ts';
import type { Result, Done } from '../faults.ts';
import { reportWithTimeout } from './answer-in-time.ts';
import type { Control } from './control.ts';
import type { MembershipFault, MembershipFaults } from './real-faults.ts';
import type { RealNode } from './real-node.ts';
import type { Roster } from './roster.ts';

export interface ServiceMembers {
  /** All nodes, as they reach each other. */
  all(): readonly ServiceNode[];
  readonly roster: Pick<Roster, 'renew'>;
}

export interface ServiceMembershipParts {
  readonly nodes: ReadonlyMap<NodeId, Pick<RealNode, 'settle' | 'isAlive'>>;
  readonly control: Pick<Control, 'members' | 'setMembers'>;
  readonly members: ServiceMembers;
  /** Milliseconds until a change must be proven. */
  readonly timeoutMs?: number;
}

/** The fault that has begun last, until the node is back. */
interface Change {
  readonly fault: MembershipFault;
  /** `leaving`: the others may not have removed the node yet, so it runs on. */
  stage: 'leaving' | 'out' | 'joining';
}

/** Other faults may prevent a majority for a while. The schedule waits a little longer. */
const defaultTimeoutMs = 20_000;
/** Milliseconds between two attempts. */
const retryEvery = 200;

const never = (): boolean => false;

export class ServiceMembership implements MembershipFaults {
  readonly #parts: ServiceMembershipParts;
  readonly #timeoutMs: number;
  #change: Change | null = null;
  /** Why the last attempt failed. */
  #why: string | null = null;
  #isClosed = false;

  constructor(parts: ServiceMembershipParts) {
    this.#parts = parts;
    this.#timeoutMs = parts.timeoutMs ?? defaultTimeoutMs;
  }

  isDown(node: NodeId): boolean {
    return this.#change?.stage === 'out' && this.#change.fault.node === node;
  }

  /** A node may stop by itself when it learns that it was removed, or while nobody lets it in. */
  mayExit(node: NodeId): boolean {
    return this.#change?.fault.node === node;
  }

  inject(fault: MembershipFault, done: Done<string>): void {
    if (this.#change !== null) return done(failure(`${this.#change.fault.node} has not joined the cluster again yet`));
    const change: Change = { fault, stage: 'leaving' };
    this.#change = change;
    const until = performance.now() + this.#timeoutMs;
    this.#answer(
      this.#remove(change, () => performance.now() >= until),
      done,
    );
  }

  /** If the node cannot join in time, it goes on trying after the answer, because the cluster may need it. */
  heal(fault: MembershipFault, done: Done<string>): void {
    const change = this.#change;
    if (change?.fault !== fault) return done(success('nothing was changed'));
    this.#answer(this.#add(change), done);
  }

  close(): void {
    this.#isClosed = true;
  }

  #answer(change: Promise<Result<string>>, done: Done<string>): void {
    this.#why = null;
    reportWithTimeout(change, this.#timeoutMs, (answer) => {
      const why = answer.ok || answer.error === this.#why ? null : this.#why;
      done(answer.ok || why === null ? answer : failure(`${answer.error}: ${why}`));
    });
  }

  async #remove(change: Change, isOver: () => boolean): Promise<Result<string>> {
    const { node } = change.fault;
    const removed = await this.#agree(change, false, isOver);
    if (!removed.ok) return removed;
    change.stage = 'out';
    return success(`${removed.value}; ${node}: ${await this.#settle(node)}`);
  }

  async #add(change: Change): Promise<Result<string>> {
    const { node } = change.fault;
    const { members } = this.#parts;
    // Only a node that was surely removed may begin without its data.
    if (change.stage === 'leaving') await this.#remove(change, never);
    members.roster.renew(
      node,
      members.all().map(({ name }) => name),
    );
    const added = await this.#agree(change, true, never);
    const joined = await this.#until(never, async () => {
      if (this.#parts.nodes.get(node)?.isAlive !== true) await this.#restart(change);
      const shown = await this.#parts.control.members(node, members.all());
      if (!shown.includes(node)) throw new Error(`${node} shows only ${shown.join(' ')}`);
      return `${node} began again without data, and shows itself among them`;
    });
    if (!added.ok || !joined.ok) return joined;
    this.#change = null;
    return success(`${added.value}; ${joined.value}`);
  }

  /** Asks the other nodes, one after the other, until one of them shows the change. */
  async #agree({ fault: { node } }: Change, isMember: boolean, isOver: () => boolean): Promise<Result<string>> {
    const { control, members } = this.#parts;
    const all = members.all();
    const others = all.filter(({ name }) => name !== node);
    let turn = 0;
    return await this.#until(isOver, async () => {
      const asked = others[turn++ % others.length]?.name ?? node;
      await control.setMembers(asked, isMember ? all : others, all);
      const shown = await control.members(asked, all);
      if (shown.includes(node) !== isMember) throw new Error(`${asked} still shows the members ${shown.join(' ')}`);
      return `${asked} shows the members ${shown.join(' ')}`;
    });
  }

  /** A node that has exited is started again only after it was declared down. */
  async #restart(change: Change): Promise<void> {
    change.stage = 'out';
    await this.#settle(change.fault.node);
    change.stage = 'joining';
    await this.#settle(change.fault.node);
  }

  async #settle(node: NodeId): Promise<string> {
    return (await this.#parts.nodes.get(node)?.settle()) ?? '';
  }

  async #until(isOver: () => boolean, attempt: () => Promise<string>): Promise<Result<string>> {
    while (!this.#isClosed && !isOver()) {
      try {
        return success(await attempt());
      } catch (error) {
        this.#why = messageOf(error);
        await sleep(retryEvery);
      }
    }
    return failure(this.#why ?? 'the cluster was shut down');
  }
}
