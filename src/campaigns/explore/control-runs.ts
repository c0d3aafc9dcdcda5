/**
 * The control runs of a search on isolated processes. Each removes one possible cause of what a seed has seen:
 *
 * - A command without a reply may only be slow on much data, so it runs again on little data (see hang-check.ts).
 * - A failure may only follow from a known bug that has changed some objects earlier in the run, so the run is repeated
 *   without the commands on those objects.
 *
 * Any other failure needs no second run (see run/judge/evidence.ts).
 */
import { BlockedError, UsageError } from '../../core/errors.ts';
import { inSeconds } from '../../core/time.ts';
import type { Screening } from '../../generators/workload.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import { type Script, faultsIn } from '../../run/plan/script.ts';
import { note } from '../events.ts';
import { withLikeness } from '../known-verdict.ts';
import { type Setup, planTest } from '../run-test.ts';
import {
  type SeedResult,
  interruptedResult,
  isFailing,
  isNewFailure,
  mayHang,
  undecidedResult,
  unexplainedResult,
} from '../seed-result.ts';
import { Overdue } from '../seeds/run-in-order.ts';
import type { Isolation, PlannedRun } from '../seeds/seed-job.ts';
import type { Run } from '../seeds/seed-pool.ts';
import { Slots } from '../seeds/slots.ts';
import { findHang } from './hang-check.ts';
import { hasSeen, weigh } from '../../run/judge/evidence.ts';
import { unlessAborted } from '../environments.ts';

export interface PlacedResult {
  readonly result: SeedResult;
  /** The request of the run that gave the result. */
  readonly request: PlanRequest;
  /** The original request. Set only if harness replayed the run's commands and faults in a control run. */
  readonly screened?: PlanRequest;
}

export type IsolatedRun = PlannedRun & { readonly isolation: Isolation };

export interface ControlOptions {
  readonly setup: Setup;
  /** The value of `--jobs`. */
  readonly maxCores: number | undefined;
  readonly keepGoing: boolean;
  readonly signal: AbortSignal;
  /** Whether the simulation can run the store. */
  readonly maySimulate: () => boolean;
}

/**
 * The maximum number of times that a search investigates whether one kind of command hangs (see hang-check.ts). Each check
 * takes about a minute. After two confirmed hangs, most runs stop sending that command anyway.
 */
const maxHangChecks = 2;

export const orUsageError = <Result>(running: Promise<Result>): Promise<Result | UsageError> =>
  running.catch((error: unknown) =>
    error instanceof UsageError && !(error instanceof BlockedError) ? error : Promise.reject(error),
  );

const describeFailure = ({ reasons, headline }: SeedResult): string => reasons[0]?.split('\n', 1).join() ?? headline;

export class ControlRuns {
  readonly #options: ControlOptions;
  /**
   * The anomalies that the seeds have shown, such as `data changed (list items)`. If one changes the data identically on
   * all replicas, later runs do not stop at it, so that they can find others.
   */
  readonly #anomalies = new Set<string>();
  /** A lock that lets one seed have control runs at a time, because they may need the whole machine. */
  readonly #turns = new Slots(1);
  /** How often a missing reply was suspected to be a hang, by the kind of its command. */
  readonly #hangChecks = new Map<string, number>();
  /** Aborts pending hang checks once the search has a new failure. Never fires with `--keep-going`. */
  readonly #isDecided = new AbortController();
  /** Whether the search has a failure that is not on the list of known failures. */
  #hasNewFailure = false;

  constructor(options: ControlOptions) {
    this.#options = options;
  }

  /** The number of seeds that are having control runs, or are waiting for them. */
  get pending(): number {
    return this.#turns.count;
  }

