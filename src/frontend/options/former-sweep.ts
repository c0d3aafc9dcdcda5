/** Converts `explore --sweep`, the spelling of earlier releases, into the options of `harness sweep`. */
import { formerSweepKind } from '../../core/options/aliases.ts';
import { UsageError } from '../../core/errors.ts';
import type { ExploreArguments, SweepArguments } from './run-flags.ts';

/** Returns the first flag that has a value. */
const findGiven = (values: { readonly [flag: string]: unknown }): string | undefined =>
  Object.keys(values).find((flag) => values[flag] !== undefined);

/**
 * Returns the sweep that the options of `explore` ask for, or null if they ask for none.
 * @throws UsageError if they mix the options of a sweep with those of a random search.
 */
export function toSweep({ sweep, nemesis, ...given }: ExploreArguments): SweepArguments | null {
  const { stages, site, skipSite, hold } = given;
  if (sweep !== true) {
    const flag = findGiven({ hold, stages, site, 'skip-site': skipSite });
    if (flag === undefined) return null;
    const commands = `${flag === 'hold' ? '' : 'harness sweep disk or '}harness sweep network`;
    throw new UsageError(`--${flag} is a flag of a sweep. Remove it, or run ${commands}.`);
  }
  if (nemesis !== undefined && nemesis.join() !== 'packets')
    throw new UsageError('A sweep chooses its own faults. Run harness sweep disk or harness sweep network.');
  const kind = formerSweepKind(nemesis !== undefined);
  if (kind === 'disk' && hold !== undefined)
    throw new UsageError('--hold is a flag of the network sweep. Remove it, or run harness sweep network.');
  const conflict = findGiven({
    'nemesis-interval': given.nemesisInterval,
    'fault-pattern': given.faultPattern ?? given.faultBursts,
    search: given.search,
    seeds: given.seeds,
    resume: given.resume,
    'recovery-time': given.recoveryTime,
    'stall-time': given.stallTime,
    'check-determinism': given.checkDeterminism,
    'fail-on unreached': given.failOn?.find((event) => event === 'unreached'),
  });
  if (conflict !== undefined)
    throw new UsageError(`A sweep chooses its own faults for one seed. Remove --${conflict}.`);
  const { liveness: _, timeLimit, ...rest } = given;
  const options = { ...rest, failOn: given.failOn?.filter((event) => event !== 'unreached') };
  return kind === 'disk'
    ? { ...options, kind, extraLoadTime: timeLimit }
    : { ...options, kind, rareMessageWait: timeLimit };
}
