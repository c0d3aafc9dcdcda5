/**
 * The plan of a run: everything that determines the run, as plain data. It is saved in test.json, so that the run can
 * be analyzed and repeated. A `Test` is a plan whose names have been resolved.
 */
import { type EnvironmentName, traitsOf } from '../../core/environment-traits.ts';
import { groupBy } from '../../core/group-by.ts';
import { type Claim, type Survival, plainClaim } from '../../protocol/claim.ts';
import type { Guarantee } from '../../protocol/guarantees.ts';
import type { KubernetesTarget } from '../../protocol/origin.ts';
import type { UpgradeSource } from '../../protocol/store-node.ts';
import type { NodeId } from '../../core/ids.ts';
import { type Duration, milliseconds } from '../../core/time.ts';
import type { OptionValues, Workload, WorkloadPlan } from '../../generators/workload.ts';
import type { ChurnPreset } from '../schedule/churn/profile.ts';
import type { RealPatternName } from '../schedule/real/pattern.ts';
import type { ScriptedFault } from '../schedule/scripted-scheduler.ts';
import { type NemesisSelection } from '../schedule/selection.ts';
import type { SystemOptions } from '../../protocol/protocol.ts';
import type { Bug, System } from '../../protocol/system.ts';
import type { Shrinkage } from '../../report/shrinkage.ts';
import type { PlayedScenario } from '../schedule/failovers/recording.ts';
import type { Script } from './script.ts';
import { type PlannedNetwork, maxRoundTrip } from './network.ts';
import { type NemesisList, namesNemesis } from '../../core/options/nemesis-list.ts';
import type { Nemesis } from '../../nemesis/nemesis.ts';
import type { Timing } from '../../protocol/store-timing.ts';
import type { FailOn } from '../../report/notices.ts';

/** The configuration files that harness looks for if `--config` is not given, in search order. */
export const defaultConfigFiles: readonly string[] = ['ts', 'mts', 'js', 'mjs'].map((end) => `harness.config.${end}`);

/** A user's file that defines parts of the run. */
export interface Source {
  /** The flag that selects the file. */
  readonly flag: 'system' | 'config' | 'bin' | 'client' | 'lab';
  /** The absolute path of the file, or of the folder of `--lab`. For a built-in client, the working directory. */
  readonly path: string;
  /** The built-in client of `--client NAME`. */
  readonly client?: string | undefined;
  /** The absolute path of the configuration that was loaded beside `--system FILE` or `--client FILE`. */
  readonly config?: string | undefined;
  /** The absolute paths of the Compose files that belong to `--client FILE`. */
  readonly compose?: readonly string[] | undefined;
  /** The name of the store of `--client FILE`, whose folder may have another name in another checkout. */
  readonly name?: string | undefined;
  /** The entries of `--services` for each Compose project, by system. Missing if none were recorded. */
  readonly services?: { readonly [system: string]: readonly string[] } | undefined;
  /** Set if the store's nodes are the pods of a namespace. `services` lists them. */
  readonly kubernetes?: KubernetesTarget | undefined;
  /** The arguments of a node program. */
  readonly args?: readonly string[] | undefined;
  /** The node program that `--lab` has built. It is not stored, because each command builds the current code. */
  readonly executable?: string | undefined;
  /** The flags whose defaults the file overrides. */
  readonly defaults: readonly string[];
}

export const isProgramSource = (source: Source | null | undefined): boolean =>
  source?.flag === 'bin' || source?.flag === 'lab';

