/** The flags of `test`, `explore`, `sweep` and `matrix`. */
import { type Search, searches } from '../../campaigns/searches.ts';
import {
  type DiskSweepOptions,
  type ExploreOptions,
  type MatrixOptions,
  type NetworkSweepOptions,
  type SweepOptions,
  type TestOptions,
  maxSeeds,
} from '../../campaigns/options.ts';
import { stageNumbers } from '../../campaigns/cases/case-order.ts';
import type { Selection, StoreSelection } from '../../catalogue/selection.ts';
import { environmentNames } from '../../core/environment-traits.ts';
import { topologyNames } from '../../protocol/maelstrom/topologies.ts';
import { fileSystems } from '../../core/observed/disk-calls.ts';
import { secondRecoveries } from '../../run/plan/plan.ts';
import { failOnChoices, listFailOn, noticeKinds } from '../../report/notices.ts';
import { splitNetwork } from '../../run/plan/network.ts';
import { parseShard } from '../../run/plan/shard.ts';
import {
  type Choices,
  type Flag,
  type Flags,
  type FlagsFor,
  inGroup,
  onByDefault,
  toggle,
  withPath,
  withReader,
  withValue,
} from './flag.ts';
import type { JsonOptions, OutputOptions } from './output-options.ts';
import {
  asAvailability,
  asAxis,
  asCpus,
  asFaultPattern,
  asMemory,
  asNemeses,
  asOptionSets,
  asHoldTime,
  asPlanTime,
  asTimeBudget,
  asTiming,
} from './run-values.ts';
import {
  compose,
  config,
  failOnSkip,
  failures,
  jsonFile,
  jsonOrFile,
  keepData,
  kubernetes,
  pastResults,
  program,
  pull,
  reporter,
  set,
  simulationOnly,
  store,
} from './shared-flags.ts';
import { asCount, asName, asNames, asNumber, asOneOf, asSettings, asText } from './values.ts';

type RunArguments = OutputOptions & JsonOptions;

export type TestArguments = Selection & TestOptions & RunArguments;
export type ExploreArguments = Selection & ExploreOptions & RunArguments;
type SweepOutput = OutputOptions & JsonOptions & { readonly env?: 'sim'; readonly list?: boolean };
export type DiskSweepArguments = Selection & DiskSweepOptions & SweepOutput;
export type NetworkSweepArguments = StoreSelection & NetworkSweepOptions & SweepOutput;
export type SweepArguments = Selection & SweepOptions & SweepOutput;
export type MatrixArguments = Omit<Selection, 'system' | 'lab' | 'solution'> &
  Omit<MatrixOptions, 'assertions'> &
  RunArguments & { readonly resume?: boolean };

const withNumber = (description: string) => withReader(asNumber, 'N', description);
const withCount = (description: string) => withReader(asCount(1), 'N', description);
const withTime = (description: string) => withReader(asPlanTime, 'TIME', description);
const seeds = (description: string) => withReader(asCount(1, maxSeeds), 'N', description);
const clients = (description: string) => withReader(asName<`${number}n`>, 'N', description);
const nemesisList = (description: string) => withReader(asNemeses, 'NAMES', description);

const lab = {
  lab: withReader(
    asName<'6.5840'>,
    'COURSE',
    "build and test a solution of MIT's Raft labs: --lab 6.5840 path/to/src (docs/guides/node-programs.md)",
  ),
  solution: withPath('DIR', 'with --lab: the src folder, which may also be given without this flag (default .)'),
};
const claim = withValue(
  'MODEL',
  "consistency model to check under every fault, in place of the system's own claim; harness list WORKLOAD shows the models",
);
const bug = withValue('NAME', 'enable a planted bug; harness list SYSTEM shows them');
const network = withReader(
  asSettings((given, flag) => splitNetwork(asText(given, flag))),
  'PROFILE',
  'network conditions of the simulation or of node programs, as in delay=100 or delay=1-20,loss=0.01. Probabilities: loss, repair-loss, duplicate, slow, hold, stale, late-duplicate, late-request, replay. ' +
    'Milliseconds: delay, client, exponential, late-init, slow-max, hold-max, stale-max, late-duplicate-max, late-request-max, replay-max-age (docs/guides/searching.md)',
);
export const availability: Flag<'total' | number> = withReader(
  asAvailability,
  'total|FRACTION',
  'fail unless all calls, or this fraction of them, succeed (default: no requirement)',
);
const failOnOneOf = <Name extends string>(choices: readonly Name[]): Flag<Name[]> =>
  withReader(
    (given, flag) => asNames(given, flag).map((name) => asOneOf('value of --fail-on', choices)(name, flag)),
    'EVENTS',
    `also fail on ${Object.values(noticeKinds)
      .flatMap(({ event, failOn: name }) => (choices.some((one) => one === name) ? `${event} (${name})` : []))
      .join('; ')}`,
  );
