/**
 * Translates the names of flags and options in files of format 1, so that a stored run still counts as the same test,
 * and its commands still run. Input cannot use these names.
 */
import { formatLatency } from '../core/options/latency.ts';
import { formatFaultPattern } from '../core/options/settings.ts';
import { type Fields, isFields } from './format.ts';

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

/** Returns the current name of a flag, such as `network` for `weather`. Names are given without the leading dashes. */
export const upgradeFlagName = (flag: string): string => renamedFlags.get(flag) ?? flag;

const renameKeys = <Value>(
  fields: { readonly [key: string]: Value },
  rename: (key: string) => string,
): { readonly [key: string]: Value } =>
  Object.fromEntries(Object.entries(fields).map(([key, value]) => [rename(key), value]));

/** Returns the options of a plan under their current names. A non-object is passed on, so that validation rejects it. */
export function upgradeOptions(plan: Fields): Fields {
  const upgrade = (owner: 'system' | 'workload'): unknown => {
    const options = plan[`${owner}Options`];
    const known = optionAliases.get(`${owner} ${String(plan[owner])}`);
    return isFields(options) ? renameKeys(options, (name) => known?.get(name) ?? name) : options;
  };
  return { systemOptions: upgrade('system'), workloadOptions: upgrade('workload') };
}

/**
 * Undoes a wrong renaming by `upgradeOptions`. A user's own system or workload may share its name with a built-in one,
 * and still declare the old option. Returns the values under the names that it really declares.
 */
export function restoreOwnOptions<Value>(
  kind: 'system' | 'workload',
  { name, options }: { readonly name: string; readonly options: readonly { readonly name: string }[] },
  values: { readonly [name: string]: Value },
): { readonly [name: string]: Value } {
  const isDeclared = (option: string): boolean => options.some((one) => one.name === option);
  const renamed = [...(optionAliases.get(`${kind} ${name}`) ?? [])];
  const reverted = new Map(
    renamed.flatMap(([former, current]) => (isDeclared(former) && !isDeclared(current) ? [[current, former]] : [])),
  );
  return renameKeys(values, (option) => reverted.get(option) ?? option);
}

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

const textOf = (value: unknown): string | undefined => (typeof value === 'string' ? value : undefined);

/** Rewrites the stored flags of a matrix or a shard, so that this version accepts them. */
export function upgradeFlags(stored: Fields): Fields {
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
 * Renames the option in one value of `--set`, for each system and workload that the flags select. A matrix stores those
 * as `systems` and `workloads`, and tests all reference systems by default.
 */
function upgradeSet(text: string, flags: Fields): string {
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

/** Returns the flag that has replaced `--time-limit` in a sweep of this kind. */
const sweepTimeFlag = (kind: string): string => (kind === 'disk' ? 'extra-load-time' : 'rare-message-wait');

/** Converts the flags of `explore --sweep` to those of `harness sweep`. The field `sweep` gets the kind of sweep. */
function upgradeSweepFlags(flags: Fields): Fields {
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

/** Plural flags are renamed only in command lines, because a matrix still stores its lists under these names. */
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

/**
 * Merges the old flags, such as `--fault-bursts`, into one `--fault-pattern`. For `explore`, it adds no pattern name,
 * because each seed picks its own pattern.
 */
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
