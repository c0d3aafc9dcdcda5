/**
 * Combines the flags of `harness matrix` with the configuration and, for `--resume`, with the flags of the interrupted
 * matrix. Its record stores flags as text, so they become options only afterward.
 */
import { relative } from 'node:path';
import type { MatrixRecord } from '../../campaigns/matrix/progress.ts';
import { type MatrixOptions, defaultResultsFolder } from '../../campaigns/options.ts';
import { catalogue as builtIn } from '../../catalogue/built-in.ts';
import { type LoadedDefinitions, isFile, loadDefinitions, withResolved } from '../../catalogue/configuration.ts';
import { currentNemesisName, currentSystemName } from '../../core/options/aliases.ts';
import { UsageError } from '../../core/errors.ts';
import { checkDefaults, listDefaults } from '../../frontend/options/defaults.ts';
import { type FlagValues, noChoices, readOptions } from '../../frontend/options/flag.ts';
import { type MatrixArguments, matrixFlags, testFlags } from '../../frontend/options/run-flags.ts';
import { requireSharedSeed, selectWorkFlags } from '../../frontend/options/work-flags.ts';
import type { CommandRecord, MatrixProgress } from '../../report/run-summary.ts';
import type { Source } from '../../run/plan/plan.ts';
import { formatShard } from '../../run/plan/shard.ts';
import { readRecords, refuseNewerRecords } from '../../run/results/records.ts';
import type { MatrixDefaults } from '../../store-api/define-config.ts';
import { readString } from '../flag-values.ts';
import type { Resumption } from '../../campaigns/matrix/matrix.ts';

export interface MatrixSettings {
  readonly options: MatrixArguments & MatrixOptions & Resumption;
  readonly definitions: LoadedDefinitions;
}

export async function loadMatrix(given: FlagValues): Promise<MatrixSettings> {
  const { earlier, flags, definitions } = await restoreFlags(withPluralAxes(given));
  if (flags['schedule'] !== undefined)
    throw new UsageError(
      'The configuration sets a default schedule, but harness matrix takes its faults from --nemesis. Remove schedule from the defaults, and pass --schedule to harness test instead.',
    );
  const table = matrixFlags(noChoices);
  const axes = readOptions(table, {
    system: flags['systems'],
    workload: flags['workloads'],
    nemesis: flags['nemeses'],
  });
  const typed = { ...readOptions(table, { ...flags, nemesis: undefined }), ...axes };
  const options = { ...typed, ...resolveAliases(typed, definitions) };
  requireSharedSeed(options);
  const describe: Resumption['describe'] = ({ env, seed }) =>
    selectWorkFlags(
      { ...flags, ...fileFlags(definitions.source), env, seed: String(seed) },
      withResolved(definitions).catalogue,
    );
  return { options: { ...options, assertions: flags['assertions'] !== false, earlier, describe }, definitions };
}

const resolveAliases = ({ system, nemesis, bug }: MatrixArguments, { catalogue }: LoadedDefinitions) => ({
  ...(system && { system: system.map((name) => currentSystemName(name, catalogue.systems)) }),
  ...(nemesis && { nemesis: nemesis.map((list) => list.map((name) => currentNemesisName(name, catalogue.nemeses))) }),
  ...(bug?.includes(':') === true && { bug: currentSystemName(bug, catalogue.systems) }),
});

/**
 * Renames the axis flags to the plural keys that the matrix record uses. The singular keys are reserved for the
 * configured defaults of `harness test`.
 */
const withPluralAxes = ({ system, workload, nemesis, ...others }: FlagValues): FlagValues => ({
  ...others,
  systems: system,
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

interface Configured {
  readonly flags: FlagValues;
  readonly definitions: LoadedDefinitions;
}

/** Loads the configuration. With `--resume`, it also restores the flags of the interrupted matrix. */
async function restoreFlags(given: FlagValues): Promise<Configured & Pick<Resumption, 'earlier'>> {
  const start = await withMatrixDefaults(given);
  if (given['resume'] !== true) return { ...start, earlier: null };
  const store = readString(start.flags, 'store') ?? defaultResultsFolder;
  refuseNewerRecords(store);
  const earlier = findInterrupted(
    readRecords(store),
    selectWorkFlags(given, withResolved(start.definitions).catalogue),
    store,
  );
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
  const selection = readOptions(testFlags(noChoices), { ...named, set: undefined, seeds: undefined });
  const definitions = await loadDefinitions(selection, builtIn);
  checkDefaults(definitions);
  const typed = Object.fromEntries(Object.entries(named).filter(([, value]) => value !== undefined));
  // The configured `seeds` default is meant for `harness test` and does not apply to a matrix.
  const { system: _system, seeds: _seeds, ...shared } = { ...listDefaults(definitions, selection), ...typed };
  const flags = {
    ...shared,
    ...defaultsToFlags(definitions.config.matrix ?? {}),
    ...typed,
    system: definitions.system,
  };
  return { flags, definitions };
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

const isUnfinished = (record: CommandRecord): record is MatrixRecord =>
  record.matrix !== undefined && record.matrix.left.length > 0;

/**
 * Returns the newest matrix that has cells left to run. `flags` holds the flags that select cells, if the user typed
 * any; they are optional when resuming. Throws a UsageError if there is no such matrix, or if a flag differs from its
 * stored value.
 */
export function findInterrupted(
  records: readonly CommandRecord[],
  flags: MatrixProgress['asked'],
  store: string,
): MatrixRecord {
  const found = records.findLast(isUnfinished);
  if (found === undefined)
    throw new UsageError(`There is no interrupted matrix in ${store}. Remove --resume, or choose another --store.`);
  for (const [flag, value] of Object.entries(flags)) {
    const before = found.matrix.asked[flag];
    if (JSON.stringify(before) !== JSON.stringify(value))
      throw new UsageError(
        `The interrupted matrix from ${found.startedAt} has ${formatFlag(flag, before)}, not ${formatFlag(flag, value)}. ` +
          `Remove --${flagOf(flag)} to resume that matrix, or remove --resume to start a new one.`,
      );
  }
  return found;
}

/** Returns the flag for a key of the record, which has the axes under plural names. */
const flagOf = (key: string): string => ({ systems: 'system', workloads: 'workload', nemeses: 'nemesis' })[key] ?? key;

const formatFlag = (flag: string, value: unknown): string =>
  value === undefined
    ? `no --${flagOf(flag)}`
    : [value]
        .flat()
        .map((one) => `--${flagOf(flag)} ${typeof one === 'string' ? one : JSON.stringify(one)}`)
        .join(' ');
