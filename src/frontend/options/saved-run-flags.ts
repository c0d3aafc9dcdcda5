/** The flags of the commands that run a saved run again. */
import { normalize } from 'node:path';
import type { KeepOptions } from '../../campaigns/known-failures/keep.ts';
import type { ExploreOptions, ReplayOptions, ShrinkOptions, StoreOption } from '../../campaigns/options.ts';
import type { FileOptions } from '../../catalogue/selection.ts';
import { UsageError } from '../../core/errors.ts';
import { type FlagsFor, inGroup, onByDefault, toggle, withPath, withReader, withValue } from './flag.ts';
import type { JsonOptions, OutputOptions } from './output-options.ts';
import { json, keepData, pastResults, program, pull, reporter, set, store } from './shared-flags.ts';
import { asCount, asName, asSeconds, asText } from './values.ts';

export type SavedRunArguments = Pick<FileOptions, 'config'> & StoreOption & Pick<JsonOptions, 'json'>;
export type ReplayArguments = SavedRunArguments & FileOptions & ReplayOptions & OutputOptions;
export type KeepArguments = Omit<SavedRunArguments, 'json'> & KeepOptions & Pick<ExploreOptions, 'failures' | 'shrink'>;
export type ShrinkArguments = SavedRunArguments & FileOptions & ShrinkOptions;

const maxShrinkTime = 86_400;

function asShrinkTime(given: unknown, flag: string): number {
  const seconds = asSeconds(given, flag);
  if (seconds > 0 && seconds <= maxShrinkTime) return seconds;
  throw new UsageError(
    `--${flag} must be above 0 and at most ${maxShrinkTime} seconds, for example 5m; got "${asText(given, flag)}".`,
  );
}

function asStep(given: unknown, flag: string): number | 'key' {
  const text = asText(given, flag);
  if (text === 'key') return text;
  if (/^[1-9]\d*$/.test(text)) return Number(text);
  throw new UsageError(`--${flag} must be the number of a step in the story, or key; got "${text}".`);
}

function asTimeInRun(given: unknown, flag: string): number {
  const seconds = asSeconds(given, flag);
  if (seconds >= 0) return seconds;
  throw new UsageError(`--${flag} counts from the start of the run, so it cannot be negative.`);
}

function asSourceLine(given: unknown, flag: string): ReplayOptions['break'] {
  const text = asText(given, flag);
  const [, file, line] = /^(.+):([1-9]\d{0,8})$/.exec(text) ?? [];
  if (file !== undefined) return { file: normalize(file), line: Number(line) };
  throw new UsageError(`--${flag} must be a file and a line, such as raft.go:215; got "${text}".`);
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
  repeat: withReader(asCount(1), 'N', 'on real nodes: number of runs, all with the same faults and seed (default 1)'),
  bug: withReader(asName<'none'>, 'none', "turn the run's planted bug off, but keep the options that it set"),
  set: { ...set, description: "options that replace the run's own, as in binary=./fixed-server" },
  record: withPath('FILE', 'in simulation: write the whole run to this file as a script'),
  step: withReader(asStep, 'N|key', 'stop a node just before this step of the story, and write its core file'),
  at: withReader(asTimeInRun, 'TIME', 'stop at this time of the run instead, such as 2.5s'),
  break: withReader(asSourceLine, 'FILE:LINE', 'continue from the step or time to this line, and stop there'),
  last: toggle('with --break: stop where the line was last reached before the step or time'),
  node: withValue(
    'NAME',
    "the node to stop (default: the step's first node; with --break, the first to reach the line)",
  ),
  pull,
  'keep-data': keepData,
  ...otherProgram,
  ...savedRunFlags,
  ...inGroup('For a folder of failures', {
    jobs: withReader(asCount(1), 'N', 'scripts to run at once (default: one per CPU)'),
    'past-results': pastResults,
    reporter,
  }),
};

export const shrinkFlags: FlagsFor<ShrinkArguments> = {
  for: withReader(
    asShrinkTime,
    'TIME',
    'time to spend on shrinking (default: in simulation and for the workload commands a fixed amount of work in each environment; otherwise 10m, or 20 runs if that is longer)',
  ),
  jobs: withReader(
    asCount(1),
    'N',
    'in simulation: trials to run at once (default: one per CPU; the workload commands usually runs one)',
  ),
  pull,
  ...otherProgram,
  ...savedRunFlags,
};

export const keepFlags: FlagsFor<KeepArguments> = {
  name: withValue('NAME', "the entry's name; if that entry exists, the run's symptoms are added to it"),
  note: withValue('TEXT', 'a note for the entry, such as a link to the ticket'),
  tolerate: toggle(
    'let commands exit with 0 despite failures that are like this one, although they may hide another bug',
  ),
  shrink: onByDefault('do not shrink the run to get its script, and do not measure how often its scenarios fail'),
  failures: withPath('DIR', 'folder of failures (default: the one in the configuration, or ./failures)'),
  config: savedRunFlags.config,
  store,
};
