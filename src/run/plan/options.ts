/** The options of systems and workloads: the values of `--set`, defaults, option sets and timeouts. */
import { type EnvironmentName, traitsOf } from '../../core/environment-traits.ts';
import { UsageError } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { unknownName } from '../../core/suggest.ts';
import type { OptionValues, Workload } from '../../generators/workload.ts';
import type { Claim } from '../../protocol/claim.ts';
import type { OptionDefinition } from '../../protocol/option-definition.ts';
import type { Bug, System } from '../../protocol/system.ts';
import type { Test } from './plan.ts';
import { type Settings, formatSettings } from '../../core/options/settings.ts';

/**
 * The options of the system or of the workload. In `--set`, the value of `owner` can be used as a prefix, as in
 * `workload.keys=10`.
 */
export interface OptionOwner {
  readonly owner: 'system' | 'workload';
  /** The name of the system or workload, which selects the aliases of its options. */
  readonly name?: string;
  readonly definitions: readonly OptionDefinition[];
}

type Value = OptionValues[string];

/** Checks the values of `--set` and groups them by owner. Throws a UsageError that describes the accepted values. */
export function parseSettings(
  settings: Settings,
  owners: readonly OptionOwner[],
): { readonly system: OptionValues; readonly workload: OptionValues } {
  const result = { system: {} as Record<string, Value>, workload: {} as Record<string, Value> };
  for (const [key, value] of Object.entries(settings)) {
    const { owner, definition } = findOption(key, owners);
    if (Object.hasOwn(result[owner], definition.name)) throw new UsageError(`--set ${key} was given twice. Keep one.`);
    result[owner][definition.name] = parseValue(definition, key, String(value));
  }
  return result;
}

/**
 * Like `parseSettings`, but parses only the options of `owner`, which is the system or the workload. Other settings are
 * ignored, because their owner may not be known yet.
 */
export const parseOwnSettings = (settings: Settings, owner: OptionOwner): OptionValues =>
  parseSettings(Object.fromEntries(Object.entries(settings).filter(([key]) => matchOptions(key, [owner]).length > 0)), [
    owner,
  ])[owner.owner];

/** Whether each of the settings is an option of the system or of the workload. */
export const takesSettings = (settings: Settings, system: System, workload: Workload): boolean =>
  Object.keys(settings).every(
    (key) =>
      matchOptions(key, [
        { owner: 'system', name: system.name, definitions: system.options },
        { owner: 'workload', name: workload.name, definitions: workload.options },
      ]).length > 0,
  );

/** Returns a value for every option: the defaults, overridden by each of `set` in turn. */
export const withFallbacks = (definitions: readonly OptionDefinition[], ...set: OptionValues[]): OptionValues =>
  Object.assign(Object.fromEntries(definitions.map(({ name, fallback }) => [name, fallback])), ...set) as OptionValues;

/** The defaults of a workload for this system. Operations that the system does not support get a weight of 0. */
export const workloadFallbacks = (
  { options }: Pick<Workload, 'options'>,
  { operations }: Pick<System, 'operations'>,
): OptionValues =>
  withFallbacks(
    options,
    Object.fromEntries(
      options
        .filter(({ shareOf = '' }) => shareOf !== '' && !operations.includes(shareOf))
        .map(({ name }) => [name, 0]),
    ),
  );

/**
 * Returns the workload's safer defaults for a cluster that harness has not started, and that may have other users. For
 * example, the workload `watch` does not compact such a cluster. Empty if harness starts the cluster.
 */
export const sharedFallbacks = ({ options }: Pick<Workload, 'options'>, environment: EnvironmentName): OptionValues =>
  Object.fromEntries(
    (traitsOf(environment).startsCluster ? [] : options).flatMap(({ name, sharedFallback }) =>
      sharedFallback === undefined ? [] : [[name, sharedFallback]],
    ),
  );

/** Returns the workload's defaults for a run with these claims, if it has any for them. */
export const claimDefaults = (
  { decides }: Pick<Workload, 'decides'>,
  claims: readonly Pick<Claim, 'model'>[],
): OptionValues | undefined =>
  decides.find(({ model }) => claims.length > 0 && claims.every((claim) => claim.model === model))?.defaults;

/** The workload options that a planted bug needs, limited to those that this workload defines. */
export const workloadOptionsOf = (bug: Bug | null, { options }: Pick<Workload, 'options'>): OptionValues =>
  Object.fromEntries(
    Object.entries(bug?.workloadOptions ?? {}).filter(([name]) => options.some((option) => option.name === name)),
  );

const matchOptions = (key: string, owners: readonly OptionOwner[]) =>
  owners.flatMap(({ owner, definitions }) => {
    const option = key.startsWith(`${owner}.`) ? key.slice(owner.length + 1) : key;
    return definitions.flatMap((definition) => ([key, option].includes(definition.name) ? { owner, definition } : []));
  });

