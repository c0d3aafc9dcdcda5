/**
 * `harness matrix`: runs every combination of systems, option sets, workloads and nemeses, and prints one table at the
 * end.
 */
import { relative } from 'node:path';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import { stores } from '../../../systems/stores/index.ts';
import { UsageError } from '../../core/errors.ts';
import { resolvePullPolicy } from '../../environments/docker/images/pull-policy.ts';
import { currentFlagName } from '../../core/aliases.ts';
import type { Catalogue } from '../../run/plan/catalogue.ts';
import { expand } from '../../run/plan/expand.ts';
import type { Source } from '../../run/plan/plan.ts';
import { formatShard } from '../../run/plan/shard.ts';
import { readRecords } from '../../run/results/records.ts';
import { buildCells, type Axes } from '../../campaigns/matrix/cells.ts';
import { Progress, type MatrixRecord, requireSameCells, findInterrupted } from '../../campaigns/matrix/progress.ts';
import type { MatrixDefaults } from '../../store-api/define-config.ts';
import { catalogue as own } from '../catalogue.ts';
import { type Configured, configure, isFile } from '../configuration.ts';
import { chooseEnvironment } from '../execution/environments.ts';
import { readKeepData } from '../execution/keep-data.ts';
import { type FlagValues, readCount, defaultResultsFolder, readString } from '../flag-values.ts';
import { cellTitle, ownCells, resumeCommand, runMatrix } from './matrix-run.ts';
import { readNodeLimits, readRequest } from '../execution/request.ts';
import { createCommandRows } from '../results/row-reporters.ts';
import { type Terminal, interruptible } from '../terminal.ts';
import { checkDefaults, rejectCustomProtocolOnRealNodes } from './test.ts';
import { selectWorkFlags, maxSeeds, parseShardFlag } from '../execution/work-flags.ts';
import { requireFolder } from '../results/writable.ts';
import { splitSettings } from '../../core/settings.ts';

export async function matrixCommand(given: FlagValues, terminal: Terminal): Promise<number> {
  if (given['schedule'] !== undefined)
    throw new UsageError(
      'harness matrix takes its faults from --nemesis and cannot follow a schedule. Use harness test --schedule FILE.',
    );
  const { earlier, flags, catalogue, reports, source } = await loadSettings(withPluralAxes(given));
  if (flags['schedule'] !== undefined)
    throw new UsageError(
      'The configuration sets a default schedule, but harness matrix takes its faults from --nemesis. Remove schedule from the defaults, and pass --schedule to harness test instead.',
    );
  const store = readString(flags, 'store') ?? defaultResultsFolder;
  requireFolder(store, '--store');
  const shard = parseShardFlag(flags);
  const keepData = readKeepData(flags);
  const { system: _system, ...shared } = readRequest({ ...flags, system: '', bug: undefined, set: undefined }, []);
  const pull = resolvePullPolicy(readString(flags, 'pull'));
  const choice = await chooseEnvironment(readString(flags, 'env'), readNodeLimits(flags), shared.cluster, source);
  const isProgram = source?.flag === 'bin';
  const jobs = flags['jobs'] === undefined ? null : readCount(flags, 'jobs', 1);
  // By default, a node program gets only the faults that `--nemesis all` selects.
  const all = isProgram ? { system: String(flags['system']), nemesis: ['all'], seed: shared.seed } : null;
  const cells = buildCells({
    axes: parseAxes(flags, catalogue, all === null ? undefined : expand(all, choice, catalogue).plan.nemeses),
    shared: { ...shared, source },
    catalogue,
    expand: (request) => {
      rejectCustomProtocolOnRealNodes(catalogue.systems[request.system], choice.name);
      return expand(request, choice, catalogue);
    },
  });
  const isSupervised = cells.some((cell) => cell.kind === 'possible' && capabilitiesOf(cell.test.system).isSupervised);
  const seeds = readCount(flags, 'seeds', choice.name !== 'sim' ? 1 : isSupervised ? 3 : 20, undefined, maxSeeds);
  const titles = cells.map(cellTitle);
  if (earlier !== null) requireSameCells(earlier, titles);
  const asked = selectWorkFlags({ ...flags, ...fileFlags(source), env: choice.name, seed: String(shared.seed) });
  const whyLeft = () => ({ sentence: 'The matrix was interrupted.', repeat: resumeCommand(store) });
  const progress = new Progress({ asked, cells: titles, own: ownCells(cells, shard), shard, whyLeft }, earlier);
  const rows = createCommandRows('matrix', flags, terminal);
  const json = flags['json'] === true;
  const shrinks = flags['shrink'] !== false;
  const command = { catalogue, reports, store, keepData, json, terminal };
  terminal.note(`Environment: ${choice.name}, because ${choice.reason}. Seed: ${shared.seed}.`);
  return await interruptible(
    terminal,
    (signal) => runMatrix({ cells, titles, progress, rows, seeds, jobs, shrinks, choice, pull, command, signal }),
    'Interrupted: stopping the current cell.',
  );
}

