import type { NodeId } from '../../core/ids.ts';
import { isLeading } from '../../core/inspection.ts';
import type { NodeStep, StepWatcher } from './node-step.ts';

/** Collects the nodes that lead. Unlike polling, it also sees a leader whose term lasts only a few milliseconds. */
export class Leaders implements StepWatcher {
  /** In the order in which they first led. */
  readonly nodes: Set<NodeId> = new Set();

  onStep({ node, after }: NodeStep): void {
    if (isLeading(after)) this.nodes.add(node);
  }
}
