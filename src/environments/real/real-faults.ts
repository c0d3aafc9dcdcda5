/**
 * Faults on real nodes (processes or containers) and on their links. The desired state of a node or link only depends
 * on the set of active faults, so overlapping faults may end in any order. Each answer contains what was observed.
 */
import type { NodeId } from '../../core/ids.ts';
import { messageOf } from '../../core/errors.ts';
import type { Inspection } from '../../core/inspection.ts';
import type { Json } from '../../core/json.ts';
import type { Result, Done, Fault, FaultId, FaultKind, Faults, Link } from '../faults.ts';
import { isOneWay, affectedNodes } from '../faults.ts';
import { linkName, openLinks } from '../link-proof.ts';
import type { Control } from './control.ts';
import { failure, success } from '../answers.ts';
import { reportWithTimeout } from './answer-in-time.ts';
import type { LinkObserver } from './link-prover.ts';
import { LinkProver } from './link-prover.ts';
import type { RealNode, NodeState } from './real-node.ts';

/** The fault kinds that every environment with real nodes supports. */
export const basicFaultKinds: readonly FaultKind[] = ['partition', 'kill', 'pause', 'membership'];

/** Timeout for the answer of a fault. Starting a node on a busy machine takes longest. */
const timeoutMs = 20_000;

/** Faults that may take nodes down, or may make them end. */
interface Downtime {
  /** Whether the node must not run now. Default: it runs, unless it was killed. */
  isDown?(node: NodeId): boolean;
  /** Whether the exit of the node is explained by a fault, so that the store is not to blame. Default: it never is. */
  mayExit?(node: NodeId): boolean;
}

/** Faults of a kind that not every environment supports. */
export interface FaultHandler extends Downtime {
  inject(id: FaultId, fault: Fault): Promise<Result<string>>;
  /** Checks that the fault is still in effect. Called before it is ended. */
  checkActive(id: FaultId, fault: Fault): Promise<Result<string>>;
  heal(id: FaultId, fault: Fault): Promise<Result<string>>;
}

/** Changes of the members. They have deadlines of their own, because other faults may prevent them for a while. */
export interface MembershipFaults extends Downtime {
  inject(fault: MembershipFault, done: Done<string>): void;
  heal(fault: MembershipFault, done: Done<string>): void;
}

export type MembershipFault = Extract<Fault, { kind: 'membership' }>;

export interface RealParts {
  readonly nodes: ReadonlyMap<NodeId, RealNode>;
  readonly links: LinkObserver & {
    /** Cuts exactly these links and opens all others. */
    cut(links: readonly Link[]): Promise<void>;
  };
  readonly control: Control;
  /** Whether nodes send and receive probes themselves, as our own node program does. */
  readonly takesProbes: boolean;
  readonly membership: (faults: Faults) => MembershipFaults;
  /** Called when a node has not answered, for any reason. */
  readonly silent?: (node: NodeId) => void;
  /** The disks of these nodes, which are down, lose and regain power. */
  readonly power?: {
    lose(nodes: readonly NodeId[]): Promise<void>;
    /** Resolves to what is wrong if a disk has kept what was not flushed. */
    regain(nodes: readonly NodeId[]): Promise<string | null>;
  };
  readonly extraHandlers?: ReadonlyMap<FaultKind, FaultHandler>;
}

export class RealFaults implements Faults {
  readonly kinds: ReadonlySet<FaultKind>;
  readonly #parts: RealParts;
  readonly #active = new Map<FaultId, Fault>();
  readonly #ending = new Set<FaultId>();
  readonly #prover: LinkProver;
  readonly #members: MembershipFaults;

