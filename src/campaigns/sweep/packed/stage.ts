/**
 * Runs the first stage of a network sweep. Its cases share boots, but a shared boot only raises suspicions: each suspect
 * runs again on its own, and that run decides.
 */
import { pluralize } from '../../../core/format.ts';
import { areAllAmong } from '../../../report/failure-symptom.ts';
import type { PlanRequest } from '../../../run/plan/expand.ts';
import type { Observer } from '../../events.ts';
import { withLikeness } from '../../known-verdict.ts';
import type { Setup } from '../../run-test.ts';
import { type SeedResult, isFailing, seedResult } from '../../seed-result.ts';
import { placeOf } from '../message-target.ts';
import { type CaseResult, isFinding, toCaseResult } from '../results.ts';
import type { CaseRecord } from './boot-program.ts';
import { type Boot, hasKeptClaims, runBoot } from './boot.ts';
import type { PackedCase } from '../packed-cases.ts';
import type { FirstBoot } from './first-boot.ts';
import { findSuspects } from './suspects.ts';

export type PackedEvent =
  /** `number` counts all boots of the stage. A boot that confirms a suspicion has `suspect`. */
  | { readonly type: 'boot-started'; readonly number: number; readonly cases: number; readonly suspect?: PackedCase }
  /** A case has had its fault for the first time. Its result follows when its boot has ended. */
  | { readonly type: 'case-tried'; readonly one: PackedCase }
  | { readonly type: 'case-confirmed'; readonly result: CaseResult };

export interface PackedResult {
  readonly one: PackedCase;
  readonly result: CaseResult;
  /** The run that shows the result, and the request that repeats it. */
  readonly run: SeedResult;
  readonly request: PlanRequest;
}

export interface PackedStageOptions {
  readonly setup: Setup;
  readonly first: FirstBoot;
  readonly observer: Observer<PackedEvent>;
  readonly isOutOfTime: (() => boolean) | undefined;
  readonly signal: AbortSignal;
}

export class PackedStage {
  /** The cases that have a result. A case has none if the sweep has ended early. */
  readonly results: Map<PackedCase, PackedResult> = new Map();
  readonly #options: PackedStageOptions;
  readonly #tried = new Set<PackedCase>();
  /** The most promising case that is a finding on its own, by its place and symptom. */
  readonly #confirmed = new Map<string | undefined, PackedResult>();
  #boots = 0;

  constructor(options: PackedStageOptions) {
    this.#options = options;
  }

