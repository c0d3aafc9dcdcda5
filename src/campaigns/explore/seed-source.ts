/** Plans the runs of a search's seeds, and remembers for each seed which request repeats its result. */
import { UnsupportedError } from '../../core/errors.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import type { FinishedSeeds } from '../events.ts';
import { type SeedResult, isConclusive, isFailing, isStopped, undecidedResult } from '../seed-result.ts';
import { Overdue } from '../seeds/run-in-order.ts';
import { futileSeeds } from '../seeds/run-seeds.ts';
import type { PlannedRun } from '../seeds/seed-job.ts';
import type { Run, RunnerOptions } from '../seeds/seed-pool.ts';
import { AvoidedCommands } from './avoided-commands.ts';
import type { SearchMemory } from './checkpoint.ts';
import type { PlacedResult } from './confirmations.ts';
import { type CrashCases, requestOfCase, withCase } from './crash-cases.ts';
import { planFollowUp } from './follow-ups.ts';
import type { Swarm } from './seed-draws.ts';
import type { SeedPlaces } from './seed-places.ts';
import { judgeSize } from './seed-sizes.ts';

export interface SourceOptions {
  readonly swarm: Swarm;
  /**
   * The first seed of this shard. The end of `--for` never shortens its run, and aborts it only if another seed has
   * finished.
   */
  readonly first: number;
  readonly memory: Pick<SearchMemory, 'avoidance' | 'requests'>;
  readonly cases: CrashCases;
  /** Whether `--resume` has restored finished seeds from a checkpoint. */
  readonly isResumed?: boolean;
  readonly sizeOf?: ((seed: number) => number) | undefined;
  /**
   * Whether the system is a node program or a store. Only their seeds may get a second run (see follow-ups.ts), and
   * take long enough to be worth ending early when `--for` is over.
   */
  readonly isSupervised?: boolean;
  /** The nemeses that the user has named. */
  readonly named?: readonly string[] | undefined;
  /** See `planFollowUp`. */
  readonly allowsTours?: boolean;
  /** Set if seeds may use isolated processes. */
  readonly places?: SeedPlaces | undefined;
}

/**
 * Whether a seed that was ended early by `--for` tested too little to count, for example because it had no fault yet. A
 * seed in which a node spun or made an unsupported system call still counts, because the early end did not cause that.
 */
const isSpoiledByCut = (result: SeedResult): boolean =>
  result.kind === 'valid'
    ? result.nemeses.length > 0 && Object.keys(result.proven).length === 0
    : result.kind === 'inconclusive' &&
      !isConclusive(result) &&
      !isStopped(result) &&
      result.cause?.kind !== 'refused-calls';

export class SeedSource {
  readonly avoided: AvoidedCommands;
  readonly #counts = { seeds: 0, failed: 0, operations: 0, comparisons: 0 };
  readonly #options: SourceOptions;
  /** The errors of the seeds in which the system did not start, or did something that its environment does not support. */
  readonly #refusals = new Map<number, UnsupportedError>();
  #hasRun: boolean;

  constructor(options: SourceOptions) {
    this.#options = options;
    this.#hasRun = options.isResumed === true;
    this.avoided = new AvoidedCommands(options.memory.avoidance);
  }

