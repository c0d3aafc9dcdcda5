/**
 * The options of the commands that run tests. Each has a flag in `src/frontend/options/`, and the API derives its
 * types from these. `harness COMMAND --help-all` shows the defaults.
 */
import type { EnvironmentName } from '../core/environment-traits.ts';
import type { NemesisList } from '../core/options/nemesis-list.ts';
import type { Bytes, Optional, Path, Seconds } from '../core/options/option-values.ts';
import type { Settings } from '../core/options/settings.ts';
import type { Shard } from '../report/run-summary.ts';
import type { Timing } from '../protocol/store-timing.ts';
import type { FailOn, NetworkFailOn, SearchFailOn } from '../report/notices.ts';

export interface PatternSettings {
  readonly name: string | undefined;
  /** The system's longest timeout. */
  readonly timeout?: Seconds | undefined;
  /** The maximum number of quorum changes. */
  readonly changes?: number | undefined;
  readonly profile?: string | undefined;
}

export interface TimeBudget {
  readonly seconds: number;
  /** The duration as the user wrote it, with a unit. */
  readonly text: string;
}

export type StoreOption = Optional<{
  /** The results folder. Default: `./store`. */
  store: Path;
}>;

export type PullOption = Optional<{
  /** Whether to pull the images that Docker lacks. */
  pull: 'missing' | 'never';
}>;

/** The options that `test` and `explore` share. */
export type RunOptions = StoreOption &
  Optional<{
    /** The client workload, such as `register` or `append`. */
    workload: string;
    /** The options of the system or the workload, such as `{ keys: 10 }`. */
    set: Settings;
    /** The planted bug to enable. */
    bug: string;
    /** Set to false to ignore the system's own assertions. If the system is a protocol, false requires simulation. */
    assertions: boolean;
    /** The consistency model to check in place of the system's own claim. */
    claim: string;
    /** The fraction of calls that must succeed. */
    availability: 'total' | number;
    /**
     * The events that also count as failures, such as:
     * - A node crashes, although an injected fault may explain the crash.
     * - A node does not start again, although the store's guarantees allow that.
     * - A node reports an impossible status, such as a term that decreases.
     */
    failOn: readonly FailOn[];
    /** The folder of known failures. Each new failure is compared with the ones that are not marked as fixed. */
    failures: Path;
    /** The faults to inject, such as `['partition:ring', 'kill']` or `['all']`. */
    nemesis: NemesisList;
    /** The average length of a fault, and of the pause between faults. */
    nemesisInterval: Seconds;
    /** The timing of faults, such as `churn,timeout=1s`. `explore` takes only `timeout=TIME`. */
    faultPattern: PatternSettings;
    /** Whether runs end with a liveness phase. By default, `test` has none, and some seeds of `explore` have one. */
    liveness: boolean;
    /** The time within which replicas must converge, and a simulated node program or store must serve again. */
    recoveryTime: Seconds;
    /**
     * The time within which the cluster must serve again. Unlike `recoveryTime`, it sets no deadline for replicas to
     * converge. By default, `explore` derives it from the system's measured timeout.
     */
    stallTime: Seconds;
    /** The old version for the nemesis `upgrade`: a folder with its programs, such as `./old/bin`, or an image. */
    upgradeFrom: string;
    /** The length of the main phase. */
    timeLimit: Seconds;
    /** The number of clients, or `2n` for two per node. */
    concurrency: number | `${number}n`;
    /** Operations per second, across all clients. */
    rate: number;
    /** The time before a client retries on another node. */
    attemptTimeout: Seconds;
    /** The time before a client gives up on an operation. */
    operationTimeout: Seconds;
    /** How long the store takes to recover, such as `failover=30s,restart=20s`. Default: measured during the run. */
    timing: Timing;
    nodeCount: number;
    /** The simulated network conditions, such as `{ delay: '1-20', loss: 0.01 }`. */
    network: Settings;
    /**
     * Which changes survive a simulated power loss. With `posix`, a created, renamed or deleted file needs an fsync of
     * its directory to be durable. Default: `ext4`.
     */
    fileSystem: 'ext4' | 'posix';
    /** The neighbors that the broadcast workload suggests to a node program. */
    topology: string;
    /** The number of runs, with consecutive seeds. */
    seeds: number;
    /** The first random seed. Default: chosen at random. */
    seed: number;
    /** When to keep the nodes' data files. */
    keepData: 'failed' | 'always' | 'never';
  }>;

