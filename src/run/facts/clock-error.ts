/**
 * Computes how far the wall clocks were from true time, using their initial offsets and the clock faults in the
 * history. On real nodes the result is an upper bound, because a fault takes effect at some time between its request
 * and its confirmation.
 */
import { traitsOf } from '../../core/environment-traits.ts';
import { formatElapsed } from '../../core/time-format.ts';
import type { NodeId } from '../../core/ids.ts';
import type { ClockSkew } from '../../environments/faults.ts';
import type { BoundedClocks } from '../../nemesis/nemesis.ts';
import type { ClockOffset, Incident, Interval } from '../../report/incident.ts';
import type { ClockErrorReport } from '../../report/run-report.ts';
import { boundedClocks } from '../plan/clocks.ts';
import type { Test } from '../plan/plan.ts';
import type { LoggedFault } from './fault-log.ts';

interface TimedSkew {
  readonly nodes: readonly NodeId[];
  readonly skew: ClockSkew;
  /** When the skew may have been in effect. */
  readonly possible: Interval;
  /** When the skew was certainly in effect. */
  readonly certain: Interval;
}

export interface ClockHistory extends BoundedClocks {
  readonly skews: readonly TimedSkew[];
  readonly error: ClockErrorReport;
}

/** Returns undefined if the system has no bound on the clock error. `end` is the time of the run's last event. */
export function readClocks(test: Test, faults: readonly LoggedFault[], end: number): ClockHistory | undefined {
  const clocks = boundedClocks(test);
  if (clocks === undefined) return undefined;
  const skews = faults.flatMap(({ begin: { fault }, begunAt, endedAt, active }): readonly TimedSkew[] => {
    if (fault.kind !== 'clock') return [];
    if (!traitsOf(test.plan.environment).simulatesHardware)
      return [{ ...fault, possible: { from: begunAt, to: endedAt ?? end }, certain: active }];
    const exact = { from: begunAt, to: Math.max(active.from, active.to) };
    return [{ ...fault, possible: exact, certain: exact }];
  });
  const largest = findOffsets({ ...clocks, skews }, { from: 0, to: end }).reduce((one, other) =>
    Math.abs(other.by) > Math.abs(one.by) ? other : one,
  );
  return { ...clocks, skews, error: { bound: clocks.bound, largest } };
}

/** Adds `clockOffsets` to an incident. They show how far off each clock was during the incident's operations. */
export function withClockOffsets(incident: Incident, clocks: ClockHistory | undefined): Incident {
  const { evidence, window } = incident;
  if (clocks === undefined || !('operations' in evidence)) return incident;
  const from = Math.min(window.to, ...evidence.operations.map(({ invokedAt }) => invokedAt));
  return { ...incident, clockOffsets: findOffsets(clocks, { from, to: window.to }) };
}

/** Returns a clause such as `the clock of n2 was 250 ms ahead`. */
export const describeOffset = ({ node, by }: ClockOffset): string =>
  `the clock of ${node} was ${formatElapsed(Math.abs(by))} ${by < 0 ? 'behind' : 'ahead'}`;

/** Returns the offset of the largest magnitude that each clock had in the interval. */
function findOffsets({ offsets, skews }: Omit<ClockHistory, 'error'>, { from, to }: Interval): readonly ClockOffset[] {
  return Array.from(offsets, ([node, initial]) => {
    const own = skews.filter(({ nodes }) => nodes.includes(node));
    // Check the instants just before and after each fault starts or ends, because the offset peaks at one of them.
    const edges = own.flatMap(({ possible }) => [possible.from - 1, possible.from, possible.to, possible.to + 1]);
    const candidates = [from, to, ...edges.filter((at) => from < at && at < to)].flatMap((at) => {
      const effects = own.map((one) => possibleEffects(one, at));
      return [Math.min, Math.max].map((pick) => effects.reduce((sum, values) => sum + pick(...values), initial));
    });
    return { node, by: Math.round(candidates.reduce((one, other) => (Math.abs(other) > Math.abs(one) ? other : one))) };
  });
}

/**
 * Returns the extreme values that a skew may contribute to the clock offset at time `at`. After healing, only drift
 * leaves an offset.
 */
function possibleEffects({ skew, possible, certain }: TimedSkew, at: number): readonly number[] {
  const elapsed = ({ from, to }: Interval): number => Math.max(0, Math.min(at, to) - from);
  if (skew.type === 'drift') return [skew.rate * elapsed(certain), skew.rate * elapsed(possible)];
  if (at < possible.from || at > possible.to) return [0];
  if (skew.type === 'rewind') return [0, skew.by * -(1 + Math.floor(elapsed(possible) / skew.period))];
  return skew.type === 'bump' && certain.from <= at && at <= certain.to ? [skew.by] : [0, skew.by];
}
