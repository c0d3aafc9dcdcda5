/** The flags of all commands, with their help text. Their hidden aliases are in `src/core/aliases.ts`. */

export interface Flag {
  /** The placeholder for the value in the help, such as `FILE`. A flag without one is a switch. */
  readonly value?: string;
  readonly description: string;
  /** The letter of the short form, such as `w` for `-w`. */
  readonly short?: string;
  /** An older name that only this command accepts. */
  readonly alias?: string;
  /** Marks a switch that also takes the form `--NAME=FILE`. The file is stored under `NAME-file`. */
  readonly takesFile?: true;
  /** The heading under which the help lists the flag. */
  readonly group?: string;
  readonly isRepeatable?: true;
  /** Marks a switch that `--no-NAME` turns off. */
  readonly isOnByDefault?: true;
  /** Marks a flag that is accepted, but left out of help and completion. */
  readonly isHidden?: true;
}

/** Flags by name, without the leading dashes. */
export type Flags = { readonly [name: string]: Flag };

/** The names that the help text of flags lists as possible values. */
export interface Choices {
  readonly systems: readonly string[];
  /** The third-party stores, such as etcd, which are separate programs. */
  readonly stores: readonly string[];
  readonly workloads: readonly string[];
  readonly nemeses: readonly string[];
}

/** Empty lists of choices. They are enough for parsing, which does not use the help text. */
export const noChoices: Choices = { systems: [], stores: [], workloads: [], nemeses: [] };

/** Loads the catalogue, which is slow. Only the help needs this. */
export async function loadChoices(): Promise<Choices> {
  const { systems, workloads, nemeses } = (await import('./catalogue.ts')).catalogue;
  const { stores } = await import('../../systems/stores/index.ts');
  return {
    systems: Object.keys(systems),
    stores: Object.keys(stores),
    workloads: Object.keys(workloads),
    nemeses: Object.keys(nemeses),
  };
}

/** Returns the flags that help and completion show, each spelled as the user types it. */
export const visibleFlags = (flags: Flags): readonly (readonly [spelling: string, flag: Flag])[] =>
  Object.entries(flags)
    .filter(([, { isHidden }]) => isHidden !== true)
    .map(([name, flag]) => [flag.isOnByDefault === true ? `--no-${name}` : `--${name}`, flag]);

/** Formats a visible flag with the placeholder of its value, as in `-w, --workload NAME`. */
export const formatUsage = (spelling: string, { short, value, takesFile }: Flag): string =>
  `${short === undefined ? '' : `-${short}, `}${spelling}${takesFile === true ? '[=FILE]' : ''}${value === undefined ? '' : ` ${value}`}`;

export const withValue = (value: string, description: string): Flag => ({ value, description });

export const toggle = (description: string): Flag => ({ description });

export const inGroup = (group: string, flags: Flags): Flags =>
  Object.fromEntries(Object.entries(flags).map(([name, flag]) => [name, { ...flag, group }]));

/**
 * Defines hidden flags that were released but have been superseded by other flags. Takes a map from each flag's name to
 * the placeholder of its value.
 */
const replaced = (flags: { readonly [name: string]: string }): Flags =>
  Object.fromEntries(Object.entries(flags).map(([name, value]) => [name, { value, description: '', isHidden: true }]));

