/**
 * Translates the names of flags and options in stored plans, records and shards, so that a run from an earlier release
 * still counts as the same test, and its commands still run. Input cannot use these names.
 */
import { formatLatency } from './latency.ts';
import { formatFaultPattern, renameKeys } from './settings.ts';

/** Maps each stored name to the current one. */
type Aliases = ReadonlyMap<string, string>;

const aliases = (names: { readonly [alias: string]: string }): Aliases => new Map(Object.entries(names));

const renamedFlags = aliases({
  weather: 'network',
  strikes: 'fault-bursts',
  shifts: 'quorum-churn',
  faults: 'fault-script',
  history: 'past-results',
  promise: 'claim',
  'twin-runs': 'control-runs',
});

const networkKeys = aliases({
  slowest: 'slow-max',
  old: 'late-duplicate',
  oldest: 'late-duplicate-max',
  late: 'late-request',
  latest: 'late-request-max',
  echo: 'replay',
  echoing: 'replay-max-age',
});

const hotKey = { 'hot-key-share': 'hot-key-fraction' };
const reads = { 'read-share': 'read-fraction' };
const transactions = { ...reads, parts: 'max-txn-length' };

const optionAliases: ReadonlyMap<string, Aliases> = new Map([
  ['system craq', aliases({ beat: 'heartbeat', suspicion: 'failureTimeout', chunk: 'snapshotChunk' })],
  ['system quorum', aliases({ patience: 'timeout', upkeep: 'repairInterval' })],
  ['system two-phase-commit', aliases({ patience: 'timeout', mostOpen: 'maxOpen' })],
  ['workload register', aliases(hotKey)],
  ['workload insert', aliases(hotKey)],
  ['workload converge', aliases({ 'write-share': 'write-fraction' })],
  ['workload append', aliases(transactions)],
  ['workload wr', aliases(transactions)],
  ['workload set', aliases(reads)],
  ['workload counter', aliases({ ...reads, most: 'max-increment' })],
  ['workload queue', aliases({ 'dequeue-share': 'dequeue-fraction' })],
  ['workload lock', aliases({ 'release-share': 'release-fraction', 'stranger-share': 'non-owner-fraction' })],
]);

/** Both names are without the leading dashes. */
export const upgradeFlagName = (flag: string): string => renamedFlags.get(flag) ?? flag;

type OwnerKind = 'system' | 'workload';

/** A system or a workload. */
interface Owner {
  readonly name: string;
  readonly options: readonly { readonly name: string }[];
}

/**
 * Returns the current name of an option. If the system or workload declares an option with this name, the name is not
 * treated as an alias, since users may replace the built-in definitions.
 */
export function currentOptionName(kind: OwnerKind, { name, options }: Owner, option: string): string {
  if (options.some((declared) => declared.name === option)) return option;
  return optionAliases.get(`${kind} ${name}`)?.get(option) ?? option;
}

/**
 * Returns the name under which an option was first released. Random streams are labeled with this name, so it must
 * never change.
 */
export const originalOptionName = (kind: OwnerKind, { name }: Pick<Owner, 'name'>, option: string): string =>
  [...(optionAliases.get(`${kind} ${name}`) ?? [])].find(([, current]) => current === option)?.[0] ?? option;

interface OptionsOfPlan extends Tested {
  readonly systemOptions: OptionValues;
  readonly masks?: OptionValues;
  readonly workloadOptions: OptionValues;
}

type OptionValues = { readonly [name: string]: string | number | boolean };

/** Returns the options of a plan under their original names and without secrets, as test.json and results.json store them. */
export const storedOptions = (plan: OptionsOfPlan): Pick<OptionsOfPlan, 'systemOptions' | 'workloadOptions'> => ({
  systemOptions: renameKeys({ ...plan.systemOptions, ...plan.masks }, (name) =>
    originalOptionName('system', { name: plan.system }, name),
  ),
  workloadOptions: renameKeys(plan.workloadOptions, (name) =>
    originalOptionName('workload', { name: plan.workload }, name),
  ),
});

interface Tested {
  readonly system: string;
  readonly workload: string;
}

