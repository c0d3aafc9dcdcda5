/** Measures the progress of a running test, including how long an ongoing outage has lasted. */
import { type Instant, inSeconds, instant, seconds, since } from '../../core/time.ts';
import { renamePrimary } from '../../nemesis/target-label.ts';
import { maxQuietPointTime } from '../plan/convergence-wait.ts';
import type { EndedOperation } from './operations.ts';
import type { RunState } from './run-state.ts';
import { readyLimit } from './time-limits.ts';
import type { Pending, Progress } from './progress.ts';
import { loadOf } from '../plan/load.ts';
import { nameDifference } from './pending-difference.ts';
import { type DumpRequest, readDump } from '../../core/store-commands.ts';
import { isRaceCommand, maxRaceSeconds } from '../../core/race.ts';
import type { Call } from '../../protocol/client.ts';

/** A missing reply or a difference between dumps counts as pending once it has lasted this long without a fault. */
const minPendingTime = seconds(2);

/** Returns the nanoseconds that a call of the workload `commands` or `races` takes by design. */
const usualTime = ({ f, value }: Call): number =>
  f === readDump ? (value as DumpRequest).settlesFor : isRaceCommand(value) ? seconds(maxRaceSeconds(value)) : 0;

export class ProgressMeter {
  /** When the last successful operation completed. Before any success, it is the time of the first completion. */
  #lastOk = Infinity;
  #lastCompletion = 0;
  /** When the cluster was last seen to be starting, or to have a fault. */
  #lastFault = 0;

  ended(now: Instant, { outcome }: EndedOperation): void {
    this.#lastCompletion = now;
    if (outcome.type === 'ok' || this.#lastOk === Infinity) this.#lastOk = now;
  }

  measure(run: RunState): Progress {
    const { phase, world } = run;
    const active = run.injector.active.map(
      ({ nemesis, targets }) => `${nemesis} ${renamePrimary(targets, run.test.system.vocabulary)}`,
    );
    const end = run.director === undefined && !loadOf(run.test).endsItself ? run.deadline : instant(Infinity);
    const left = phase === 'main' ? Math.max(0, inSeconds(since(world.now(), end))) : 0;
    // Show no outage once a final read has succeeded. Only failed reads are retried, so a series of failures in this
    // phase does not mean that the cluster is down.
    const isRetrying = phase === 'final' && this.#lastOk > run.enteredAt;
    if (active.length > 0 || phase === 'setup') this.#lastFault = world.now();
    const hasAnswered = isRetrying || run.pendingDifference !== undefined;
    const isDown = !hasAnswered && this.#lastCompletion - this.#lastOk >= seconds(3);
    const outage = isDown ? this.#describeOutage(run, world.now()) : this.#describeLongCall(run, world.now());
    const hasReplicas = run.test.plan.nodes.length > 1;
    const convergenceLeft =
      phase === 'end' || !hasReplicas ? 0 : (run.enteredAt + (run.convergenceWait ?? 0) - world.now()) / seconds(1);
    return {
      phase,
      counts: run.operations.counts,
      active,
      left,
      outage,
      pending: this.#findPending(run, world.now()),
      ...(convergenceLeft > 0 && { convergenceLeft }),
    };
  }

  #findPending(run: RunState, now: Instant): Pending | undefined {
    const { test, phase, suspicion, pendingDifference: object } = run;
    const call = run.operations.openCall;
    if (run.hasFinding) return { text: 'a possible crash or stall' };
    if (suspicion !== undefined) return { text: suspicion.text };
    if (!loadOf(test).checksRecovery || call === undefined || phase === 'end') return undefined;
    const waited = now - Math.max(this.#lastCompletion, this.#lastFault) - minPendingTime;
    if (object !== undefined)
      return waited < 0 ? undefined : { text: `a difference in ${nameDifference(object)}`, object };
    return waited < usualTime(call) ? undefined : { text: 'a call without a reply' };
  }

  /**
   * Returns the progress text while the workload `commands` or `races` waits for differing dumps to agree, or has waited
   * at least 10 s for any call. These workloads make one call at a time, so the run would otherwise appear to hang.
   */
  #describeLongCall({ test, phase, pendingDifference }: RunState, now: Instant): Progress['outage'] {
    const waited = now - Math.max(this.#lastCompletion, this.#lastFault);
    if (!loadOf(test).checksRecovery || phase === 'end') return undefined;
    if (pendingDifference === undefined && waited < seconds(10)) return undefined;
    const time = `${Math.floor(waited / seconds(1))} s`;
    return {
      text:
        pendingDifference === undefined
          ? `waiting for a reply or for equal dumps for ${time}`
          : `pending difference in ${nameDifference(pendingDifference)} after ${time}`,
      maxWait: Math.max(0, maxQuietPointTime(test) - waited) / seconds(1),
    };
  }

  #describeOutage({ cluster, watches, phase, deadline }: RunState, now: Instant): Progress['outage'] {
    const exited = new Set(cluster.findings().flatMap(({ kind, node }) => (kind === 'exit' ? node : [])));
    const exits = exited.size === 0 ? '' : `; ${[...exited].join(', ')} exited`;
    const text = `nothing has succeeded for ${Math.floor((now - this.#lastOk) / seconds(1))} s${exits}`;
    const afterMain = readyLimit + Math.max(0, watches.timing?.recoveryLeft(now) ?? Infinity);
    return { text, maxWait: (phase === 'main' ? afterMain : Math.max(0, deadline - now)) / seconds(1) };
  }
}
