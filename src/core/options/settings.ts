/** Values by name, as `--set` and `--network` take them. */
import { UsageError } from '../errors.ts';

/** A value that was typed is still text, because only the option's owner knows its type. */
export type Settings = { readonly [name: string]: string | number | boolean };

/** Prefixes each name with its owner, as in `workload.keys`, because both owners may have an option of that name. */
export const ownedBy = (owner: 'system' | 'workload', values: Settings): Settings =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [`${owner}.${name}`, value]));

/** Returns each setting as `name=value`. */
export const formatSettings = (settings: Settings): readonly string[] =>
  Object.entries(settings).map(([name, value]) => `${name}=${value}`);

/** Splits one value of `--set`. A comma that is not followed by `name=` is part of a setting. */
export const separateSettings = (text: string): readonly string[] => text.split(/,(?=[\w.-]+=)/);

/** Parses the values of `--set`. */
export function splitSettings(texts: readonly string[]): Settings {
  const settings = new Map<string, string>();
  for (const setting of texts.flatMap(separateSettings)) {
    const [, name, value = ''] = /^([^=]+)=(.*)$/s.exec(setting) ?? [];
    if (name === undefined)
      throw new UsageError(`--set must be name=value, for example --set keys=10; got "${setting}".`);
    if (settings.has(name)) throw new UsageError(`--set ${name} was given twice. Keep one.`);
    settings.set(name, value);
  }
  return Object.fromEntries(settings);
}

/** Formats the value of `--fault-pattern`. */
export const formatFaultPattern = (
  name: string | undefined,
  settings: { readonly [key: string]: string | number | undefined },
): string =>
  [name ?? [], ...Object.entries(settings).map(([key, value]) => (value === undefined ? [] : `${key}=${value}`))]
    .flat()
    .join(',');