/** `results/stored-plan.ts` defines how the fields are stored in test.json. */
export interface RunPlan {
  readonly system: string;
  /** Null if the run uses only built-in parts. */
  readonly source: Source | null;
  readonly bug: string | null;
  /** Every option of the system with its value. */
  readonly systemOptions: OptionValues;
  /** The text that is stored in place of each secret option. Missing if the system has none. */
  readonly masks?: OptionValues;
  readonly workload: string;
  readonly workloadOptions: OptionValues;
  /** In command-line syntax: `partition:ring`, `kill`. */
  readonly nemeses: readonly string[];
  readonly environment: EnvironmentName;
  readonly environmentReason: string;
  /** An existing cluster: the values of `--nodes` and `--fault-script`. Absent if the harness starts the nodes. */
  readonly cluster?: RunningCluster | undefined;
  readonly nodes: readonly NodeId[];
  /** The number of client threads. */
  readonly concurrency: number;
  /** Operations per second, across all threads. */
  readonly rate: number;
  /** The length of the main phase, excluding setup, healing and the final reads. */
  readonly timeLimit: Duration;
  /** The mean pause between two faults. */
  readonly nemesisInterval: Duration;
  readonly pattern: PlannedPattern;
  /** `--no-assertions`: only what clients observe can fail the run. */
  readonly assertions?: false | undefined;
  readonly seed: number;
  readonly attemptTimeout: Duration;
  readonly operationTimeout: Duration;
  /** `--timing`: the times of a store that the run does not measure. */
  readonly timing?: Timing | undefined;
  /** The times that the user has not given, and that follow the timing of a store. Missing for other systems. */
  readonly derived?: readonly (typeof derivableTimes)[number][] | undefined;
  /** `--network`: the network conditions that differ from the defaults. Only for the simulation and node programs. */
  readonly network: PlannedNetwork;
  /** The limits of each node, in bytes and CPUs. Null means unlimited. Containers only. */
  readonly nodeLimits: { readonly memory: number | null; readonly cpus: number | null };
  /** Whether a liveness phase follows the main phase (see drive/checks/liveness.ts). */
  readonly liveness: boolean;
  /**
   * `--stall-time`, or else `--recovery-time`: the time within which a simulated node program or store must serve again. If
   * set, the run has a liveness phase even without `liveness`, in which all nodes are healthy.
   */
  readonly stallTime?: Duration | undefined;
  /**
   * Set only in the trials that shrink a stall, and never stored. `stallTime` is then much shorter than this original
   * one, and the liveness phase ends as soon as enough calls have failed.
   */
  readonly fullStallTime?: Duration | undefined;
  /** `--recovery-time`: the time within which the replicas must agree. Only the user sets it, never `explore`. */
  readonly convergenceTime?: Duration | undefined;
  /** `--second-recovery`: the steps that follow the first recovery (see drive/steps.ts). */
  readonly secondRecovery?: SecondRecovery | undefined;
  /** `--file-system`, unless it is the default, ext4. */
  readonly fileSystem?: 'posix' | undefined;
  /** Set if the nodes of a store start on an old version. */
  readonly upgradeFrom?: UpgradeSource | undefined;
  /** Set if the nodes of a simulated store start from prepared data folders, as after a restart. */
  readonly prepared?: true | undefined;
  /**
   * The nemeses that need not inject a fault for the run to pass. A search adds stalls and admin calls without knowing
   * whether any thread reaches a place to stall at, or whether admin calls succeed during a failover.
   */
  readonly optionalNemeses?: readonly string[] | undefined;
  /** Whether the run ends at the first violation. If so, a scripted run also skips the final reads after a stall. */
  readonly stopsEarly?: boolean | undefined;
  /** `--cut-at`: the main phase ends after this time. Unlike a shorter `timeLimit`, it does not change the faults before it. */
  readonly cutAt?: Duration | undefined;
  /** `--claim`: if set, the history is checked against this model instead of the system's claims. */
  readonly claim?: Guarantee | undefined;
  /** `--availability`: the fraction of calls that must succeed. */
  readonly availability?: number | undefined;
  /** `--fail-on`: the kinds of excused events that count as failures. */
  readonly failOn?: readonly FailOn[] | undefined;
  /** Set in the replay of a seed that did not pass cleanly: its trace hash. A pass with other steps is inconclusive. */
  readonly expectedTrace?: string | undefined;
  /** Set if this run is the result of shrinking another run. */
  readonly shrunk?: Shrinkage | undefined;
}

