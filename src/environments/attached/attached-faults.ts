/** Faults on the nodes of a running cluster, made by the fault script. They may overlap and end in any order. */
import type { NodeId } from '../../core/ids.ts';
import type { Inspection } from '../../core/inspection.ts';
import type { Json } from '../../core/json.ts';
import { combineResults, failure, success } from '../answers.ts';
import { type Result, type Done, type Fault, type FaultId, type Faults, isOneWay, affectedNodes } from '../faults.ts';
import { reportWithTimeout } from '../real/answer-in-time.ts';
import type { Control } from '../real/control.ts';
import type { NodeState } from '../real/real-node.ts';
import { AttachedNode } from './attached-node.ts';
import type { BegunFaults } from './begun-faults.ts';
import type { ScriptedKind } from './fault-script.ts';
import type { NodeAddress } from './node-addresses.ts';

/** Timeout for the answer of a fault: a call of the script, and the check of what it did. */
const timeoutMs = 20_000;

export interface AttachedParts {
  readonly nodes: ReadonlyMap<NodeId, NodeAddress>;
  readonly control: Pick<Control, 'inspect' | 'peek'>;
  readonly kinds: ReadonlySet<ScriptedKind>;
  readonly script: Pick<BegunFaults, 'begin' | 'end'>;
  /** Whether the node answers a read. */
  answers(node: NodeId): Promise<boolean>;
}

export class AttachedFaults implements Faults {
  readonly kinds: AttachedParts['kinds'];
  readonly #control: AttachedParts['control'];
  readonly #nodes: ReadonlyMap<NodeId, AttachedNode>;
  readonly #active = new Map<FaultId, Fault>();

  constructor(parts: AttachedParts) {
    const { nodes, control, kinds, script } = parts;
    this.kinds = kinds;
    this.#control = control;
    this.#nodes = new Map(
      [...nodes].map(([name, address]) => [
        name,
        new AttachedNode({
          name,
          address,
          script,
          wanted: () => this.#wanted(name),
          wantedCuts: () => this.#cutFrom(name),
          answers: () => parts.answers(name),
        }),
      ]),
    );
  }

  inject(id: FaultId, fault: Fault, done: Done<string>): void {
    if (!(this.kinds as ReadonlySet<string>).has(fault.kind))
      return done(failure(`the fault script has no ${fault.kind}`));
    if (isOneWay(fault)) return done(failure('connections to a store can only be cut both ways'));
    if (this.#active.has(id)) return done(failure(`fault ${id} is active already`));
    this.#active.set(id, fault);
    reportWithTimeout(this.#settle(fault), timeoutMs, done);
  }

  heal(id: FaultId, done: Done<string>): void {
    const fault = this.#active.get(id);
    if (fault === undefined) return done(failure(`fault ${id} is not active`));
    this.#active.delete(id);
    reportWithTimeout(this.#settle(fault), timeoutMs, done);
  }

  inspect(node: NodeId, done: Done<Inspection>): void {
    reportWithTimeout(this.#control.inspect(node).then(success), timeoutMs, done);
  }

  peek(node: NodeId, key: string, done: Done<Json>): void {
    reportWithTimeout(this.#control.peek(node, key).then(success), timeoutMs, done);
  }

  /** Ends all faults. Rejects if that failed for one. */
  async close(): Promise<void> {
    this.#active.clear();
    const nodes = [...this.#nodes.values()];
    await Promise.all(nodes.map((node) => node.settle()));
    const ended = combineResults(nodes.flatMap(({ run, links }) => [run, links]));
    if (!ended.ok) throw new Error(ended.error);
  }

  /** Brings the nodes into the desired state, and answers with what was observed at those of the fault. */
  async #settle(fault: Fault): Promise<Result<string>> {
    const nodes = [...new Set(affectedNodes(fault))].map((name) => this.#nodes.get(name) as AttachedNode);
    await Promise.all(nodes.map((node) => node.settle()));
    // Nodes that have just started again may have to be cut off from others.
    if (fault.kind === 'kill') await Promise.all([...this.#nodes.values()].map((node) => node.settle()));
    return combineResults(
      nodes.map(({ name, run, links }) => {
        const seen = fault.kind === 'partition' ? links : run;
        return seen.ok ? success(`${name}: ${seen.value}`) : seen;
      }),
    );
  }

  #wanted(node: NodeId): NodeState {
    const isUnder = (kind: 'kill' | 'pause'): boolean =>
      [...this.#active.values()].some((fault) => fault.kind === kind && fault.nodes.includes(node));
    if (isUnder('kill')) return 'down';
    return isUnder('pause') ? 'stopped' : 'running';
  }

  /** The nodes from which this one must not receive anything. */
  #cutFrom(node: NodeId): readonly AttachedNode[] {
    const links = [...this.#active.values()].flatMap((fault) => (fault.kind === 'partition' ? fault.cut : []));
    const senders = new Set(links.filter(([, to]) => to === node).map(([from]) => from));
    return [...senders].map((from) => this.#nodes.get(from) as AttachedNode);
  }
}