  get screening(): Screening {
    return { known: [...this.#anomalies] };
  }

  /** Records the final result of a seed. Results without a failure are ignored. */
  add(result: SeedResult): void {
    if (!isFailing(result)) return;
    this.#hasNewFailure ||= isNewFailure(withLikeness(result, this.#options.setup.comparison));
    if (this.#hasNewFailure && !this.#options.keepGoing) this.#isDecided.abort();
    const [main] = result.symptoms ?? [];
    if (main?.kind === 'violation' && main.anomaly !== undefined) this.#anomalies.add(main.anomaly);
  }

  /**
   * Returns the final result of a seed that needs control runs. `result` and `script` come from its first run.
   * @throws Overdue if the time of `--for` is up during a check for a hang, and the search already has a failure.
   */
  async decide(planned: IsolatedRun, result: SeedResult, script: Script, run: Run): Promise<PlacedResult> {
    using _ = await this.#turns.take();
    const placed = mayHang(result)
      ? await this.#decideHang(
          { ...planned, mayDrop: planned.mayDrop === true && this.#hasNewFailure },
          result,
          script,
          run,
        )
      : await this.#omitKnownChange({ ...planned, mayDrop: false }, result, script, run);
    return { ...placed, screened: planned.request };
  }

  async #omitKnownChange(planned: IsolatedRun, first: SeedResult, script: Script, run: Run): Promise<PlacedResult> {
    const { request } = planned;
    const { signal, setup } = this.#options;
    const second = await unlessAborted(orUsageError(this.#repeat(planned, script, run)), signal);
    if (second !== null && !(second instanceof Error) && hasSeen(second.result)) return second;
    const hasPassed = second !== null && !(second instanceof Error) && second.result.kind === 'valid';
    const outcome = hasPassed ? 'passed' : 'was inconclusive';
    const reason = `The seed failed after a known bug had changed its data, and a control run without the affected commands ${outcome}. The failure was: ${describeFailure(first)}`;
    const result = undecidedResult(request.seed, reason);
    if (!hasPassed) return { result: { ...result, symptoms: first.symptoms, identity: first.identity }, request };
    note(setup.observer, `Seed ${request.seed}: ${reason}`);
    return { result, request };
  }

  async #decideHang(planned: IsolatedRun, first: SeedResult, script: Script, run: Run): Promise<PlacedResult> {
    const { request, cutsAt = Infinity } = planned;
    const [kind = 'unknown'] = first.commandTally?.suspects ?? [];
    const checks = this.#hangChecks.get(kind) ?? 0;
    this.#hangChecks.set(kind, checks + 1);
    const isChecked = checks < maxHangChecks && Date.now() < cutsAt && !this.#isDecided.signal.aborted;
    const { signal } = this.#options;
    const second = isChecked ? await unlessAborted(orUsageError(this.#repeatHang(planned, script, run)), signal) : null;
    if (second !== null && !(second instanceof Error)) return second;
    if (signal.aborted)
      return { result: interruptedResult(request.seed, `a command (${kind}) without a reply`), request };
    const why = isChecked ? 'because it did not hang when repeated on a few rows' : 'and was not checked for a hang';
    const reason = `A command (${kind}) got no reply in time. It may only be slow, ${why}.`;
    return { result: isFailing(first) ? undecidedResult(request.seed, reason) : first, request };
  }

  /**
   * Runs `script` in simulation if possible. If that shows no failure, runs it on isolated processes while no other seed
   * runs. Returns the last result, but prefers a simulated pass to a run that has tested too little.
   */
  async #repeat({ request: first, isolation, mayDrop }: IsolatedRun, script: Script, run: Run): Promise<PlacedResult> {
    const used = [...new Set(faultsIn(script).map(({ nemesis }) => nemesis))];
    const request = { ...first, script, nemesis: used.length === 0 ? ['none'] : used };
    const runOnce = async (planned: PlannedRun): Promise<PlacedResult> => ({
      result: await run({ ...planned, mayDrop: mayDrop === true }),
      request: planned.request,
    });
    // Do not simulate the workload `races`. It sends thousands of commands, which would take minutes.
    const attempt =
      this.#options.maySimulate() && first.workload !== 'races'
        ? await orUsageError(runOnce({ request: { ...request, isolatedAs: undefined } }))
        : undefined;
    const simulated = attempt instanceof Error ? undefined : attempt;
    if (simulated !== undefined && isFailing(simulated.result)) return simulated;
    const alone = await runOnce({ request, isolation: { images: isolation.images, isAlone: true } });
    return weigh(alone.result) === 'too-little' && simulated?.result.kind === 'valid' ? simulated : alone;
  }

  /**
   * Checks whether an unanswered command really hangs. Removes as many earlier commands as possible, and runs the rest
   * again. Returns null if the command gets a reply then. The seed fails if the command hangs in two fresh runs.
   */
  async #repeatHang(planned: IsolatedRun, script: Script, run: Run): Promise<PlacedResult | null> {
    const { setup, maxCores, signal } = this.#options;
    const { request, isolation, mayDrop, cutsAt } = planned;
    // A hang check is slow. Abort it at the `--for` time limit if the search already has another failure to report.
    const timeLeft = mayDrop === true && cutsAt !== undefined ? [Math.max(0, Math.ceil(cutsAt - Date.now()))] : [];
    const needless = AbortSignal.any([this.#isDecided.signal, ...timeLeft.map((ms) => AbortSignal.timeout(ms))]);
    const suspect = { test: planTest({ ...setup, request }, request.seed), script, images: isolation.images, maxCores };
    const hang = await findHang(suspect, AbortSignal.any([signal, needless])).catch((error: unknown) => {
      throw needless.aborted ? new Overdue(true) : error;
    });
    if (hang === null) return null;
    const attemptTimeout = inSeconds(hang.timeout);
    const nodeCount = hang.candidate.nodes.length;
    const shrunk = { ...request, nodeCount, attemptTimeout, operationTimeout: 2 * attemptTimeout };
    const second = await this.#repeat({ ...planned, request: shrunk }, hang.candidate.script, run);
    if (hasSeen(second.result)) return second;
    const reason = 'A command got no reply when it was repeated on a few rows, but did get one in a further run.';
    return { result: unexplainedResult(request.seed, 'rare-hang', reason), request: second.request };
  }
}