/** `restart` writes and restarts the nodes. `all` then writes, deletes, calls the admin functions and restarts again. */
export const secondRecoveries = ['all', 'restart'] as const;

export type SecondRecovery = (typeof secondRecoveries)[number];

export const derivableTimes = ['timeLimit', 'nemesisInterval', 'attemptTimeout', 'operationTimeout'] as const;

/**
 * How a run chooses and times its faults. `pace` is the `timeout` of `--fault-pattern`: the system's longest timeout,
 * from which the timing of short faults is derived.
 */
export type PlannedPattern =
  /** Each nemesis injects long faults, with pauses of about `nemesisInterval`. */
  | { readonly kind: 'long' }
  /** Simulation only: short faults in quick succession. */
  | { readonly kind: 'bursts'; readonly pace: Duration }
  /** Simulation only: scenarios around changes of leader (see schedule/failovers/). */
  | {
      readonly kind: 'failovers';
      readonly pace: Duration;
      /** Set for `--fault-pattern recoveries`, which plays only the scenarios that need no election. */
      readonly needsNoElection?: true;
      /** The scenarios to repeat in place of random ones. Only the trials of shrinking set this, so it is never stored. */
      readonly scenarios?: readonly PlayedScenario[];
    }
  /**
   * Simulation only: short faults leave only a bare majority running, and keep changing which nodes form it. The main
   * phase ends when the majority has changed `changes` times, or at the time limit. If `profile` is not set, the seed
   * determines the profile.
   */
  | {
      readonly kind: 'churn';
      readonly pace: Duration;
      readonly changes: number;
      readonly profile?: ChurnPreset | undefined;
    }
  /**
   * Processes and containers only: waves of short faults. Without a `pace`, the run estimates one. Saved plans call this
   * kind `rounds`, but it has nothing to do with the rounds of a workload.
   */
  | { readonly kind: 'rounds'; readonly name: Exclude<RealPatternName, 'long'>; readonly pace?: Duration | undefined }
  /** Exactly the listed faults. */
  | { readonly kind: 'schedule'; readonly schedule: PlannedSchedule }
  /**
   * Replays a script's calls and faults, in place of the nemeses and the workload's generator. `pace` is copied from the
   * run that the script was recorded from.
   */
  | { readonly kind: 'script'; readonly script: Script; readonly pace?: Duration | undefined };

/** Returns the name that `--fault-pattern` has for these scenarios. */
export const nameScenarios = (pattern: Extract<PlannedPattern, { kind: 'failovers' }>): 'failovers' | 'recoveries' =>
  pattern.needsNoElection ? 'recoveries' : 'failovers';

export const scriptIn = ({ pattern }: Pick<RunPlan, 'pattern'>): Script | undefined =>
  pattern.kind === 'script' ? pattern.script : undefined;

export const scheduleIn = ({ pattern }: Pick<RunPlan, 'pattern'>): PlannedSchedule | undefined =>
  pattern.kind === 'schedule' ? pattern.schedule : undefined;

export const paceIn = ({ pattern }: Pick<RunPlan, 'pattern'>): Duration | undefined =>
  'pace' in pattern ? pattern.pace : undefined;

/** Whether the plan lists every fault, so that the nemeses choose none. */
export const hasFixedFaults = ({ pattern }: RunPlan): boolean =>
  pattern.kind === 'schedule' || pattern.kind === 'script';

export interface PlannedSchedule {
  /** The path of the schedule file, as the user gave it. */
  readonly file: string;
  /** The point from which the fault times are measured. Defaults to the start of the run, before setup. */
  readonly timesFrom?: 'main-phase' | undefined;
  /** `--match-roles`: whether faults hit the nodes with the recorded roles instead of the named nodes. */
  readonly matchesRoles?: boolean | undefined;
  /**
   * Set if the schedule was recorded in a run whose nodes started from prepared data folders. A simulated store then
   * starts from prepared folders again, so that the run repeats.
   */
  readonly prepared?: true | undefined;
  /** The seed of the run that the faults are aimed at. Set in a crash case of a search, whose own seed only numbers it. */
  readonly seed?: number | undefined;
  readonly faults: readonly ScriptedFault[];
}