const failOn = failOnOneOf(failOnChoices);
const searchFailOn = failOnOneOf([...failOnChoices, 'unreached']);
const networkFailOn = failOnOneOf(listFailOn(() => true));
export const topology: Flag<string> = withReader(
  asOneOf('topology', topologyNames),
  'NAME',
  'neighbors that the broadcast workload suggests: grid, line, total, tree, tree2, tree3 or tree4 (default grid)',
);
export const logFlags: FlagsFor<Pick<TestOptions, 'logStderr' | 'logNetSend' | 'logNetRecv'>> = {
  'log-stderr': toggle("print the nodes' standard error during the run"),
  'log-net-send': toggle('print each message that a node sends'),
  'log-net-recv': toggle('print each message that a node receives'),
};
const firstSeed = withNumber('first random seed (default: chosen at random and printed)');
const shard = withReader(
  (given, flag) => parseShard(asText(given, flag)),
  'I/N',
  'run only part I of N, as in 2/5 on the second of five machines; needs --seed (docs/guides/ci.md)',
);
const assertions = onByDefault("ignore the system's own assertions, to find what clients can observe");

const timeouts = {
  'attempt-timeout': withTime('time before a client retries on another node (default 1s)'),
  'operation-timeout': withTime('time before a client gives up on an operation (default 5s)'),
};

const timing = withReader(
  asTiming,
  'TIMES',
  'how slow a store is, as in start=40s,latency=50ms,failover=30s,restart=20s; timeouts, faults and the time limit follow (default: measured, see docs/reference/store-reference.md)',
);

const recoveryTime = withTime(
  "how long replicas may take to converge (default: the system's own bound, or 3m; 25s for a node program); in simulation, it also sets --stall-time",
);
const stallSummary = 'fail if a simulated node program or store still serves nothing this long after healing';

const upgradeFrom = withValue(
  'FOLDER|IMAGE',
  'with --nemesis upgrade: the old version, as a folder with its programs, such as ./old/bin, or an image',
);

const fileSystem = {
  'file-system': withReader(
    asOneOf('file system', fileSystems),
    'NAME',
    'what a simulated power loss keeps; with posix, a change to a name is durable only after its directory is synced (default ext4)',
  ),
};

const faultTiming = {
  'nemesis-interval': withTime(
    'average length of a fault, and of the pause between faults (default 5s; in simulation 2s)',
  ),
  'fault-pattern': withReader(
    asFaultPattern,
    'PATTERN',
    'timing of faults: long; bursts of short faults, mostly at the leader; churn, which keeps only a bare majority working; in simulation, failovers, which plays scenarios around changes of leader, or recoveries, which plays those that need no election; or, on real nodes, mixed (default long; on real nodes with --nemesis all, churn if the time limit allows). ' +
      "Settings follow, as in churn,timeout=1s,changes=40: timeout is the system's longest timeout; in simulation, changes limits the quorum changes, and profile aims them (docs/guides/searching.md)",
  ),
  liveness: toggle('at the end, keep some nodes healthy, fail the others permanently, and require progress'),
  'recovery-time': recoveryTime,
  'stall-time': withTime(`${stallSummary} (default: no limit)`),
  'upgrade-from': upgradeFrom,
};

const load = inGroup('Load', {
  'time-limit': withTime('length of the main phase (default 60s; in simulation 20s of virtual time)'),
  concurrency: clients('number of clients, such as 10, or 2n for two per node (default 2n)'),
  rate: withNumber('operations per second, across all clients (default 100)'),
  ...timeouts,
  timing,
});

