/**
 * Plans and runs the seeds of a search. It remembers the options that produced each result, so that a run can be repeated.
 */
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
import type { PlacedResult } from './control-runs.ts';
import { type CrashCases, requestOfCase, withCase } from './crash-cases.ts';
import { planFollowUp } from './follow-ups.ts';
import type { Swarm } from './seed-draws.ts';
import type { SeedPlaces } from './seed-places.ts';
import { judgeSize } from './seed-sizes.ts';
import { hasSeen } from '../../run/judge/evidence.ts';

export interface SourceOptions {
  readonly swarm: Swarm;
  /**
   * The first seed of this shard. Its run is not shortened when `--for` expires, so that the search gets at least one
   * result.
   */
  readonly first: number;
  readonly memory: Pick<SearchMemory, 'avoidance' | 'requests'>;
  readonly cases: CrashCases;
  /** Whether `--resume` has restored finished seeds from a checkpoint. */
  readonly isResumed?: boolean;
  readonly sizeOf?: ((seed: number) => number) | undefined;
  /**
   * Whether the system is a node program or a store. Runs of such systems are slow, so they end early when `--for`
   * expires. They may also be repeated if they nearly showed a bug (see follow-ups.ts).
   */
  readonly isSupervised?: boolean;
  /** The nemeses that the user has named. */
  readonly named?: readonly string[] | undefined;
  /**
   * Whether a seed that ends with differing replicas may run again with forced failovers. That lets clients read from
   * other replicas once they lead (see follow-ups.ts).
   */
  readonly allowsTours?: boolean;
  /** Chooses for each seed between the simulation and local processes in real time. Undefined if all are simulated. */
  readonly places?: SeedPlaces | undefined;
}

/**
 * Whether to discard a run that ended early because `--for` expired. For example, a run that ended before its first fault
 * has tested nothing. A run that had to stop for another reason is kept, because more time would not have helped.
 */
const isSpoiledByCut = (result: SeedResult): boolean =>
  result.kind === 'valid'
    ? result.nemeses.length > 0 && Object.keys(result.proven).length === 0
    : !isConclusive(result) && !isStopped(result);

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
   * The counts that the progress display shows. They cover the seeds that this process has run. A seed is counted here
   * as soon as it finishes, whereas the search's totals include it only after all lower seeds have finished.
   */
  get finished(): FinishedSeeds {
    return { ...this.#counts, suspected: this.#options.places?.suspected ?? 0 };
  }

  get isolates(): RunnerOptions['isolates'] {
    const { places, swarm } = this.#options;
    const { workloads = [] } = swarm;
    // `most` means that most seeds run on isolated processes. Those usually wait, so the pool then starts more seeds
    // whenever a core is idle. The workload `races` keeps the cores busy, so more seeds at once would only slow it down.
    return places && (workloads.length > 1 || workloads.includes('races') ? 'some' : 'most');
  }

  /**
   * Returns the request of the run that produced the seed's result. If the seed ran twice, for example to confirm a
   * hang, this may differ from the request that it first drew. Use this request to save or shrink a failure.
   */
  readonly requestFor = (seed: number): PlanRequest =>
    this.#options.memory.requests.get(seed)?.request ?? this.#draw(seed);

  /**
   * Returns the request that harness prints as a command line, so that the user can repeat the seed. If the result comes
   * from a control run of a recorded script, this is the request of the original run. Flags cannot express a script.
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
    // Some seeds crash the node at one chosen disk call (see crash-cases.ts). Never end those early, because they might
    // not reach that call.
    const cutsAt = seed !== first && isSupervised === true && !cases.bySeed.has(seed) ? endsAt : undefined;
    if (isRerun) return withCase(cases, await run({ request: this.requestFor(seed), mayDrop }));
    const drawn = this.#draw(seed);
    const placed = await this.#runWithFollowUp({ request: drawn, cutsAt, mayDrop }, run);
    const { cutAt } = placed.result;
    const size = sizeOf?.(seed) ?? 1;
    const result = withCase(cases, judgeSize(placed.result, size < 1 || cutAt !== undefined, named));
    if (cutAt !== undefined && isSpoiledByCut(result)) throw new Overdue(true);
    const request = cutAt === undefined ? placed.request : { ...placed.request, cutAt };
    // Remember a changed request, so that the run can be repeated. Skip runs that passed on isolated processes (they have
    // no trace). There are many of them, and they are never repeated.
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
   * Runs a seed. If it nearly showed a bug, runs it again with an ending that may expose the bug, such as earlier final
   * reads (see follow-ups.ts). Returns the second run's result if that run has seen a possible failure, and otherwise
   * the first run's result.
   */
  async #runWithFollowUp(planned: PlannedRun, run: Run): Promise<PlacedResult> {
    const { isSupervised, allowsTours = false } = this.#options;
    const own = await this.#runOnce(planned, run);
    const mayFollow = isSupervised === true && !hasSeen(own.result) && own.result.cutAt === undefined;
    const request = mayFollow ? planFollowUp(planned.request, own.result, allowsTours) : null;
    if (request === null) return own;
    const result = await run({ ...planned, request });
    return hasSeen(result) ? { result, request } : own;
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
