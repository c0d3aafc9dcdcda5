/** Finds and loads the user's configuration, and merges it with the built-in systems, workloads and nemeses. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { definedStores } from '../../systems/stores/index.ts';
import { currentFlagName, currentSystemName } from '../core/options/aliases.ts';
import { UsageError, messageOf } from '../core/errors.ts';
import { compiledModules } from '../core/compiled-modules.ts';
import { labName } from '../protocol/maelstrom/lab-system.ts';
import type { ProgramSystem, System } from '../protocol/system.ts';
import type { Catalogue } from '../run/plan/catalogue.ts';
import { type RunPlan, type Source, defaultConfigFiles } from '../run/plan/plan.ts';
import { whileLoading } from '../store-api/address-translation.ts';
import { type Configuration, defineConfig } from '../store-api/define-config.ts';
import { type DefinedStore, type DefinedSystem, isDefinedSystem } from '../store-api/defined-store.ts';
import { isolated } from '../environments/client-isolation.ts';
import { chooseOrigin } from '../store-api/origin.ts';
import { type ClientSource, defineBuiltInStore, defineClientStore, findClient, selectClient } from './client-store.ts';
import { locateProgram } from './node-program-file.ts';
import { findExportedProject } from './project-source.ts';
import { resolveStore } from './resolve-store.ts';
import type { LoadOptions, Selection } from './selection.ts';

/**
 * The systems and the configuration that a command has loaded. The stores are not resolved yet, which means that their
 * nodes are still unknown, so no run can be planned.
 */
export interface LoadedDefinitions {
  readonly catalogue: Catalogue<System | DefinedStore>;
  /** The name of the selected system, if any. */
  readonly system: string | undefined;
  /** The workload that the selected part of a lab needs. */
  readonly workload?: string;
  /** The file that was loaded, if any. */
  readonly source?: Source;
  /** The user's configuration, or an empty one. */
  readonly config: Configuration;
  /** Lines to print before the first run. */
  readonly notes?: readonly string[];
}

/** The definitions after the stores that the command tests have been resolved. */
export interface Definitions extends LoadedDefinitions {
  readonly catalogue: Catalogue;
}

/**
 * Returns the loaded definitions, with each store replaced by its version in `resolved`, whose nodes are known. A store
 * that is missing from `resolved` is not tested by the command. It is replaced by its `standalone` form, which has no
 * containers or pods.
 */
export function withResolved(loaded: LoadedDefinitions, resolved: Catalogue['systems'] = {}): Definitions {
  const systems = Object.entries(loaded.catalogue.systems).map(
    ([name, system]) => [name, system.kind === 'defined-store' ? system.standalone : system] as const,
  );
  return { ...loaded, catalogue: { ...loaded.catalogue, systems: { ...Object.fromEntries(systems), ...resolved } } };
}

/**
 * Loads the file `config`, or else the configuration in the current folder. A `system` that is a file adds a single
 * store, as does `compose`. `bin` and `lab` select a node program instead.
 */
export async function loadDefinitions(given: LoadOptions, own: Catalogue): Promise<LoadedDefinitions> {
  if (given.lab !== undefined) {
    const { source, workload, notes } = await (await import('./lab/prepare.ts')).prepareLab(given);
    return { ...(await defineLab(source)), workload, notes };
  }
  if (given.solution !== undefined) throw new UsageError(`--solution needs a course. Add --lab ${labName}.`);
  const loaded = await loadFiles(given, own, await withExportedName(selectClient(given)));
  const selected = loaded.catalogue.systems[loaded.system ?? ''];
  const store = selected?.kind === 'defined-store' ? selected : undefined;
  await store?.standalone.load?.();
  const { source, config } = loaded;
  if (given.services === undefined || (given.env ?? config.defaults?.['env']) === 'kubernetes') return loaded;
  const nodes = given.nodes ?? (given.compose === undefined ? config.defaults?.['nodes'] : undefined);
  if (nodes !== undefined || store?.origin.kind !== 'compose' || source === undefined)
    throw new UsageError('--services selects services of a Compose project. Add --compose FILE, or remove it.');
  return { ...loaded, source: { ...source, services: { [store.name]: given.services } } };
}