const environment = inGroup('Environment', {
  env: withReader(
    asOneOf('environment', environmentNames),
    'NAME',
    'docker: containers; local: processes on this machine; sim: deterministic simulation; attached: a running cluster, see --nodes; kubernetes: running pods, see --namespace (default docker if available, otherwise local)',
  ),
  'node-count': withNumber('number of nodes (default 5 for most systems)'),
  ...fileSystem,
  network,
  nodes: withReader(asNames, 'HOST:PORT,...', 'test a running cluster at these client addresses'),
  'fault-script': withPath(
    'FILE',
    'with --nodes: script that injects and heals the faults (docs/guides/running-clusters.md)',
  ),
  'node-memory': withReader(
    asMemory,
    'SIZE',
    'memory limit per node, such as 256m or 2g (docker only; default no limit)',
  ),
  'node-cpus': withReader(asCpus, 'N', 'CPU limit per node, such as 0.5 (docker only; default no limit)'),
  pull,
});

const output = inGroup('Output', {
  store,
  'keep-data': keepData,
  failures,
  'past-results': pastResults,
  reporter,
  json: jsonOrFile,
  'json-file': jsonFile,
});

const schedule = withPath(
  'FILE',
  "inject exactly the faults in this file, such as a run's schedule.json; the default time limit grows to cover them",
);
const stopEarly = toggle('stop a run at its first violation; does not affect the exit code');

export const testFlags = ({ systems, stores, workloads, nemeses }: Choices): FlagsFor<TestArguments> => ({
  ...inGroup('What to test', {
    system: withValue(
      'NAME',
      `system to test: a file such as ./mystore.mjs, a configured name, or ${[...systems, ...stores].join(', ')}`,
    ),
    workload: withValue('NAME', `client workload: ${workloads.join(', ')} (default: usually register)`),
    set,
    bug,
    assertions,
    claim,
    availability,
    'fail-on': failOn,
    ...compose,
    config,
  }),
  ...inGroup('Faults', {
    nemesis: nemesisList(`faults to inject, as in partition:ring,kill: ${nemeses.join(', ')}, or all (default none)`),
    ...faultTiming,
    'second-recovery': withReader(
      asOneOf('kind of second recovery', secondRecoveries),
      'STEPS',
      'more steps after the recovery; restart: write, and then restart all nodes; all: also delete keys, call the admin functions and restart again (default: no more steps)',
    ),
    schedule,
    'match-roles': toggle(
      'with --schedule: if another node leads, swap the nodes so that each fault hits the same roles',
    ),
  }),
  ...load,
  ...environment,
  ...kubernetes,
  ...inGroup('Node programs', {
    ...program,
    ...lab,
    'node-names': withReader(asNames, 'NAMES', 'names of the nodes, separated by commas (default n0, n1 and so on)'),
    topology,
    ...logFlags,
  }),
  ...inGroup('Runs', {
    seeds: withCount('number of runs, with consecutive seeds (default 1); Jepsen calls it --test-count N'),
    seed: firstSeed,
    'stop-early': stopEarly,
    'cut-at': withTime('end the main phase after this time, without changing the faults before it'),
  }),
  ...output,
});

const perSeed = '(default: varies by seed)';

const someDefaults = 'of its defaults, only system, workload, reporter and keep-data apply';

const exploreRuns = inGroup('Runs', {
  seeds: seeds('number of runs, with consecutive seeds (default 1000; with --bin, 200; for a store, 100)'),
  for: withReader(asTimeBudget, 'TIME', 'search for this long, such as 8h; with --seeds, stop at whichever ends first'),
  seed: firstSeed,
  jobs: withCount('number of CPUs to use (default: all)'),
  shard,
  resume: toggle(
    'save the progress, and continue from the last checkpoint if the flags and the system are unchanged; needs --seed',
  ),
  'keep-going': toggle('continue after a failure, and list failures by symptom'),
  shrink: onByDefault('do not shrink the first failure'),
  'check-determinism': withReader(
    asCount(0),
    'N',
    'run the first N seeds twice, in different threads, and compare their steps (default 0)',
  ),
});