function findOption(key: string, owners: readonly OptionOwner[]) {
  const found = matchOptions(key, owners);
  // If the system and the workload have an option of the same name, the plain name refers to the system's. The
  // workload's is available as `workload.name`.
  const chosen = found.find(({ owner }) => owner === 'system') ?? found[0];
  if (chosen !== undefined) return chosen;
  const names = owners.flatMap(({ definitions }) => definitions.map(({ name }) => name));
  throw unknownName('option', key, [...new Set(names)]);
}

/** An option that can be switched takes either pair of words, whichever its definition uses. */
const switchWords: ReadonlyMap<string, boolean> = new Map([
  ['true', true],
  ['on', true],
  ['false', false],
  ['off', false],
]);

function parseValue(definition: OptionDefinition, key: string, text: string): Value {
  const reject = (wanted: string): never => {
    throw new UsageError(`--set ${key} must be ${wanted}; got "${text}". Meaning: ${definition.summary}`);
  };
  const { fallback, choices, range } = definition;
  const isOn = switchWords.get(text);
  if (typeof fallback === 'boolean') return isOn ?? reject('true or false');
  if (typeof fallback === 'string') {
    // Do not quote the text, which may be a private key.
    if (definition.file === true && text.includes('-----BEGIN'))
      throw new UsageError(`--set ${key} must be the path of a file, not its contents.`);
    if (choices === undefined || choices.includes(text)) return text;
    const synonym = isOn === undefined ? undefined : choices.find((choice) => switchWords.get(choice) === isOn);
    return synonym ?? reject(`one of ${choices.join(', ')}`);
  }
  const number = text.trim() === '' ? Number.NaN : Number(text);
  const [min, max] = range ?? [-Infinity, Infinity];
  const { fractions = !Number.isInteger(fallback) } = definition;
  const what = fractions ? 'a number' : 'a whole number';
  const wanted = range === undefined ? what : `${what} from ${min} to ${max}`;
  const isValid = fractions ? Number.isFinite(number) : Number.isSafeInteger(number);
  return isValid && number >= min && number <= max ? number : reject(wanted);
}

/** A system configuration that is worth comparing with others, because it changes the system's claims or behavior. */
export interface OptionSet {
  /** The options that differ from the defaults. */
  readonly values: OptionValues;
  /** The options in `--set` syntax, such as `read=1 write=1`, or `defaults`. */
  readonly title: string;
  /** The number of nodes for which the claims hold. */
  readonly nodeCount: number;
  readonly claims: readonly Claim[];
}

/**
 * Lists the option sets to compare: the defaults, one set for each alternative value of a single option, and the
 * combinations that the system declares. Omits sets that the system rejects for this number of nodes.
 */
export function systemOptionSets(
  system: Pick<System, 'options' | 'combinations' | 'claims'>,
  nodes: readonly NodeId[],
): readonly OptionSet[] {
  const { options, combinations = [] } = system;
  const choices = options.flatMap(({ name, fallback, choices: allowed = [] }) =>
    allowed.filter((value) => value !== fallback).map((value): OptionValues => ({ [name]: value })),
  );
  return [{}, ...choices, ...combinations].flatMap((values) => {
    const claims = claimsUnder(system, values, nodes);
    return claims === null
      ? []
      : [{ values, title: formatSettings(values).join(' ') || 'defaults', nodeCount: nodes.length, claims }];
  });
}

/** Returns the system's claims under these options, or null if it rejects them. */
function claimsUnder(
  system: Pick<System, 'options' | 'claims'>,
  values: OptionValues,
  nodes: readonly NodeId[],
): readonly Claim[] | null {
  try {
    return system.claims({ bug: null, values: withFallbacks(system.options, values) }, nodes);
  } catch (error) {
    if (error instanceof UsageError) return null;
    throw error;
  }
}

/** The longest duration among these options, in milliseconds, or 0 if there is none. */
export const longestTimeout = (definitions: readonly OptionDefinition[], values: OptionValues): number =>
  Math.max(0, ...durationOptions(definitions).map(({ name, fallback }) => Number(values[name] ?? fallback)));

export const durationOptions = (definitions: readonly OptionDefinition[]): readonly OptionDefinition[] =>
  definitions.filter(({ unit }) => unit === 'ms');

/**
 * The system's longest timeout relative to its default, or 1 if it has no timeouts. Timeouts set the pace at which a
 * system changes state.
 */
export function timeoutScale({ system, plan }: Pick<Test, 'system' | 'plan'>): number {
  const defaultTimeout = longestTimeout(system.options, {});
  return defaultTimeout === 0 ? 1 : longestTimeout(system.options, plan.systemOptions) / defaultTimeout;
}