export type KubernetesOptions = Optional<{
  /** The kubectl context to use. harness never falls back to the current context. */
  context: string;
  /** The namespace of the store's pods. It needs a label that allows faults. */
  namespace: string;
  /** A label selector for the store's pods. Default: all pods of the namespace. */
  selector: string;
  /** The Secret with the clients' credentials. Default: the Secrets that the pods use. */
  secret: string;
  /** The image that injects the faults. */
  agentImage: string;
  /** The image that relays the clients' connections. */
  relayImage: string;
  /** Whether to allow faults that would destroy a pod's data, or after which the pod would not come back. */
  allowDataLoss: boolean;
}>;

/** The options that `test` and `matrix` share, and `explore` lacks. */
export type EnvironmentOptions = PullOption &
  KubernetesOptions &
  Optional<{
    /** Where the nodes run. Default: `docker` if it is available, otherwise `local`. */
    env: EnvironmentName;
    /** The client addresses of a running cluster, each as `host:port`. */
    nodes: readonly string[];
    /** The script that injects and heals the faults of a running cluster. */
    faultScript: Path;
    /** The memory limit per container: bytes, or a size such as `256m`. */
    nodeMemory: Bytes;
    /** The CPU limit per container. */
    nodeCpus: number;
    /** Stops a run at its first violation. */
    stopEarly: boolean;
  }>;

export type TestOptions = RunOptions &
  EnvironmentOptions &
  Optional<{
    /** A file with the exact faults to inject, such as a run's `schedule.json`. */
    schedule: Path;
    /**
     * Restarts the store after it has recovered from the faults, to test that it can recover again.
     * - `restart`: the run writes more data, and restarts the nodes.
     * - `all`: as `restart`. The run then writes, deletes old keys, calls the admin functions and restarts again.
     */
    secondRecovery: 'all' | 'restart';
    /**
     * Stops the main phase after this many seconds. Until then, the run injects the same faults as a full run, which a
     * shorter `timeLimit` does not guarantee. Use it to repeat a run that `explore` stopped at the end of `--for`.
     */
    cutAt: Seconds;
    /**
     * Makes the faults of `schedule` follow roles instead of node names. For example, a fault that hit the leader n1
     * hits n2 if n2 leads in this run.
     */
    matchRoles: boolean;
    /** The names of a node program's nodes. */
    nodeNames: readonly string[];
    /** Logs a node program's standard error. */
    logStderr: boolean;
    /** Logs each message that a node program sends. */
    logNetSend: boolean;
    /** Logs each message that a node program receives. */
    logNetRecv: boolean;
  }>;

export type ExploreOptions = Omit<RunOptions, 'failOn'> &
  Optional<{
    /**
     * The events that also count as failures, as in `test`. With `unreached`, the search is inconclusive unless each of
     * the system's assertions is reached by some seed.
     */
    failOn: readonly SearchFailOn[];
    /** The mix of fault patterns. Default: `deep`. */
    search: 'deep' | 'focused' | 'mixed' | 'bursts' | 'classic';
    /**
     * With `sim`, every seed is simulated. By default, most seeds of the workload `commands` use isolated processes.
     */
    env: 'sim';
    /** The time budget of the whole search. */
    for: TimeBudget;
    /** The number of CPUs to use. Default: all. */
    jobs: number;
    /** The part of the seeds to run, such as `2/5`. */
    shard: Shard;
    /** Continues an interrupted search from its checkpoint. Needs the same options, system and version of harness. */
    resume: boolean;
    /** Continues after a failure. */
    keepGoing: boolean;
    /** Whether to shrink the first failure. Default: true. */
    shrink: boolean;
    /** The number of seeds that run twice, to compare their steps. */
    checkDeterminism: number;
  }>;

/** The options of a run that a sweep does not accept. A sweep chooses its own faults, and does not test protocols. */
type NotInSweeps =
  | 'timeLimit'
  | 'nemesis'
  | 'nemesisInterval'
  | 'faultPattern'
  | 'liveness'
  | 'recoveryTime'
  | 'stallTime'
  | 'upgradeFrom'
  | 'seeds'
  | 'bug';