export interface RunningCluster {
  /** The node addresses, as `host:port,host:port`. */
  readonly nodes: string;
  /** The path of the fault script. */
  readonly faults: string | null;
}

export interface Test {
  readonly plan: RunPlan;
  readonly system: System;
  readonly bug: Bug | null;
  readonly workload: Workload;
  readonly selections: readonly NemesisSelection[];
}

export interface Defaults {
  readonly workload: string;
  readonly nemesis: NemesisList;
  readonly concurrency: string;
  readonly rate: number;
  /** In seconds. */
  readonly timeLimit: number;
  /** In seconds. */
  readonly nemesisInterval: number;
  /** In seconds. */
  readonly attemptTimeout: number;
  /** In seconds. */
  readonly operationTimeout: number;
}

/**
 * Returns the defaults for an environment. Simulated runs are shorter and have more frequent faults, because a
 * simulated cluster elects leaders and heals sooner.
 */
export const defaultsOf = (environment: EnvironmentName): Defaults => ({
  workload: 'register',
  nemesis: ['none'],
  concurrency: '2n',
  rate: 100,
  timeLimit: traitsOf(environment).hasVirtualTime ? 20 : 60,
  nemesisInterval: traitsOf(environment).hasVirtualTime ? 2 : 5,
  attemptTimeout: 1,
  operationTimeout: 5,
});

/** The number of nodes of a run that sets none. */
export const defaultNodeCount = ({ nodeCount = 5 }: Pick<System, 'nodeCount'>): number => nodeCount;

/** The seed of the run's random streams. A shrunk script may have a different seed than the original run. */
export const simulationSeed = (plan: RunPlan): number => (scriptIn(plan) ?? scheduleIn(plan))?.seed ?? plan.seed;

export const systemOptionsOf = (plan: RunPlan): SystemOptions => ({
  bug: plan.bug,
  values: plan.systemOptions,
  ...(plan.claim === undefined ? {} : { claim: plan.claim }),
  ...(valueBytesOf(plan) > 0 && { valueBytes: valueBytesOf(plan) }),
  ...(largeValueBytesOf(plan) > 0 && { largeValueBytes: largeValueBytesOf(plan) }),
});

export const valueBytesOf = ({ workload, workloadOptions }: RunPlan): number =>
  workload === 'register' ? Number(workloadOptions['value-bytes'] ?? 0) : 0;

export const largeValueBytesOf = (plan: RunPlan): number =>
  valueBytesOf(plan) > 0 ? Number(plan.workloadOptions['large-value-bytes'] ?? 0) : 0;

/** Whether the test accepts `--set value-bytes`. */
export const supportsLargeValues = ({ system, workload }: Pick<Test, 'system' | 'workload'>): boolean =>
  system.kind === 'store' && workload.name === 'register';

/**
 * The claims that the run is checked against: the system's claims under the plan's options, or the model given by
 * `--claim`.
 */
export function claimsOf({ system, plan, workload }: Pick<Test, 'system' | 'plan' | 'workload'>): readonly Claim[] {
  const own = ownClaims({ system, plan });
  const { property } = workload;
  const restate = (claim: Claim): Claim =>
    property?.claimedAs?.includes(claim.model) === true ? { ...claim, model: property.name } : claim;
  if (plan.claim === undefined) return claimsAbout(workload.functions(plan.workloadOptions), own).map(restate);
  const claim = restate(plainClaim(plan.claim, system.operations));
  const eventual = own.find(({ model }) => model === 'eventual');
  if (plan.claim !== 'eventual' || eventual === undefined) return [claim];
  // Keep the convergence rules of the system's own claim: which final values are allowed, and how long convergence may
  // take.
  const { recoversWithin: _recovery, ...convergence } = eventual;
  return [{ ...convergence, ...claim }];
}

