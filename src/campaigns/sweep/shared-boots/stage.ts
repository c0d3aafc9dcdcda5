/**
 * Runs the first stage of a network sweep. To save startup time, it tests many faults (cases) in one run of the system
 * (a boot). A case that seems to do harm there is a suspect: it runs again alone, and that run decides its result.
 * Boots run in parallel, but are judged one at a time in a fixed order, so the results do not depend on the number of
 * threads.
 */
import { addAbortListener, setMaxListeners } from 'node:events';
import { pluralize } from '../../../core/format.ts';
import { groupBy } from '../../../core/group-by.ts';
import { areAllAmong } from '../../../report/failure-id.ts';
import type { PlanRequest } from '../../../run/plan/expand.ts';
import type { Observer } from '../../events.ts';
import { withLikeness } from '../../known-verdict.ts';
import type { Setup } from '../../run-test.ts';
import { type SeedResult, isFailing, seedResult } from '../../seed-result.ts';
import { placeOf, wholeBoot } from '../network/message-target.ts';
import { type CaseResult, identifyFinding, isFinding } from '../results.ts';
import { toCaseResult } from '../case-outcome.ts';
import { BootThreads, type RunBoot } from './boot-threads.ts';
import { hasKeptClaims } from './boot.ts';
import type { CheckedBoot, CheckedRecord } from './checked-boot.ts';
import type { BootCase } from '../network/boot-cases.ts';
import type { FirstBoot } from './first-boot.ts';
import { divideCases } from './work.ts';
import { hasSeen } from '../../../run/judge/evidence.ts';

export type BootStageEvent =
  /**
   * The system is being started for the `number`th time in this stage. `suspect` is set if the purpose of this run is
   * to confirm that one case does harm.
   */
  | { readonly type: 'boot-started'; readonly number: number; readonly cases: number; readonly suspect?: BootCase }
  /** A case's fault has been injected for the first time. Its result is known only when the whole run has ended. */
  | { readonly type: 'case-tried'; readonly one: BootCase }
  | { readonly type: 'case-confirmed'; readonly result: CaseResult };

export interface BootCaseResult {
  readonly one: BootCase;
  readonly result: CaseResult;
  /** The run that shows the result, and the request that repeats it. */
  readonly run: SeedResult;
  readonly request: PlanRequest;
}

export interface BootStageOptions {
  readonly setup: Setup;
  readonly first: FirstBoot;
  /** The number of boots that may run at the same time. */
  readonly jobs: number;
  readonly observer: Observer<BootStageEvent>;
  readonly isOutOfTime: (() => boolean) | undefined;
  readonly signal: AbortSignal;
}

/** Waits for some boots that have been started, and judges them. */
type Judging = () => Promise<void>;

/** How long a boot may take after Ctrl-C to finish its current case and its final reads. */
const maxFinishingMs = 60_000;

export class BootStage {
  /** The cases that have a result. A case has none if the sweep has ended early. */
  readonly results: Map<BootCase, BootCaseResult> = new Map();
  /** The runs whose failure or unexplained observation no single fault explains, keyed by `identifyFinding`. */
  readonly failedBoots: Map<string, BootCaseResult> = new Map();
  readonly #options: BootStageOptions;
  readonly #threads: BootThreads;
  /** Ends the boots that are still running after an error. */
  readonly #ended = new AbortController();
  readonly #tried = new Set<BootCase>();
  /**
   * The cases that also did harm when run alone. For each pair of services and symptom, such as a crash, the map has
   * the case that comes first in the planned order.
   */
  readonly #confirmed = new Map<string | undefined, BootCaseResult>();
  #boots = 0;
  /** How many more times the stage may split a run's cases in half to find the case that kept the run from passing. */
  #halvings = 0;

  constructor(options: BootStageOptions) {
    this.#options = options;
    this.#threads = new BootThreads(options.setup, options.jobs);
    // Remove the listener limit, because each running boot adds a listener to the signal.
    setMaxListeners(0, options.signal);
  }

  get hasFindings(): boolean {
    return [...this.results.values(), ...this.failedBoots.values()].some(({ result }) => isFinding(result));
  }

