/**
 * Filters out false positives from runs on isolated processes, where the store runs in real time, outside the simulation.
 *
 * These runs share a busy machine and use short timeouts, so a lagging replica can look like lost data. A failure
 * therefore counts only if it recurs with the same commands and faults, and with the full timeouts. harness first tries to
 * reproduce it in simulation, and then on isolated processes while no other seed runs.
 */
import { BlockedError, UsageError } from '../../core/errors.ts';
import { type Duration, inSeconds, nanoseconds, seconds } from '../../core/time.ts';
import type { Screening } from '../../generators/workload.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import { type Script, faultsIn } from '../../run/plan/script.ts';
import { note } from '../events.ts';
import { withLikeness } from '../known-verdict.ts';
import { type Setup, planTest } from '../run-test.ts';
import { type SeedResult, isFailing, isNewFailure, mayHang, undecidedResult } from '../seed-result.ts';
import { identifyGroup } from '../seeds/failure-groups.ts';
import { Overdue } from '../seeds/run-in-order.ts';
import type { Isolation, PlannedRun } from '../seeds/seed-job.ts';
import type { Run } from '../seeds/seed-pool.ts';
import { Slots } from '../seeds/slots.ts';
import { findHang } from './hang-check.ts';

export interface PlacedResult {
  readonly result: SeedResult;
  /** The request of the run that gave the result. */
  readonly request: PlanRequest;
  /** The original request. Set only if harness replayed the run's commands and faults to confirm a failure. */
  readonly screened?: PlanRequest;
}

export type IsolatedRun = PlannedRun & { readonly isolation: Isolation };

export interface ConfirmationOptions {
  readonly setup: Setup;
  /** The value of `--jobs`. */
  readonly maxCores: number | undefined;
  readonly keepGoing: boolean;
  readonly signal: AbortSignal;
  /** Whether the simulation can run the store. */
  readonly maySimulate: () => boolean;
}

/**
 * On isolated processes, a seed fails if the store's data differs from the expected data for this long. This is the
 * initial value. Each false positive multiplies it by `waitGrowth`.
 */
const firstWait = seconds(2);
const waitGrowth = 3;
const maxWait = seconds(3600);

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

export class Confirmations {
  readonly #options: ConfirmationOptions;
  /** For each distinct failure (see `identifyGroup`), the lowest seed in which it was confirmed. */
  readonly #confirmed = new Map<string, number>();
  /**
   * The names of confirmed bugs that change the data identically on all replicas, such as `data changed (list items)`.
   * Later runs do not stop at these bugs, so that they can find others.
   */
  readonly #knownChanges = new Set<string>();
  /**
   * A lock that lets one seed be confirmed at a time. Concurrent seeds often hit the same bug, which needs only one
   * rerun.
   */
  readonly #turns = new Slots(1);
  /** How often a missing reply was suspected to be a hang, by the kind of its command. */
  readonly #hangChecks = new Map<string, number>();
  /** Aborts pending hang checks once the search has confirmed a new failure. Never fires with `--keep-going`. */
  readonly #isDecided = new AbortController();
  #wait: Duration = firstWait;
  /** Whether the search has confirmed a failure that is not on the list of known failures. */
  #hasNewFailure = false;

  constructor(options: ConfirmationOptions) {
    this.#options = options;
  }

  /** The number of seeds that are being confirmed, or are waiting for that. */
  get pending(): number {
    return this.#turns.count;
  }

