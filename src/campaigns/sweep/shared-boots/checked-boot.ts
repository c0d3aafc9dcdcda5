/**
 * Tests a series of network faults (cases) in one run, and finds the cases that may have done harm. The job and the
 * result are plain data, so this can run in a worker thread.
 */
import type { PlanRequest } from '../../../run/plan/expand.ts';
import type { Setup } from '../../run-test.ts';
import type { BootPlan, CaseRecord } from './boot-program.ts';
import { type Boot, runBoot } from './boot.ts';
import { findSuspects } from './suspects.ts';

export interface BootJob {
  readonly request: PlanRequest;
  readonly plan: Omit<BootPlan, 'onCase' | 'shouldStop'>;
}

export interface BootControls {
  /** Called after each case, with its index in the plan. */
  readonly onCase: (index: number) => void;
  readonly shouldStop: () => boolean;
  readonly signal: AbortSignal;
}

export interface CheckedRecord extends CaseRecord {
  /** The index of the case in the plan. It identifies the case, because another thread returns only a copy. */
  readonly index: number;
  readonly isSuspect: boolean;
  readonly hasCrashed: boolean;
  /** The names of the violations that the case's own operations show. */
  readonly violation: string | undefined;
}

export interface CheckedBoot extends Pick<Boot, 'run' | 'request' | 'isOutgrown'> {
  readonly records: readonly CheckedRecord[];
  /**
   * One run tests several cases, so its failure does not condemn them all. This is true if the cases that are not
   * suspected of the failure were checked on their own, and passed.
   */
  readonly areOthersChecked: boolean;
}

export async function runCheckedBoot(
  setup: Setup,
  { request, plan }: BootJob,
  { onCase, shouldStop, signal }: BootControls,
): Promise<CheckedBoot> {
  const whole: BootPlan = { ...plan, shouldStop, onCase: (one) => onCase(plan.cases.indexOf(one)) };
  const boot = await runBoot(setup, () => request, whole, signal);
  const { records: suspects, violations, crashed, areOthersChecked } = await findSuspects(boot);
  const records = boot.records.map((one) => ({
    ...one,
    index: plan.cases.indexOf(one.case),
    isSuspect: suspects.includes(one),
    hasCrashed: crashed.includes(one),
    violation: violations.get(one),
  }));
  return { run: boot.run, request: boot.request, isOutgrown: boot.isOutgrown, records, areOthersChecked };
}