  get #mustStop(): boolean {
    return this.#options.isOutOfTime?.() === true || this.#options.signal.aborted;
  }

  /**
   * Starts the system as often as needed to run all cases. Gives up on the remaining cases if a run sends none of the
   * messages that they target. May be called only once.
   */
  async run(cases: readonly BootCase[]): Promise<void> {
    await using _ = this.#threads;
    // Allow two complete binary searches, each of which can find one harmful case.
    this.#halvings = 2 * Math.ceil(Math.log2(cases.length));
    await this.#start(cases)().finally(() => this.#ended.abort());
  }

  #start(cases: readonly BootCase[], minParts?: number): Judging {
    // Cases that inject an HTTP 504 fail the sweep only with `--fail-on gateway`. Run them apart from the other cases,
    // so that their harm is not blamed on another fault.
    const parts = [...groupBy(cases, isGateway).values()]
      .flatMap((own) => divideCases(own, this.#options.first.work, minParts))
      .map((part) => this.#startPart(part));
    return async () => {
      for (const judge of parts) await judge();
    };
  }

  #startPart(cases: readonly BootCase[]): Judging {
    const startRest = ({ records, isOutgrown }: CheckedBoot): Judging => {
      const left = cases.filter((one) => !records.some((record) => record.case === one));
      // If this run stopped because its checks had become too slow (`isOutgrown`), later runs will stop after about as
      // many cases. Splitting the remaining cases into parallel runs of that size therefore adds no startups.
      return this.#start(left, isOutgrown ? Math.round(left.length / records.length) : 1);
    };
    let rest: Judging | undefined;
    const running = this.#threads.use(false, async (run) => {
      const boot = this.#mustStop ? null : await this.#boot(run, cases);
      // If this run showed no harm, start its remaining cases at once, without waiting until it is judged. Otherwise,
      // finding the cause of the harm comes first.
      const isHarmless = boot !== null && hasKeptClaims(boot) && !boot.records.some(({ isSuspect }) => isSuspect);
      if (isHarmless && boot.records.length > 0) rest = startRest(boot);
      return boot;
    });
    return async () => {
      const boot = await running;
      if (boot === null) return;
      if (cases.length === 1 || boot.records.length === 0) for (const one of cases) this.#recordOwnRun(one, boot);
      else await this.#judge(boot).then(() => (rest ?? startRest(boot))());
    };
  }

  /**
   * Starts the system and runs the cases. Returns null if the run was aborted, because its history then proves nothing.
   * After Ctrl-C, the current case and the final reads get up to `maxFinishingMs` to finish, so that the results so far
   * are kept. A run that repeats a `suspect` case to confirm its failure is aborted at once.
   */
  async #boot(run: RunBoot, cases: readonly BootCase[], suspect?: BootCase): Promise<CheckedBoot | null> {
    const { first, observer, signal: interrupt } = this.#options;
    if (interrupt.aborted || this.#ended.signal.aborted) return null;
    observer.emit({ type: 'boot-started', number: ++this.#boots, cases: cases.length, ...(suspect && { suspect }) });
    const isShared = suspect === undefined;
    let hasResults = false;
    const onCase = (index: number): void => {
      const one = cases[index] as BootCase;
      hasResults = isShared;
      if (isShared && !this.#tried.has(one)) observer.emit({ type: 'case-tried', one });
      this.#tried.add(one);
    };
    const cut = new AbortController();
    const onInterrupt = (): void =>
      hasResults ? void setTimeout(() => cut.abort(), maxFinishingMs).unref() : cut.abort();
    using _ = addAbortListener(interrupt, onInterrupt);
    const signal = AbortSignal.any([cut.signal, this.#ended.signal]);
    const job = { request: first.base, plan: { ...first.plan, cases, work: isShared ? first.work : undefined } };
    const boot = await run(job, { onCase, shouldStop: () => isShared && this.#mustStop, signal }).catch(
      (error: unknown) => (interrupt.aborted ? null : Promise.reject(error)),
    );
    if (boot === null || signal.aborted) return null;
    return { ...boot, records: boot.records.map((one) => ({ ...one, case: cases[one.index] as BootCase })) };
  }

  async #judge(boot: CheckedBoot): Promise<void> {
    const suspects = boot.records.filter(({ isSuspect }) => isSuspect);
    const others = boot.records.filter(({ isSuspect }) => !isSuspect);
    const haveOthersPassed = hasKeptClaims(boot) || boot.areOthersChecked;
    if (haveOthersPassed) for (const record of others) this.#record(record.case, boot, record, passed);
    const keyOf = ({ case: one, violation, hasSettled, hasCrashed }: CheckedRecord): string | undefined => {
      const symptom = violation ?? (haveOthersPassed && hasSettled && hasCrashed ? 'crash' : undefined);
      return symptom && JSON.stringify([placeOf(one.problem.site), symptom, isGateway(one)]);
    };
    // Suspects with the same symptom between the same two services are rerun in turn, because confirming one may save
    // the runs of the others. Different groups run in parallel.
    const ranked = suspects.toSorted((one, other) => orderOf(one.case) - orderOf(other.case));
    const confirming = [...groupBy(ranked, (one) => keyOf(one) ?? one).values()].map((group) =>
      this.#threads.use(true, async (run) => {
        for (const record of group) await this.#confirm(run, record, boot, keyOf(record));
      }),
    );
    await Promise.all(confirming);
    const cases = others.map((record) => record.case);
    if (!haveOthersPassed)
      await (suspects.length > 0 || cases.length === 1 ? this.#start(cases)() : this.#bisect(boot));
    const harmful = suspects.filter((one) => one.violation !== undefined || !one.hasSettled);
    if (isFailing(boot.run.report.outcome)) await this.#explainFailure(boot, harmful);
    else if (hasSeen(seedResult(boot.run, [])) && !boot.records.some((record) => this.#hasSeen(record.case)))
      this.#recordFailedBoot(boot);
  }

  #hasSeen(one: BootCase): boolean {
    const run = this.results.get(one)?.run;
    return run !== undefined && hasSeen(run);
  }

  /**
   * Handles a run that did not pass although no case looks harmful: reruns each half of its cases to find the cause.
   * Once the limit on such splits is reached, records the cases as undecided instead.
   */
  async #bisect(boot: CheckedBoot): Promise<void> {
    const cases = boot.records.map((record) => record.case);
    if (this.#halvings-- > 0) return await this.#start(cases, 2)();
    const undecided = { ...passed, kind: 'inconclusive', reasons: [notCleared], undecidable: [] } as const;
    for (const record of boot.records) this.#record(record.case, boot, record, undecided);
  }

  /**
   * Reruns a case alone, to confirm the harm that it seemed to do in a shared run. One bug often shows in many cases,
   * and rerunning them all would take longer than the rest of the stage. The rerun is therefore skipped if another case
   * has confirmed the same `key`: the same symptom between the same two services. The exception is a failure whose case
   * comes earlier in the planned order, because the report shows the earliest case.
   */
  async #confirm(run: RunBoot, record: CheckedRecord, boot: CheckedBoot, key: string | undefined): Promise<void> {
    const one = record.case;
    const alike = this.#confirmed.get(key);
    if (alike !== undefined && (orderOf(alike.one) < orderOf(one) || !isFailing(alike.run))) {
      const { kind, headline, cause, undecidable, coverage, symptoms, identity, isUntested } = alike.run;
      const recorded = this.#record(one, boot, record, {
        kind,
        headline,
        cause,
        undecidable,
        coverage,
        symptoms,
        identity,
        isUntested,
      });
      this.results.set(one, { ...recorded, result: { ...recorded.result, isUnconfirmed: true } });
      // Skip the rerun only if both cases match the same known failure, or neither matches one. Otherwise they are
      // reported separately, and each needs its own run.
      if (recorded.result.like?.name === alike.result.like?.name) return;
    }
    // When the time is up, one finding is enough.
    if (this.#mustStop && this.hasFindings) return;
    const own = await this.#boot(run, [{ ...one, moments: record.moments }], one);
    if (own === null) return;
    const recorded = this.#recordOwnRun(one, own);
    if (key !== undefined && isFinding(recorded.result)) this.#confirmed.set(key, recorded);
  }

  /**
   * Reports the failures of a shared run that no single fault reproduces. `harmful` has the cases that showed harm in
   * that run. If one of them did not fail alone, it is rerun after the earlier cases that did not fail either, because
   * the bug may need several faults.
   */
  async #explainFailure(boot: CheckedBoot, harmful: readonly CheckedRecord[]): Promise<void> {
    const hasFailed = (record: CheckedRecord): boolean => this.results.get(record.case)?.result.outcome === 'failed';
    for (const record of harmful) {
      if (hasFailed(record) || this.#mustStop) continue;
      const needed = boot.records.slice(0, boot.records.indexOf(record) + 1).filter((one) => !hasFailed(one));
      if (needed.length < 2) continue;
      const cases = needed.map((one) => one.case);
      const shared =
        needed.length === boot.records.length
          ? boot
          : await this.#threads.use(true, (run) => this.#boot(run, cases, record.case));
      if (shared !== null && isFailing(shared.run.report.outcome)) this.#recordSharedRun(record.case, shared);
    }
    const failed = boot.records.filter(hasFailed).flatMap((one) => this.results.get(one.case)?.result ?? []);
    // A new failure of a case is taken to explain why the shared run failed. Failures that the user already knows
    // explain it only if together they have all of the run's symptoms.
    const known = failed.flatMap(({ symptoms = [] }) => symptoms);
    const isExplained =
      failed.some(({ like }) => like === undefined) || areAllAmong(boot.run.report.symptoms ?? [], known);
    if (!isExplained) this.#recordSharedRun(harmful[0]?.case, boot);
  }

  /**
   * Records the failure of a shared run as the result of the case `one`. If `one` is undefined or did not run, records
   * it as a failure of the whole run instead.
   */
  #recordSharedRun(one: BootCase | undefined, boot: CheckedBoot): void {
    const record = boot.records.find((other) => other.case === one);
    if (record === undefined) return this.#recordFailedBoot(boot);
    const recorded = this.#record(record.case, boot, record);
    const others = boot.records.length - 1;
    const fault = recorded.result.fault && `${recorded.result.fault}, in a run with ${pluralize(others, 'other case')}`;
    const result = others === 0 ? recorded.result : { ...recorded.result, fault };
    this.results.set(record.case, { ...recorded, result });
    this.#options.observer.emit({ type: 'case-confirmed', result });
  }

  /**
   * Records a run that has not passed, if no single fault explains that. If several runs end alike, only the first
   * one recorded is kept. During a bisection that is the run with the fewest faults, because the halves of a run are
   * recorded before the run itself.
   */
  #recordFailedBoot(boot: CheckedBoot): void {
    const run = seedResult(boot.run, []);
    const one = toWholeBootCase(boot.records.some((record) => isGateway(record.case)) ? 'gateway' : 'none');
    const count = boot.records.length;
    const fault =
      count === 0
        ? 'a boot failed before its first case'
        : `a boot with ${pluralize(count, 'case')} ${isFailing(run) ? 'failed' : 'did not pass'}, and no single case was found to cause that`;
    const result = withLikeness({ ...toCaseResult(one, run), fault }, this.#options.setup.comparison);
    if (this.failedBoots.has(identifyFinding(result))) return;
    this.failedBoots.set(identifyFinding(result), { one, result, run, request: boot.request });
    if (isFinding(result)) this.#options.observer.emit({ type: 'case-confirmed', result });
  }

  #recordOwnRun(one: BootCase, boot: CheckedBoot): BootCaseResult {
    const [record] = boot.records;
    if (record === undefined && isFailing(boot.run.report.outcome)) this.#recordFailedBoot(boot);
    const recorded = this.#record(one, boot, record, record === undefined ? { ...passed, reasons: [notReached] } : {});
    if (isFinding(recorded.result)) this.#options.observer.emit({ type: 'case-confirmed', result: recorded.result });
    return recorded;
  }

  /** Stores the result of a case. `record` is undefined if the run never injected the case's fault. */
  #record(one: BootCase, boot: CheckedBoot, record?: CheckedRecord, verdict?: Partial<SeedResult>): BootCaseResult {
    const faults = record === undefined ? [] : boot.run.report.faults.slice(...record.faults);
    const whole = seedResult({ ...boot.run, report: { ...boot.run.report, faults } }, []);
    // A reset of all connections may precede the case's fault, and a node may exit after either.
    const effects = faults.flatMap((fault) => fault.effects ?? []);
    const affectedCall = whole.affectedCall && { ...whole.affectedCall, effects };
    const run = { ...whole, ...(affectedCall && { affectedCall }), ...verdict };
    const result = toCaseResult(one, run);
    const recorded = { one, result: withLikeness(result, this.#options.setup.comparison), run, request: boot.request };
    this.results.set(one, recorded);
    return recorded;
  }
}

const isGateway = ({ problem }: BootCase): boolean => problem.effect === 'gateway';

const orderOf = ({ order = 0 }: BootCase): number => order;

const passed = { kind: 'valid', reasons: [], cause: undefined, findings: [], symptoms: undefined } as const;

const notReached = 'A further boot did not send this message.';
const notCleared = 'The boot of this case did not pass, and the search for the cause has reached its limit.';

const toWholeBootCase = (effect: 'none' | 'gateway'): BootCase => ({
  stage: 1,
  siteId: wholeBoot.id,
  problem: { type: 'message', site: wholeBoot, effect },
  moments: [],
  isDurable: false,
  seconds: 0,
});
