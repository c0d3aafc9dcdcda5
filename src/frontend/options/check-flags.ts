/**
 * The flags of `check` for a history file. They have their own module because their help text requires loading
 * knossos-ts.
 */
import { consistencyModels, fileModels, formatNames } from 'knossos-ts';
import type { HistoryOptions } from './check-options.ts';
import { type Flags, type FlagsFor, inGroup, toggle, withValue, withPath, withReader } from './flag.ts';
import { type SavedRunArguments, savedRunFlags } from './saved-run-flags.ts';
import { asName, asNames, asSeconds, optionName } from './values.ts';

export type CheckArguments = SavedRunArguments & HistoryOptions;

export const historyFileFlags: FlagsFor<Omit<HistoryOptions, 'workload' | 'claim'>> = inGroup('History files', {
  model: withValue('NAME', `data type or invariant: ${fileModels.join(', ')} (default: detected from the operations)`),
  models: withReader(
    asNames,
    'NAMES',
    `instead of linearizability, check these consistency models: ${consistencyModels.join(', ')}, eventual, isolation levels such as read-atomic, snapshot-isolation and serializable, or all (all but regular, eventual and read-atomic)`,
  ),
  format: withValue('NAME', `file format: ${formatNames.join(', ')} (default: detected from the first lines)`),
  init: withValue('JSON', 'initial value (default null)'),
  for: withReader(
    asSeconds,
    'TIME',
    'time to spend on the check, including reading the file (default: 60s, starting after the file is read)',
  ),
  ties: withReader(
    asName<'concurrent' | 'ordered'>,
    'RULE',
    'treat events with equal timestamps as concurrent, or as ordered by line (default concurrent)',
  ),
  html: withPath('FILE', 'also write a self-contained page with the verdict, the counterexample and the history'),
  witness: toggle('show a valid order of the operations, if there is one'),
  independent: toggle(
    'EDN and JSON: read values as [key value] pairs; disable with --no-independent (default: detected)',
  ),
  'nil-reads-match-anything': toggle('EDN and JSON: let a read of nil match any value, as in the test data of Knossos'),
  'allow-negative-balances': toggle('with --model bank: allow accounts to be overdrawn'),
  'final-reads': toggle(
    'sets, counters, queues and eventual consistency: treat the reads after the last update as final, not as stale',
  ),
  'ignore-fields': withReader(
    asNames,
    'NAMES',
    'fields that are irrelevant to the verdict, so that they are not reported and cannot make a violation unknown',
  ),
});

export const maelstromFlags: FlagsFor<Pick<HistoryOptions, 'workload'>> = inGroup("Logs and Maelstrom's histories", {
  workload: withValue(
    'NAME',
    'check the history as a run of this workload of Maelstrom, such as broadcast, or as a log (default: detected for logs, and if PATH is a folder store/NAME/TIME that has node-logs)',
  ),
});

export const checkFlags: FlagsFor<CheckArguments> = {
  claim: withValue(
    'MODEL',
    "the model to check, such as linearizable, sequential or eventual; a run's saved verdict stays as it is (default: a run's own claims, or detected from a file's operations)",
  ),
  ...savedRunFlags,
  ...historyFileFlags,
  ...maelstromFlags,
};

/** Returns those of the flags whose options are set. */
export const listGiven = (flags: Flags, options: CheckArguments): readonly string[] =>
  Object.keys(flags).filter((flag) => Object.hasOwn(options, optionName(flag)));