/** An exported store keeps its name in a folder with another name, so that its known failures still apply. */
async function withExportedName(client: ClientSource | undefined): Promise<ClientSource | undefined> {
  if (client?.files === undefined) return client;
  return { ...client, name: (await findExportedProject())?.name ?? client.name };
}

async function loadFiles(given: LoadOptions, own: Catalogue, client = selectClient(given)): Promise<LoadedDefinitions> {
  const { bin, binArg: args = [] } = given;
  if (bin === undefined && args.length > 0) throw new UsageError('--bin-arg needs a program. Add --bin FILE.');
  const conflict = (['system', 'config', 'bug', 'compose', 'client'] as const).find(
    (name) => given[name] !== undefined,
  );
  if (bin !== undefined && conflict !== undefined)
    throw new UsageError(`--bin selects the program to test. Remove --${conflict}.`);
  if (bin !== undefined) return await defineProgram(locateProgram(bin, args));
  const found = given.config ?? defaultConfigFiles.find((name) => existsSync(name));
  const config = found === undefined ? {} : await loadConfiguration(found);
  const system = given.system ?? config.defaults?.['system']?.toString();
  const { store, file } = (await loadSelectedStore(system, client)) ?? {};
  const source = describeSource(file, found, config);
  const systems = {
    ...own.systems,
    ...definedStores,
    ...byName([...(config.systems ?? []), ...(store === undefined ? [] : [store])]),
  };
  return {
    ...(source === undefined ? {} : { source }),
    catalogue: {
      systems,
      workloads: { ...own.workloads, ...byName(config.workloads) },
      nemeses: { ...own.nemeses, ...byName(config.nemeses) },
    },
    system: store?.name ?? (system && currentSystemName(system, systems)),
    config,
  };
}

type StoreFile = Omit<Source, 'config' | 'defaults'>;

async function loadSelectedStore(
  system: string | undefined,
  selected: ClientSource | undefined,
): Promise<{ readonly store: System | DefinedStore; readonly file: StoreFile } | null> {
  if (selected !== undefined) {
    const { client, files, name } = selected;
    const file = { flag: 'client', compose: files, name } as const;
    const builtIn = findClient(client);
    if (builtIn !== undefined)
      return { store: defineBuiltInStore(selected, builtIn), file: { ...file, path: resolve('.'), client } };
    return {
      store: defineClientStore(selected, await loadDefaultExport(client)),
      file: { ...file, path: resolve(client) },
    };
  }
  if (system === undefined || !isFile(system)) return null;
  return { store: await loadStore(system), file: { flag: 'system', path: resolve(system) } };
}

/** Loads the built-in plugins on demand, because the client process of each simulated store loads this module too. */
const loadBuiltIn = () => import('./built-in.ts');

/** For an interpreted program, the system is named after the script rather than the interpreter. */
async function defineProgram(command: ProgramSystem['command']): Promise<Definitions> {
  const name = basename(
    command.args.find((arg) => /^\/.*\.(?:py|rb|[cm]?[jt]s|jar|sh|clj|exs)$/.test(arg)) ?? command.path,
  );
  const source: Source = { flag: 'bin', ...command, defaults: [] };
  return { source, catalogue: (await loadBuiltIn()).programCatalogue(name, command), system: name, config: {} };
}

/** The source of a saved run has no executable. Its history can be analyzed without one. */
const defineLab = async (source: Source): Promise<Definitions> => ({
  source,
  catalogue: (await loadBuiltIn()).labCatalogue(source.executable ?? ''),
  system: labName,
  config: {},
});

