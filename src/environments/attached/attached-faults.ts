/** Injects faults into a running cluster through the fault script. Faults may overlap and be healed in any order. */
import type { NodeId } from '../../core/ids.ts';
import type { Inspection } from '../../core/inspection.ts';
import type { Json } from '../../core/json.ts';
import {
  combineResults,
  failure,
  success,
  type Result,
  type Done,
  type Fault,
  type FaultId,
  type Faults,
  isOneWay,
  affectedNodes,
} from '../faults.ts';
import { ActiveFaults } from '../active-faults.ts';
import type { Control } from '../stores/control.ts';
import { reportWithTimeout } from '../os/timeouts.ts';
import { AttachedNode } from './attached-node.ts';
import type { ScriptedFaults, ScriptedKind } from './fault-script.ts';
import type { NodeAddress } from './node-addresses.ts';

/** The deadline for injecting or healing a fault, which covers the call of the script and the check of its effect. */
const timeoutMs = 20_000;

export interface AttachedParts {
  readonly nodes: ReadonlyMap<NodeId, NodeAddress>;
  readonly control: Pick<Control, 'inspect' | 'peek'>;
  readonly kinds: ReadonlySet<ScriptedKind>;
  readonly script: Pick<ScriptedFaults, 'inject' | 'heal'>;
  /** Reports whether the node responds to a read. */
  responds(node: NodeId): Promise<boolean>;
  onRestart?(node: NodeId): void;
}

export class AttachedFaults implements Faults {
  readonly kinds: AttachedParts['kinds'];
  readonly #control: AttachedParts['control'];
  readonly #nodes: ReadonlyMap<NodeId, AttachedNode>;
  readonly #active: ActiveFaults;

  constructor(parts: AttachedParts) {
    const { nodes, control, kinds, script } = parts;
    this.kinds = kinds;
    this.#control = control;
    this.#active = new ActiveFaults(parts.nodes);
    this.#nodes = new Map(
      [...nodes].map(([name, address]) => [
        name,
        new AttachedNode({
          name,
          address,
          script,
          wanted: () => this.#active.stateOf(name),
          wantedCuts: () => this.#cutFrom(name),
          responds: () => parts.responds(name),
          onRestart: () => parts.onRestart?.(name),
        }),
      ]),
    );
  }

  inject(id: FaultId, fault: Fault, done: Done<string>): void {
    if (!(this.kinds as ReadonlySet<string>).has(fault.kind))
      return done(failure(`the fault script does not support ${fault.kind}`));
    if (isOneWay(fault)) return done(failure('one-way partitions are not supported for stores'));
    const added = this.#active.add(id, fault);
    if (!added.ok) return done(added);
    reportWithTimeout(this.#settle(fault), timeoutMs, done);
  }

  heal(id: FaultId, done: Done<string>): void {
    const removed = this.#active.remove(id);
    if (!removed.ok) return done(removed);
    reportWithTimeout(this.#settle(removed.value), timeoutMs, done);
  }

  inspect(node: NodeId, done: Done<Inspection>): void {
    reportWithTimeout(this.#control.inspect(node).then(success), timeoutMs, done);
  }

  peek(node: NodeId, key: string, done: Done<Json | undefined>): void {
    reportWithTimeout(this.#control.peek(node, key).then(success), timeoutMs, done);
  }

  isAlive(node: NodeId): boolean {
    return this.#nodes.get(node)?.state !== 'down';
  }

  /** Heals all faults. Rejects if any cannot be healed. */
  async close(): Promise<void> {
    this.#active.clear();
    const nodes = [...this.#nodes.values()];
    await Promise.all(nodes.map((node) => node.settle()));
    const ended = combineResults(nodes.flatMap(({ processResult, linkResult }) => [processResult, linkResult]));
    if (!ended.ok) throw new Error(ended.error);
  }

  /** Brings the nodes into their desired state, and describes the outcome for the nodes of this fault. */
  async #settle(fault: Fault): Promise<Result<string>> {
    const nodes = [...new Set(affectedNodes(fault))].map((name) => this.#nodes.get(name) as AttachedNode);
    await Promise.all(nodes.map((node) => node.settle()));
    // Settle all nodes after a kill, because partition rules that involve a restarted node may have to be reapplied.
    if (fault.kind === 'kill') await Promise.all([...this.#nodes.values()].map((node) => node.settle()));
    return combineResults(
      nodes.map(({ name, processResult, linkResult }) => {
        const seen = fault.kind === 'partition' ? linkResult : processResult;
        return seen.ok ? success(`${name}: ${seen.value}`) : seen;
      }),
    );
  }

  /** Returns the nodes whose packets this node must drop. */
  #cutFrom(node: NodeId): readonly AttachedNode[] {
    const senders = new Set(this.#active.cuts.filter(([, to]) => to === node).map(([from]) => from));
    return [...senders].map((from) => this.#nodes.get(from) as AttachedNode);
  }
}