  /**
   * Counts for the progress display, since this process started. A seed counts as soon as it finishes, whereas the
   * search's totals wait for all lower seeds.
   */
  get finished(): FinishedSeeds {
    return { ...this.#counts, suspected: this.#options.places?.suspected ?? 0 };
  }

  get isolates(): RunnerOptions['isolates'] {
    const { places, swarm } = this.#options;
    const { workloads = [] } = swarm;
    // Seeds of races keep the CPU busy, so running more at once only slows each one.
    return places && (workloads.length > 1 || workloads.includes('races') ? 'some' : 'most');
  }

  /**
   * Returns the request of the run that produced the seed's result, which may be a second run and not the drawn one.
   * Saving and shrinking a failure must use this request.
   */
  readonly requestFor = (seed: number): PlanRequest =>
    this.#options.memory.requests.get(seed)?.request ?? this.#draw(seed);

  /**
   * Returns the request from which the command that repeats a seed is printed. If the seed's result came from a
   * recorded script, which flags cannot express, this is the request of the seed's first run.
   */
  readonly commandRequestFor = (seed: number): PlanRequest =>
    this.#options.memory.requests.get(seed)?.screened ?? this.requestFor(seed);

  /**
   * Checks that at least one seed was able to run the system.
   * @throws UnsupportedError if the system did not start, or did something unsupported, in every seed. That points to a
   * mistake in its definition, so the search gives no verdict.
   */
  requireRun(): void {
    const [error] = this.#refusals.values();
    if (error !== undefined && !this.#hasRun) throw error;
  }

  /** `endsAt` is the end of `--for`, as a value of `Date.now()`. */
  async run(seed: number, run: Run, isRerun: boolean, endsAt: number | undefined): Promise<SeedResult> {
    const { first, cases, memory, isSupervised, sizeOf, named } = this.#options;
    const mayDrop = endsAt !== undefined;
    // Never end a crash case early, because it might stop before the disk call at which it should crash.
    const cutsAt = seed !== first && isSupervised === true && !cases.bySeed.has(seed) ? endsAt : undefined;
    if (isRerun) return withCase(cases, await run({ request: this.requestFor(seed), mayDrop }));
    const drawn = this.#draw(seed);
    const placed = await this.#runWithFollowUp({ request: drawn, cutsAt, mayDrop }, run);
    const { cutAt } = placed.result;
    const size = sizeOf?.(seed) ?? 1;
    const result = withCase(cases, judgeSize(placed.result, size < 1 || cutAt !== undefined, named));
    if (cutAt !== undefined && isSpoiledByCut(result)) throw new Overdue(true);
    const request = cutAt === undefined ? placed.request : { ...placed.request, cutAt };
    // Do not remember the request of a seed that passed on isolated processes. There are many, and none runs again.
    if (request !== drawn && (result.trace !== null || result.kind !== 'valid'))
      memory.requests.set(seed, { request, screened: placed.screened });
    // After `--resume`, a seed may run a second time, so remove any entry from its earlier run.
    else memory.requests.delete(seed);
    this.avoided.add(result);
    this.#count(result);
    const dependsOnSearch = size !== 1 || request.cutAt !== undefined || result.commandTally !== undefined;
    return dependsOnSearch && result.place === undefined ? { ...result, needsFullCommand: true } : result;
  }

  #count(result: SeedResult): void {
    const { comparisons, races } = result.commandTally?.counts ?? {};
    this.#counts.seeds++;
    this.#counts.failed += Number(isFailing(result));
    if (comparisons === undefined) this.#counts.operations += result.figures.operations;
    else
      this.#counts.comparisons +=
        comparisons.stable + comparisons.replicas + comparisons.rejected + (races?.checked ?? 0);
  }

  #draw(seed: number): PlanRequest {
    const { cases, swarm, sizeOf } = this.#options;
    const own = cases.bySeed.get(seed);
    return own === undefined ? this.avoided.apply(swarm(seed, sizeOf?.(seed))) : requestOfCase(own, seed);
  }

  /**
   * Runs a seed, and runs it again with another ending if it nearly showed a bug (see follow-ups.ts). Returns the
   * second result if that is a failure, and otherwise the first.
   */
  async #runWithFollowUp(planned: PlannedRun, run: Run): Promise<PlacedResult> {
    const { isSupervised, allowsTours = false } = this.#options;
    const own = await this.#runOnce(planned, run);
    const mayFollow = isSupervised === true && !isFailing(own.result) && own.result.cutAt === undefined;
    const request = mayFollow ? planFollowUp(planned.request, own.result, allowsTours) : null;
    if (request === null) return own;
    const result = await run({ ...planned, request });
    return isFailing(result) ? { result, request } : own;
  }

  async #runOnce(planned: PlannedRun, run: Run): Promise<PlacedResult> {
    const { places, isSupervised } = this.#options;
    const { request } = planned;
    try {
      const placed = (await places?.run(planned, run)) ?? { result: await run(planned), request };
      this.#hasRun = true;
      return placed;
    } catch (error) {
      if (!(error instanceof UnsupportedError) || isSupervised !== true) throw error;
      this.#refusals.set(request.seed, error);
      if (this.#hasOnlyRefusals()) throw error;
      return { result: undecidedResult(request.seed, error.message), request };
    }
  }

  #hasOnlyRefusals(): boolean {
    const firstSeeds = Array.from({ length: futileSeeds }, (_, index) => this.#options.first + index);
    return !this.#hasRun && firstSeeds.every((seed) => this.#refusals.has(seed));
  }
}