/**
 * The claims that say when the system must make progress. `--claim` names only a consistency model, so `--liveness`
 * still tests the progress that the system's own claims guarantee, within their assumptions.
 */
export function progressClaimsOf(test: Pick<Test, 'system' | 'plan' | 'workload'>): readonly Claim[] {
  const { plan } = test;
  const needsOwn = plan.claim !== undefined && plan.liveness && plan.stallTime === undefined;
  return [...claimsOf(test), ...(needsOwn ? claimsOf({ ...test, plan: { ...plan, claim: undefined } }) : [])];
}

/** The functions for which some claim guarantees progress, at least while all nodes are healthy. */
export const liveFunctions = (test: Test): readonly string[] =>
  progressClaimsOf(test).flatMap((claim) => claim.live(test.plan.nodes, test.plan.nodes));

/** The system's claims under the plan's options, ignoring `--claim`. Throws a UsageError if it rejects the options. */
export const ownClaims = ({ system, plan }: Pick<Test, 'system' | 'plan'>): readonly Claim[] =>
  system.claims(systemOptionsOf(plan), plan.nodes, maxRoundTrip(plan.network));

/** Whether the system has no claim at all under the plan's options, and `--claim` supplies none. */
export const claimsNothing = (test: Pick<Test, 'system' | 'plan'>): boolean =>
  test.plan.claim === undefined && ownClaims(test).length === 0;

/**
 * Keeps the claims that cover any of these functions. The assumptions of other claims must not limit the faults of a
 * run.
 */
export const claimsAbout = (functions: readonly string[], claims: readonly Claim[]): readonly Claim[] =>
  claims.filter(({ operations }) => functions.some((f) => operations.includes(f)));

/** Whether one of the system's own claims assumes `noFalseSuspicion`. Ignores `--claim`. */
export const assumesNoFalseSuspicion = (test: Pick<Test, 'system' | 'plan' | 'workload'>): boolean =>
  claimsOf({ ...test, plan: { ...test.plan, claim: undefined } }).some(
    ({ assumes }) => assumes.noFalseSuspicion === true,
  );

/** The worst crash that the system's acknowledged data survives. Ignores `--claim`. */
export function survivalOf({ system, plan }: Pick<Test, 'system' | 'plan'>): Survival {
  if (system.kind === 'store') return system.survives?.(systemOptionsOf(plan)) ?? 'power';
  return system.kind === 'program' ? 'kill' : 'power';
}

/** Returns a remark on the nemeses for stores that `--nemesis all` never selects. */
export function byNameRemarks({ system, plan }: Test, known: { readonly [name: string]: Nemesis }): readonly string[] {
  if (system.kind !== 'store' || !traitsOf(plan.environment).hasNodeAccess) return [];
  const omitted = Object.values(known).filter((one) => one.byNameOnly === true && !namesNemesis(plan.nemeses, one));
  return omitted.length === 0 ? [] : [`Used only if named: ${omitted.map(({ name }) => name).join(', ')}.`];
}

/** Returns a remark on the disk faults that `--nemesis all` leaves out because the data survives only kills. */
export const survivalRemarks = (test: Test): readonly string[] =>
  claimsOf(test).some(({ assumes }) => assumes.noPowerLoss === true)
    ? ['The data survives only kills, so no node loses power and no sync fails.']
    : [];

/** Whether a claim guarantees that a key with an acknowledged write still exists at the end. */
export const keepsKeys = (test: Test): boolean => claimsOf(test).some((claim) => claim.keepsKeys === true);

export const isSimulatedStore = ({ system, plan }: Pick<Test, 'system' | 'plan'>): boolean =>
  system.kind === 'store' && traitsOf(plan.environment).simulatesHardware;

/** Whether the harness can read each node's local value of a key. */
export const canPeek = (system: System): boolean =>
  system.kind === 'store' ? system.peek !== undefined : system.kind === 'protocol';

