/**
 * The import rules, one entry per layer, most general first. A file belongs to the last layer whose path contains it.
 * ARCHITECTURE.md gives the reasons for the rules.
 */
import { isBuiltin } from 'node:module';
import { posix } from 'node:path';
import { isTest } from './program.ts';
import type { Reference } from './references.ts';

interface Layer {
  readonly path: string;
  /**
   * The other layers, folders and files that this layer may import. `knossos-ts` stands for the package. Listing a
   * layer does not include the layers nested in it.
   */
  readonly allowed: readonly string[];
  /** The layers from which this layer may import only types. */
  readonly types?: readonly string[];
  /** Whether this layer may use `node:*` and packages. */
  readonly external: boolean;
  /** Packages that this layer may import even if `external` is false, because they contain only pure functions. */
  readonly packages?: readonly string[];
}

const builtIn = 'src/catalogue/built-in.ts';
const interfaces = ['environment', 'faults'].map((name) => `src/environments/${name}.ts`);
const implementations = ['simulation', 'local', 'docker', 'attached', 'kubernetes'].map(
  (name) => `src/environments/${name}`,
);
/** The code shared by the environments with real nodes. */
const real = 'src/environments/real';
const nodeRuntime = `${real}/node`;
/** The code shared by real and simulated stores. */
const stores = 'src/environments/stores';
/** The search for the nodes among Compose services or pods. */
const discovery = 'src/environments/discovery';
/** The code shared by the clusters that harness has not started. */
const running = 'src/environments/running';
const supervisor = 'src/environments/supervisor';
/** The connection to Docker or Podman, and the removal of leftover containers. */
const containerEngine = 'src/environments/container-engine';
const janitor = 'src/environments/janitor';
const unpackedImages = 'src/environments/unpacked-images';
const control = 'src/environments/control';
/** The watch on a store's client that blocks its thread, and the limits that it enforces. */
const clientWatch = [`${real}/client-watch.ts`, `${stores}/blocking-client.ts`];
const schedule = 'src/run/schedule';
const engine = ['src/core', 'src/protocol', 'src/generators', 'src/nemesis', schedule, 'src/report', 'knossos-ts'];
/** The upgrades of files that have an earlier format. */
const stored = 'src/stored';
/** The only files that may import those upgrades. */
const fileReaders = [
  'src/campaigns/known-failures/entries.ts',
  'src/campaigns/merge/shard-result.ts',
  'src/run/results/read-report.ts',
  'src/run/results/read-run.ts',
  'src/run/results/records.ts',
  'src/run/results/stored-plan.ts',
  // These finish an upgrade that needs the loaded store, its traffic, or a new failure. See src/stored/README.md.
  'src/campaigns/sweep/case-outcome.ts',
  'src/catalogue/resolve-store.ts',
  'src/run/facts/failure-identity.ts',
  'src/run/plan/expand.ts',
  'src/run/record-here.ts',
];
const testLibraries = ['vitest', 'fast-check', 'playwright-core'];

/** The registries, which map names to plugins. Other layers may import only these files from a plugin folder. */
const runnable = ['systems', 'workloads', 'nemeses'].map((name) => `${name}/index.ts`);
const reported = 'reports/index.ts';
/** The registry of existing stores, whose clients are loaded on demand. */
const existingStores = 'systems/stores/index.ts';
/** The registry of built-in clients, whose libraries are loaded on demand. */
const builtInClients = 'systems/clients/index.ts';
/** The one-line run summaries, which commands render in several formats. */
const rows = 'reports/rows';
const registries = [...runnable, reported, existingStores, builtInClients];

const belowCampaigns = [
  ...engine,
  'src/run',
  'src/environments',
  ...implementations,
  ...clientWatch,
  containerEngine,
  unpackedImages,
  supervisor,
  'src/store-api',
  'src/catalogue',
  builtIn,
  existingStores,
];

/** The files that may re-export: the public APIs, and the entry points of the program and the reports. */
const entryPoints = ['knossos-ts/src/index.ts', 'src/index.ts', 'src/knossos.ts', 'src/main.ts', reported];

