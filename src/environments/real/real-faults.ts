/** Faults on real nodes (processes or containers) and their links. Each result describes what was observed. */
import { messageOf } from '../../core/errors.ts';
import type { Circumstance } from '../../core/observed/exits.ts';
import type { NodeId } from '../../core/ids.ts';
import type { Inspection } from '../../core/inspection.ts';
import type { Json } from '../../core/json.ts';
import {
  type Result,
  type Corruption,
  type Done,
  type Fault,
  type FaultId,
  type FaultKind,
  type Faults,
  type Link,
  isOneWay,
  combineResults,
  failure,
  success,
  upgradedNodes,
  type MembershipFault,
} from '../faults.ts';
import { ActiveFaults } from '../active-faults.ts';
import { linkName, openLinks } from '../link-evidence.ts';
import { reportWithTimeout } from '../os/timeouts.ts';
import type { AdminCalls } from '../stores/admin-calls.ts';
import type { Control } from '../stores/control.ts';
import { type LinkObserver, LinkChecker } from './link-checker.ts';
import type { RealNode, NodeState } from './real-node.ts';

/** The fault kinds that every environment with real nodes supports. */
export const basicFaultKinds: readonly FaultKind[] = ['partition', 'kill', 'pause', 'membership'];

/** The deadline for injecting or healing a fault. The slowest case is starting a node on a busy machine. */
const timeoutMs = 20_000;

/** Implemented by fault handlers whose faults take nodes down or can cause them to exit. */
interface Downtime {
  /** Reports whether a fault requires the node to be down now. If this method is absent, only kills take nodes down. */
  isDown?(node: NodeId): boolean;
  /** Returns how a fault may explain an exit of the node. The handler must then restart the node. */
  circumstanceOf?(node: NodeId): Circumstance | undefined;
}

/** Handles a fault kind that not every environment supports. */
export interface FaultHandler extends Downtime {
  inject(id: FaultId, fault: Fault): Promise<Result<string>>;
  /** Checks that the fault is still in effect. Called before `heal`. */
  checkActive(id: FaultId, fault: Fault): Promise<Result<string>>;
  heal(id: FaultId, fault: Fault): Promise<Result<string>>;
}

/**
 * Handles membership faults. The handler enforces its own deadlines, because other faults may block a membership change
 * for a while.
 */
export interface MembershipFaults extends Downtime {
  inject(fault: MembershipFault, done: Done<string>): void;
  heal(fault: MembershipFault, done: Done<string>): void;
}

export interface RealParts {
  readonly nodes: ReadonlyMap<NodeId, RealNode>;
  readonly links: LinkObserver & {
    /** Cuts exactly these links and opens all others. */
    cut(links: readonly Link[]): Promise<void>;
  };
  readonly control: Control;
  /** Whether nodes send and receive probes themselves, as the built-in node program does. */
  readonly takesProbes: boolean;
  readonly membership: (faults: Faults) => MembershipFaults;
  readonly admin: Pick<AdminCalls, 'inject' | 'heal'>;
  /** Damages a file of a node that is down, and returns the evidence. */
  readonly corrupt?: ((node: NodeId, corruption: Corruption) => Promise<string>) | undefined;
  /** Makes a store's node run the new version from its next start on. */
  readonly upgrade?: (node: NodeId) => void;
  /** Called whenever an inspection of the node fails. */
  readonly onSilent?: (node: NodeId) => void;
  /** Cuts and restores the power to the nodes' disks. The nodes must be down. */
  readonly power?: {
    lose(nodes: readonly NodeId[]): Promise<void>;
    /** Restores the power. Resolves to an error message if a disk has kept unflushed writes, and to null otherwise. */
    regain(nodes: readonly NodeId[]): Promise<string | null>;
  };
  readonly extraHandlers?: ReadonlyMap<FaultKind, FaultHandler>;
}

export class RealFaults implements Faults {
  readonly kinds: ReadonlySet<FaultKind>;
  readonly #parts: RealParts;
  readonly #active: ActiveFaults;
  readonly #ending = new Set<FaultId>();
  readonly #corrupted = new Set<NodeId>();
  readonly #checker: LinkChecker;
  readonly #members: MembershipFaults;