const store = withValue('DIR', 'results folder (default ./store)');
const json = toggle('print the result as JSON');
const jsonOrFile: Flag = {
  ...toggle('--json prints the result as JSON; --json=FILE saves the record of the command in a file (docs/ci.md)'),
  takesFile: true,
};
const pastResults = withValue(
  'DIR',
  'folder that carries results from one CI job to the next, so that a job can report what changed (docs/ci.md)',
);
const reporter = withValue(
  'NAMES',
  'log format: console, brief or github; add junit to also write a JUnit file, as in brief,junit=out.xml (default console; in CI, github or brief)',
);
const pull = withValue(
  'POLICY',
  'missing: pull the images that Docker lacks; never: do not contact a registry (default $HARNESS_PULL, or missing)',
);
const config = withValue(
  'FILE',
  'configuration with your own stores and defaults (default harness.config.ts, .mts, .js or .mjs)',
);
const compose: Flags = {
  compose: withValue(
    'FILE',
    'test the store in this Compose file; separate several files with commas (docs/compose.md)',
  ),
  client: withValue('FILE', "with --compose: module that exports the store's client and claim"),
};
/** The flags that select a node program. */
const program: Flags = {
  bin: withValue(
    'FILE',
    "test this executable, which speaks Maelstrom's protocol, instead of a system (docs/node-programs.md)",
  ),
  'bin-arg': {
    ...withValue('ARG', 'an argument for the program; write --bin-arg=-x for a flag'),
    isRepeatable: true,
  },
};
const lab: Flags = {
  lab: withValue('COURSE', "build and test a solution of MIT's Raft labs: --lab 6.5840 path/to/src (docs/labs.md)"),
  solution: withValue('DIR', 'with --lab: the src folder, which may also be given without this flag (default .)'),
};
const programGroup = (others: Flags = {}): Flags => inGroup('Node programs', { ...program, ...others });
const claim = withValue(
  'MODEL',
  "consistency model to check under every fault, in place of the system's own claim; harness list WORKLOAD shows the models",
);
const set: Flag = {
  ...withValue(
    'NAME=VALUE',
    "options of the system or workload, as in keys=10,lease=400; if both have an option NAME, use workload.NAME for the workload's option",
  ),
  isRepeatable: true,
};
const bug = withValue('NAME', 'enable a planted bug; harness list SYSTEM shows them');
const network = withValue(
  'PROFILE',
  'network conditions of the simulation or of node programs, as in delay=100 or delay=1-20,loss=0.01. Probabilities: loss, repair-loss, duplicate, slow, hold, stale, late-duplicate, late-request, replay. ' +
    'Milliseconds: delay, client, exponential, late-init, slow-max, hold-max, stale-max, late-duplicate-max, late-request-max, replay-max-age (docs/simulation.md)',
);
export const latencyFlags: Flags = {
  latency: withValue('MS', 'mean delay of the messages between nodes, in milliseconds'),
  'latency-dist': withValue(
    'NAME',
    'distribution of that delay: constant, uniform (up to twice the mean) or exponential (default constant)',
  ),
};
const networkFlags: Flags = { network, ...replaced({ latency: 'MS', 'latency-dist': 'NAME' }) };
export const availability: Flag = withValue(
  'total|FRACTION',
  'fail unless all calls, or this fraction of them, succeed (default: no requirement)',
);
export const topology: Flag = withValue(
  'NAME',
  'neighbors that the broadcast workload suggests: grid, line, total, tree, tree2, tree3 or tree4 (default grid)',
);
export const logFlags: Flags = {
  'log-stderr': toggle("print the nodes' standard error during the run"),
  'log-net-send': toggle('print each message that a node sends'),
  'log-net-recv': toggle('print each message that a node receives'),
};
const firstSeed = withValue('N', 'first random seed (default: chosen at random and printed)');
const shard = withValue(
  'I/N',
  'run only part I of N, as in 2/5 on the second of five machines; needs --seed (docs/ci.md)',
);
const failOnSkip = toggle('exit with code 2 if a matrix cell is skipped as unsupported');
const simulationOnly: Flag = { ...withValue('sim', 'this command always runs in simulation'), isHidden: true };

const assertions = {
  ...toggle("in simulation: disable the protocol's own assertions, to find what clients can observe"),
  isOnByDefault: true,
} as const;

const timeouts: Flags = {
  'attempt-timeout': withValue('TIME', 'time before a client retries on another node (default 1s)'),
  'operation-timeout': withValue('TIME', 'time before a client gives up on an operation (default 5s)'),
};

const recoverySummary = 'fail if a simulated node program or store still serves nothing this long after healing';

