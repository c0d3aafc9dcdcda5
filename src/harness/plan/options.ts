/** The options of systems and workloads: parsing `--set key=value,key=value`, defaults, option sets and timeouts. */
import { UsageError } from '../../core/errors.ts';
import { unknownName } from '../../core/suggest.ts';
import type { OptionValues, Workload } from '../../generators/workload.ts';
import type { OptionDefinition, System } from '../../protocol/system.ts';
import { currentOptionName } from './aliases.ts';

/** The options of the system or of the workload. `owner` is also an optional name prefix, as in `workload.keys=10`. */
export interface OptionOwner {
  readonly owner: 'system' | 'workload';
  /** The name of the system or workload, which selects the aliases of its options. */
  readonly name?: string;
  readonly definitions: readonly OptionDefinition[];
}

type Value = OptionValues[string];

/**
 * Parses the `--set` arguments and groups the values by owner. Throws a UsageError that describes the accepted values.
 */
export function parseSettings(
  settings: readonly string[],
  owners: readonly OptionOwner[],
): { readonly system: OptionValues; readonly workload: OptionValues } {
  const result = { system: {} as Record<string, Value>, workload: {} as Record<string, Value> };
  for (const setting of settings.flatMap(splitSettings)) {
    const split = setting.indexOf('=');
    if (split < 1) throw new UsageError(`--set must be name=value, for example --set keys=10; got "${setting}".`);
    const key = setting.slice(0, split);
    const { owner, definition } = findOption(key, owners);
    if (Object.hasOwn(result[owner], definition.name)) throw new UsageError(`--set ${key} was given twice. Keep one.`);
    result[owner][definition.name] = parseValue(definition, key, setting.slice(split + 1));
  }
  return result;
}

/** Splits `read=1,write=5` into two settings. A comma that is not followed by `name=` is part of the value. */
const splitSettings = (setting: string): readonly string[] => setting.split(/,(?=[\w.-]+=)/);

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

function findOption(key: string, owners: readonly OptionOwner[]) {
  const all = owners.flatMap(({ owner, name = '', definitions }) => {
    const option = key.startsWith(`${owner}.`) ? key.slice(owner.length + 1) : key;
    const wanted = currentOptionName(owner, { name, options: definitions }, option);
    return definitions.map((definition) => ({ owner, definition, wanted }));
  });
  const found = all.filter(({ definition, wanted }) => definition.name === key || definition.name === wanted);
  // An ambiguous name refers to the system's option. The workload's option is then `workload.name`.
  const chosen = found.find(({ owner }) => owner === 'system') ?? found[0];
  if (chosen !== undefined) return chosen;
  const names = all.map(({ definition }) => definition.name);
  throw unknownName('option', key, [...new Set(names)]);
}

function parseValue(definition: OptionDefinition, key: string, text: string): Value {
  const reject = (wanted: string): never => {
    throw new UsageError(`--set ${key} must be ${wanted}; got "${text}". Meaning: ${definition.summary}`);
  };
  const { fallback, choices, range } = definition;
  if (typeof fallback === 'boolean') return text === 'true' || (text === 'false' ? false : reject('true or false'));
  if (typeof fallback === 'string') {
    return choices === undefined || choices.includes(text) ? text : reject(`one of ${choices.join(', ')}`);
  }
  const number = text.trim() === '' ? Number.NaN : Number(text);
  const [min, max] = range ?? [-Infinity, Infinity];
  const { fractions = !Number.isInteger(fallback) } = definition;
  const what = fractions ? 'a number' : 'a whole number';
  const wanted = range === undefined ? what : `${what} from ${min} to ${max}`;
  const isValid = fractions ? Number.isFinite(number) : Number.isSafeInteger(number);
  return isValid && number >= min && number <= max ? number : reject(wanted);
}
