/** Finds and loads the configuration of the user, and adds its parts to what harness has itself. */
import { existsSync, readFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { UsageError, messageOf } from '../core/errors.ts';
import { stores } from '../../stores/index.ts';
import { currentFlagName } from '../harness/plan/aliases.ts';
import type { Catalogue } from '../harness/plan/catalogue.ts';
import type { Source } from '../harness/plan/plan.ts';
import type { System } from '../protocol/system.ts';
import type { Reporter } from '../report/reporter.ts';
import { isolated } from '../runtimes/real/isolation.ts';
import { type Configuration, type MatrixDefaults, defineConfig } from '../stores/define-config.ts';
import { type Texts, textOf } from './flags.ts';

const names = ['ts', 'mts', 'js', 'mjs'].map((extension) => `harness.config.${extension}`);

export interface Configured {
  readonly catalogue: Catalogue;
  readonly reports: readonly Reporter[];
  /** The flags, with the defaults of the configuration. */
  readonly flags: Texts;
  readonly matrix: MatrixDefaults;
  /** The file that these came from. */
  readonly source?: Source;
}

/** `--config FILE`, or the one in the current folder. `--system ./FILE` loads a single store, and names it. */
export async function configured(given: Texts, own: Catalogue): Promise<Configured> {
  const found = textOf(given, 'config') ?? names.find((name) => existsSync(name));
  const config = found === undefined ? {} : await loadConfiguration(found);
  const flags = withDefaults(given, config);
  const system = textOf(flags, 'system');
  const store = system !== undefined && isFile(system) ? await loadStore(system) : undefined;
  const source = sourceOf(store === undefined ? undefined : system, found, config);
  return {
    ...(source === undefined ? {} : { source }),
    catalogue: {
      systems: {
        ...own.systems,
        ...stores,
        ...byName([...(config.systems ?? []), ...(store === undefined ? [] : [store])]),
      },
      workloads: { ...own.workloads, ...byName(config.workloads) },
      nemeses: { ...own.nemeses, ...byName(config.nemeses) },
    },
    reports: config.reports ?? [],
    matrix: config.matrix ?? {},
    flags: store === undefined ? flags : { ...flags, system: store.name },
  };
}

/** Whether `--system` names a file, and not a system. */
export const isFile = (system: string): boolean => /^\.{0,2}\/|\.[cm]?[jt]s$/.test(system);

/** The same parts for a run that is stored. `config`: the value of `--config`, which replaces the file that the run names. */
export async function configuredAgain(source: Source | null, own: Catalogue, config?: string): Promise<Configured> {
  if (config !== undefined) return await configured({ config }, own);
  if (source === null) return await configured({}, own);
  if (!existsSync(source.path))
    throw new UsageError(
      `This run needs ${basename(source.path)}, which is not at ${source.path}. Run the command in the folder of your project, or name the file with --config.`,
    );
  return await configured({ [source.flag]: source.path }, own);
}

function sourceOf(system: string | undefined, config: string | undefined, parts: Configuration): Source | undefined {
  const defaults = Object.keys(parts.defaults ?? {}).map(currentFlagName);
  if (system !== undefined) return { flag: 'system', path: resolve(system), defaults };
  return config === undefined ? undefined : { flag: 'config', path: resolve(config), defaults };
}

/** A flag that is typed replaces the default, and those that make no sense beside it. */
const withDefaults = (given: Texts, { defaults = {} }: Configuration): Texts => ({
  ...Object.fromEntries(
    Object.entries(defaults)
      .filter(([flag]) => given['nodes'] === undefined || !['node-count', 'env'].includes(flag))
      .map(([flag, value]) => [currentFlagName(flag), typeof value === 'number' ? String(value) : value]),
  ),
  ...Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined)),
});

const byName = <T extends { readonly name: string }>(parts: readonly T[] = []): { readonly [name: string]: T } =>
  Object.fromEntries(parts.map((part) => [part.name, part]));

async function loadConfiguration(path: string): Promise<Configuration> {
  const found = await exportOf(path);
  if (isSystem(found)) return { systems: [found] };
  if (typeof found === 'object' && found !== null) return defineConfig(found);
  throw new UsageError(`${path} has no configuration: write "export default defineConfig({ systems: [...] })".`);
}

async function loadStore(path: string): Promise<System> {
  const found = await exportOf(path);
  const [only] = isSystem(found) ? [found] : ((found as Configuration | undefined)?.systems ?? []);
  if (only !== undefined && isSystem(only)) return only;
  throw new UsageError(`${path} has no store: write "export default defineStore({ ... })".`);
}

const isSystem = (value: unknown): value is System =>
  typeof value === 'object' && value !== null && 'kind' in value && 'client' in value;

/** The modules of the program that runs: it may be installed for all folders, and errors are matched by their classes. */
const ownModules = async (): Promise<{ readonly [name: string]: unknown }> => ({
  'harness-ts': await import('../index.ts'),
  'harness-ts/knossos': await import('../knossos.ts'),
});

/** Connections that a file opens when it is loaded may fail at any time later, which must not end a run. */
async function guarded(path: string, load: () => Promise<unknown>): Promise<unknown> {
  let isLoaded = false;
  return await new Promise((settle, reject) => {
    const owner = (error: unknown): void => {
      if (isLoaded) process.emitWarning(`An error in ${path} was not handled: ${messageOf(error)}`);
      else reject(error);
    };
    isolated(owner, load)
      .then(settle, reject)
      .finally(() => (isLoaded = true));
  });
}

async function exportOf(path: string): Promise<unknown> {
  const file = resolve(path);
  if (!existsSync(file)) throw new UsageError(`There is no file ${path}. harness init writes ${names[0]}.`);
  try {
    // Loaded here, because most commands need no configuration and should start fast.
    const { createJiti } = await import('jiti');
    const jiti = createJiti(join(process.cwd(), 'harness'), { virtualModules: await ownModules(), fsCache: false });
    // `import` would load .mjs files as Node does, which finds no harness that is installed for all folders.
    const loaded = await guarded(path, async () =>
      jiti.evalModule(readFileSync(file, 'utf8'), { filename: file, ext: '.ts', async: true }),
    );
    return (loaded as { readonly default?: unknown }).default;
  } catch (error) {
    if (error instanceof Error && error.name === 'UsageError') throw error;
    throw new UsageError(`${path} could not be loaded: ${messageOf(error)}`, { cause: error });
  }
}
