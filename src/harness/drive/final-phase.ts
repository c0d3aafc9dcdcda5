/**
 * The final reads, after all faults have healed. Where recovery is promised, every key must be served in time, and not only
 * some of them: a lock that is never released affects a single key, while all others go on. Keys that were never read are
 * tried again until then.
 */
import { type Cancel, type Duration, inSeconds, milliseconds, seconds } from '../../core/time.ts';
import type { Cluster, World } from '../../environments/environment.ts';
import { readEverywhere } from '../../generators/final-reads.ts';
import type { Call } from '../../protocol/client.ts';
import type { Test } from '../plan/plan.ts';
import type { EndedOperation, Operations } from './operations.ts';
import { finalLimit } from './pace.ts';
import { type Duty, recoversWithin } from './recovery.ts';

export interface FinalPlan {
  readonly test: Test;
  readonly cluster: Pick<Cluster, 'trace'>;
  readonly world: Pick<World, 'after'>;
  readonly operations: Pick<Operations, 'final' | 'more' | 'keys'>;
  readonly duty: Duty;
  readonly done: () => void;
}

const pause = seconds(1);
/** Every key is read, and a long run has many. Each one beyond the usual number adds to the time. */
const [usualKeys, perKey] = [1_000, milliseconds(20)];

export class FinalPhase {
  readonly #plan: FinalPlan;
  readonly #served = new Set<string>();
  readonly #failed = new Map<string, { readonly call: Call; readonly error: string }>();
  #cancel: Cancel = () => {};
  #stopped = false;

  constructor(plan: FinalPlan) {
    this.#plan = plan;
  }

  /** How long it may take. */
  get limit(): Duration {
    const { test, cluster, duty, operations } = this.#plan;
    const promised = duty === null ? 0 : (recoversWithin(test, cluster) ?? 0);
    const forKeys = Math.max(0, operations.keys.length - usualKeys) * perKey;
    return (Math.max(finalLimit, promised + 2 * test.plan.operationTimeout) + forKeys) as Duration;
  }

  begin(): void {
    this.#plan.operations.final(() => this.#askAgain());
  }

  /** To be called for every operation of this phase. */
  ended({ call, outcome }: Pick<EndedOperation, 'call' | 'outcome'>): void {
    if (outcome.type === 'ok') {
      this.#served.add(call.key);
      this.#failed.delete(call.key);
    } else if (call.f === 'read' && !this.#served.has(call.key))
      this.#failed.set(call.key, { call, error: outcome.error.text });
  }

  /** What broke the promise when the time is over, for people. Null if every key was served. */
  complaint(): string | null {
    const [first, ...others] = this.#plan.duty === null ? [] : this.#failed;
    if (first === undefined) return null;
    const [key, { error }] = first;
    const names = others.length === 0 ? key : `${key} and ${others.length} more`;
    const after =
      this.#plan.duty === 'healed'
        ? 'all faults had healed'
        : 'all nodes were up and connected, and had failed to restore their members';
    const time = `For ${inSeconds(this.limit)} s after ${after}`;
    return `${time}, no read of ${names} succeeded. The last error: ${error.replace(/\.$/, '')}.`;
  }

  stop(): void {
    this.#stopped = true;
    this.#cancel();
  }

  #askAgain(): void {
    const { operations, world, duty, done } = this.#plan;
    const calls = [...this.#failed.values()].map(({ call }) => call);
    if (this.#stopped || duty === null || calls.length === 0) return done();
    this.#cancel = world.after(pause, () => operations.more(readEverywhere(calls, 0), () => this.#askAgain()));
  }
}