  get #isOutOfTime(): boolean {
    return this.#options.isOutOfTime?.() === true;
  }

  /** Boots until every case has run, or until a boot reaches none of the remaining ones. */
  async run(cases: readonly PackedCase[]): Promise<void> {
    for (let left = cases; left.length > 0 && !this.#isOutOfTime;) {
      const boot = await this.#boot(left);
      if (boot === null) return;
      if (boot.records.length === 0) {
        // If this boot has failed, one case is enough to report that.
        for (const one of left) this.#record(one, boot, undefined, one === left[0] ? {} : passed);
        return;
      }
      if (left.length === 1) this.#recordOwnRun(left[0] as PackedCase, boot);
      else await this.#judge(boot);
      left = left.filter((one) => !boot.records.some((record) => record.case === one));
    }
  }

  /** Returns null if the boot was interrupted. */
  async #boot(cases: readonly PackedCase[], suspect?: PackedCase): Promise<Boot | null> {
    const { setup, first, observer, isOutOfTime, signal } = this.#options;
    if (signal.aborted) return null;
    observer.emit({ type: 'boot-started', number: ++this.#boots, cases: cases.length, ...(suspect && { suspect }) });
    const onCase = (one: PackedCase): void => {
      if (suspect === undefined && !this.#tried.has(one)) observer.emit({ type: 'case-tried', one });
      this.#tried.add(one);
    };
    const plan = { ...first.plan, cases, onCase, shouldStop: suspect === undefined ? isOutOfTime : undefined };
    const boot = await runBoot(setup, () => first.base, plan, signal).catch((error: unknown) =>
      signal.aborted ? null : Promise.reject(error),
    );
    return signal.aborted ? null : boot;
  }

  async #judge(boot: Boot): Promise<void> {
    const { records: suspects, violations, crashed, areOthersChecked } = await findSuspects(boot);
    const others = boot.records.filter((one) => !suspects.includes(one));
    const haveOthersPassed = hasKeptClaims(boot) || areOthersChecked;
    if (haveOthersPassed) for (const record of others) this.#record(record.case, boot, record, passed);
    for (const record of suspects.toSorted((one, other) => orderOf(one.case) - orderOf(other.case))) {
      const hasOnlyCrashed = haveOthersPassed && record.hasSettled && crashed.includes(record);
      await this.#confirm(record, boot, violations.get(record) ?? (hasOnlyCrashed ? 'crash' : undefined));
    }
    if (!haveOthersPassed) {
      // Without a suspect, find the case that did the harm by bisection.
      const cases = others.map((record) => record.case);
      const half = suspects.length > 0 ? 0 : Math.floor(cases.length / 2);
      await this.run(cases.slice(0, half));
      await this.run(cases.slice(half));
    }
    const harmful = suspects.filter((one) => violations.has(one) || !one.hasSettled);
    if (isFailing(boot.run.report.outcome)) await this.#explainFailure(boot, harmful);
  }

  /**
   * Runs a suspect on its own. One bug often shows in many cases, and a boot for each would take longer than the rest of
   * the stage. A case therefore needs none if another has confirmed the same symptom at the same place. A failure
   * is reported with its most promising case, so that one is always confirmed.
   */
  async #confirm(record: CaseRecord, boot: Boot, symptom: string | undefined): Promise<void> {
    const one = record.case;
    const key = symptom && JSON.stringify([placeOf(one.problem.site), symptom]);
    const alike = this.#confirmed.get(key);
    if (alike !== undefined && (orderOf(alike.one) < orderOf(one) || !isFailing(alike.run))) {
      const { kind, headline, cause, undecidable, coverage, symptoms, isUntested } = alike.run;
      const packed = this.#record(one, boot, record, {
        kind,
        headline,
        cause,
        undecidable,
        coverage,
        symptoms,
        isUntested,
      });
      this.results.set(one, { ...packed, result: { ...packed.result, isUnconfirmed: true } });
      // If only one of the two cases is like a known failure, they are separate findings, and each needs its own run.
      if (packed.result.like?.name === alike.result.like?.name) return;
    }
    // When the time is up, one finding is enough.
    if (this.#isOutOfTime && [...this.results.values()].some(({ result }) => isFinding(result))) return;
    const own = await this.#boot([{ ...one, moments: record.moments }], one);
    if (own === null) return;
    const packed = this.#recordOwnRun(one, own);
    if (key !== undefined && isFinding(packed.result)) this.#confirmed.set(key, packed);
  }

  /**
   * Reports the failures of a boot that no case causes alone. `harmful` has the cases in which harm was seen. If such a
   * case has passed on its own, it runs again together with the earlier cases that have passed too.
   */
  async #explainFailure(boot: Boot, harmful: readonly CaseRecord[]): Promise<void> {
    const hasFailed = (record: CaseRecord): boolean => this.results.get(record.case)?.result.outcome === 'failed';
    for (const record of harmful) {
      if (hasFailed(record) || this.#isOutOfTime) continue;
      const needed = boot.records.slice(0, boot.records.indexOf(record) + 1).filter((one) => !hasFailed(one));
      if (needed.length < 2) continue;
      const cases = needed.map((one) => one.case);
      const shared = needed.length === boot.records.length ? boot : await this.#boot(cases, record.case);
      if (shared !== null && isFailing(shared.run.report.outcome)) this.#recordSharedRun(record.case, shared);
    }
    const blamed = harmful[0] ?? boot.records.at(-1);
    const failed = boot.records.filter(hasFailed).flatMap((one) => this.results.get(one.case)?.result ?? []);
    // Known failures explain the boot's failure only if they have all of its symptoms.
    const known = failed.flatMap(({ symptoms = [] }) => symptoms);
    const isExplained =
      failed.some(({ like }) => like === undefined) || areAllAmong(boot.run.report.symptoms ?? [], known);
    if (blamed !== undefined && !isExplained) this.#recordSharedRun(blamed.case, boot);
  }

  #recordSharedRun(one: PackedCase, boot: Boot): void {
    const record = boot.records.find((other) => other.case === one);
    const packed = this.#record(one, boot, record);
    const others = boot.records.length - (record === undefined ? 0 : 1);
    const fault = packed.result.fault && `${packed.result.fault}, in a run with ${pluralize(others, 'other case')}`;
    const result = others === 0 ? packed.result : { ...packed.result, fault };
    this.results.set(one, { ...packed, result });
    this.#options.observer.emit({ type: 'case-confirmed', result });
  }

  #recordOwnRun(one: PackedCase, boot: Boot): PackedResult {
    const packed = this.#record(one, boot, boot.records[0]);
    if (isFinding(packed.result)) this.#options.observer.emit({ type: 'case-confirmed', result: packed.result });
    return packed;
  }

  /** `record` is undefined if the boot has not reached the case. */
  #record(one: PackedCase, boot: Boot, record?: CaseRecord, verdict?: Partial<SeedResult>): PackedResult {
    const faults = record === undefined ? [] : boot.run.report.faults.slice(...record.faults);
    const whole = seedResult({ ...boot.run, report: { ...boot.run.report, faults } }, []);
    // A reset of all connections may precede the case's fault, and a node may exit after either.
    const effects = faults.flatMap((fault) => fault.effects ?? []);
    const affectedCall = whole.affectedCall && { ...whole.affectedCall, effects };
    const run = { ...whole, ...(affectedCall && { affectedCall }), ...verdict };
    const result = toCaseResult(one, record === undefined && !isFailing(run) ? { ...run, reasons: [notReached] } : run);
    const packed = { one, result: withLikeness(result, this.#options.setup.comparison), run, request: boot.request };
    this.results.set(one, packed);
    return packed;
  }
}

const orderOf = ({ order = 0 }: PackedCase): number => order;

const passed = { kind: 'valid', reasons: [], cause: undefined, findings: [] } as const;

const notReached = 'A further boot did not send this message.';