  constructor(parts: RealParts) {
    this.#parts = parts;
    this.kinds = new Set([...basicFaultKinds, ...(parts.extraHandlers?.keys() ?? [])]);
    this.#members = parts.membership(this);
    this.#prover = new LinkProver({
      links: parts.links,
      control: parts.control,
      takesProbes: parts.takesProbes,
      isWell: (node) => parts.nodes.get(node)?.isHealthy ?? false,
      isCut: (link) => this.isCut(link),
    });
  }

  /** The desired state of a node, according to the active faults. */
  wanted(node: NodeId): NodeState {
    const under = (kind: 'kill' | 'pause'): boolean =>
      [...this.#active.values()].some((fault) => fault.kind === kind && fault.nodes.includes(node));
    if (under('kill') || this.#downtimes.some((faults) => faults.isDown?.(node))) return 'down';
    return under('pause') ? 'stopped' : 'running';
  }

  /** Whether a fault explains the exit of the node. */
  mayExit(node: NodeId): boolean {
    return this.#downtimes.some((faults) => faults.mayExit?.(node));
  }

  isCut(link: Link): boolean {
    return this.#cutLinks().has(linkName(link));
  }

  inject(id: FaultId, fault: Fault, done: Done<string>): void {
    const stranger = affectedNodes(fault).find((node) => !this.#parts.nodes.has(node));
    if (stranger !== undefined) return done(failure(`no node ${stranger} in this cluster`));
    if (this.#active.has(id)) return done(failure(`fault ${id} is active already`));
    if (!this.#parts.takesProbes && isOneWay(fault)) return done(failure(noOneWay));
    this.#active.set(id, fault);
    // It has its own deadline, because other faults may prevent it for a while.
    if (fault.kind === 'membership') return this.#members.inject(fault, done);
    reportWithTimeout(this.#begin(id, fault), timeoutMs, done);
  }

  heal(id: FaultId, done: Done<string>): void {
    const fault = this.#active.get(id);
    if (fault === undefined || this.#ending.has(id)) return done(failure(`fault ${id} is not active`));
    this.#ending.add(id);
    const ended: Done<string> = (healed) => {
      this.#ending.delete(id);
      done(healed);
    };
    if (fault.kind !== 'membership') return reportWithTimeout(this.#end(id, fault), timeoutMs, ended);
    this.#active.delete(id);
    this.#members.heal(fault, ended);
  }

  inspect(node: NodeId, done: Done<Inspection>): void {
    const asked = this.#parts.control.inspect(node).then(success);
    asked.catch(() => this.#parts.silent?.(node));
    reportWithTimeout(asked, timeoutMs, done);
  }

  peek(node: NodeId, key: string, done: Done<Json>): void {
    reportWithTimeout(this.#parts.control.peek(node, key).then(success), timeoutMs, done);
  }

  async #begin(id: FaultId, fault: Fault): Promise<Result<string>> {
    if (fault.kind === 'partition') {
      await this.#applyCuts();
      const cut = this.#cutLinks();
      const open = openLinks([...this.#parts.nodes.keys()], (from, to) => cut.has(linkName([from, to])));
      return await this.#prover.proveCut(fault.cut, open);
    }
    if (fault.kind !== 'kill' && fault.kind !== 'pause')
      return (await this.#more(fault)?.inject(id, fault)) ?? unknown(fault);
    const settled = await this.#settle(fault.nodes);
    const down = fault.nodes.filter((node) => this.wanted(node) === 'down');
    if (fault.kind === 'kill' && fault.power === true && settled.ok) return await this.#losePower(fault.nodes, settled);
    if (fault.kind === 'kill' || !settled.ok || down.length < fault.nodes.length) return settled;
    return failure(`nothing to pause: ${down.join(', ')} killed by another fault`);
  }

  /** Checks that the fault is still in effect before it undoes it. Otherwise the run has tested less than it seems. */
  async #end(id: FaultId, fault: Fault): Promise<Result<string>> {
    const lasted = await this.#lasted(id, fault).catch((error: unknown): Result<string> => failure(messageOf(error)));
    this.#active.delete(id);
    const healed = await this.#heal(id, fault);
    return lasted.ok ? healed : failure(`it did not last: ${lasted.error}`);
  }

  async #lasted(id: FaultId, fault: Fault): Promise<Result<string>> {
    if (fault.kind === 'partition') return await this.#prover.proveCut(fault.cut, []);
    if (fault.kind !== 'kill' && fault.kind !== 'pause')
      return (await this.#more(fault)?.checkActive(id, fault)) ?? unknown(fault);
    const seen = await Promise.all(
      fault.nodes.map(async (name) => (await this.#parts.nodes.get(name)?.observe()) ?? 'down'),
    );
    const changed = fault.nodes.filter((name, index) => seen[index] !== 'down' && seen[index] !== this.wanted(name));
    return changed.length === 0 ? success('') : failure(`${changed.join(', ')} came back on its own`);
  }

  async #heal(id: FaultId, fault: Fault): Promise<Result<string>> {
    if (fault.kind === 'kill' && fault.power === true) {
      const kept = (await this.#parts.power?.regain(fault.nodes)) ?? null;
      const settled = await this.#settle(fault.nodes);
      return kept === null ? settled : failure(kept);
    }
    if (fault.kind === 'kill' || fault.kind === 'pause') return await this.#settle(fault.nodes);
    if (fault.kind !== 'partition') return (await this.#more(fault)?.heal(id, fault)) ?? unknown(fault);
    await this.#applyCuts();
    return await this.#prover.proveOpen(fault.cut);
  }

  async #losePower(nodes: readonly NodeId[], killed: Result<string> & { readonly ok: true }): Promise<Result<string>> {
    if (this.#parts.power === undefined) return failure('the disks of these nodes cannot lose power');
    await this.#parts.power.lose(nodes);
    return success(`${killed.value}; what was not flushed is lost`);
  }

  /** Brings the nodes into the desired state. Describes what was observed, grouping nodes with the same result. */
  async #settle(names: readonly NodeId[]): Promise<Result<string>> {
    const nodes = names.map((name) => this.#parts.nodes.get(name) as RealNode);
    const results = await Promise.allSettled(nodes.map((node) => node.settle()));
    const failed = results.filter((result) => result.status === 'rejected');
    if (failed.length > 0) return failure(failed.map(({ reason }) => messageOf(reason)).join('; '));
    const seen = new Map<string, NodeId[]>();
    for (const [index, result] of results.entries()) {
      const words = result.status === 'fulfilled' ? result.value : '';
      seen.set(words, [...(seen.get(words) ?? []), names[index] as NodeId]);
    }
    return success([...seen].map(([words, same]) => `${same.join(', ')}: ${words}`).join('; '));
  }

  get #downtimes(): readonly Downtime[] {
    return [this.#members, ...(this.#parts.extraHandlers?.values() ?? [])];
  }

  #more({ kind }: Fault): FaultHandler | undefined {
    return this.#parts.extraHandlers?.get(kind);
  }

  #cuts(): readonly Link[] {
    return [...this.#active.values()].flatMap((fault): readonly Link[] =>
      fault.kind === 'partition' ? fault.cut : [],
    );
  }

  #cutLinks(): ReadonlySet<string> {
    return new Set(this.#cuts().map(linkName));
  }

  async #applyCuts(): Promise<void> {
    await this.#parts.links.cut(this.#cuts());
  }
}

const noOneWay =
  'a service is cut off both ways or not at all: its connections are its own, and carry data in both directions';

const unknown = ({ kind }: Fault): Result<string> => failure(`nothing here can do the fault ${kind}`);
