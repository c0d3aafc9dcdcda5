/**
 * Decides whether to extend the main phase past its time limit, without further faults. The faults may have left too
 * little time for an operation type to succeed, or a disk fault may still be waiting for a write. Without an extension
 * the run would be inconclusive. A run in real time is not extended if the user has set its time limit, because the
 * user would have to wait longer.
 */
import { type HistoryEvent, operationsIn } from 'knossos-ts';
import { traitsOf } from '../../../core/environment-traits.ts';
import { capabilitiesOf } from '../../../protocol/system-capabilities.ts';
import { checkOperationCoverage, wroteDuringChurn } from '../../judge/coverage/coverage.ts';
import { faultLog } from '../../facts/fault-log.ts';
import { type Test, isFaulty, paceIn } from '../../plan/plan.ts';
import { marksOf } from '../../history/marks.ts';
import type { FaultInjector } from '../fault-injector.ts';
import type { Instant } from '../../../core/time.ts';
import { openTimes } from '../../plan/timing.ts';
import type { TimingWatch } from '../watches/timing-watch.ts';

/** The maximum number of checks during an extension. Each check reads the whole history. */
const maxChecks = 10;

export class MainExtension {
  readonly #test: Test;
  readonly #injector: Pick<FaultInjector, 'awaitsWrite' | 'stop'>;
  #checks = 0;
  #nextCheckAt = 0;

  constructor(test: Test, injector: Pick<FaultInjector, 'awaitsWrite' | 'stop'>) {
    this.#test = test;
    this.#injector = injector;
  }

  /**
   * Returns whether the main phase continues past its time limit. Stops the faults when the extension starts. Call this
   * on every tick after the time limit, until it returns false.
   *
   * A wait for successful operations can at most double the time limit. A wait for a disk fault has its own timeout.
   */
  continues(
    now: Instant,
    events: readonly HistoryEvent[],
    timing?: Pick<TimingWatch, 'mainLength' | 'isRecovering' | 'staysDown'>,
  ): boolean {
    if (!mayExtend(this.#test) || timing?.staysDown(now) === true) return false;
    if (now < this.#nextCheckAt) return true;
    const isNeeded = (): boolean => timing?.isRecovering(now) === true || needsOperations(this.#test, events);
    if (!this.#injector.awaitsWrite && (this.#checks >= maxChecks || !isNeeded())) return false;
    if (this.#checks++ === 0) this.#injector.stop(() => {});
    this.#nextCheckAt = now + (timing?.mainLength(now) ?? this.#test.plan.timeLimit) / maxChecks;
    return true;
  }
}

/**
 * Whether the main phase may be extended. Runs with a schedule are not, because their times are fixed. Protocol runs
 * with short faults are not extended either: such faults leave enough time for operations, and these runs must be fast.
 * The same holds for the scenarios that shrinking repeats.
 */
const mayExtend = (test: Test): boolean =>
  (traitsOf(test.plan.environment).hasVirtualTime || openTimes(test).includes('timeLimit')) &&
  isFaulty(test) &&
  test.plan.pattern.kind !== 'schedule' &&
  !('scenarios' in test.plan.pattern) &&
  (paceIn(test.plan) === undefined || capabilitiesOf(test.system).isSupervised);

/**
 * Whether the coverage check needs more operations. Ignores functions that were never called, because the workload may
 * call them only in the final phase.
 */
function needsOperations({ workload, plan }: Test, events: readonly HistoryEvent[]): boolean {
  const operations = operationsIn(events);
  const faults = faultLog(marksOf(events));
  // Do not extend if no write succeeded during quorum churn. A write in the extension would wrongly count as a write
  // during churn.
  if (plan.pattern.kind === 'churn' && !wroteDuringChurn({ operations, faults }, Infinity).met) return false;
  const called = new Set(operations.map(({ f }) => f));
  return checkOperationCoverage({
    events,
    operations,
    faults,
    functions: workload.functions(plan.workloadOptions).filter((f) => called.has(f)),
    hasProperty: workload.property !== undefined,
    mayFailOften: workload.mayFailOften === true,
    finalFrom: Infinity,
  }).some(({ met }) => !met);
}
