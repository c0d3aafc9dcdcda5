/**
 * Calls each admin function of a store on each node, one call at a time. A compaction or a snapshot may be the first
 * code to use a file that a crash has left behind. A call may fail, for example on a node with the wrong role.
 */
import { traitsOf } from '../../../core/environment-traits.ts';
import { adminFunctions } from '../../../protocol/store-accessors.ts';
import type { NodeId } from '../../../core/ids.ts';
import { healAndMark, injectAndMark } from '../inject-and-mark.ts';
import { RunPhase } from './phase.ts';

export class AdminPhase extends RunPhase {
  start(): void {
    const { system, plan } = this.run.test;
    const names = traitsOf(plan.environment).startsCluster ? adminFunctions(system) : [];
    this.#call(names.flatMap((name) => plan.nodes.map((node) => ({ name, node }))));
  }

  /** The phase needs no deadline, because each call has a timeout. */
  advance(): void {
    if (this.run.interrupted) this.go.end();
  }

  #call([first, ...rest]: readonly { readonly name: string; readonly node: NodeId }[]): void {
    const { run } = this;
    if (first === undefined || run.phase === 'end') return this.go.next();
    const { name, node } = first;
    const id = run.nextFaultId;
    const fault = { kind: 'admin', nodes: [node], name } as const;
    const call = { id, nemesis: 'admin', variant: name, targets: `${name} on ${node}`, nodes: [node], fault };
    injectAndMark(run, call, () => healAndMark(run, call, () => this.#call(rest)));
  }
}
