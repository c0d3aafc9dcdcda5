/** Prints and stores the flags of a command as the user spelled them, so that it can be repeated, sharded or resumed. */
import { programName } from '../../campaigns/installation.ts';
import type { ExploreOptions } from '../../campaigns/options.ts';
import { UsageError } from '../../core/errors.ts';
import type { Catalogue } from '../../run/plan/catalogue.ts';
import { quote } from '../../run/plan/command.ts';
import { maskSettings } from '../../run/plan/secret-options.ts';
import type { FlagValues } from './flag.ts';

/** How a command was called. */
export interface Invocation {
  /** The file or run folder to which it applies. */
  readonly path: string | undefined;
  /** The options as flags, for the commands that repeat this one. */
  readonly flags: FlagValues;
}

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

/** Returns the flags that determine which runs are executed, without the values of secret options. */
export function selectWorkFlags(flags: FlagValues, catalogue: Pick<Catalogue, 'systems'>): FlagValues {
  const mask = (text: unknown): unknown => (typeof text === 'string' ? maskSettings(text, catalogue) : text);
  const set = Array.isArray(flags['set']) ? flags['set'].map(mask) : mask(flags['set']);
  return Object.fromEntries(
    Object.entries({ ...flags, set } as FlagValues).filter(
      ([flag, value]) =>
        value !== undefined &&
        /^[a-z]/.test(flag) &&
        !incidentalFlags.has(flag) &&
        !(flag === 'assertions' && value === true),
    ),
  );
}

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
export const singleSeedCommand = (
  flags: FlagValues,
  seed: number,
  { shrink }: Pick<ExploreOptions, 'shrink'> = {},
): string =>
  formatCommand('explore', flags, { seed, seeds: 1, for: undefined, 'keep-going': undefined }) +
  (shrink === false ? ' --no-shrink' : '');

/** The flags of `explore` that `sweep disk` does not have. */
const searchFlags = [
  'nemesis',
  'nemesis-interval',
  'fault-pattern',
  'search',
  'liveness',
  'recovery-time',
  'stall-time',
  'upgrade-from',
  'time-limit',
  'seeds',
  'for',
  'keep-going',
  'check-determinism',
];

/** Only a search has the value `unreached`. The flag may be repeated, and may have several values each time. */
const withoutUnreached = (failOn: unknown): string | undefined =>
  [failOn]
    .flat()
    .join()
    .split(',')
    .filter((name) => name.trim() !== 'unreached')
    .join() || undefined;

/** Returns the command that sweeps one site on one node, given the flags of `explore`. */
export const singleSiteCommand = (flags: FlagValues, seed: number, site?: string): string =>
  formatCommand('sweep disk', flags, {
    ...Object.fromEntries(searchFlags.map((flag) => [flag, undefined])),
    'fail-on': withoutUnreached(flags['fail-on']),
    'node-count': 1,
    seed,
    site,
  });

/** Returns the command line of a sweep. The value of `sweep` in the flags is the kind of sweep: `disk` or `network`. */
export const sweepCommandLine = ({ sweep, ...workFlags }: FlagValues, overrides: FlagValues): string =>
  formatCommand(`sweep ${String(sweep)}`, workFlags, overrides);

/** @throws UsageError for a shard without a seed, because each shard would then pick its own first seed. */
export function requireSharedSeed({ shard, seed }: Pick<ExploreOptions, 'shard' | 'seed'>): void {
  if (shard !== undefined && seed === undefined)
    throw new UsageError('--shard needs a --seed that is the same for all shards, for example --seed 1.');
}
