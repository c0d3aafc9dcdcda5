/**
 * Waits for moments at which a fault matters most: a node has just taken a vote, a snapshot, or a change of members. Crashes at
 * such moments reveal what crashes at random times rarely do (Lu et al., "CrashTuner", SOSP 2019).
 */
import type { NodeId } from '../../core/ids.ts';
import type { Random } from '../../core/random.ts';
import { type NodeStep, type StepWatcher, nodesIn } from './node-step.ts';

interface Awaited {
  readonly input: string;
  /** The number of such inputs to let pass. */
  skips: number;
  readonly done: (nodes: readonly NodeId[]) => void;
}

export class InputWaiter implements StepWatcher {
  readonly #seen = new Set<string>();
  #awaited: Awaited | null = null;

  /** Replaces the previous call. Every kind of input that was seen is as likely as any other. */
  await(random: Random, done: Awaited['done']): void {
    if (this.#seen.size > 0)
      this.#awaited = { input: random.pick([...this.#seen]), skips: random.pick([0, 0, 1, 3]), done };
  }

  passed(step: NodeStep): void {
    this.#seen.add(step.name);
    const awaited = this.#awaited;
    if (awaited?.input !== step.name || awaited.skips-- > 0) return;
    this.#awaited = null;
    awaited.done(nodesIn(step));
  }
}