/**
 * Renames the axis flags to the plural keys that the matrix record uses. The singular keys are reserved for the
 * configured defaults of `harness test`.
 */
const withPluralAxes = ({ system, workload, nemesis, ...others }: FlagValues): FlagValues => ({
  ...others,
  systems: readString({ system }, 'system'),
  workloads: workload,
  nemeses: nemesis,
});

/**
 * Returns the flags with which `--resume` loads the same system file again. They are needed because a system from a
 * file cannot be selected by name.
 */
function fileFlags(source: Source | undefined): FlagValues {
  if (source?.flag === 'system') return { system: undefined, systems: `./${relative('.', source.path)}` };
  return source?.flag === 'bin' || source?.flag === 'client' ? { system: undefined } : {};
}

interface MatrixSettings extends Configured {
  /** The matrix to resume, or null. */
  readonly earlier: MatrixRecord | null;
}

/** Loads the configuration. With `--resume`, it also restores the flags of the interrupted matrix. */
async function loadSettings(given: FlagValues): Promise<MatrixSettings> {
  const start = await withMatrixDefaults(given);
  if (given['resume'] !== true) return { ...start, earlier: null };
  const store = readString(start.flags, 'store') ?? defaultResultsFolder;
  const earlier = findInterrupted(readRecords(store), selectWorkFlags(given), store);
  const { shard } = earlier;
  const before = { ...earlier.matrix.asked, shard: shard && formatShard(shard) };
  if (given['shard'] !== undefined && given['shard'] !== before.shard)
    throw new UsageError(
      `The interrupted matrix ran ${before.shard === undefined ? 'all shards' : `shard ${before.shard}`}. Remove --shard.`,
    );
  return { ...(await withMatrixDefaults({ ...given, ...before, store })), earlier };
}

async function withMatrixDefaults(given: FlagValues): Promise<Configured> {
  const systems = readString(given, 'systems');
  // `--system` may name a file that defines a store, as in `harness test`.
  const named = systems !== undefined && isFile(systems) ? { ...given, system: systems, systems: undefined } : given;
  const parts = await configure(named, own);
  checkDefaults(parts.source?.defaults ?? []);
  const typed = Object.fromEntries(Object.entries(named).filter(([, value]) => value !== undefined));
  // The configured `seeds` default is meant for `harness test` and does not apply to a matrix.
  const { system, seeds: _seeds, ...shared } = parts.flags;
  return { ...parts, flags: { ...shared, ...defaultsToFlags(parts.matrix), ...typed, system } };
}

/** Converts the matrix defaults of the configuration to command-line flags. */
const defaultsToFlags = ({ systems, nemeses, workloads, ...others }: MatrixDefaults): FlagValues =>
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
 * Reads the axes from the flags. Falls back to `system` and `workload`, which a configuration may set as defaults for
 * `harness test`.
 */
function parseAxes(flags: FlagValues, { systems, nemeses }: Catalogue, defaultNemeses?: readonly string[]): Axes {
  const breaking = Object.values(nemeses).flatMap(({ name, variants }) => (variants.length > 0 ? [name] : []));
  const sets = flags['set'] as readonly string[] | string | undefined;
  return {
    systems:
      parseList(flags, 'systems') ??
      parseList(flags, 'system') ??
      // Third-party stores must be installed, so they are tested only when named.
      Object.keys(systems).filter((name) => systems[name] !== stores[name]),
    sets: requireDistinct('set', [sets ?? 'defaults'].flat()).map((one) =>
      one === 'all' ? one : one === 'defaults' || one === '' ? {} : splitSettings([one]),
    ),
    nemeses: (parseList(flags, 'nemeses') ?? defaultNemeses ?? breaking).map((one) =>
      one.split('+').map((name) => name.trim()),
    ),
    hasDefaultNemeses: parseList(flags, 'nemeses') === undefined,
    workloads: parseList(flags, 'workloads') ?? parseList(flags, 'workload') ?? [],
    bug: parseBug(readString(flags, 'bug'), parseList(flags, 'systems') ?? parseList(flags, 'system') ?? []),
  };
}

/** Parses a comma-separated flag. Returns undefined if it is absent or `all`, the default. */
function parseList(flags: FlagValues, flag: string): readonly string[] | undefined {
  const name = currentFlagName(flag);
  const given = readString({ [name]: flags[flag] }, name);
  if (given === undefined || given.trim() === 'all') return undefined;
  const names = given.split(',').map((word) => word.trim());
  if (names.includes(''))
    throw new UsageError(`--${name} must be a comma-separated list of names; got "${given}". Remove the empty name.`);
  return requireDistinct(name, names);
}

/** Throws a UsageError if a value occurs twice. */
function requireDistinct(flag: string, values: readonly string[]): readonly string[] {
  const twice = values.find((value, index) => values.indexOf(value) !== index);
  if (twice !== undefined) throw new UsageError(`--${flag} lists ${twice} twice. Remove the duplicate.`);
  return values;
}

/** Parses `SYSTEM:BUG`. The system may be omitted if the matrix has only one. */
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