const faultTiming: Flags = {
  'nemesis-interval': withValue(
    'TIME',
    'average length of a fault, and of the pause between faults (default 5s; in simulation 2s)',
  ),
  'fault-pattern': withValue(
    'PATTERN',
    'timing of faults: long; bursts of short faults, mostly at the leader; churn, which keeps only a bare majority working; or, on real nodes, mixed (default long; on real nodes with --nemesis all, churn if the time limit allows). ' +
      "Settings follow, as in churn,timeout=1s,changes=40: timeout is the system's longest timeout; in simulation, changes limits the quorum changes, and profile aims them (docs/simulation.md)",
  ),
  ...replaced({ 'fault-bursts': 'TIME', 'quorum-churn': 'N', 'churn-profile': 'NAME' }),
  liveness: toggle('at the end, keep some nodes healthy, fail the others permanently, and require progress'),
  'recovery-time': withValue('TIME', `${recoverySummary} (default: no limit)`),
};

const load: Flags = inGroup('Load', {
  'time-limit': withValue('TIME', 'length of the main phase (default 60s; in simulation 20s of virtual time)'),
  concurrency: withValue('N', 'number of clients, such as 10, or 2n for two per node (default 2n)'),
  rate: withValue('N', 'operations per second, across all clients (default 100)'),
  ...timeouts,
});

const environment: Flags = inGroup('Environment', {
  env: withValue(
    'NAME',
    'docker: containers; local: processes on this machine; sim: deterministic simulation; attached: a running cluster, see --nodes (default docker if available, otherwise local)',
  ),
  'node-count': withValue('N', 'number of nodes (default 5 for most systems)'),
  ...networkFlags,
  nodes: withValue('HOST:PORT,...', 'test a running cluster at these client addresses'),
  'fault-script': withValue(
    'FILE',
    'with --nodes: script that injects and heals the faults (docs/running-clusters.md)',
  ),
  'node-memory': withValue('SIZE', 'memory limit per node, such as 256m or 2g (docker only; default no limit)'),
  'node-cpus': withValue('N', 'CPU limit per node, such as 0.5 (docker only; default no limit)'),
  pull,
});

const keepData = withValue(
  'WHEN',
  "when to keep the nodes' data files: failed (unless the run passes without a warning), always or never; logs are always kept (default failed)",
);

const output: Flags = inGroup('Output', {
  store,
  'keep-data': keepData,
  'past-results': pastResults,
  reporter,
  json: jsonOrFile,
});

const schedule = withValue(
  'FILE',
  "inject exactly the faults in this file, such as a run's schedule.json; the default time limit grows to cover them",
);
const stopEarly = toggle('stop a run at its first violation; does not affect the exit code');

export const testFlags = ({ systems, stores, workloads, nemeses }: Choices): Flags => ({
  ...inGroup('What to test', {
    system: withValue('NAME', `system to test: ${[...systems, ...stores].join(', ')}`),
    workload: withValue('NAME', `client workload: ${workloads.join(', ')} (default: usually register)`),
    set,
    bug,
    assertions,
    claim,
    availability,
    ...compose,
    config,
  }),
  ...inGroup('Faults', {
    nemesis: withValue(
      'NAMES',
      `faults to inject, as in partition:ring,kill: ${nemeses.join(', ')}, or all (default none)`,
    ),
    ...faultTiming,
    schedule,
    'match-roles': toggle(
      'with --schedule: if another node leads, swap the nodes so that each fault hits the same roles',
    ),
  }),
  ...load,
  ...environment,
  ...programGroup({
    ...lab,
    'node-names': withValue('NAMES', 'names of the nodes, separated by commas (default n0, n1 and so on)'),
    topology,
    ...logFlags,
  }),
  ...inGroup('Runs', {
    seeds: withValue('N', 'number of runs, with consecutive seeds (default 1); Jepsen calls it --test-count N'),
    seed: firstSeed,
    'stop-early': stopEarly,
  }),
  ...output,
});

const perSeed = '(default: varies by seed)';