export const layers: readonly Layer[] = [
  { path: 'knossos-ts', allowed: [], external: true },
  {
    path: 'src/core',
    allowed: [],
    external: false,
    packages: ['@exodus/bytes/encoding-lite.js', 'fastest-levenshtein', 'wrap-ansi'],
  },
  { path: 'src/protocol', allowed: ['src/core', 'knossos-ts'], external: false },
  { path: 'src/generators', allowed: ['src/core', 'knossos-ts'], types: ['src/protocol'], external: false },
  { path: 'src/environments', allowed: ['src/core', 'src/protocol'], external: true },
  ...[stores, real, nodeRuntime, supervisor].map((path) => ({
    path,
    allowed: ['src/core', 'src/protocol', 'src/environments', ...(path === real ? [stores, nodeRuntime] : [])],
    external: true,
  })),
  ...[discovery, running].map((path) => ({
    path,
    allowed: ['src/core', 'src/protocol', 'src/environments', stores, real],
    external: true,
  })),
  ...implementations.map((path) => ({
    path,
    allowed: [
      'src/core',
      'src/protocol',
      'src/environments',
      stores,
      supervisor,
      janitor,
      ...(path.endsWith('simulation') ? [unpackedImages] : [real, nodeRuntime, discovery, running]),
      ...(path.endsWith('docker') ? [containerEngine] : []),
      `${path}/program-cluster.ts`,
    ],
    external: true,
  })),
  {
    path: unpackedImages,
    allowed: ['src/core', 'src/protocol', 'src/environments', 'src/environments/docker', containerEngine],
    external: true,
  },
  {
    path: control,
    allowed: ['src/core', 'src/environments', 'src/environments/docker', containerEngine],
    types: [supervisor, unpackedImages],
    external: true,
  },
  { path: janitor, allowed: ['src/environments/os', real, containerEngine], external: true },
  { path: containerEngine, allowed: ['src/core', 'src/environments/os', real], external: true },
  // Node programs on real time use the simulated network.
  {
    path: 'src/environments/local/program-cluster.ts',
    allowed: ['src/environments', real, janitor, 'src/environments/local', 'src/environments/simulation'],
    external: true,
  },
  // Isolated processes run in the simulation's images.
  {
    path: 'src/environments/local/isolated',
    allowed: [
      'src/core',
      'src/protocol',
      'src/environments',
      real,
      stores,
      discovery,
      supervisor,
      'src/environments/local',
      'src/environments/simulation',
    ],
    external: true,
  },
  { path: 'src/nemesis', allowed: ['src/core', 'src/environments/faults.ts'], external: false },
  { path: 'src/report', allowed: ['src/core', 'knossos-ts'], external: true },
  {
    path: 'src/run',
    allowed: [
      ...engine,
      ...interfaces,
      ...clientWatch,
      'src/environments/blocked-attempts.ts',
      'src/environments/read-exit.ts',
      'src/environments/quoted-exit.ts',
      'src/environments/redact-files.ts',
      'src/environments/node-files.ts',
    ],
    external: true,
  },
  {
    path: stored,
    allowed: ['src/core', 'src/report', 'src/environments', 'src/environments/simulation', 'knossos-ts'],
    types: ['src/protocol'],
    external: true,
  },
  { path: schedule, allowed: ['src/core', 'src/nemesis', 'src/environments/faults.ts'], external: false },
  {
    path: 'src/catalogue',
    allowed: [
      ...engine,
      'src/run',
      'src/environments',
      ...implementations,
      unpackedImages,
      'src/store-api',
      existingStores,
      builtInClients,
      builtIn,
      'src/index.ts',
      'src/knossos.ts',
    ],
    external: true,
  },
  // The only file besides the node program that may import specific plugins.
  { path: builtIn, allowed: [...engine, 'src/run', ...runnable], external: true },
  // Campaigns know neither flags nor the terminal. They take wording from the reports, but no reporter.
  {
    path: 'src/campaigns',
    allowed: [
      ...belowCampaigns,
      rows,
      'reports/wording.ts',
      'reports/shrinkage.ts',
      'reports/site/running-test.ts',
      `${real}/process-table.ts`,
      'src/environments/local/isolated',
      'src/cli/node-bundle.ts',
    ],
    external: true,
  },
  { path: 'src/campaigns/measure', allowed: ['src/core', 'src/run', 'src/campaigns'], external: true },
  { path: 'src/frontend', allowed: [...belowCampaigns, control, 'src/campaigns', reported], external: true },
  { path: 'systems', allowed: ['src/core', 'src/protocol', 'knossos-ts'], external: false },
  { path: 'systems/clients', allowed: ['src/core', 'src/protocol', 'src/store-api'], external: true },
  { path: 'systems/stores', allowed: ['src/core', 'src/protocol', 'src/store-api', 'systems/clients'], external: true },
  {
    path: 'workloads',
    allowed: ['src/core', 'src/generators', 'knossos-ts'],
    types: ['src/protocol'],
    external: false,
  },
  { path: 'nemeses', allowed: ['src/core', 'src/nemesis'], external: false },
  { path: 'reports', allowed: ['src/core', 'src/report', 'knossos-ts'], external: true },
  {
    path: 'src/cli',
    allowed: [
      ...belowCampaigns,
      control,
      'src/campaigns',
      'src/campaigns/measure',
      'src/frontend',
      reported,
      'src/cli/node.ts',
    ],
    external: true,
  },
  { path: 'src/cli/node.ts', allowed: ['src/core', 'src/protocol', nodeRuntime, 'systems/index.ts'], external: true },
  {
    path: 'src/store-api',
    allowed: [
      'src/core',
      'src/protocol',
      'src/generators',
      'src/nemesis',
      'src/report',
      'src/environments/lines.ts',
      'src/environments/client-isolation.ts',
      'knossos-ts',
    ],
    external: true,
  },
  // The API reaches the engine only through a thread, so importing it stays cheap.
  {
    path: 'src/api',
    allowed: ['src/core', 'src/store-api', 'knossos-ts', 'src/frontend/result.ts'],
    types: ['src/protocol', 'src/report', 'src/catalogue', 'src/campaigns', 'src/frontend'],
    external: true,
  },
  {
    path: 'src/api/thread',
    allowed: [...belowCampaigns, 'src/campaigns', 'src/frontend', 'src/api', reported],
    external: true,
  },
  {
    path: 'src/control-program.ts',
    allowed: ['src/main.ts', 'src/api/thread', 'src/catalogue', control, supervisor, unpackedImages],
    types: ['src/api'],
    external: true,
  },
  { path: 'src/main.ts', allowed: ['src/core', 'src/cli'], external: true },
  {
    path: 'src/index.ts',
    allowed: [
      'src/core',
      'src/protocol',
      'src/generators',
      'src/nemesis',
      'src/report',
      'src/store-api',
      'src/api',
      'src/frontend/result.ts',
      'systems/shared',
      'systems/clients/sql-commands',
      builtInClients,
    ],
    external: false,
  },
  { path: 'src/knossos.ts', allowed: ['knossos-ts'], external: false },
  { path: 'scripts', allowed: [], external: true },
  { path: 'canvas', allowed: [], external: true },
];

