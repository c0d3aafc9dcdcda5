/** Lists the files that a command in the control container reads and writes. */
import { existsSync, mkdirSync, readdirSync, realpathSync, rmdirSync, statSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';
import { findLibraries } from '../campaigns/installation.ts';
import { defaultResultsFolder } from '../campaigns/options.ts';
import { requireFile, requireFolder } from '../campaigns/writable.ts';
import { ignoreErrors } from '../core/errors.ts';
import { isGlobalPackage } from '../environments/control/global-packages.ts';
import type { SharedPaths } from '../environments/control/mounts.ts';
import { projectOf } from '../protocol/store-accessors.ts';
import { findOnPath } from '../run/results/find-on-path.ts';
import type { Source } from '../run/plan/plan.ts';
import type { PlacedOptions, Simulation } from './container-needed.ts';
import { homeFolder } from '../environments/os/home-folder.ts';

export interface SharedFiles extends SharedPaths, Disposable {
  readonly libraryFolders: readonly string[];
}

/** Creates the missing output folders, since only existing ones can be mounted. Disposing removes those that are empty. */
export function shareFiles({ needs, options, source, systems }: Simulation): SharedFiles {
  const folders = listOutputFolders(options);
  const created = folders.flatMap((folder) => [folder, ...listAncestors(folder)]).filter((path) => !existsSync(path));
  for (const folder of folders) mkdirSync(folder, { recursive: true });
  const projects = systems.flatMap((system) => projectOf(system) ?? []);
  const mounts = projects.flatMap(({ services }) => services).flatMap((service) => service.mounts);
  const code = ['.', ...listCode(source)].map((path) => resolve(path));
  const libraries = needs === 'store' ? [...findLibraries()] : [];
  const summary = process.env['GITHUB_STEP_SUMMARY'] ?? '';
  return {
    workingFolder: process.cwd(),
    inputs: [
      ...code,
      // Node looks for packages, and for the type of a module, in all parent folders.
      ...[...new Set([...code, ...code.flatMap(listAncestors)])].flatMap(listPackages),
      ...libraries.flatMap(([folder, packages]) => (isGlobalPackage(folder) ? packages : folder)),
      ...listTexts(options)
        .map((text) => text.replace(/^-[\w-]+=/, ''))
        .filter((text) => text.includes('/') && !isInstalled(text)),
      ...projects.flatMap(({ files }) => files),
      ...mounts.flatMap((mount) => (mount.kind === 'bind' ? mount.source : [])),
    ],
    outputs: [...folders, ...(existsSync(summary) ? [summary] : [])],
    libraryFolders: libraries.map(([folder]) => folder),
    [Symbol.dispose]() {
      for (const folder of created) ignoreErrors(() => rmdirSync(folder));
    },
  };
}

/** A file is replaced by renaming another one, so its whole folder must be writable. */
function listOutputFolders(options: PlacedOptions): readonly string[] {
  const { store = defaultResultsFolder, pastResults, jsonFile, record, reporter = [] } = options;
  const folders = Object.entries({ '--store': store, '--past-results': pastResults });
  const files = [
    ...Object.entries({ '--json=FILE': jsonFile, '--record': record }),
    ...reporter.map((word) => ['--reporter', /=(.*)/s.exec(word)?.[1]] as const),
  ];
  return [
    ...folders.flatMap(([flag, path]) => (path === undefined ? [] : (requireFolder(path, flag), resolve(path)))),
    ...files.flatMap(([flag, path]) => (path === undefined ? [] : (requireFile(path, flag), dirname(resolve(path))))),
  ];
}

/** Returns the user's definitions and programs with their folders, from which they may import other files. */
function listCode(source: Source | null): readonly string[] {
  const { path = [], config = [], args = [] } = source ?? {};
  return [path, config, args]
    .flat()
    .filter((file) => (isAbsolute(file) || file.includes('/')) && existsSync(file) && !isInstalled(file))
    .flatMap((file) => (statSync(file).isDirectory() ? file : [file, dirname(file), dirname(realpathSync(file))]));
}

/** Includes the packages that are links, as in a workspace. */
function listPackages(folder: string): readonly string[] {
  const modules = join(folder, 'node_modules');
  return [join(folder, 'package.json'), modules, ...listLinks(modules)];
}

const listLinks = (folder: string): readonly string[] =>
  (ignoreErrors(() => readdirSync(folder, { withFileTypes: true })) ?? []).flatMap((entry) => {
    const path = join(folder, entry.name);
    return entry.isSymbolicLink() ? path : entry.name.startsWith('@') ? listLinks(path) : [];
  });

/** An interpreter of the host would not run in the container, and an engine may not share its folder. */
const isInstalled = (file: string): boolean => findOnPath(basename(file)) === file && !file.startsWith(homeFolder());

const listAncestors = (path: string): readonly string[] =>
  dirname(path) === path ? [] : [dirname(path), ...listAncestors(dirname(path))];

const listTexts = (value: unknown): readonly string[] =>
  typeof value === 'string' ? [value] : Object.values(value ?? {}).flatMap(listTexts);
