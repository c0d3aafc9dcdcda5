/** Chooses and validates the fault pattern of a run. */
import { traitsOf } from '../../core/environment-traits.ts';
import { UsageError } from '../../core/errors.ts';
import { type Duration, milliseconds, nanoseconds, seconds } from '../../core/time.ts';
import { isStateless, membersOf } from '../../protocol/store-accessors.ts';
import type { ChurnPreset } from '../schedule/churn/profile.ts';
import { type RealPatternName, canChurn, hasRealShortFaults } from '../schedule/real/pattern.ts';
import { longestTimeout } from './options.ts';
import { type PlannedPattern, type Test, isFaulty } from './plan.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import { givenTiming } from './timing.ts';
import { loadOf } from './load.ts';

/** Whether the test runs on real nodes that support waves of short faults. */
function supportsPatterns({ plan, system }: Test): boolean {
  const { startsCluster, simulatesHardware } = traitsOf(plan.environment);
  return startsCluster && !simulatesHardware && !capabilitiesOf(system).alwaysSimulatesNetwork;
}

/** The fault pattern that a user or a seed asks for. `timeout` is the system's longest timeout, in seconds. */
export type PatternRequest =
  | { readonly name: 'long'; readonly timeout?: undefined }
  | { readonly name: 'bursts' | 'mixed' | 'failovers' | 'recoveries'; readonly timeout?: number | undefined }
  | {
      readonly name: 'churn';
      readonly timeout?: number | undefined;
      readonly changes?: number | undefined;
      readonly profile?: ChurnPreset | undefined;
    };

const defaultQuorumChanges = 40;

/**
 * Returns the requested fault pattern, or the default. On entry, the pattern in `test.plan` is provisional: either long
 * faults, a schedule or a script. `isAll` means that `--nemesis` includes `all`.
 */
export function choosePattern(test: Test, request: PatternRequest | undefined, isAll: boolean): PlannedPattern {
  const { plan } = test;
  const { name = defaultPattern(test, isAll), timeout } = request ?? {};
  const { changes, profile } = request?.name === 'churn' ? request : {};
  const pace = timeout === undefined ? undefined : seconds(timeout);
  const isSimulated = traitsOf(plan.environment).simulatesHardware;
  if ((changes ?? profile) !== undefined && !isSimulated)
    throw new UsageError('--fault-pattern churn takes changes and a profile only in simulation. Remove them.');
  // Accept the flag in a run without faults, because a matrix passes the same flags to all of its runs.
  if (name === 'long' || (!isFaulty(test) && pace === undefined)) return plan.pattern;
  if (!isSimulated && !supportsPatterns(test))
    throw new UsageError(
      `--fault-pattern ${name} does not support node programs or running clusters. Remove it, or use harness explore.`,
    );
  if (plan.pattern.kind === 'schedule')
    throw new UsageError(
      '--schedule cannot be combined with --fault-pattern, because it lists every fault. Remove --fault-pattern.',
    );
  if (!isSimulated) {
    if (name === 'failovers' || name === 'recoveries')
      throw new UsageError(`--fault-pattern ${name} works only in simulation. Add --env sim, or use churn.`);
    if (test.selections.some(hasRealShortFaults)) return { kind: 'rounds', name, pace };
    throw new UsageError(
      `--fault-pattern ${name} needs partition, kill, pause or power, within the assumptions of the system's claims. Add one of them to --nemesis, or use --fault-pattern long.`,
    );
  }
  if (name === 'mixed')
    throw new UsageError(
      '--fault-pattern mixed is for real nodes. In simulation, use bursts, churn or harness explore.',
    );
  const bursts = { kind: 'bursts', pace: pace ?? estimatePace(test) } as const;
  if (name === 'recoveries') return { ...bursts, kind: 'failovers', needsNoElection: true };
  return name !== 'churn'
    ? { ...bursts, kind: name }
    : { ...bursts, kind: name, changes: changes ?? defaultQuorumChanges, profile };
}

/** Prefers quorum churn, which found the most violations in `npm run bench:patterns`. */
function defaultPattern(test: Test, isAll: boolean): RealPatternName {
  if (loadOf(test).asksForFaults) return 'long';
  if (!supportsPatterns(test) || test.plan.pattern.kind === 'schedule' || isStateless(test.system)) return 'long';
  // Churn chooses its own targets, so it would not inject a named variant.
  if (!isAll || test.plan.nemeses.some((name) => name.includes(':')) || !hasTimeForChurn(test)) return 'long';
  // Only long faults measure a failover, and churn that is faster than the store would test nothing.
  if (membersOf(test.system).length > 0 && givenTiming(test).failover === undefined) return 'long';
  return canChurn(test.selections.filter(hasRealShortFaults), test.plan.nodes.length) ? 'churn' : 'long';
}

/**
 * Whether the run is long enough for every nemesis to get a turn. Long faults overlap, but churn uses the nemeses one
 * after another.
 */
const hasTimeForChurn = (test: Test): boolean =>
  test.plan.timeLimit >= Math.max(seconds(60), 10 * test.plan.nemesisInterval, 30 * estimatePace(test));

/**
 * Estimates the pace, which is the time unit of short faults and stands for the system's longest timeout. The estimate
 * is the largest of three values: the longest timeout among the system's options, half the failover time, and a fifth
 * of the nemesis interval. This assumes that a failover takes about two timeouts, and a long fault about five.
 */
export function estimatePace({ plan, system }: Test): Duration {
  const timeout = milliseconds(longestTimeout(system.options, plan.systemOptions));
  const estimate = Math.max(timeout, (givenTiming({ plan, system }).failover ?? 0) / 2, plan.nemesisInterval / 5);
  return nanoseconds(Math.ceil(estimate));
}