/** Returns the names of the systems that need no installation, which leaves out the third-party stores. */
export const listReadySystems = ({ systems }: Catalogue): readonly string[] =>
  Object.keys(systems).filter((name) => systems[name] !== definedStores[name]?.standalone);

/** Whether the value of `--system` is a path rather than a name. */
export const isFile = (system: string): boolean => /^\.{0,2}\/|\.[cm]?[jt]s$/.test(system);

/** The fields of a plan that say which system it tests, and where its nodes come from. */
export type SavedSelection = Pick<RunPlan, 'system' | 'source' | 'cluster'>;

/**
 * Loads the user's definitions that a plan refers to, and gives its store the nodes that the plan has recorded. Used
 * for saved runs and worker threads. `config` is the value of `--config`, which overrides a saved path.
 */
export async function loadSavedDefinitions(
  { system: name, source, cluster }: SavedSelection,
  own: Catalogue,
  config?: string,
  resolveOrigin: typeof resolveStore = resolveStore,
): Promise<Definitions> {
  const loaded = await loadSavedFiles(source, own, config);
  const defined = loaded.catalogue.systems[name];
  if (defined?.kind !== 'defined-store') return withResolved(loaded);
  const { kubernetes, services } = source ?? {};
  const origin = chooseOrigin(defined.origin, { kubernetes, hasAddresses: cluster !== undefined });
  const store = await resolveOrigin(defined, origin, services === undefined ? null : (services[name] ?? []));
  const recorded = loaded.source && { source: { ...loaded.source, ...(kubernetes && { kubernetes }), services } };
  return withResolved({ ...loaded, ...recorded }, { [name]: store });
}

/** Like `loadSavedDefinitions`, but resolves no store. */
export async function loadSavedFiles(
  source: Source | null,
  own: Catalogue,
  config?: string,
): Promise<LoadedDefinitions> {
  if (source?.flag === 'client') {
    const { path, client = path, compose: files, name = '' } = source;
    if (config === undefined && findClient(client) === undefined) requireSavedFile(path);
    return await loadFiles({ config: findSavedConfig(source) }, own, { files, client: config ?? client, name });
  }
  if (config !== undefined) return await loadFiles(await replaceFile(source, config), own);
  if (source === null) return await loadFiles({}, own);
  // Do not require the node program to exist, because its history can be analyzed without it.
  if (source.flag === 'bin') return await defineProgram({ path: source.path, args: source.args ?? [] });
  if (source.flag === 'lab') return await defineLab(source);
  requireSavedFile(source.path);
  // Clear the configuration's default system. The run did not use that default, and it may name a file.
  if (source.flag === 'config') return await loadFiles({ config: source.path, system: '' }, own);
  return await loadFiles({ system: source.path, config: findSavedConfig(source) }, own);
}

/**
 * Returns the selection that loads `file` in place of a saved run's configuration or store file. If the run used both files,
 * it keeps the one that is not replaced.
 */
export async function replaceFile(source: Source | null, file: string): Promise<Selection> {
  if (source?.flag !== 'system') return { config: file };
  const { systems = [], ...others } = await loadConfiguration(file);
  const isOnlyStore = systems.length === 1 && Object.keys(others).length === 0;
  if (isOnlyStore && source.config !== undefined) return { system: resolve(file), config: findSavedConfig(source) };
  const keepsStore = existsSync(source.path) && (systems.length === 0 || source.config !== undefined);
  return keepsStore ? { system: source.path, config: file } : { config: file };
}

/**
 * Returns the saved path of the configuration. An auto-detected configuration may be missing now, which is not an error
 * because the run may not have needed it.
 */
function findSavedConfig({ config }: Source): string | undefined {
  if (config === undefined || (defaultConfigFiles.includes(basename(config)) && !existsSync(config))) return undefined;
  requireSavedFile(config);
  return config;
}

