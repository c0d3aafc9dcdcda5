/**
 * Saves the progress of a search, so that `--resume` can continue it after its process was killed.
 *
 * The format needs no migrations, as long as the field `identity` stays readable. That field includes a hash of
 * harness's code, so another build discards the checkpoint without using the rest.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { ignoreErrors, messageOf } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import { seconds } from '../../core/time.ts';
import { formatDuration } from '../../core/time-format.ts';
import type { Shard } from '../../report/run-summary.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import { writeAtomically } from '../../run/results/atomic-write.ts';
import { note } from '../events.ts';
import type { Setup } from '../run-test.ts';
import type { SeedPool } from '../seeds/seed-pool.ts';
import { type SeedTotals, emptyTotals } from '../seeds/seed-totals.ts';
import { type AvoidanceState, createAvoidanceState } from './avoided-commands.ts';
import type { FirstExamples } from './examples.ts';
import { type SearchIdentity, describeChange } from './search-identity.ts';

/** The progress of a search, summed over the original command and every `--resume` of it. */
export interface SearchWork {
  /** The summed results of the finished seeds, up to the first seed that has not finished. */
  readonly totals: SeedTotals;
  /** How many planned crashes, each at one chosen disk call, were injected and got a verdict (see crash-cases.ts). */
  readonly coveredCases: number;
  /** The time that counts against `--for`, which includes calibration. */
  readonly spentSeconds: number;
  /** The time spent running seeds, without the calibration. */
  readonly seedSeconds: number;
  readonly cpuSeconds: SeedPool['cpuSeconds'];
}

/** What a search has learned from its finished seeds, such as which commands to avoid. The search updates it in place. */
export interface SearchMemory {
  readonly examples: FirstExamples;
  readonly avoidance: AvoidanceState;
  /**
   * For each seed that ran differently than first planned, the request that produced its result. For example, a failure
   * may have been confirmed in a rerun. `PlacedResult` describes the fields.
   */
  readonly requests: Map<number, { readonly request: PlanRequest; readonly screened: PlanRequest | undefined }>;
}

export interface SearchState {
  readonly work: SearchWork;
  readonly memory: SearchMemory;
}

export const createSearchState = (): SearchState => ({
  work: {
    totals: emptyTotals,
    coveredCases: 0,
    spentSeconds: 0,
    seedSeconds: 0,
    cpuSeconds: { own: 0, supervised: 0 },
  },
  memory: { examples: new Map(), avoidance: createAvoidanceState(), requests: new Map() },
});

type Saved = SearchState & { readonly identity: SearchIdentity };

const minPauseMs = 1_000;
/** After writing a checkpoint, wait 50 times as long as the write took, so that large checkpoints do not slow the search. */
const pauseFactor = 50;

export class Checkpoint {
  readonly identity: SearchIdentity;
  readonly #path: string;
  readonly #observer: Setup['observer'];
  #latest: SearchState | null = null;
  #timer: NodeJS.Timeout | undefined;
  #nextWrite = 0;
  #hasWarned = false;

  constructor(
    { store, observer }: Pick<Setup, 'store' | 'observer'>,
    shard: Shard | undefined,
    identity: SearchIdentity,
  ) {
    this.#path = join(store, 'checkpoints', `shard-${shard?.index ?? 1}-of-${shard?.count ?? 1}.v8`);
    this.identity = identity;
    this.#observer = observer;
  }

  /** Returns the saved state if it belongs to this search, and otherwise null. Tells the user which it was. */
  load(): SearchState | null {
    const saved = ignoreErrors(() => deserialize(readFileSync(this.#path)) as Saved | null);
    const unread = existsSync(this.#path) ? 'its checkpoint is damaged' : 'it has no checkpoint yet';
    const reason = saved?.identity === undefined ? unread : describeChange(saved.identity, this.identity);
    if (saved === null || reason !== null) {
      note(this.#observer, `The search starts at its first seed, because ${reason}.`);
      return null;
    }
    const { totals, spentSeconds } = saved.work;
    const time = formatDuration(seconds(spentSeconds));
    note(this.#observer, `Resuming after ${pluralize(totals.count, 'seed')}, which took ${time}.`);
    return saved;
  }

  /** Writes the state to disk, or schedules that write if the previous one was too recent. */
  update(state: SearchState): void {
    this.#latest = state;
    const pause = this.#nextWrite - performance.now();
    if (pause <= 0) this.flush();
    else this.#timer ??= setTimeout(() => this.flush(), pause).unref();
  }

  /** Writes the latest state. An error is only reported, because the search can go on without checkpoints. */
  flush(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (this.#latest === null) return;
    const start = performance.now();
    try {
      writeAtomically(this.#path, serialize({ ...this.#latest, identity: this.identity } satisfies Saved));
    } catch (error) {
      if (!this.#hasWarned)
        note(this.#observer, `Warning: the progress for --resume was not saved: ${messageOf(error)}`);
      this.#hasWarned = true;
    }
    this.#latest = null;
    this.#nextWrite = performance.now() + Math.max(minPauseMs, pauseFactor * (performance.now() - start));
  }
}