  constructor(parts: RealParts) {
    this.#parts = parts;
    this.#active = new ActiveFaults(parts.nodes);
    this.kinds = new Set([...basicFaultKinds, ...(parts.extraHandlers?.keys() ?? [])]);
    this.#members = parts.membership(this);
    this.#checker = new LinkChecker({
      links: parts.links,
      control: parts.control,
      takesProbes: parts.takesProbes,
      isHealthy: (node) => parts.nodes.get(node)?.isHealthy ?? false,
      isCut: (link) => this.isCut(link),
    });
  }

  /** Returns the desired state of a node under the active faults. */
  wanted(node: NodeId): NodeState {
    return this.#downtimes.some((faults) => faults.isDown?.(node)) ? 'down' : this.#active.stateOf(node);
  }

  get hasActive(): boolean {
    return this.#active.size > 0;
  }

  stopsGracefully(node: NodeId): boolean {
    return this.#active.stopsGracefully(node);
  }

  circumstancesOf(node: NodeId): readonly Circumstance[] {
    return this.#downtimes.flatMap((faults) => faults.circumstanceOf?.(node) ?? []);
  }

  isCut(link: Link): boolean {
    return this.#cutLinks().has(linkName(link));
  }

  inject(id: FaultId, fault: Fault, done: Done<string>): void {
    if (!this.#parts.takesProbes && isOneWay(fault)) return done(failure(noOneWay));
    const added = this.#active.add(id, fault);
    if (!added.ok) return done(added);
    // Membership faults and admin calls enforce their own deadlines.
    if (fault.kind === 'admin') return this.#parts.admin.inject(fault, done);
    if (fault.kind === 'membership') return this.#members.inject(fault, done);
    reportWithTimeout(this.#inject(id, fault), timeoutMs, done);
  }

  heal(id: FaultId, done: Done<string>): void {
    const found = this.#active.find(id);
    if (!found.ok) return done(found);
    if (this.#ending.has(id)) return done(failure(`fault ${id} is not active`));
    const fault = found.value;
    this.#ending.add(id);
    const ended: Done<string> = (healed) => {
      this.#ending.delete(id);
      done(healed);
    };
    if (fault.kind !== 'membership' && fault.kind !== 'admin')
      return reportWithTimeout(this.#checkAndHeal(id, fault), timeoutMs, ended);
    this.#active.remove(id);
    if (fault.kind === 'admin') this.#parts.admin.heal(ended);
    else this.#members.heal(fault, ended);
  }

  inspect(node: NodeId, done: Done<Inspection>): void {
    const asked = this.#parts.control.inspect(node).then(success);
    asked.catch(() => this.#parts.onSilent?.(node));
    reportWithTimeout(asked, timeoutMs, done);
  }

  peek(node: NodeId, key: string, done: Done<Json | undefined>): void {
    reportWithTimeout(this.#parts.control.peek(node, key).then(success), timeoutMs, done);
  }

  version(node: NodeId, done: Done<string>): void {
    reportWithTimeout(this.#parts.control.version(node, { reconnects: true }).then(success), timeoutMs, done);
  }

  async #inject(id: FaultId, fault: Fault): Promise<Result<string>> {
    if (fault.kind === 'partition') {
      await this.#applyCuts();
      const cut = this.#cutLinks();
      const open = openLinks([...this.#parts.nodes.keys()], (from, to) => cut.has(linkName([from, to])));
      return await this.#checker.checkCut(fault.cut, open);
    }
    if (fault.kind === 'corrupt') return await this.#corrupt(fault);
    if (fault.kind === 'pause' && fault.thread !== undefined)
      return failure('single threads can be paused only in simulation');
    if (fault.kind !== 'kill' && fault.kind !== 'pause')
      return (await this.#extraHandler(fault)?.inject(id, fault)) ?? unknown(fault);
    for (const node of upgradedNodes(fault)) this.#parts.upgrade?.(node);
    const settled = await this.#settle(fault.nodes);
    const down = fault.nodes.filter((node) => this.wanted(node) === 'down');
    if (fault.kind === 'kill' && fault.power === true && settled.ok) return await this.#losePower(fault.nodes, settled);
    if (fault.kind === 'kill' || !settled.ok || down.length < fault.nodes.length) return settled;
    return failure(`cannot pause ${down.join(', ')}: already killed by another fault`);
  }

  /**
   * Checks that the fault is still in effect, then heals it. The check matters because a fault that ended early makes
   * the run test less than it appears to.
   */
  async #checkAndHeal(id: FaultId, fault: Fault): Promise<Result<string>> {
    const lasted = await this.#checkActive(id, fault).catch((error: unknown): Result<string> =>
      failure(messageOf(error)),
    );
    this.#active.remove(id);
    const healed = await this.#heal(id, fault);
    return lasted.ok ? healed : failure(`the fault ended early: ${lasted.error}`);
  }

  async #checkActive(id: FaultId, fault: Fault): Promise<Result<string>> {
    if (fault.kind === 'partition') return await this.#checker.checkCut(fault.cut, []);
    if (fault.kind !== 'kill' && fault.kind !== 'pause' && fault.kind !== 'corrupt')
      return (await this.#extraHandler(fault)?.checkActive(id, fault)) ?? unknown(fault);
    const seen = await Promise.all(
      fault.nodes.map(async (name) => (await this.#parts.nodes.get(name)?.observe()) ?? 'down'),
    );
    const changed = fault.nodes.filter((name, index) => seen[index] !== 'down' && seen[index] !== this.wanted(name));
    return changed.length === 0 ? success('') : failure(`${changed.join(', ')} was running again before it was healed`);
  }

  async #heal(id: FaultId, fault: Fault): Promise<Result<string>> {
    if (fault.kind === 'kill' && fault.power === true) {
      const kept = (await this.#parts.power?.regain(fault.nodes)) ?? null;
      const settled = await this.#settle(fault.nodes);
      return kept === null ? settled : failure(kept);
    }
    if (fault.kind === 'kill' || fault.kind === 'pause' || fault.kind === 'corrupt')
      return await this.#settle(fault.nodes);
    if (fault.kind !== 'partition') return (await this.#extraHandler(fault)?.heal(id, fault)) ?? unknown(fault);
    await this.#applyCuts();
    return await this.#checker.checkHealed(fault.cut);
  }

  async #corrupt(fault: Extract<Fault, { kind: 'corrupt' }>): Promise<Result<string>> {
    const { corrupt } = this.#parts;
    if (corrupt === undefined) return unknown(fault);
    const killed = await this.#settle(fault.nodes);
    if (!killed.ok) return killed;
    const results = fault.nodes.map(async (node) => {
      this.#corrupted.add(node);
      return success(`${node}: ${await corrupt(node, fault)}`);
    });
    return combineResults(await Promise.all(results));
  }

  async #losePower(nodes: readonly NodeId[], killed: Result<string> & { readonly ok: true }): Promise<Result<string>> {
    if (this.#parts.power === undefined) return failure('the disks of these nodes cannot lose power');
    await this.#parts.power.lose(nodes);
    return success(`${killed.value}; unflushed writes were discarded`);
  }

  /** Brings the nodes into their desired state. Describes the outcome, grouping nodes with the same result. */
  async #settle(names: readonly NodeId[]): Promise<Result<string>> {
    const nodes = names.map((name) => this.#parts.nodes.get(name) as RealNode);
    const results = await Promise.allSettled(nodes.map((node) => this.#settleNode(node)));
    const failed = results.filter((result) => result.status === 'rejected');
    if (failed.length > 0) return failure(failed.map(({ reason }) => messageOf(reason)).join('; '));
    const seen = new Map<string, NodeId[]>();
    for (const [index, result] of results.entries()) {
      const text = result.status === 'fulfilled' ? result.value : '';
      seen.set(text, [...(seen.get(text) ?? []), names[index] as NodeId]);
    }
    return success([...seen].map(([text, same]) => `${same.join(', ')}: ${text}`).join('; '));
  }

  async #settleNode(node: RealNode): Promise<string> {
    return await node.settle().catch((error: unknown) => {
      if (!this.#corrupted.has(node.name) || node.isAlive || this.wanted(node.name) === 'down') throw error;
      return 'has exited since its data was corrupted';
    });
  }

  get #downtimes(): readonly Downtime[] {
    return [this.#members, ...(this.#parts.extraHandlers?.values() ?? [])];
  }

  #extraHandler({ kind }: Fault): FaultHandler | undefined {
    return this.#parts.extraHandlers?.get(kind);
  }

  #cutLinks(): ReadonlySet<string> {
    return new Set(this.#active.cuts.map(linkName));
  }

  async #applyCuts(): Promise<void> {
    await this.#parts.links.cut(this.#active.cuts);
  }
}

const noOneWay = 'one-way partitions are not supported for stores, whose connections carry data in both directions';

const unknown = ({ kind }: Fault): Result<string> => failure(`this environment does not support ${kind} faults`);
