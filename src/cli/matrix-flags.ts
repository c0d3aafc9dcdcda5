/** Turns the flags of `matrix` into its axes. */
import { stores } from '../../stores/index.ts';
import { UsageError } from '../core/errors.ts';
import type { Catalogue } from '../harness/plan/catalogue.ts';
import type { Axes } from '../matrix/cells.ts';
import type { MatrixDefaults } from '../stores/define-config.ts';
import { type Texts, textOf } from './flags.ts';
import { currentFlagName } from '../harness/plan/aliases.ts';

/** What the configuration says, as if it had been typed. */
export const typedDefaults = ({ systems, nemeses, workloads, ...others }: MatrixDefaults): Texts =>
  Object.fromEntries(
    Object.entries({
      systems: systems?.join(','),
      nemeses: nemeses?.join(','),
      workloads: workloads?.join(','),
      ...others,
    })
      .filter(([, value]) => value !== undefined)
      .map(([flag, value]) => [flag, typeof value === 'number' ? String(value) : value]),
  );

/** The defaults of `harness test` in a configuration name a single system, workload and nemesis. */
export function axesFrom(flags: Texts, { systems, nemeses }: Catalogue): Axes {
  const breaking = Object.values(nemeses).flatMap(({ name, variants }) => (variants.length > 0 ? [name] : []));
  const sets = flags['set'] as readonly string[] | string | undefined;
  return {
    systems:
      listOf(flags, 'systems') ??
      listOf(flags, 'system') ??
      // Existing stores need their programs, so they are tested only if they are named.
      Object.keys(systems).filter((name) => systems[name] !== stores[name]),
    sets: sets === undefined ? ['defaults'] : distinct('set', [sets].flat()),
    nemeses: listOf(flags, 'nemeses') ?? breaking,
    workloads: listOf(flags, 'workloads') ?? listOf(flags, 'workload') ?? [],
    bug: bugFrom(textOf(flags, 'bug'), listOf(flags, 'systems') ?? listOf(flags, 'system') ?? []),
  };
}

/** `all` is the default. */
function listOf(flags: Texts, flag: string): readonly string[] | undefined {
  const name = currentFlagName(flag);
  const given = textOf({ [name]: flags[flag] }, name);
  if (given === undefined || given.trim() === 'all') return undefined;
  const words = given.split(',').map((word) => word.trim());
  if (words.includes(''))
    throw new UsageError(`--${name} must be names with commas between them; got "${given}". Remove the empty one.`);
  return distinct(name, words);
}

/** Throws a UsageError if a value is there twice. */
function distinct(flag: string, values: readonly string[]): readonly string[] {
  const twice = values.find((value, place) => values.indexOf(value) !== place);
  if (twice !== undefined) throw new UsageError(`--${flag} names ${twice} twice. Keep one.`);
  return values;
}

/** The name of the system may be left out if the matrix has only one. */
function bugFrom(given: string | undefined, systems: readonly string[]): Axes['bug'] {
  if (given === undefined) return null;
  const [, system, name] = /^([^:]+):(.+)$/.exec(given) ?? [];
  if (system !== undefined && name !== undefined) return { system, name };
  const [only, ...others] = systems;
  if (only !== undefined && others.length === 0 && !given.includes(':')) return { system: only, name: given };
  throw new UsageError(
    `--bug must name its system, for example raft:stale-read; got "${given}". harness list shows them.`,
  );
}