const sweptCases = {
  stages: withReader(
    asCount(1, stageNumbers.length),
    'N',
    'end the sweep after this stage; the first is small, and covers every site (default: run all stages)',
  ),
  site: withReader(asNames, 'SITES', 'sweep only these sites: names from the table, or parts of the text beside them'),
  'skip-site': withReader(asNames, 'SITES', 'leave these sites out of the sweep'),
};

const hold = withReader(
  asHoldTime,
  'TIME',
  'how long a message is delayed; it should outlast every lease (default 35s)',
);

/**
 * Returns the flags of `sweep disk` or `sweep network`. `own` holds the flags that only this kind of sweep has. Some
 * shared flags are described differently for the two kinds, and `help` holds the texts for this kind.
 */
const sweepFlags = <Own extends Flags, Event>(
  { stores, workloads }: Choices,
  own: Own,
  failOnEvents: Flag<Event[]>,
  help: { readonly [Name in 'concurrency' | 'rate' | 'nodeCount']: string },
) => ({
  ...inGroup('What to test', {
    system: withValue(
      'NAME',
      `store to test: a file such as ./mystore.mjs, a configured name, or ${stores.join(', ')}`,
    ),
    workload: withValue('NAME', `client workload: ${workloads.join(', ')} (default: usually register)`),
    set,
    assertions,
    claim,
    availability,
    'fail-on': failOnEvents,
    ...compose,
    config: withPath('FILE', `configuration with your own stores; ${someDefaults}`),
  }),
  ...inGroup('Cases', { ...sweptCases, list: toggle('list the sites and their cases, and run none of them') }),
  ...own,
  ...inGroup('Load', {
    concurrency: clients(`number of clients, such as 10, or 2n for two per node (default ${help.concurrency})`),
    rate: withNumber(`operations per second, across all clients (default ${help.rate})`),
    'attempt-timeout': withTime('time before a client retries on another node'),
    'operation-timeout': withTime('time before a client gives up on an operation'),
    timing,
  }),
  ...inGroup('Environment', {
    env: simulationOnly,
    'node-count': withNumber(`number of nodes (default: ${help.nodeCount})`),
    network,
  }),
  ...inGroup('Runs', {
    for: withReader(asTimeBudget, 'TIME', 'start new cases for this long, such as 10m'),
    seed: withNumber('random seed of the run that every case repeats (default: chosen at random and printed)'),
    jobs: withCount('cases to run at once, at most one per CPU (default: one per CPU)'),
    shard,
    shrink: onByDefault('do not shrink the first failure'),
  }),
  ...output,
});

const sweepTime = (description: string) =>
  withReader((given, flag) => asPlanTime(given, flag, 'time-limit'), 'TIME', description);

const ownDiskFlags = {
  ...inGroup('Cases', fileSystem),
  ...inGroup('Node programs', { ...program, ...lab, topology }),
  ...inGroup('Load', {
    'extra-load-time': sweepTime('additional workload before the first admin call, in virtual time (default: none)'),
  }),
};

const ownNetworkFlags = inGroup('Cases', {
  hold,
  'rare-message-wait': sweepTime(
    'how long to wait for rare messages, such as those of a periodic task, in virtual time (default 31s, and 10s in stages 2 and 3)',
  ),
});

export const diskSweepFlags = (choices: Choices): FlagsFor<DiskSweepArguments> =>
  sweepFlags(choices, ownDiskFlags, failOn, {
    concurrency: '3n',
    rate: '40',
    nodeCount: "the store's own number or 3, and also a cluster of one",
  });

export const networkSweepFlags = (choices: Choices): FlagsFor<NetworkSweepArguments> =>
  sweepFlags(choices, ownNetworkFlags, networkFailOn, {
    concurrency: '2n; stage 1 makes one call at a time',
    rate: '10; not used in stage 1',
    nodeCount: "the store's own number, or 3",
  });

