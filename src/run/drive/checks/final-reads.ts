/**
 * The final reads, after all faults have healed. A cluster can look healthy before it serves every client, so failed
 * reads are retried until the phase times out. If recovery is guaranteed, a key that no node has served by then is a
 * finding. The check is per key because, for example, a lock that is never released blocks one key while all others
 * work.
 */
import { effectsOf } from 'knossos-ts';
import { pluralize } from '../../../core/format.ts';
import type { NodeId } from '../../../core/ids.ts';
import { type Cancel, type Duration, inSeconds, milliseconds, seconds } from '../../../core/time.ts';
import type { World } from '../../../environments/environment.ts';
import { readAt } from '../../../generators/final-reads.ts';
import type { Call } from '../../../protocol/client.ts';
import { finalReadId } from '../../facts/final-read-ids.ts';
import { finalReadsBound, maxQuietPointTime } from '../../plan/convergence-wait.ts';
import type { Test } from '../../plan/plan.ts';
import type { Ruling } from '../../plan/recovery-policy.ts';
import type { EndedOperation, Operations } from '../operations.ts';
import { finalLimit } from '../time-limits.ts';

export interface FinalReadsOptions {
  readonly test: Test;
  readonly world: Pick<World, 'after'>;
  readonly operations: Pick<Operations, 'final' | 'runGenerator' | 'stop' | 'keys'>;
  readonly ruling: Ruling;
  /** The nodes whose failed reads are retried on another node. Default: none. */
  readonly exempt?: ReadonlySet<string>;
  readonly done: () => void;
}

interface FinalRead {
  readonly node: NodeId;
  readonly call: Call;
}

const retryPause = seconds(1);
const followerRetries = 2;
/**
 * The final phase reads every key, and a long run has many. Each key beyond `baseKeys` extends the time limit by
 * `timePerKey`.
 */
const baseKeys = 1_000;
const timePerKey = milliseconds(20);

export class FinalReads {
  readonly #options: FinalReadsOptions;
  readonly #servedKeys = new Set<string>();
  /** The last error for each key that no node has served. */
  readonly #failedKeys = new Map<string, string>();
  /** The IDs of the planned reads that have succeeded or must not be retried. */
  readonly #finished = new Set<string>();
  readonly #toRetry = new Map<string, FinalRead>();
  #lastServer: NodeId | null = null;
  #retries = 0;
  /** Set during the pause before a retry. */
  #cancelPause: Cancel | null = null;
  #stopped = false;

  constructor(options: FinalReadsOptions) {
    this.#options = options;
  }

  /** The time limit of the phase. */
  get limit(): Duration {
    const { test, ruling, operations } = this.#options;
    const recoveryTime = ruling.within ?? 0;
    const forKeys = Math.max(0, operations.keys.length - baseKeys) * timePerKey;
    const wait = test.workload.finalWait?.(test.plan.workloadOptions) ?? finalReadsBound(test) ?? 0;
    return (Math.max(finalLimit, recoveryTime + 2 * test.plan.operationTimeout) +
      forKeys +
      Math.max(wait, maxQuietPointTime(test))) as Duration;
  }

  /** Whether every planned read has been tried, and only retries are left. */
  get isRetrying(): boolean {
    return this.#retries > 0;
  }

  start(): void {
    this.#options.operations.final(() => this.#retry());
  }

