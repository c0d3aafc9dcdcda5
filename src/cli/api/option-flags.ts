/** Translates the options of an API call into the values that the command line would parse, using the flag tables. */
import { inspect } from 'node:util';
import type { CallRequest } from '../../api/call-thread.ts';
import { UsageError } from '../../core/errors.ts';
import { unknownName } from '../../core/suggest.ts';
import type { Flag, Flags } from '../flag-definitions.ts';
import type { FlagValues } from '../flag-values.ts';

const toCamelCase = (name: string): string => name.replaceAll(/-(.)/g, (_match, first: string) => first.toUpperCase());

/** Returns the flags by option name. `--json` has no option, because a call returns its result. */
export const listOptions = (flags: Flags): ReadonlyMap<string, readonly [name: string, flag: Flag]> =>
  new Map(
    Object.entries(flags)
      .filter(([name, { isHidden }]) => isHidden !== true && name !== 'json')
      .map((entry) => [toCamelCase(entry[0]), entry]),
  );

/** @throws UsageError if an option is unknown or has the wrong type. The command validates the values. */
export function toFlagValues({ command, options }: Pick<CallRequest, 'command' | 'options'>, flags: Flags): FlagValues {
  const known = listOptions(flags);
  const defaults = Object.keys(flags).flatMap((name) => (flags[name]?.isOnByDefault === true ? [[name, true]] : []));
  const given = Object.entries(options).flatMap(([option, value]) => {
    const found = known.get(option);
    if (found === undefined && option === 'system')
      throw new UsageError(`The option system of ${command} must be a definition. To name its file, use config.`);
    if (found === undefined) throw unknownName(`option of ${command}`, option, [...known.keys(), 'log', 'signal']);
    return value === undefined ? [] : [[found[0], toFlagValue(option, value, found[1])]];
  });
  return Object.fromEntries([...defaults, ...given]) as FlagValues;
}

/** The placeholders of flags that take a list, and of those that take settings. */
const listPlaceholders = ['NAMES', 'HOST:PORT,...', 'ARG'];
const settingsPlaceholders = ['NAME=VALUE', 'PROFILE'];

const isScalar = (value: unknown): value is string | number => typeof value === 'string' || typeof value === 'number';

function toFlagValue(option: string, value: unknown, { value: placeholder, isRepeatable }: Flag): unknown {
  const refuse = (expected: string): never => {
    throw new UsageError(`The option ${option} must be ${expected}; got ${inspect(value)}.`);
  };
  const join = (words: readonly string[]): unknown => (isRepeatable === true ? words : words.join(','));
  if (placeholder === undefined) return typeof value === 'boolean' ? value : refuse('true or false');
  if (placeholder === 'JSON') return JSON.stringify(value);
  if (isScalar(value)) return join([String(value)]);
  if (listPlaceholders.includes(placeholder) || option === 'compose') {
    if (!Array.isArray(value) || !value.every(isScalar)) return refuse('a string or a list of strings');
    return value.length > 0 || isRepeatable === true ? join(value.map(String)) : refuse('a list of at least one name');
  }
  if (!settingsPlaceholders.includes(placeholder))
    return refuse(['FILE', 'DIR'].includes(placeholder) ? 'a path' : 'a string or a number');
  const settings = formatSettings(value) ?? refuse('an object of strings, numbers and booleans');
  return settings.length === 0 ? undefined : join(settings);
}

/** Returns each setting as `name=value`, or null if `value` is not an object of settings. */
function formatSettings(value: unknown): readonly string[] | null {
  if (typeof value !== 'object' || value === null || Object.getPrototypeOf(value) !== Object.prototype) return null;
  const entries = Object.entries(value).filter(([, one]) => one !== undefined);
  const isValid = entries.every(([, one]) => isScalar(one) || typeof one === 'boolean');
  return isValid ? entries.map(([name, one]) => `${name}=${String(one)}`) : null;
}
