/**
 * The liveness phase of a system whose claims say which operations the healthy nodes must serve, and how soon. If no
 * recovery time is claimed, or the network is too unreliable for progress, a lack of progress makes the run inconclusive
 * and is not a finding.
 */
import { type Duration, milliseconds } from '../../../core/time.ts';
import { paceIn, progressClaimsOf } from '../../plan/plan.ts';
import type { LivenessPlan } from '../../plan/script.ts';
import type { EndedOperation } from '../operations.ts';
import { Liveness, type LivenessOptions, type Requirement, maxTimeouts, minTries } from './liveness.ts';

const maxQuietTime = milliseconds(1500);
/** The number of failed calls, summed over the unmet requirements, that proves a lack of progress. */
const conclusiveFailures = 10;

export class ClaimedLiveness extends Liveness {
  constructor(options: LivenessOptions, { healthy, required, faults }: LivenessPlan) {
    super(options, { healthy, required, faults }, progressClaimsOf(options.test));
  }

  protected get grace(): number {
    return maxTimeouts * this.options.test.plan.operationTimeout;
  }

  protected get extension(): Duration {
    return this.limit;
  }

  /**
   * A run with overlapping faults may have no other period in which operations succeed without a fault. The period is
   * shorter for a fast system, as indicated by the `timeout` of `--fault-pattern`.
   */
  protected get quietTime(): Duration {
    return Math.min(maxQuietTime, 2 * (paceIn(this.options.test.plan) ?? maxQuietTime)) as Duration;
  }

  protected count(operation: EndedOperation, isWithinRecovery: boolean): void {
    // Even a correct system may fail the calls within its recovery time, and a script may make no others.
    this.tally(operation, !(this.isScript && isWithinRecovery));
  }

  protected countTries({ failedOn }: Pick<Requirement, 'failedOn'>): number {
    return failedOn.length;
  }

  protected poll(): boolean {
    return this.hasServed;
  }

  protected needsMoreTries(): boolean {
    const failures = this.#countFailures();
    return !this.isScript && this.ruling.mode === 'enforced' && failures > 0 && failures < conclusiveFailures;
  }

  protected report(): void {
    const isUnsure = this.isScript || (this.periods > 1 && this.#countFailures() < conclusiveFailures);
    const neededTries = isUnsure ? minTries : 1;
    const missing = this.requirements.filter(({ met }) => !met);
    const failed = missing.filter((one) => this.countTries(one) >= neededTries);
    const untried = missing.filter((one) => this.countTries(one) < neededTries);
    const healthy = `only ${this.plan.healthy.join(', ')}`;
    const problem = isUnsure ? this.describeRareCalls('') : 'no client tried these operations';
    if (failed.length > 0) this.reportFailed(failed, healthy);
    if (untried.length > 0) this.reportUntried(untried, healthy, problem);
  }

  #countFailures(): number {
    return this.requirements.reduce((sum, { met, failedOn }) => sum + (met ? 0 : failedOn.length), 0);
  }
}