export const exploreFlags = ({ systems, workloads, nemeses }: Choices): Flags => ({
  ...inGroup('What to test', {
    system: withValue('NAME', `system to test: ${systems.join(', ')}`),
    workload: withValue('NAME', `client workload: ${workloads.join(', ')} (default: usually register)`),
    set,
    bug,
    assertions,
    claim,
    availability,
    ...compose,
    config: withValue(
      'FILE',
      'configuration with your own protocols, workloads and nemeses; of its defaults, only system, workload, reporter and keep-data apply',
    ),
  }),
  ...inGroup('Faults', {
    nemesis: withValue(
      'NAMES',
      `faults to choose from, as in partition,kill: ${nemeses.join(', ')}, or all (default all)`,
    ),
    search: withValue(
      'NAME',
      'deep: like focused, with longer runs of programs and stores, lost repair messages and more option values; focused: mostly quorum churn; mixed: long faults, fault bursts and quorum churn; bursts: long faults and fault bursts; classic: long faults only (default deep)',
    ),
    'nemesis-interval': withValue('TIME', `average length of a fault, and of the pause between faults ${perSeed}`),
    'fault-pattern': withValue(
      'timeout=TIME',
      "give every seed fault bursts or quorum churn, timed by the system's longest timeout, or by the time that a store takes to fail over",
    ),
    ...replaced({ 'fault-bursts': 'TIME' }),
    liveness: {
      ...toggle('never add --liveness or --recovery-time to a run; by default, some runs end with a liveness phase'),
      isOnByDefault: true,
    },
    'recovery-time': withValue('TIME', `${recoverySummary} (default: at least 40 of its timeouts)`),
  }),
  ...inGroup('Load', {
    'time-limit': withValue('TIME', `length of the main phase, in virtual time ${perSeed}`),
    concurrency: withValue('N', `number of clients, such as 10, or 2n for two per node ${perSeed}`),
    rate: withValue('N', `operations per second, across all clients ${perSeed}`),
    'attempt-timeout': withValue('TIME', 'time before a client retries on another node'),
    'operation-timeout': withValue('TIME', 'time before a client gives up on an operation'),
  }),
  ...inGroup('Environment', {
    env: simulationOnly,
    'node-count': withValue('N', `number of nodes ${perSeed}`),
    ...networkFlags,
  }),
  ...programGroup({ ...lab, topology }),
  ...inGroup('Runs', {
    seeds: withValue('N', 'number of runs, with consecutive seeds (default 1000; with --bin, 200; for a store, 100)'),
    for: withValue('TIME', 'start new seeds for this long, such as 8h; with --seeds, stop at whichever ends first'),
    seed: firstSeed,
    jobs: withValue('N', 'seeds to run at once, at most one per CPU (default: one per CPU)'),
    shard,
    'keep-going': toggle('continue after a failure, and list failures by symptom'),
    shrink: {
      ...toggle('do not shrink the first failure'),
      isOnByDefault: true,
    },
    'check-determinism': withValue(
      'N',
      'run the first N seeds twice, in different threads, and compare their steps (default 0)',
    ),
  }),
  ...output,
});

