/** Matches the options of an API call with the flags of its command. */
import { UsageError } from '../../core/errors.ts';
import { unknownName } from '../../core/suggest.ts';
import type { FlagValues, Flags } from '../../frontend/options/flag.ts';
import { optionName } from '../../frontend/options/values.ts';
import type { CallRequest } from '../call-thread.ts';

/** The flags that have no option, because they replace the result that a call returns with other output. */
const consoleFlags = new Set(['json', 'list']);

/** Returns the flags by option name. */
export const listOptions = (flags: Flags): ReadonlyMap<string, string> =>
  new Map(
    Object.entries(flags).flatMap(([flag, { isHidden }]) =>
      consoleFlags.has(flag) || isHidden === true ? [] : [[optionName(flag), flag] as const],
    ),
  );

/** Returns the values by flag name, with the switches that are on by default. Throws for an unknown option. */
export function checkOptions({ command, options }: Pick<CallRequest, 'command' | 'options'>, flags: Flags): FlagValues {
  const known = listOptions(flags);
  const defaults = Object.keys(flags).flatMap((flag) => (flags[flag]?.isOnByDefault === true ? [[flag, true]] : []));
  const given = Object.entries(options).flatMap(([option, value]) => {
    const flag = known.get(option);
    if (flag === undefined && option === 'system')
      throw new UsageError(`The option system of ${command} must be a definition. To name its file, use config.`);
    if (flag === undefined) throw unknownName(`option of ${command}`, option, [...known.keys(), 'log', 'signal']);
    // Any value is a valid `init`, so the checker takes it as JSON.
    return value === undefined ? [] : [[flag, flag === 'init' ? JSON.stringify(value) : value] as const];
  });
  return Object.fromEntries([...defaults, ...given]) as FlagValues;
}

/** Spells valid options as a user would type them, for the command that repeats the call. */
export const spellOptions = (given: FlagValues, flags: Flags): FlagValues =>
  Object.fromEntries(
    Object.entries(given).map(([flag, value]) => {
      if (typeof value === 'boolean') return [flag, value];
      const isSettings = typeof value === 'object' && value !== null && !Array.isArray(value);
      const settings = isSettings ? Object.entries(value).filter(([, one]) => one !== undefined) : null;
      const words = settings?.map((entry) => entry.join('=')) ?? [value].flat().map(String);
      return [flag, words.length === 0 ? undefined : flags[flag]?.isRepeatable === true ? words : words.join(',')];
    }),
  );