function requireSavedFile(path: string): void {
  if (!existsSync(path))
    throw new UsageError(
      `This run needs ${basename(path)}, which was not found at ${path}. Run the command in your project folder, or give the file with --config.`,
    );
}

function describeSource(
  file: StoreFile | undefined,
  config: string | undefined,
  parts: Configuration,
): Source | undefined {
  const defaults = Object.keys(parts.defaults ?? {}).map(currentFlagName);
  const beside = config === undefined ? {} : { config: resolve(config) };
  if (file !== undefined) return { ...file, ...beside, defaults };
  return config === undefined ? undefined : { flag: 'config', path: resolve(config), defaults };
}

const byName = <T extends { readonly name: string }>(parts: readonly T[] = []): { readonly [name: string]: T } =>
  Object.fromEntries(parts.map((part) => [part.name, part]));

async function loadConfiguration(path: string): Promise<Configuration> {
  const found = await loadDefaultExport(path);
  if (isDefinedSystem(found)) return { systems: [found] };
  if (typeof found === 'object' && found !== null) return defineConfig(found);
  throw new UsageError(
    `${path} does not export a configuration. Write "export default defineConfig({ systems: [...] })".`,
  );
}

async function loadStore(path: string): Promise<DefinedSystem> {
  const found = await loadDefaultExport(path);
  const [only] = isDefinedSystem(found) ? [found] : ((found as Configuration | undefined)?.systems ?? []);
  if (only !== undefined && isDefinedSystem(only)) return only;
  throw new UsageError(`${path} does not export a store. Write "export default defineStore({ ... })".`);
}

/**
 * Loads the harness modules that a configuration imports, from this running program. A globally installed harness
 * cannot be resolved from the user's folder, and a second copy would break `instanceof` checks on errors.
 */
const loadPublicModules = async (): Promise<{ readonly [name: string]: unknown }> => ({
  'harness-ts': await import('../index.ts'),
  'harness-ts/knossos': await import('../knossos.ts'),
});

/**
 * Runs `load`, and catches the asynchronous errors that the file causes after loading, for example through connections
 * that it opened. Such errors cause a warning instead of ending the run.
 */
async function loadIsolated(path: string, load: () => Promise<unknown>): Promise<unknown> {
  let isLoaded = false;
  return await new Promise((settle, reject) => {
    const onError = (error: unknown): void => {
      if (isLoaded) process.emitWarning(`Unhandled error in ${path}: ${messageOf(error)}`);
      else reject(error);
    };
    isolated(onError, () => whileLoading(load))
      .then(settle, reject)
      .finally(() => (isLoaded = true));
  });
}

export async function loadDefaultExport(path: string): Promise<unknown> {
  const file = resolve(path);
  if (!existsSync(file))
    throw new UsageError(`The file ${path} does not exist. Run harness init to create a configuration.`);
  try {
    // Loaded here, because most commands need no configuration and should start fast.
    const { createJiti } = await import('jiti');
    const parent = join(process.cwd(), 'harness');
    const compiler = createJiti(parent, { fsCache: false });
    const jiti = createJiti(parent, {
      virtualModules: await loadPublicModules(),
      fsCache: false,
      transform: (input) => {
        const key = createHash('sha256').update(JSON.stringify(input)).digest('hex');
        const code = compiledModules.get(key) ?? compiler.transform(input);
        compiledModules.set(key, code);
        return { code };
      },
    });
    // Avoid `jiti.import`, which would leave .mjs files to Node. Node cannot resolve a globally installed harness.
    const loaded = await loadIsolated(path, async () =>
      jiti.evalModule(readFileSync(file, 'utf8'), { filename: file, ext: '.ts', async: true }),
    );
    return (loaded as { readonly default?: unknown }).default;
  } catch (error) {
    if (error instanceof Error && error.name === 'UsageError') throw error;
    throw new UsageError(`${path} could not be loaded: ${messageOf(error)}`, { cause: error });
  }
}
