/**
 * Runs the first stage of a network sweep. Its cases share boots, but a shared boot only raises suspicions: each suspect
 * runs again on its own, and that run decides.
 */
import { pluralize } from '../../../core/format.ts';
import type { PlanRequest } from '../../../run/plan/expand.ts';
import type { Observer } from '../../events.ts';
import type { Setup } from '../../run-test.ts';
import { type SeedResult, isFailing, seedResult } from '../../seeds/seed-result.ts';
import { type CaseResult, isFinding, toCaseResult } from '../results.ts';
import type { CaseRecord } from './boot-program.ts';
import { type Boot, hasPassed, runBoot } from './boot.ts';
import type { PackedCase } from './cases.ts';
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
  #boots = 0;

  constructor(options: PackedStageOptions) {
    this.#options = options;
  }

  /** Boots until every case has run, or until a boot reaches none of the remaining ones. */
  async run(cases: readonly PackedCase[]): Promise<void> {
    for (let left = cases; left.length > 0 && this.#options.isOutOfTime?.() !== true;) {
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
      if (!this.#tried.has(one)) observer.emit({ type: 'case-tried', one });
      this.#tried.add(one);
    };
    const plan = { ...first.plan, cases, onCase, shouldStop: suspect === undefined ? isOutOfTime : undefined };
    const boot = await runBoot(setup, () => first.base, plan, signal);
    return signal.aborted ? null : boot;
  }

  async #judge(boot: Boot): Promise<void> {
    const { records: suspects, areOthersChecked } = await findSuspects(boot);
    const others = boot.records.filter((one) => !suspects.includes(one));
    const haveOthersPassed = hasPassed(boot) || areOthersChecked;
    if (haveOthersPassed) for (const record of others) this.#record(record.case, boot, record, passed);
    for (const { case: one } of suspects) {
      const own = await this.#boot([one], one);
      if (own !== null) this.#recordOwnRun(one, own);
    }
    if (!haveOthersPassed) {
      // Without a suspect, find the case that did the harm by bisection.
      const cases = others.map((record) => record.case);
      const half = suspects.length > 0 ? 0 : Math.floor(cases.length / 2);
      await this.run(cases.slice(0, half));
      await this.run(cases.slice(half));
    }
    await this.#explainFailure(boot, suspects);
  }

  /** Reports a boot whose failure none of its cases causes alone. */
  async #explainFailure(boot: Boot, suspects: readonly CaseRecord[]): Promise<void> {
    const outcomeOf = (record: CaseRecord): string | undefined => this.results.get(record.case)?.result.outcome;
    if (!isFailing(boot.run.report.outcome) || boot.records.some((one) => outcomeOf(one) === undefined)) return;
    const innocent = boot.records.filter((one) => outcomeOf(one) !== 'failed');
    const isUnexplained = innocent.length === boot.records.length;
    const blamed = suspects.find((one) => innocent.includes(one)) ?? (isUnexplained ? innocent.at(-1) : undefined);
    if (blamed === undefined) return;
    // The run needs no case after the blamed one, unless the failure shows only with it.
    const needed = innocent.slice(0, innocent.indexOf(blamed) + 1).map((one) => one.case);
    const shorter = needed.length === boot.records.length ? boot : await this.#boot(needed, blamed.case);
    const shown = [shorter, isUnexplained ? boot : null].find((one) => one && isFailing(one.run.report.outcome));
    if (shown === null || shown === undefined) return;
    const record = shown.records.find((one) => one.case === blamed.case) ?? shown.records.at(-1);
    const { result, ...rest } = this.#record(record?.case ?? blamed.case, shown, record);
    const others = shown.records.length - 1;
    const fault = others < 1 ? result.fault : `${result.fault}, in a run with ${pluralize(others, 'other case')}`;
    this.results.set(rest.one, { ...rest, result: { ...result, fault } });
    this.#options.observer.emit({ type: 'case-confirmed', result: { ...result, fault } });
  }

  #recordOwnRun(one: PackedCase, boot: Boot): void {
    const { result } = this.#record(one, boot, boot.records[0]);
    if (isFinding(result)) this.#options.observer.emit({ type: 'case-confirmed', result });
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
    const packed = { one, result, run, request: boot.request };
    this.results.set(one, packed);
    return packed;
  }
}

const passed = { kind: 'valid', reasons: [], cause: undefined, findings: [] } as const;

const notReached = 'A further boot did not send this message.';
