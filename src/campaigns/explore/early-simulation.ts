/**
 * Shortens the wait for a failure on isolated processes. If the dumps of a seed differ, the data may only be late, so the
 * seed waits on its cluster for the store's whole convergence time, which is three minutes by default. A simulation skips
 * idle time. The same seed is therefore simulated meanwhile, and if that run fails, the wait can end. If it passes, the
 * seed keeps waiting.
 */
import type { Pending } from '../../run/drive/progress.ts';
import { judgeByKnown } from '../known-verdict.ts';
import { type SeedResult, isFailing, rankResult, ranks } from '../seed-result.ts';
import type { RunResult } from '../seeds/seed-job.ts';
import type { Run } from '../seeds/seed-pool.ts';
import type { ControlOptions, IsolatedRun, PlacedResult } from './control-runs.ts';

type Options = Pick<ControlOptions, 'setup' | 'keepGoing'>;

/**
 * A simulation is expensive, so it starts only if a difference has lasted this many times as long as the longest
 * difference that went away by itself.
 */
const margin = 2;

export class EarlySimulation {
  readonly #options: Options;
  /** The longest time for which a difference was pending before it went away. */
  #longestDelayMs = 0;

  constructor(options: Options) {
    this.#options = options;
  }

  /** Runs a seed on isolated processes. Returns the simulated run instead if it has the higher rank (see `ranks`). */
  async run(planned: IsolatedRun, run: Run): Promise<PlacedResult & { readonly result: RunResult }> {
    const request = { ...planned.request, isolatedAs: undefined };
    const ended = new AbortController();
    const state: { since?: number | undefined; simulating?: Promise<void>; failed?: PlacedResult } = {};
    const simulate = async (object: string): Promise<void> => {
      const result = await run({ request, isBeside: true }, { signal: ended.signal }).catch(() => null);
      if (result === null || !isFailing(result)) return;
      state.failed = { result, request };
      if (result.commandTally?.object === object || this.#endsSearch(result)) ended.abort();
    };
    const onPending = (pending: Pending | undefined): void => {
      const now = performance.now();
      const lastedMs = now - (state.since ?? now);
      state.since = pending?.object === undefined ? undefined : now - lastedMs;
      if (pending === undefined) this.#longestDelayMs = Math.max(this.#longestDelayMs, lastedMs);
      if (pending?.object !== undefined && lastedMs >= margin * this.#longestDelayMs)
        state.simulating ??= simulate(pending.object);
    };
    try {
      const result = await run(planned, { signal: ended.signal, onPending });
      const own = { result, request: planned.request };
      // A result carries its script only for a control run, which may dismiss it. Until then, it ranks as unexplained.
      const rank = result.script === undefined ? this.#rank(result) : ranks.unexplained;
      return state.failed !== undefined && this.#rank(state.failed.result) > rank ? state.failed : own;
    } catch (error) {
      if (state.failed === undefined) throw error;
      return state.failed;
    } finally {
      ended.abort();
    }
  }

  #rank(result: SeedResult): number {
    return rankResult(judgeByKnown(result, this.#options.setup.comparison));
  }

  #endsSearch(result: SeedResult): boolean {
    return !this.#options.keepGoing && this.#rank(result) === ranks.newFailure;
  }
}
