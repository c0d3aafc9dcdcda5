/**
 * Decides whether a known failure applies to a command: both must test the same system, workload and options. Paths in
 * the options are normalized, so that a committed entry also matches in another checkout.
 */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join, relative, sep } from 'node:path';
import { hideCredentials } from '../../core/hide-credentials.ts';
import { secretReference } from '../../core/secrets.ts';
import type { Tested } from '../known-verdict.ts';

const absoluteFolder = /(?<==)\/.*\/(?=.)/;

/**
 * Builds the record of a run's system, workload and options that a known failure stores. `set` lists the non-default
 * options, as in `a=1, b=2`. The record omits secrets, because users commit it.
 */
export function toTested({ system, workload }: Omit<Tested, 'options'>, set: string): Tested {
  const settings = set.split(', ').filter((one) => !one.endsWith(`=${secretReference(one.split('=', 1).join())}`));
  const folders = settings.flatMap((setting) => {
    const folder = findFolder(setting);
    return folder === undefined ? [] : [[nameOf(setting), hideCredentials(folder)] as const];
  });
  return {
    system,
    workload,
    options: settings.map((one) => hideCredentials(one.replace(absoluteFolder, ''))).join(', '),
    ...(folders.length > 0 && { folders: Object.fromEntries(folders) }),
  };
}

/**
 * Returns the folder in a setting, such as `/opt/db` for `binary=/opt/db/server`. Where possible, the result is relative
 * to the working directory or to `~`. Returns undefined if the setting names no file, or has a relative path such as
 * `bin/server`. Such a path is already the same in every checkout.
 */
function findFolder(setting: string): string | undefined {
  const value = setting.replace(/^[^=]*=/, '');
  const [folder] = absoluteFolder.exec(setting) ?? [];
  if (folder === undefined) return !value.includes('/') && existsSync(value) ? '.' : undefined;
  if (contains(findCheckout(process.cwd()) ?? '.', folder)) return relative('.', folder) || '.';
  return contains(homedir(), folder) ? join('~', relative(homedir(), folder)) : folder.slice(0, -1);
}

const contains = (folder: string, path: string): boolean => relative(folder, path).split(sep)[0] !== '..';

function findCheckout(folder: string): string | undefined {
  if (existsSync(join(folder, '.git'))) return folder;
  return dirname(folder) === folder ? undefined : findCheckout(dirname(folder));
}

export const listSettings = ({ options }: Tested): readonly string[] =>
  options.split(',').flatMap((one) => one.trim() || []);

export const nameOf = (setting: string): string => setting.replace(/^(?:system|workload)\./, '').replace(/=.*/s, '');

/** Returns a key for what was tested. It masks the settings again, because an older version masked fewer names. */
const identify = (tested: Tested): string =>
  JSON.stringify([tested.system, tested.workload, listSettings(tested).map(hideCredentials).toSorted()]);

const hasSameFolders = (known: Tested, { folders = {} }: Tested): boolean =>
  listSettings(known)
    .map(nameOf)
    .every((name) => (known.folders?.[name] ?? folders[name]) === folders[name]);

export const appliesTo = (entry: { readonly tested: readonly Tested[] }, tested: Tested): boolean =>
  entry.tested.some((one) => identify(one) === identify(tested) && hasSameFolders(one, tested));
