/** Flag handling for commands that can be sharded or resumed. */
import { UsageError } from '../../core/errors.ts';
import { quote } from '../../run/plan/command.ts';
import { parseShard } from '../../run/plan/shard.ts';
import type { Shard } from '../../report/run-summary.ts';
import { type FlagValues, readString } from '../flag-values.ts';
import { programName } from '../program.ts';

/** Flags that do not affect which runs are executed. They may differ between shards, and when a command is resumed. */
const incidentalFlags = new Set([
  'store',
  'past-results',
  'json',
  'json-file',
  'reporter',
  'resume',
  'jobs',
  'pull',
  'shard',
  'shrink',
  'verbose',
  'help',
  'version',
]);

/** The upper limit of --seeds. A thousand machines could not run this many seeds in a month. */
export const maxSeeds = 1e12;

/** Returns the flags that determine which runs are executed. */
export const selectWorkFlags = (flags: FlagValues): FlagValues =>
  Object.fromEntries(
    Object.entries(flags).filter(
      ([flag, value]) =>
        value !== undefined &&
        /^[a-z]/.test(flag) &&
        !incidentalFlags.has(flag) &&
        !(flag === 'assertions' && value === true),
    ),
  );

/** Formats a command line from `workFlags` and `overrides`. It omits --liveness, because that flag is on by default. */
export function formatCommand(command: string, workFlags: FlagValues, overrides: FlagValues): string {
  const flags = { ...workFlags, ...overrides, ...(workFlags['liveness'] === true ? { liveness: undefined } : {}) };
  const args = Object.entries(flags).flatMap(([flag, value]) =>
    [value ?? []].flat().map((one) => {
      if (typeof one === 'boolean') return one ? `--${flag}` : `--no-${flag}`;
      // Attach a value that starts with a dash with `=`, because as a separate word it would be read as a flag.
      return `--${flag}${String(one).startsWith('-') ? '=' : ' '}${quote(String(one))}`;
    }),
  );
  return [programName(), command, ...args].join(' ');
}

/** Returns the `explore` command that runs only `seed`. The same flags and seed draw the same options. */
export const singleSeedCommand = (flags: FlagValues, seed: number): string =>
  formatCommand('explore', flags, { seed, seeds: 1, for: undefined, 'keep-going': undefined });

/** Reads `--shard`. Throws a UsageError without `--seed`, because each shard would then pick its own first seed. */
export function parseShardFlag(flags: FlagValues): Shard | null {
  const given = readString(flags, 'shard');
  if (given === undefined) return null;
  const shard = parseShard(given);
  if (readString(flags, 'seed') !== undefined) return shard;
  throw new UsageError('--shard needs a --seed that is the same for all shards, for example --seed 1.');
}