  /** The settings for the next real-time run: how long to wait for the expected data, and which known bugs to ignore. */
  get screening(): Screening {
    return { givesUpAfter: this.#wait, known: [...this.#knownChanges] };
  }

  /** Records a result that needs no confirmation, because its run used the full timeouts. Passing results are ignored. */
  add(result: SeedResult): void {
    if (!isFailing(result)) return;
    this.#hasNewFailure ||= isNewFailure(withLikeness(result, this.#options.setup.comparison));
    if (this.#hasNewFailure && !this.#options.keepGoing) this.#isDecided.abort();
    const group = identifyGroup(result);
    this.#confirmed.set(group, Math.min(result.seed, this.#confirmed.get(group) ?? Infinity));
    if (result.commandTally?.change !== undefined) this.#knownChanges.add(result.commandTally.change);
  }

  /**
   * Reruns a seed that seems to have failed or hung, and returns its final result. `result` and `script` (the commands and
   * faults) come from the first run. Skips the rerun if an earlier seed has confirmed the same failure.
   * @throws Overdue if the `--for` time limit passes and the search already has another failure to report.
   */
  async confirm(planned: IsolatedRun, result: SeedResult, script: Script, run: Run): Promise<PlacedResult> {
    const { request } = planned;
    // An earlier hang does not confirm this one, because this command may only be slow.
    const isConfirmed = (): boolean =>
      !mayHang(result) && (this.#confirmed.get(identifyGroup(result)) ?? Infinity) < request.seed;
    if (isConfirmed()) return { result, request };
    if (result.commandTally?.isRace === true)
      return { ...(await this.#repeatRace(planned, result, script, run)), screened: request };
    using _ = await this.#turns.take();
    if (isConfirmed()) return { result, request };
    const own = { ...planned, mayDrop: planned.mayDrop === true && this.#hasNewFailure };
    const deciding = mayHang(result)
      ? this.#decideHang(own, result, script, run)
      : this.#decide(own, result, script, run);
    const placed = await deciding.catch((error: unknown) => {
      if (error instanceof Overdue && !mayHang(result))
        this.#note(request, `The time was up before this failure could be confirmed: ${describeFailure(result)}`);
      throw error;
    });
    return { ...placed, screened: request };
  }

  async #decide(planned: IsolatedRun, first: SeedResult, script: Script, run: Run): Promise<PlacedResult> {
    const { request, isolation } = planned;
    const second = await orUsageError(this.#repeat(planned, script, run));
    if (!(second instanceof Error) && isFailing(second.result)) return second;
    const longer = waitGrowth * (isolation.screening?.givesUpAfter ?? 0);
    const followsKnown = first.commandTally?.knownObjects !== undefined;
    if (!followsKnown) this.#wait = nanoseconds(Math.min(maxWait, Math.max(this.#wait, longer)));
    const doubt = followsKnown
      ? `A failure came after a known change of the data, and did not recur without it: ${describeFailure(first)}`
      : `A failure on isolated processes was not confirmed: ${describeFailure(first)}`;
    this.#note(request, doubt);
    // A passing rerun shows that the first run's timeouts were too short. But short timeouts cannot explain a crashed
    // node.
    const mayPass = !followsKnown && first.findings.length === 0;
    return mayPass && !(second instanceof Error) && second.result.kind === 'valid'
      ? second
      : { result: undecidedResult(request.seed, doubt), request };
  }

  /**
   * Reruns a failed race, which is a few concurrent commands, by itself on a fresh cluster. The saved run then contains
   * only those commands. Machine load cannot cause a false failure here, because the check does not depend on a timeout.
   */
  async #repeatRace(
    { request: first, isolation }: IsolatedRun,
    failure: SeedResult,
    script: Script,
    run: Run,
  ): Promise<PlacedResult> {
    const request = { ...first, script, nemesis: ['none'] };
    const result = await run({ request, isolation: { images: isolation.images } });
    this.add(result);
    if (isFailing(result)) return { result, request };
    const doubt = `A race failed, but not again on a fresh cluster: ${describeFailure(failure)}`;
    this.#note(first, doubt);
    return { result: undecidedResult(first.seed, doubt), request: first };
  }

  async #decideHang(planned: IsolatedRun, first: SeedResult, script: Script, run: Run): Promise<PlacedResult> {
    const { request, cutsAt = Infinity } = planned;
    const [kind = 'unknown'] = first.commandTally?.suspects ?? [];
    const checks = this.#hangChecks.get(kind) ?? 0;
    this.#hangChecks.set(kind, checks + 1);
    const isChecked = checks < maxHangChecks && Date.now() < cutsAt && !this.#isDecided.signal.aborted;
    const second = isChecked ? await orUsageError(this.#repeatHang(planned, script, run)) : null;
    if (second !== null && !(second instanceof Error)) return second;
    const why = isChecked ? 'no hang showed on a few rows' : 'harness has not checked it for a hang';
    const reason = `A command (${kind}) got no reply in time. It may only be slow: ${why}.`;
    return { result: isFailing(first) ? undecidedResult(request.seed, reason) : first, request };
  }

  /**
   * Runs `script` again with the full timeouts, in simulation if possible. If that shows no failure, runs it on isolated
   * processes while no other seed runs. Returns the last result, but prefers a simulated pass to an inconclusive run.
   */
  async #repeat({ request: first, isolation, mayDrop }: IsolatedRun, script: Script, run: Run): Promise<PlacedResult> {
    const used = [...new Set(faultsIn(script).map(({ nemesis }) => nemesis))];
    const request = { ...first, script, nemesis: used.length === 0 ? ['none'] : used };
    const runOnce = async (planned: PlannedRun): Promise<PlacedResult> => {
      const result = await run({ ...planned, mayDrop: mayDrop === true });
      this.add(result);
      return { result, request: planned.request };
    };
    // Do not simulate the workload `races`. It sends thousands of commands, which would take minutes.
    const attempt =
      this.#options.maySimulate() && first.workload !== 'races'
        ? await orUsageError(runOnce({ request: { ...request, isolatedAs: undefined } }))
        : undefined;
    const simulated = attempt instanceof Error ? undefined : attempt;
    if (simulated !== undefined && isFailing(simulated.result)) return simulated;
    const alone = await runOnce({ request, isolation: { images: isolation.images, isAlone: true } });
    return alone.result.kind === 'inconclusive' && simulated?.result.kind === 'valid' ? simulated : alone;
  }

  /**
   * Checks whether an unanswered command really hangs. Removes as many earlier commands as possible, and runs the rest
   * again. Returns the failed result if the command hangs in two fresh runs, and otherwise null.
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
    return isFailing(second.result) ? second : null;
  }

  #note({ seed }: PlanRequest, text: string): void {
    note(this.#options.setup.observer, `Seed ${seed}: ${text}`);
  }
}