export const workloadPlanOf = (plan: RunPlan): WorkloadPlan => ({
  values: plan.workloadOptions,
  rate: plan.rate,
  timeLimit: plan.timeLimit,
  nodeCount: plan.nodes.length,
  concurrency: plan.concurrency,
});

/** Whether the run injects any faults. */
export const isFaulty = (test: Test): boolean => test.selections.some(({ variants }) => variants.length > 0);

const short = milliseconds(1000);

/** Whether some faults are so short that the environment must confirm them quickly. */
export const hasShortFaults = (plan: RunPlan): boolean =>
  scriptIn(plan)?.quickChecks ??
  (paceIn(plan) !== undefined ||
    (traitsOf(plan.environment).hasVirtualTime &&
      scheduleIn(plan)?.faults.some(({ at, until }) => until - at < short) === true));

/**
 * Whether fault bursts may be triggered by broadcasts: the system's crashes interrupt broadcasts, and `kill` is the
 * only nemesis with short faults.
 */
export const canFollowBroadcasts = ({ system, selections }: Pick<Test, 'system' | 'selections'>): boolean =>
  system.kind === 'protocol' &&
  system.interruptsBroadcasts === true &&
  selections.flatMap(({ nemesis }) => (nemesis.shortFault === undefined ? [] : nemesis.name)).join() === 'kill';

/** The names of the nemeses that inject faults: all but `none`. */
export const faultNemesisNames = ({ selections }: Pick<Test, 'selections'>): readonly string[] =>
  selections.filter(({ variants }) => variants.length > 0).map(({ nemesis }) => nemesis.name);

/** Returns the nemeses of which a run must confirm a fault. */
export const requiredNemesisNames = (test: Pick<Test, 'plan' | 'selections'>): readonly string[] =>
  faultNemesisNames(test).filter((name) => test.plan.optionalNemeses?.includes(name) !== true);

/**
 * The name of the run's directory in the results folder, such as `raft-register-partition+kill`. Safe for file systems
 * and shells.
 */
export const runName = (plan: RunPlan): string =>
  [plan.system, plan.workload, plan.nemeses.map((choice) => choice.replace(':', '.')).join('+')]
    .map((part) => part.replaceAll(/[^\w.+-]/g, '_'))
    .join('-');

/** The minimum and maximum of `--rate`. */
export const rateLimits = [0.1, 1_000_000] as const;

/** The minimum and maximum of each duration flag, in seconds. */
export const durationLimits = {
  'time-limit': [0.1, 86_400],
  'cut-at': [0.1, 864_000],
  'nemesis-interval': [0.01, 86_400],
  'fault-pattern timeout': [0.01, 3_600],
  'recovery-time': [0.1, 36_000],
  'stall-time': [0.1, 36_000],
  'attempt-timeout': [0.01, 3_600],
  'operation-timeout': [0.01, 3_600],
} as const;

/**
 * The names of the faults that the user aimed at the primary, such as `kill:primary`. Empty if the run follows a
 * schedule.
 */
export const primaryTargets = ({ plan, selections }: Test): readonly string[] =>
  plan.pattern.kind === 'schedule'
    ? []
    : selections
        .flatMap(({ nemesis, variants }) =>
          variants.flatMap(({ name, targetsPrimary }) => (targetsPrimary === true ? `${nemesis.name}:${name}` : [])),
        )
        .filter((name) => plan.nemeses.includes(name));

/**
 * Returns a remark that the faults aimed at the primary (`targets`) hit a random node, because the system is
 * leaderless. Empty if there are no such faults.
 */
export const randomPrimaryRemarks = (system: string, targets: readonly string[]): readonly string[] =>
  targets.length === 0
    ? []
    : [`The system ${system} has no leader, so a random node is chosen for ${targets.join(' and ')}.`];

/** Returns the nodes of each fixed role, or all nodes as one list if the system has no such roles. */
export const nodesByRole = ({ system, plan }: Pick<Test, 'system' | 'plan'>): readonly RunPlan['nodes'][] => [
  ...groupBy(plan.nodes, (node) => system.roleOf?.(node) ?? '').values(),
];