  /** Must be called whenever an operation of this phase completes. */
  ended({ home, call, outcome, node = home }: Pick<EndedOperation, 'home' | 'call' | 'outcome' | 'node'>): void {
    const { f, key, value: input } = call;
    const id = finalReadId(this.#options.test.plan, { home, f, key, input });
    // Never retry an indeterminate write: it could take effect twice.
    const mayHaveWritten =
      outcome.type === 'info' && effectsOf({ f, key, input, type: 'info', output: null }).writes.length > 0;
    if (outcome.type === 'ok' || mayHaveWritten) {
      this.#finished.add(id);
      this.#toRetry.delete(id);
    } else if (!this.#finished.has(id)) {
      const next = this.#findSubstitute(node) ?? home;
      if (next !== home) this.#toRetry.delete(id);
      const retry = finalReadId(this.#options.test.plan, { home: next, f, key, input });
      if (!this.#finished.has(retry)) this.#toRetry.set(retry, { node: next, call });
    }
    if (outcome.type === 'ok') {
      this.#lastServer = home;
      this.#servedKeys.add(key);
      this.#failedKeys.delete(key);
    } else if ((f === 'read' || f === 'count') && !this.#servedKeys.has(key))
      this.#failedKeys.set(key, outcome.error.text);
  }

  /**
   * Describes the violation once the phase has timed out. Null if every key was served or recovery is not guaranteed.
   */
  describeViolation(isHealed: boolean): string | null {
    const [first, ...others] = this.#options.ruling.mode === 'enforced' ? this.#failedKeys : [];
    if (first === undefined) return null;
    const [key, error] = first;
    const names = others.length === 0 ? key : `${key} and ${pluralize(others.length, 'other key')}`;
    const after = isHealed
      ? 'the final reads started'
      : 'all nodes were up and connected (the system had failed to restore its membership)';
    const time = `For ${inSeconds(this.limit)} s after ${after}`;
    const reason = error.replace(/\.$/, '');
    return `${time}, no read of ${names} succeeded. The error was: ${reason}.`;
  }

  /** Stops issuing reads. `done` is called when the reads in flight have completed. */
  stop(): void {
    this.#stopped = true;
    if (this.#cancelPause === null) return this.#options.operations.stop();
    this.close();
    this.#options.done();
  }

  close(): void {
    this.#cancelPause?.();
    this.#cancelPause = null;
  }

  /** Returns another node that serves clients, if this node need not recover. */
  #findSubstitute(node: NodeId): NodeId | undefined {
    const { exempt, test } = this.#options;
    if (exempt?.has(node) !== true) return undefined;
    return test.plan.nodes.find((other) => !exempt.has(other) && test.system.servesClients?.(other) !== false);
  }

  /**
   * Returns the reads to retry. The followers of a node program may refuse reads forever. Waiting for them would cost
   * more CPU time than the rest of a simulated run, so two rules apply after `followerRetries` retries:
   * - A read is dropped once any node has served it.
   * - Each remaining read is also sent to the node that most recently served a read.
   */
  #listRetries(): readonly FinalRead[] {
    const { plan, workload } = this.#options.test;
    const failed = [...this.#toRetry.values()];
    if (plan.stallTime === undefined || workload.mayFailOften !== true || this.#retries < followerRetries)
      return failed;
    const idAt = (home: NodeId, { f, key, value: input }: Call): string => finalReadId(plan, { home, f, key, input });
    const reads = failed
      .filter(({ call }) => !plan.nodes.some((home) => this.#finished.has(idAt(home, call))))
      .flatMap((read) => [read, { ...read, node: this.#lastServer ?? read.node }]);
    return [...new Map(reads.map((read) => [idAt(read.node, read.call), read])).values()];
  }

  #retry(): void {
    const { operations, world, done } = this.#options;
    const failed = this.#listRetries();
    if (this.#stopped || failed.length === 0) return done();
    const attempt = ++this.#retries;
    const reads = failed.map(({ node, call }) => ({ node, call: retryCall(call, attempt) }));
    this.#cancelPause = world.after(retryPause, () => {
      this.#cancelPause = null;
      operations.runGenerator(readAt(reads), () => this.#retry());
    });
  }
}

/** Returns the call for a retry. An acquire gets a new owner, because the previous attempt may have taken the lock. */
const retryCall = (call: Call, attempt: number): Call =>
  call.f === 'acquire' && typeof call.value === 'string'
    ? { ...call, value: `${call.value.replace(/-retry\d+$/, '')}-retry${attempt}` }
    : call;
