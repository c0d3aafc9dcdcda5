/** The flags of the commands that only the command line has. The others are in `src/frontend/options/`. */
import type { MatrixOptions, StoreOption } from '../campaigns/options.ts';
import {
  type Choices,
  type Flag,
  type Flags,
  type FlagsFor,
  inGroup,
  toggle,
  withPath,
  withValue,
} from '../frontend/options/flag.ts';
import type { JsonOptions, OutputOptions } from '../frontend/options/output-options.ts';
import type { TestArguments } from '../frontend/options/run-flags.ts';
import {
  compose,
  config,
  failOnSkip,
  json,
  jsonFile,
  jsonOrFile,
  kubernetes,
  pastResults,
  pull,
  reporter,
  set,
  simulationOnly,
  store,
} from '../frontend/options/shared-flags.ts';

/** Returns the flags that help and completion show, each spelled as the user types it. */
export const visibleFlags = (flags: Flags): readonly (readonly [spelling: string, flag: Flag])[] =>
  Object.entries(flags)
    .filter(([, { isHidden }]) => isHidden !== true)
    .map(([name, flag]) => [flag.isOnByDefault === true ? `--no-${name}` : `--${name}`, flag]);

/** Formats a visible flag with the placeholder of its value, as in `-w, --workload NAME`. */
export const formatUsage = (spelling: string, { short, value, takesFile }: Flag): string =>
  `${short === undefined ? '' : `-${short}, `}${spelling}${takesFile === true ? '[=FILE]' : ''}${value === undefined ? '' : ` ${value}`}`;

export const bugsFlags = ({ systems }: Choices): Flags => ({
  system: withValue('NAME', `search only for the bugs of this system: ${systems.join(', ')}`),
  bug: withValue('NAME', 'search only for this bug; harness list SYSTEM shows them'),
  nemesis: withValue(
    'NAMES',
    'inject these faults instead of the ones known to reveal the bug; with --nemesis none, no bug should be found',
  ),
  env: simulationOnly,
  campaigns: withValue('N', 'independent searches per bug, each with its own seeds (default 5)'),
  'campaign-seconds': withValue('TIME', 'time before a campaign gives up (default 120s)'),
  'control-runs': withValue('N', 'minimum number of runs with the bug disabled, across all campaigns (default 300)'),
  seed: withValue('N', "first random seed (default: the saved scoreboard's, or chosen at random and printed)"),
  fresh: toggle('search for these bugs again instead of resuming the saved scoreboard'),
  output: withPath(
    'FILE',
    "write the table to this file (default: in a checkout, update the manual's table for each fully tested system)",
  ),
  store,
  json,
});

export const exportFlags: Flags = {
  system: withValue('NAME', 'the store to export: a name or ./FILE'),
  ...compose,
  config,
  set,
  claim: withValue('NAME', 'the claim with which the client is tried while the nodes are found'),
  workload: withValue('NAME', 'the workload with which the client is tried'),
  'node-count': withValue('N', 'number of nodes, if their images depend on it'),
  pull,
};

export const imagesFlags: Flags = {
  base: withValue(
    'IMAGE',
    'Debian image with Node.js to build from; later runs use this base until the built images are removed',
  ),
  pull,
  json,
};

/**
 * The flags that select the client with which `clean` removes a run's data from a Kubernetes namespace. A built-in
 * client needs no flag, because the run's record names it.
 */
export const cleanedStoreFlags: FlagsFor<Pick<TestArguments, 'system' | 'client' | 'config' | 'set'>> = inGroup(
  'Kubernetes',
  {
    client: withPath('FILE', "the file of the run's client, unless it is a built-in one"),
    system: withValue('NAME', "the run's store, if it was selected with --system"),
    config,
    set,
  },
);

export const cleanFlags: Flags = {
  images: toggle(
    'also remove the harness images that no container uses, the unpacked images, and the cache of the control container',
  ),
  json,
  ...inGroup('Kubernetes', { env: withValue('NAME', 'kubernetes: clean a namespace instead of Docker') }),
  ...kubernetes,
  ...cleanedStoreFlags,
  ...inGroup('Old runs', {
    runs: toggle('delete old runs from the results folder instead; needs --older-than, but not Docker'),
    'older-than': withValue('TIME', 'minimum age of the runs to delete, such as 14d or 12h'),
    'include-newest': toggle('also delete the newest run of each test, which is kept by default'),
    'dry-run': toggle('only show what would be deleted'),
    store,
  }),
};

export const doctorFlags: Flags = {
  env: withValue('NAME', 'check only this environment: docker, local, sim or kubernetes'),
  pull,
  json,
  ...kubernetes,
  ...inGroup('Trying a store', {
    system: withValue('NAME', 'run this store twice in simulation, and say whether it repeats; a name or ./FILE'),
    ...compose,
    config,
    workload: withValue('NAME', "the workload (default: the store's usual one)"),
    'node-count': withValue('N', 'number of nodes (default 3)'),
    set,
    seed: withValue('N', 'seed of both runs (default 1)'),
  }),
};

const earlierResults = withPath(
  'DIR',
  'also include the results that earlier commands saved in this folder with --past-results',
);

export const logsFlags: Flags = {
  incident: withValue('N', 'show the lines that lead up to this incident (default 1)'),
  all: toggle('show every line of the run (the default if it has no incident)'),
  store,
};

export const runsFlags: Flags = {
  system: withValue('NAME', 'show only the results of this system'),
  verdict: withValue('NAME', 'show only the results with this verdict: passed, failed, tolerated or undecided'),
  limit: withValue('N', 'number of results to show (default 20; with --json, all)'),
  'past-results': earlierResults,
  store,
  json,
};

export const serveFlags: Flags = {
  port: withValue('N', 'port to listen on, or 0 for any free port (default 8080)'),
  'past-results': earlierResults,
  store,
};

export const mergeFlags: FlagsFor<StoreOption & OutputOptions & JsonOptions & Pick<MatrixOptions, 'failOnSkip'>> = {
  store: withPath('DIR', 'results folder to merge into (default ./store)'),
  'fail-on-skip': failOnSkip,
  'past-results': pastResults,
  reporter,
  json: { ...jsonOrFile, description: `${jsonOrFile.description}; prints a list if the shards ran several commands` },
  'json-file': jsonFile,
};

export const listFlags: Flags = {
  claims: toggle('show what each system claims under each option set'),
  measured: toggle(
    "with --claims: also measure them in simulation (about a minute); in a checkout, updates the manual's table",
  ),
  cap: toggle(
    'measure every system under the same partition, and its latency without one; in a checkout, updates systems/cap.md',
  ),
  seed: withValue('N', 'with --measured or --cap: random seed (default 1)'),
  output: withPath('FILE', 'with --measured or --cap: write the page to this file'),
  json,
};
