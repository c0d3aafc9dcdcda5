/** The flags of the commands that run a saved run again. */
import type { ReplayOptions, ShrinkOptions, StoreOption } from '../../campaigns/options.ts';
import type { FileOptions } from '../../catalogue/selection.ts';
import { UsageError } from '../../core/errors.ts';
import { type FlagsFor, withPath, withReader } from './flag.ts';
import type { JsonOptions } from './output-options.ts';
import { json, program, pull, store } from './shared-flags.ts';
import { asCount, asName, asSeconds, asText } from './values.ts';

export type SavedRunArguments = Pick<FileOptions, 'config'> & StoreOption & Pick<JsonOptions, 'json'>;
export type ReplayArguments = SavedRunArguments & FileOptions & ReplayOptions;
export type ShrinkArguments = SavedRunArguments & FileOptions & ShrinkOptions;

const maxShrinkTime = 86_400;

function asShrinkTime(given: unknown, flag: string): number {
  const seconds = asSeconds(given, flag);
  if (seconds > 0 && seconds <= maxShrinkTime) return seconds;
  throw new UsageError(
    `--${flag} must be above 0 and at most ${maxShrinkTime} seconds, for example 5m; got "${asText(given, flag)}".`,
  );
}

export const savedRunFlags: FlagsFor<SavedRunArguments> = {
  config: withPath('FILE', "the run's configuration or store file, if it has moved (default: the path in test.json)"),
  store,
  json,
};

const otherProgram = {
  ...program,
  bin: withPath('FILE', "run this node program instead of the run's own, such as a corrected version"),
  solution: withPath('DIR', "for a run of --lab: build this src folder instead of the run's own"),
};

export const replayFlags: FlagsFor<ReplayArguments> = {
  repeat: {
    ...withReader(asCount(1), 'N', 'on real nodes: number of runs, all with the same faults and seed (default 1)'),
    alias: 'test-count',
  },
  bug: withReader(asName<'none'>, 'none', "turn the run's planted bug off, but keep the options that it set"),
  record: withPath('FILE', 'in simulation: write the whole run to this file as a script'),
  pull,
  ...otherProgram,
  ...savedRunFlags,
};

export const shrinkFlags: FlagsFor<ShrinkArguments> = {
  'time-limit': withReader(
    asShrinkTime,
    'TIME',
    'time to spend on shrinking (default: in simulation a fixed amount of work; on real nodes 10m, or 20 runs if that is longer)',
  ),
  pull,
  ...otherProgram,
  ...savedRunFlags,
};
