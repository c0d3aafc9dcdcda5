/** Flags of commands whose work can be shared or resumed. */
import { UsageError } from '../core/errors.ts';
import { quote } from '../harness/plan/command.ts';
import { parseShard } from '../harness/plan/shard.ts';
import type { Shard } from '../report/run-summary.ts';
import { type Texts, textOf } from './flags.ts';
import { programName } from './program.ts';

/** Flags that do not change what is run, so that shards and resumed commands may have others. */
const incidental = new Set([
  'store',
  'past-results',
  'json',
  'reporter',
  'resume',
  'jobs',
  'pull',
  'shard',
  'verbose',
  'help',
  'version',
]);

/** The limit of --seeds: more than a thousand machines run in a month. */
export const mostSeeds = 1e12;

/** The flags that choose the work. */
export const askedIn = (flags: Texts): Texts =>
  Object.fromEntries(
    Object.entries(flags).filter(
      ([flag, value]) => value !== undefined && /^[a-z]/.test(flag) && !incidental.has(flag),
    ),
  );

/** The command with flags that chose the work, but for those that are changed. Liveness is on unless it is switched off. */
export function commandWith(command: string, asked: Texts, changed: Texts): string {
  const flags = { ...asked, ...changed, ...(asked['liveness'] === true ? { liveness: undefined } : {}) };
  const words = Object.entries(flags).flatMap(([flag, value]) =>
    [value ?? []].flat().map((one) => {
      if (typeof one === 'boolean') return one ? `--${flag}` : `--no-${flag}`;
      return `--${flag} ${quote(String(one))}`;
    }),
  );
  return [programName(), command, ...words].join(' ');
}

/** Returns the `explore` command that runs only `seed`. The same flags and seed draw the same options. */
export const singleSeedCommand = (flags: Texts, seed: number): string =>
  commandWith('explore', flags, { seed, seeds: 1, 'keep-going': undefined });

/** Throws a UsageError if the shards would draw different seeds. */
export function shardFrom(flags: Texts): Shard | null {
  const given = textOf(flags, 'shard');
  if (given === undefined) return null;
  const shard = parseShard(given);
  if (textOf(flags, 'seed') !== undefined) return shard;
  throw new UsageError('--shard needs a --seed that is the same for all shards, for example --seed 1.');
}
