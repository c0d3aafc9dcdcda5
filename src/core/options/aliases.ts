/**
 * The hidden aliases of flags, systems, nemeses, `--network` keys and `--set` options. Input may use an alias; help,
 * completion and printed commands use only the current names. Stored plans and records are upgraded when they are read,
 * so that a run from an earlier release still counts as the same test. In test.json and results.json, options keep their
 * original names, because other programs read those fields.
 */
import { type MessageSite, describeSite, opaqueRequest } from '../observed/messages.ts';

/** Maps each alias to the current name. */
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

/**
 * Flag synonyms that are accepted on the command line. Unlike other aliases, they are not rewritten in stored flags,
 * because a matrix record stores its lists under the plural names.
 */
const flagSynonyms = aliases({ 'test-count': 'seeds', systems: 'system', workloads: 'workload', nemeses: 'nemesis' });

/** The older flags that are now settings of `--fault-pattern`, in the order in which printed commands list them. */
export const faultPatternSettings: Aliases = aliases({
  'fault-bursts': 'timeout',
  'quorum-churn': 'changes',
  'churn-profile': 'profile',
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

/** Returns the current name of a flag. Both names are without the leading dashes. */
export const currentFlagName = (flag: string): string => renamedFlags.get(flag) ?? flagSynonyms.get(flag) ?? flag;

export const currentNetworkKey = (key: string): string => networkKeys.get(key) ?? key;

const systemAliases = aliases({ '2pc': 'two-phase-commit' });
const nemesisAliases = aliases({ crash: 'kill', skew: 'clock', 'clock-skew': 'clock' });

/** Resolves the name before any colon. A key of `defined` is no alias, because a configuration may use any name. */
const resolveName = (known: Aliases, text: string, defined: object): string =>
  text.replace(/^[^:]+/, (name) => (Object.hasOwn(defined, name) ? name : (known.get(name) ?? name)));

/** Resolves the alias in `2pc` or `2pc:BUG`, unless one of `systems` has that name. */
export const currentSystemName = (text: string, systems: object = {}): string =>
  resolveName(systemAliases, text, systems);

/** Resolves the alias in `crash` or `crash:primary`, unless one of `nemeses` has that name. */
export const currentNemesisName = (text: string, nemeses: object = {}): string =>
  resolveName(nemesisAliases, text, nemeses);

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

/** Returns a copy of the object with renamed keys, in the same order. */
export const renameKeys = <T>(
  values: { readonly [key: string]: T },
  rename: (key: string) => string,
): { readonly [key: string]: T } =>
  Object.fromEntries(Object.entries(values).map(([key, value]) => [rename(key), value]));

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

/** Rewrites the stored flags of a matrix or a shard to their current names. */
export const upgradeFlags = (flags: { readonly [flag: string]: unknown }): { readonly [flag: string]: unknown } =>
  renameKeys(flags, (flag) => renamedFlags.get(flag) ?? flag);

/**
 * The flags of `explore` that `harness sweep` lacks. In `explore --sweep`, each of them either chose the kind of sweep
 * or had no effect.
 */
const formerSweepFlags = new Set(['sweep', 'nemesis', 'liveness', 'no-liveness', 'keep-going', 'no-keep-going']);

/**
 * Returns the kind of sweep that an `explore --sweep` command runs. That command accepts only the nemesis `packets`, so
 * any nemesis means the network sweep.
 */
export const formerSweepKind = (hasNemesis: boolean): 'disk' | 'network' => (hasNemesis ? 'network' : 'disk');

/**
 * Converts the flags of `explore --sweep`, or of an earlier release's sweep, to those of `harness sweep`. The field `sweep`
 * gets the kind of sweep.
 */
export function upgradeSweepFlags(flags: { readonly [flag: string]: unknown }): { readonly [flag: string]: unknown } {
  const sweep = flags['sweep'] === true ? formerSweepKind(flags['nemesis'] !== undefined) : flags['sweep'];
  if (typeof sweep !== 'string') return flags;
  const time = sweep === 'disk' ? 'extra-load-time' : 'rare-message-wait';
  const kept = Object.entries(flags).filter(([flag]) => !formerSweepFlags.has(flag));
  return { ...renameKeys(Object.fromEntries(kept), (flag) => (flag === 'time-limit' ? time : flag)), sweep };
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

/**
 * Matches a flag and its optional value. The value is either a plain word or a single-quoted string that may contain
 * `'\''`.
 */
const flagWithValue = /(?<=^| )--([\w-]+)( '(?:[^']|'\\'')*'| (?!--)\S+)?/g;

/** Matches the separate flags that older `test` commands used instead of a single `--fault-pattern`. */
const separatePatternFlags =
  /(?: --fault-pattern (\w+))? --fault-bursts (\S+)(?: --quorum-churn (\d+))?(?: --churn-profile (\S+))?/;

/** Upgrades the arguments of a stored `test` command. */
export const upgradeTestCommand = (command: string, tested: Tested): string =>
  upgradeCommand(command, tested).replace(
    separatePatternFlags,
    (_match, name?: string, timeout?: string, changes?: string, profile?: string) =>
      ` --fault-pattern ${formatFaultPattern(name ?? (changes === undefined ? 'bursts' : 'churn'), { timeout, changes, profile })}`,
  );

/** Formats the value of `--fault-pattern`. */
export const formatFaultPattern = (
  name: string,
  settings: { readonly [key: string]: string | number | undefined },
): string =>
  [name, ...Object.entries(settings).flatMap(([key, value]) => (value === undefined ? [] : `${key}=${value}`))].join(
    ',',
  );

/** Upgrades a stored command line. */
export const upgradeCommand = (command: string, tested: Tested): string =>
  command.replaceAll(flagWithValue, (_match, alias: string, value: string = '') => {
    const flag = currentFlagName(alias);
    if (flag === 'set') return `--set${upgradeSettings(value, tested)}`;
    return `--${flag}${flag === 'network' ? value.replaceAll(/[\w-]+(?==)/g, currentNetworkKey) : value}`;
  });

/** Rewrites a stored `explore --sweep` command to `harness sweep`. */
export function upgradeSweepCommand(command: string): string {
  const flags = Array.from(command.matchAll(flagWithValue), ([, flag]) => flag);
  if (!flags.includes('sweep')) return command;
  return command
    .replace(' explore --', ` sweep ${formerSweepKind(flags.includes('nemesis'))} --`)
    .replaceAll(new RegExp(` ${flagWithValue.source}`, 'g'), (text, flag: string) =>
      formerSweepFlags.has(flag) ? '' : text,
    );
}

/** Whether a value of `--site` is a former id of the site, or quotes its former name `opaqueRequest`. */
export function matchesFormerSite(site: MessageSite, formerIds: readonly string[], text: string): boolean {
  if (!text.includes(opaqueRequest)) return formerIds.includes(text);
  const opaque = { ...site, request: opaqueRequest, reply: site.reply && ('plain' as const), unread: undefined };
  return formerIds.includes(opaqueRequest) && describeSite(opaque).includes(text);
}