/** Returns the layer of a file, or null for tests/, bench/ and configuration, which may import anything. */
export const findLayer = (file: string): Layer | null => layers.findLast(({ path }) => isWithin(path, file)) ?? null;

/** Returns why the reference violates the rules, or null if it is allowed. */
export function checkReference(reference: Reference): string | null {
  const { from, kind, specifier } = reference;
  const layer = findLayer(from);
  if (kind === 're-export' && !entryPoints.includes(from))
    return 're-exports are not allowed here; import from the declaring file';
  if (layer === null) return null;
  if (kind === 'meta') return isTest(from) ? null : "import.meta is for new URL('./file.js', import.meta.url) only";
  if (specifier === null) return `the specifier must be a literal (${kind})`;
  if (specifier.startsWith('.')) return checkFileReference(layer, reference, resolveTarget(from, specifier));
  if (specifier === 'knossos-ts')
    return layer.allowed.includes(specifier) ? null : `${layer.path} may not import knossos-ts`;
  if (isTest(from)) return null;
  if (testLibraries.includes(specifier)) return `${specifier} is for tests`;
  if (layer.packages?.includes(specifier) === true) return null;
  if (layer.external) return null;
  return `${layer.path} may not import ${isBuiltin(specifier) ? 'modules of Node' : 'packages'}: ${specifier}`;
}

function checkFileReference(layer: Layer, { from, kind }: Reference, target: string): string | null {
  if (isTest(target)) return isTest(from) ? null : `production code may not import a test: ${target}`;
  const targetLayer = findLayer(target);
  // A URL may point to a file that is not a module, such as an image or package.json.
  if (targetLayer === null) return kind === 'url' ? null : `${target} belongs to no layer`;
  if (targetLayer.path === stored && layer.path !== stored)
    return isTest(from) || fileReaders.includes(from) ? null : `only the readers of files may import ${target}`;
  if (layer.allowed.includes(target)) return null;
  if (isTest(from) && (kind === 'type' || targetLayer.path === layer.path)) return null;
  if (registries.includes(target))
    return `only the ${target === reported ? 'front ends' : 'catalogue'} may import ${target}`;
  if (targetLayer.path === layer.path) return null;
  if (targetLayer.path === 'knossos-ts') return 'knossos-ts is imported by its name';
  if (layer.allowed.some((path) => isWithin(path, target) && path.length >= targetLayer.path.length)) return null;
  if (layer.types?.includes(targetLayer.path) !== true) return `${layer.path} may not import ${target}`;
  return kind === 'type' ? null : `${layer.path} may import only types of ${targetLayer.path}: ${target}`;
}

export const resolveTarget = (from: string, specifier: string): string =>
  posix.join(posix.dirname(from), specifier).replace(/\.js$/, '.ts');

function isWithin(path: string, file: string): boolean {
  return file === path || file.startsWith(`${path}/`);
}
