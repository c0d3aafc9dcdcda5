/** Turns the flags of `matrix` into its axes. */
import { stores } from '../../stores/index.ts';
import { UsageError } from '../core/errors.ts';
import type { Catalogue } from '../harness/plan/catalogue.ts';
import type { Axes } from '../matrix/cells.ts';
import type { MatrixDefaults } from '../stores/define-config.ts';
import { type Texts, textOf } from './flags.ts';
import { currentFlagName } from '../harness/plan/aliases.ts';

/** Converts the matrix defaults of the configuration to command-line flags. */
export const defaultsToFlags = ({ systems, nemeses, workloads, ...others }: MatrixDefaults): Texts =>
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

/**
 * Reads the axes from the flags. It falls back to `system` and `workload`, which the `harness test` defaults of a
 * configuration may set.
 */
export function parseAxes(flags: Texts, { systems, nemeses }: Catalogue): Axes {
  const breaking = Object.values(nemeses).flatMap(({ name, variants }) => (variants.length > 0 ? [name] : []));
  const sets = flags['set'] as readonly string[] | string | undefined;
  return {
    systems:
      parseList(flags, 'systems') ??
      parseList(flags, 'system') ??
      // Third-party stores must be installed, so they are tested only when named.
      Object.keys(systems).filter((name) => systems[name] !== stores[name]),
    sets: sets === undefined ? ['defaults'] : requireDistinct('set', [sets].flat()),
    nemeses: parseList(flags, 'nemeses') ?? breaking,
    workloads: parseList(flags, 'workloads') ?? parseList(flags, 'workload') ?? [],
    bug: parseBug(textOf(flags, 'bug'), parseList(flags, 'systems') ?? parseList(flags, 'system') ?? []),
  };
}

/** Parses a comma-separated flag. Returns undefined if it is absent or `all`, the default. */
function parseList(flags: Texts, flag: string): readonly string[] | undefined {
  const name = currentFlagName(flag);
  const given = textOf({ [name]: flags[flag] }, name);
  if (given === undefined || given.trim() === 'all') return undefined;
  const labels = given.split(',').map((word) => word.trim());
  if (labels.includes(''))
    throw new UsageError(`--${name} must be a comma-separated list of names; got "${given}". Remove the empty name.`);
  return requireDistinct(name, labels);
}

/** Throws a UsageError if a value occurs twice. */
function requireDistinct(flag: string, values: readonly string[]): readonly string[] {
  const twice = values.find((value, index) => values.indexOf(value) !== index);
  if (twice !== undefined) throw new UsageError(`--${flag} lists ${twice} twice. Remove the duplicate.`);
  return values;
}

/** The name of the system may be left out if the matrix has only one. */
function parseBug(given: string | undefined, systems: readonly string[]): Axes['bug'] {
  if (given === undefined) return null;
  const [, system, name] = /^([^:]+):(.+)$/.exec(given) ?? [];
  if (system !== undefined && name !== undefined) return { system, name };
  const [only, ...others] = systems;
  if (only !== undefined && others.length === 0 && !given.includes(':')) return { system: only, name: given };
  throw new UsageError(
    `--bug must include the system, for example raft:stale-read; got "${given}". Run harness list to see all bugs.`,
  );
}