export const matrixFlags = ({ systems, stores, workloads, nemeses }: Choices): Flags => ({
  ...inGroup('What to test', {
    system: withValue(
      'NAMES',
      `systems to test, separated by commas: ${[...systems, ...stores].join(', ')} (default: all except third-party stores)`,
    ),
    workload: withValue('NAMES', `client workloads: ${workloads.join(', ')} (default: each system's usual one)`),
    set: {
      ...set,
      description:
        'an option set, as in read=1,write=5; repeat the flag for more sets. Use defaults for no options, or all for every set in harness list --claims',
    },
    bug: withValue('SYSTEM:BUG', 'enable a planted bug in the cells whose faults reveal it, to see a matrix fail'),
    claim,
    availability,
    ...compose,
    config,
  }),
  ...inGroup('Faults', {
    nemesis: withValue(
      'NAMES',
      `faults to inject, one cell each; join faults with + to combine them, as in kill,partition+kill: ${nemeses.join(', ')} (default: each except none; with --bin, partition, pause and packets)`,
    ),
    ...faultTiming,
    // Earlier releases accepted this flag. It is still parsed, so that the command can reject it with an explanation.
    schedule: { ...schedule, isHidden: true },
  }),
  ...load,
  ...environment,
  ...programGroup(),
  ...inGroup('Runs', {
    seeds: withValue(
      'N',
      'number of runs per cell, with consecutive seeds (default 1; in simulation 20, or 3 with --bin or a store)',
    ),
    seed: firstSeed,
    'stop-early': stopEarly,
    jobs: withValue('N', 'cells to run at once (default 1); in simulation, threads to use (default: one per CPU)'),
    shard,
    shrink: {
      ...toggle('in simulation: do not shrink the first failure of each cell'),
      isOnByDefault: true,
    },
    resume: toggle('continue the latest interrupted matrix in the results folder, with its flags'),
    'fail-on-skip': failOnSkip,
  }),
  ...output,
});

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
  output: withValue(
    'FILE',
    "write the table to this file (default: in a checkout, update the manual's table for each fully tested system)",
  ),
  store,
  json,
});

export const imagesFlags: Flags = {
  base: withValue(
    'IMAGE',
    'Debian image with Node.js to build from; later runs use this base until the built images are removed',
  ),
  pull,
  json,
};

export const cleanFlags: Flags = {
  images: toggle('also remove the harness images that no container uses, and the unpacked images'),
  json,
  ...inGroup('Old runs', {
    runs: toggle('delete old runs from the results folder instead; needs --older-than, but not Docker'),
    'older-than': withValue('TIME', 'minimum age of the runs to delete, such as 14d or 12h'),
    'include-newest': toggle('also delete the newest run of each test, which is kept by default'),
    'dry-run': toggle('only show what would be deleted'),
    store,
  }),
};

export const doctorFlags: Flags = {
  env: withValue('NAME', 'check only this environment: docker, local or sim'),
  pull,
  json,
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

export const savedRunFlags: Flags = {
  config: withValue('FILE', "the run's configuration or store file, if it has moved (default: the path in test.json)"),
  store,
  json,
};

const otherProgram: Flags = {
  ...program,
  bin: withValue('FILE', "run this node program instead of the run's own, such as a corrected version"),
  solution: withValue('DIR', "for a run of --lab: build this src folder instead of the run's own"),
};

export const replayFlags: Flags = {
  repeat: {
    ...withValue('N', 'on real nodes: number of runs, all with the same faults and seed (default 1)'),
    alias: 'test-count',
  },
  bug: withValue('none', "turn the run's planted bug off, but keep the options that it set"),
  record: withValue('FILE', 'in simulation: write the whole run to this file as a script'),
  pull,
  ...otherProgram,
  ...savedRunFlags,
};

export const shrinkFlags: Flags = {
  'time-limit': withValue(
    'TIME',
    'time to spend on shrinking (default: in simulation a fixed amount of work; on real nodes 10m, or 20 runs if that is longer)',
  ),
  pull,
  ...otherProgram,
  ...savedRunFlags,
};

const earlierResults = withValue(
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
  verdict: withValue('NAME', 'show only the results with this verdict: passed, failed or undecided'),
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

export const mergeFlags: Flags = {
  store: withValue('DIR', 'results folder to merge into (default ./store)'),
  'fail-on-skip': failOnSkip,
  'past-results': pastResults,
  reporter,
  json: { ...jsonOrFile, description: `${jsonOrFile.description}; prints a list if the shards ran several commands` },
};

export const listFlags: Flags = {
  claims: toggle('show what each system claims under each option set'),
  measured: toggle(
    "with --claims: also measure them in simulation (about a minute); in a checkout, updates the manual's table",
  ),
  cap: toggle(
    'measure every system under the same partition, and its latency without one; in a checkout, updates docs/cap.md',
  ),
  seed: withValue('N', 'with --measured or --cap: random seed (default 1)'),
  output: withValue('FILE', 'with --measured or --cap: write the page to this file'),
  json,
};
