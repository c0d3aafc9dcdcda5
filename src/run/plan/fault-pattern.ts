/** Chooses and validates the fault pattern of a run. */
import { UsageError } from '../../core/errors.ts';
import { unknownName } from '../../core/suggest.ts';
import { type Duration, milliseconds, nanoseconds, seconds } from '../../core/time.ts';
import { type FaultPattern, canChurn, faultPatterns, hasRealShortFaults } from '../schedule/real/pattern.ts';
import { longestTimeout } from './options.ts';
import { type RunPlan, type Test, isFaulty } from './plan.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import { projectOf } from '../../protocol/system.ts';
import { givenTiming } from './timing.ts';

const supportsPatterns = ({ plan, system }: Test): boolean =>
  (plan.environment === 'local' || plan.environment === 'docker') && !capabilitiesOf(system).alwaysSimulatesNetwork;

/** Returns the test with the requested pattern, or with the default. `isAll` means that `--nemesis` includes `all`. */
export function withFaultPattern(test: Test, requested: string | undefined, isAll: boolean): Test {
  const { plan } = test;
  const named = requested === undefined ? undefined : findPattern(requested);
  const hasChurnSettings = plan.quorumChurn !== undefined || plan.churnProfile !== undefined;
  if (named === 'long' && plan.faultBursts !== undefined)
    throw new UsageError('--fault-pattern long takes no timeout. Remove it, or choose another pattern.');
  if (hasChurnSettings && (plan.environment !== 'sim' || (named ?? 'churn') !== 'churn'))
    throw new UsageError(
      'Only --fault-pattern churn takes changes and a profile, and only in simulation. Remove them.',
    );
  if (plan.environment === 'sim') return withSimulatedPattern(test, hasChurnSettings ? 'churn' : named);
  const faultPattern = named ?? defaultPattern(test, isAll);
  // Accept the flag in a run without faults, because a matrix passes the same flags to all of its runs.
  if (faultPattern === 'long' || !isFaulty(test)) return test;
  if (!supportsPatterns(test))
    throw new UsageError(
      `--fault-pattern ${faultPattern} does not support node programs or running clusters. Remove it, or use harness explore.`,
    );
  if (plan.schedule !== undefined)
    throw new UsageError(
      '--schedule cannot be combined with --fault-pattern, because it lists every fault. Remove --fault-pattern.',
    );
  if (!test.selections.some(hasRealShortFaults))
    throw new UsageError(
      `--fault-pattern ${faultPattern} needs partition, kill, pause or power, within the assumptions of the system's claims. Add one of them to --nemesis, or use --fault-pattern long.`,
    );
  return { ...test, plan: { ...plan, faultPattern } };
}

const defaultQuorumChanges = 40;

/**
 * Applies a fault pattern to a simulated test. A simulated plan does not store the pattern's name: setting
 * `faultBursts` selects bursts, and setting `quorumChurn` selects churn.
 */
function withSimulatedPattern(test: Test, pattern: FaultPattern | undefined): Test {
  const { plan } = test;
  if (pattern === undefined || pattern === 'long') return test;
  if (!isFaulty(test)) return { ...test, plan: { ...plan, quorumChurn: undefined, churnProfile: undefined } };
  if (pattern === 'mixed')
    throw new UsageError(
      '--fault-pattern mixed is for real nodes. In simulation, use bursts, churn or harness explore.',
    );
  const churn = pattern === 'churn' ? { quorumChurn: plan.quorumChurn ?? defaultQuorumChanges } : {};
  return { ...test, plan: { ...plan, faultBursts: realPace(test), ...churn } };
}

/** Prefers quorum churn, which found the most violations in `npm run bench:patterns`. */
function defaultPattern(test: Test, isAll: boolean): FaultPattern {
  if (!supportsPatterns(test) || test.plan.schedule !== undefined) return 'long';
  if (test.plan.faultBursts !== undefined) return 'bursts';
  // Churn chooses its own targets, so it would not inject a named variant.
  if (!isAll || test.plan.nemeses.some((name) => name.includes(':')) || !hasTimeForChurn(test)) return 'long';
  // Only long faults measure a failover, and churn that is faster than the store would test nothing.
  if (projectOf(test.system) !== undefined && givenTiming(test).failover === undefined) return 'long';
  return canChurn(test.selections.filter(hasRealShortFaults), test.plan.nodes.length) ? 'churn' : 'long';
}

/**
 * Whether the run is long enough for every nemesis to get a turn. Long faults overlap, but churn uses the nemeses one
 * after another.
 */
const hasTimeForChurn = (test: Test): boolean =>
  test.plan.timeLimit >= Math.max(seconds(60), 10 * test.plan.nemesisInterval, 30 * realPace(test));

function findPattern(name: string): FaultPattern {
  const pattern = faultPatterns.find((known) => known === name);
  if (pattern === undefined) throw unknownName('fault pattern', name, faultPatterns);
  return pattern;
}

/**
 * The pattern that a run actually follows. It may differ from `faultPattern` in a derived plan, such as a shrunk one.
 */
export const activePattern = ({ faultPattern = 'long', environment, schedule }: RunPlan): FaultPattern =>
  environment === 'sim' || schedule !== undefined ? 'long' : faultPattern;

/**
 * Returns the pace, the time unit of short faults. By default it is an estimate of the system's longest timeout,
 * assuming that a failover takes about two timeouts and a long fault lasts about five.
 */
export function realPace({ plan, system }: Test): Duration {
  const timeout = milliseconds(longestTimeout(system.options, plan.systemOptions));
  const estimate = Math.max(timeout, (givenTiming({ plan, system }).failover ?? 0) / 2, plan.nemesisInterval / 5);
  return plan.faultBursts ?? nanoseconds(Math.ceil(estimate));
}