type CommonSweepOptions = Omit<RunOptions, NotInSweeps> &
  Optional<{
    /**
     * The last stage to run. A sweep runs its cases in stages. The first stage is small, and covers every site: each
     * place in the store that changes the disk, or each kind of message.
     */
    stages: number;
    /**
     * Restricts the sweep to these sites. Each entry is a site's id from the table that a sweep prints, or a part of
     * the text that describes the site's disk call or message.
     */
    site: readonly string[];
    /** The sites to leave out, given like `site`. */
    skipSite: readonly string[];
    /** The time budget. Once it is used up, no new case starts. */
    for: TimeBudget;
    /** The number of cases that run at once. Default: one per CPU. */
    jobs: number;
    /** The part of the cases to run, such as `2/5`. */
    shard: Shard;
    /** Whether to shrink the first failure. Default: true. */
    shrink: boolean;
  }>;

export type DiskSweepOptions = CommonSweepOptions &
  Optional<{
    /** How much longer the workload runs before the first admin call, in virtual time. */
    extraLoadTime: Seconds;
  }>;

export type NetworkSweepOptions = Omit<CommonSweepOptions, 'topology' | 'failOn' | 'fileSystem'> &
  Optional<{
    /** How long to wait for rare messages, such as those of a periodic task, in virtual time. */
    rareMessageWait: Seconds;
    /**
     * The events that also count as failures. A network sweep accepts two more than the other commands:
     * - `gateway` counts a violation that occurs after harness has replaced a reply with the HTTP error 504.
     * - `unread` makes the sweep inconclusive if harness cannot parse some connection, for example because it uses TLS.
     */
    failOn: readonly NetworkFailOn[];
    /** How long a message is delayed. It should outlast every lease. Default: 35 seconds. */
    hold: Seconds;
  }>;

export type SweepOptions =
  | (DiskSweepOptions & { readonly kind: 'disk' })
  | (NetworkSweepOptions & { readonly kind: 'network' });

/** The target of a sweep's faults: the system calls that change the disk, or the messages between Compose services. */
export type SweepKind = SweepOptions['kind'];

export type MatrixOptions = Omit<RunOptions, 'workload' | 'set' | 'bug' | 'nemesis' | 'topology'> &
  Pick<ExploreOptions, 'jobs' | 'shard' | 'shrink'> &
  EnvironmentOptions &
  Optional<{
    /** Default: all systems except third-party stores. */
    system: readonly string[];
    /** Default: the usual workload of each system. */
    workload: readonly string[];
    /** The option sets. `all` stands for the sets that `harness list --claims` shows. */
    set: readonly (Settings | 'all')[];
    /** The nemeses of each cell. Default: one cell for each nemesis. */
    nemesis: readonly NemesisList[];
    /** A bug to plant in the cells whose nemeses can expose it, as `SYSTEM:BUG`. */
    bug: string;
    /** Makes the matrix undecided if it skips a cell. */
    failOnSkip: boolean;
  }>;

/** Where a replay stops a node to write its core file. */
export type DebugOptions = Optional<{
  /**
   * Stops just before this step of the failure's story, the numbered list of events in the run's report. Steps count
   * from 1, and `key` selects the decisive one.
   */
  step: number | 'key';
  at: Seconds;
  node: string;
  /** A breakpoint in the node's source code. From `step` or `at`, the node runs on until it reaches this line. */
  break: { readonly file: string; readonly line: number };
  /**
   * Stops at the last time that the node executed the line `break` before `step` or `at`. By default, the node stops
   * the next time that it reaches that line.
   */
  last: boolean;
}>;

export type ReplayOptions = PullOption &
  DebugOptions &
  Optional<{
    /** The number of runs on real nodes. */
    repeat: number;
    /** Turns the run's planted bug off. */
    bug: 'none';
    /** Options that replace those of the saved run, such as the path of a fixed build. */
    set: Settings;
    /** The file in which to save a simulated run as a script. */
    record: Path;
    /** When to keep the nodes' data files. */
    keepData: 'failed' | 'always' | 'never';
    /** For a folder of failures: the number of scripts that run at once. Default: one per CPU. */
    jobs: number;
  }>;

export type ShrinkOptions = PullOption &
  Optional<{
    /** The time to spend on shrinking. Default: a fixed amount of work in simulation. */
    for: Seconds;
    /** The number of simulated trials to run at once. Default: one per CPU. */
    jobs: number;
  }>;

export const defaultResultsFolder = 'store';

/** The upper limit of `seeds`. A thousand machines could not run this many seeds in a month. */
export const maxSeeds = 1e12;
