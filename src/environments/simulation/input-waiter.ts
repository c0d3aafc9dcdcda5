/**
 * Waits for the moments at which a fault matters most, such as right after a node has handled a vote, a snapshot or a
 * membership change. Crashes at these moments expose bugs that crashes at random times rarely do (Lu et al.,
 * "CrashTuner", SOSP 2019).
 */
import type { NodeId } from '../../core/ids.ts';
import type { Random } from '../../core/random.ts';
import { type NodeStep, type StepWatcher, involvedNodes } from './node-step.ts';

interface Awaited {
  readonly input: string;
  /** The number of matching inputs to skip. */
  skips: number;
  readonly done: (nodes: readonly NodeId[]) => void;
}

export class InputWaiter implements StepWatcher {
  readonly #seen = new Set<string>();
  #awaited: Awaited | null = null;

  /** Waits for a kind of input, chosen uniformly from the kinds seen so far. Cancels any previous wait. */
  await(random: Random, done: Awaited['done']): void {
    if (this.#seen.size > 0)
      this.#awaited = { input: random.pick([...this.#seen]), skips: random.pick([0, 0, 1, 3]), done };
  }

  onStep(step: NodeStep): void {
    this.#seen.add(step.name);
    const awaited = this.#awaited;
    if (awaited?.input !== step.name || awaited.skips-- > 0) return;
    this.#awaited = null;
    awaited.done(involvedNodes(step));
  }
}
