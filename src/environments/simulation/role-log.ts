import type { NodeId } from '../../core/ids.ts';
import { type RoleChange, isLeading } from '../../core/inspection.ts';
import type { Instant } from '../../core/time.ts';
import type { NodeStep, StepWatcher } from './node-step.ts';

/**
 * Records every role change of the nodes. Unlike polling, this also catches a leader whose term lasts only a few
 * milliseconds.
 */
export class RoleLog implements StepWatcher {
  readonly changes: RoleChange[] = [];
  readonly #current = new Map<NodeId, RoleChange>();
  readonly #now: () => Instant;

  constructor(now: () => Instant) {
    this.#now = now;
  }

  onStep({ node, after }: NodeStep): void {
    const role = isLeading(after) ? 'leader' : after.role;
    if (this.#current.get(node)?.role === role) return;
    const change = { at: this.#now(), node, role };
    this.#current.set(node, change);
    this.changes.push(change);
  }
}