/** Rewrites the option name in each `name=value` or `owner.name=value` of a text to its current name. */
export const upgradeSettings = (text: string, { system, workload }: Tested): string =>
  text.replaceAll(
    /(?<=^|[\s,('.])[\w-]+(?==)/g,
    (name) =>
      optionAliases.get(`system ${system}`)?.get(name) ?? optionAliases.get(`workload ${workload}`)?.get(name) ?? name,
  );

/** Upgrades the title of a matrix cell, such as `quorum (read=1) × kill, counter`. */
export function upgradeTitle(title: string): string {
  const [, system = '', workload = 'register'] = /^(\S+) .*× .+?(?:, (\S+))?$/.exec(title) ?? [];
  return upgradeSettings(title, { system, workload });
}

const upgradeNetwork = (text: string): string => text.replaceAll(/[\w-]+(?==)/g, (key) => networkKeys.get(key) ?? key);

type StoredFlags = { readonly [flag: string]: unknown };

const textOf = (value: unknown): string | undefined => (typeof value === 'string' ? value : undefined);

/** Rewrites the stored flags of a matrix or a shard, so that this version accepts them. */
export function upgradeFlags(stored: StoredFlags): StoredFlags {
  const renamed = renameKeys(stored, upgradeFlagName);
  const { latency, 'latency-dist': distribution, ...withoutLatency } = renamed;
  const { 'fault-bursts': timeout, 'quorum-churn': changes, 'churn-profile': profile, ...flags } = withoutLatency;
  const delay = latency === undefined ? [] : formatLatency(Number(latency), textOf(distribution));
  const settings = { timeout: textOf(timeout), changes: textOf(changes), profile: textOf(profile) };
  const changed = {
    network: upgradeNetwork([textOf(flags['network']) ?? [], delay].flat().join()),
    'fault-pattern': formatFaultPattern(textOf(flags['fault-pattern']), settings),
  };
  const upgrade = (text: unknown): string => upgradeSet(String(text), flags);
  const { set } = flags;
  return upgradeSweepFlags({
    ...flags,
    ...(set !== undefined && { set: Array.isArray(set) ? set.map(upgrade) : upgrade(set) }),
    ...Object.fromEntries(Object.entries(changed).filter(([, text]) => text !== '')),
  });
}

/**
 * Upgrades one value of `--set`. A matrix stores its lists of systems and workloads under plural names,
 * and without a list it tests all reference systems.
 */
function upgradeSet(text: string, flags: StoredFlags): string {
  const list = (name: string, usual: string): readonly string[] =>
    (textOf(flags[`${name}s`] ?? flags[name]) ?? usual).split(',');
  const tests = list('system', 'craq,quorum,two-phase-commit').flatMap((system) =>
    list('workload', 'register').map((workload) => ({ system, workload })),
  );
  return tests.reduce((upgraded, tested) => upgradeSettings(upgraded, tested), text);
}

/**
 * The flags of `explore` that `harness sweep` lacks. In `explore --sweep`, each of them either chose the kind of sweep
 * or had no effect.
 */
const formerSweepFlags = new Set(['sweep', 'nemesis', 'liveness', 'no-liveness', 'keep-going', 'no-keep-going']);

/**
 * Returns the kind of sweep that an `explore --sweep` command runs. That command accepts only the nemesis `packets`, so
 * any nemesis means the network sweep.
 */
const formerSweepKind = (hasNemesis: boolean): 'disk' | 'network' => (hasNemesis ? 'network' : 'disk');

/** The flag that stands for `--time-limit` in a sweep of this kind. */
const sweepTimeFlag = (kind: string): string => (kind === 'disk' ? 'extra-load-time' : 'rare-message-wait');

/** Converts the flags of `explore --sweep` to those of `harness sweep`. The field `sweep` gets the kind of sweep. */
function upgradeSweepFlags(flags: StoredFlags): StoredFlags {
  const sweep = flags['sweep'] === true ? formerSweepKind(flags['nemesis'] !== undefined) : flags['sweep'];
  if (typeof sweep !== 'string') return flags;
  const kept = Object.fromEntries(Object.entries(flags).filter(([flag]) => !formerSweepFlags.has(flag)));
  return { ...renameKeys(kept, (flag) => (flag === 'time-limit' ? sweepTimeFlag(sweep) : flag)), sweep };
}

/**
 * Matches a flag and its optional value. The value is either a plain word or a single-quoted string that may contain
 * `'\''`.
 */
const flagWithValue = /(?<=^| )--([\w-]+)( '(?:[^']|'\\'')*'| (?!--)\S+)?/g;

/** Matches the separate flags that older commands used instead of a single `--fault-pattern`. */
const separatePatternFlags =
  /(?: --fault-pattern (\w+))? --fault-bursts (\S+)(?: --quorum-churn (\d+))?(?: --churn-profile (\S+))?/;

/** A command may also have these plural names. Stored flags keep them, because a matrix stores its lists under them. */
const pluralFlags = aliases({ systems: 'system', workloads: 'workload', nemeses: 'nemesis' });

/** Rewrites a stored command line, or only its arguments, so that this version accepts it. */
export function upgradeCommand(command: string, tested: Tested): string {
  const renamed = command.replaceAll(flagWithValue, (_match, name: string, value: string = '') => {
    const flag = pluralFlags.get(name) ?? upgradeFlagName(name);
    if (flag === 'set') return `--set${upgradeSettings(value, tested)}`;
    return `--${flag}${flag === 'network' ? upgradeNetwork(value) : value}`;
  });
  return upgradeSweepCommand(upgradePattern(renamed));
}

/** The pattern of `explore` has no name, because each seed draws its own. */
const upgradePattern = (command: string): string =>
  command.replace(
    separatePatternFlags,
    (_match, name?: string, timeout?: string, changes?: string, profile?: string) => {
      const implied = command.includes(' explore --') ? undefined : changes === undefined ? 'bursts' : 'churn';
      return ` --fault-pattern ${formatFaultPattern(name ?? implied, { timeout, changes, profile })}`;
    },
  );

/** Rewrites `explore --sweep` to `harness sweep`, and the `--time-limit` of a sweep to its own flag. */
function upgradeSweepCommand(command: string): string {
  const flags = Array.from(command.matchAll(flagWithValue), ([, flag]) => flag);
  const named = / sweep (disk|network) --/.exec(command)?.[1];
  const kind = flags.includes('sweep') ? formerSweepKind(flags.includes('nemesis')) : named;
  if (kind === undefined) return command;
  return command
    .replace(' explore --', ` sweep ${kind} --`)
    .replaceAll(new RegExp(` ${flagWithValue.source}`, 'g'), (text, flag: string, value: string = '') => {
      if (flag === 'time-limit') return ` --${sweepTimeFlag(kind)}${value}`;
      return formerSweepFlags.has(flag) ? '' : text;
    });
}