export const exploreFlags = ({ systems, stores, workloads, nemeses }: Choices): FlagsFor<ExploreArguments> => ({
  ...inGroup('What to test', {
    system: withValue(
      'NAME',
      `system to test: a file such as ./mystore.mjs, a configured name, or ${[...systems, ...stores].join(', ')}`,
    ),
    workload: withValue('NAME', `client workload: ${workloads.join(', ')} (default: usually register)`),
    set,
    bug,
    assertions,
    claim,
    availability,
    'fail-on': searchFailOn,
    ...compose,
    config: withPath('FILE', `configuration with your own protocols, workloads and nemeses; ${someDefaults}`),
  }),
  ...inGroup('Faults', {
    nemesis: nemesisList(`faults to choose from, as in partition,kill: ${nemeses.join(', ')}, or all (default all)`),
    search: withReader(
      asOneOf('search', Object.keys(searches) as Search[]),
      'NAME',
      'deep: focused, plus, for a protocol, lost repair messages, more option values and some seeds of mixed; focused: mostly quorum churn, or failovers for a store; mixed: long faults, fault bursts and quorum churn; bursts: long faults and fault bursts; classic: long faults only (default deep)',
    ),
    'nemesis-interval': withTime(`average length of a fault, and of the pause between faults ${perSeed}`),
    'fault-pattern': withReader(
      asFaultPattern,
      'timeout=TIME',
      "give every seed fault bursts or quorum churn, timed by the system's longest timeout, or by the time that a store takes to fail over",
    ),
    liveness: onByDefault(
      'never add --liveness or --stall-time to a run; by default, some runs end with a liveness phase',
    ),
    'recovery-time': recoveryTime,
    'stall-time': withTime(`${stallSummary} (default: at least 40 of its timeouts)`),
    'upgrade-from': upgradeFrom,
  }),
  ...inGroup('Load', {
    'time-limit': withTime(`length of the main phase, in virtual time ${perSeed}`),
    concurrency: clients(`number of clients, such as 10, or 2n for two per node ${perSeed}`),
    rate: withNumber(`operations per second, across all clients ${perSeed}`),
    'attempt-timeout': withTime('time before a client retries on another node'),
    'operation-timeout': withTime('time before a client gives up on an operation'),
    timing,
  }),
  ...inGroup('Environment', {
    env: withReader(
      simulationOnly.read,
      'sim',
      'simulate every seed; by default, most seeds of the workload commands run on isolated processes',
    ),
    'node-count': withNumber(`number of nodes ${perSeed}`),
    ...fileSystem,
    network,
  }),
  ...inGroup('Node programs', { ...program, ...lab, topology }),
  ...exploreRuns,
  ...output,
});

export const matrixFlags = ({ systems, stores, workloads, nemeses }: Choices): FlagsFor<MatrixArguments> => ({
  ...inGroup('What to test', {
    system: withReader(
      asAxis,
      'NAMES',
      `systems to test, separated by commas: ${[...systems, ...stores].join(', ')} (default: all except third-party stores)`,
    ),
    workload: withReader(
      asAxis,
      'NAMES',
      `client workloads: ${workloads.join(', ')} (default: each system's usual one)`,
    ),
    set: {
      ...set,
      read: asOptionSets,
      description:
        'an option set, as in read=1,write=5; repeat the flag for more sets. Use defaults for no options, or all for every set in harness list --claims',
    },
    bug: withValue('SYSTEM:BUG', 'enable a planted bug in the cells whose faults reveal it, to see a matrix fail'),
    claim,
    availability,
    'fail-on': failOn,
    ...compose,
    config,
  }),
  ...inGroup('Faults', {
    nemesis: withReader(
      (given, flag) => asAxis(given, flag)?.map((cell) => asNemeses(cell, flag)),
      'NAMES',
      `faults to inject, one cell each; join faults with + to combine them, as in kill,partition+kill: ${nemeses.join(', ')} (default: each except none, stop and upgrade; with --bin, partition, pause and packets)`,
    ),
    ...faultTiming,
  }),
  ...load,
  ...environment,
  ...kubernetes,
  ...inGroup('Node programs', program),
  ...inGroup('Runs', {
    seeds: seeds(
      'number of runs per cell, with consecutive seeds (default 1; in simulation 20, or 3 with --bin or a store)',
    ),
    seed: firstSeed,
    'stop-early': stopEarly,
    jobs: withCount('cells to run at once (default 1); in simulation, threads to use (default: one per CPU)'),
    shard,
    shrink: onByDefault('in simulation: do not shrink the first failure of each cell'),
    resume: toggle('continue the latest interrupted matrix in the results folder, with its flags'),
    'fail-on-skip': failOnSkip,
  }),
  ...output,
});
