/**
 * The plan of a run: everything that determines it, as plain data. Stored in test.json, so that a run can be analysed
 * and repeated. A `Test` is a plan whose names have been looked up.
 */
import type { EnvironmentName } from '../../environments/environment.ts';
import type { NodeId } from '../../core/ids.ts';
import { type Duration, milliseconds } from '../../core/time.ts';
import type { OptionValues, Workload, WorkloadPlan } from '../../generators/workload.ts';
import type { NemesisSelection } from '../../nemesis/selection.ts';
import type { ScriptedFault } from '../../nemesis/scripted-scheduler.ts';
import type { SystemOptions } from '../../protocol/protocol.ts';
import { plainClaim } from '../../protocol/plain-claims.ts';
import type { AnyConsistencyModel, Bug, Claim, System } from '../../protocol/system.ts';
import { type PlannedWeather, exchangeIn } from './weather.ts';

/** A file of the user that defines parts of the run. */
export interface Source {
  /** Which flag names it. */
  readonly flag: 'system' | 'config';
  /** Absolute. */
  readonly path: string;
  /** Flags that the file gives other defaults. */
  readonly defaults: readonly string[];
}

export interface RunPlan {
  readonly system: string;
  /** Null if all parts belong to harness. */
  readonly source: Source | null;
  readonly bug: string | null;
  /** Every option of the system with its value. */
  readonly systemOptions: OptionValues;
  readonly workload: string;
  readonly workloadOptions: OptionValues;
  /** As on the command line: `partition:ring`, `kill`. */
  readonly nemeses: readonly string[];
  readonly environment: EnvironmentName;
  readonly environmentReason: string;
  /** A cluster that runs already: the values of `--nodes` and `--faults`. Absent if harness starts the nodes. */
  readonly cluster?: RunningCluster | undefined;
  readonly nodes: readonly NodeId[];
  /** Client threads. */
  readonly concurrency: number;
  /** Operations per second over all threads. */
  readonly rate: number;
  /** The main phase; set-up, healing and final reads come on top. */
  readonly timeLimit: Duration;
  /** The mean pause between two faults. */
  readonly nemesisInterval: Duration;
  /**
   * If set, faults are short and follow each other quickly. The value is the longest timeout of the system, from which all
   * times are derived. Simulation only.
   */
  readonly strikes?: Duration | undefined;
  /**
   * If set, the strikes leave a bare majority at work and keep changing it. The main phase ends after this many moves, or at
   * its time limit. Default: they come in bursts.
   */
  readonly shifts?: number | undefined;
  /** If set, exactly these faults are injected. */
  readonly schedule?: PlannedSchedule | undefined;
  readonly seed: number;
  readonly attemptTimeout: Duration;
  readonly operationTimeout: Duration;
  /** Network conditions that differ from the defaults. Simulation only. */
  readonly weather: PlannedWeather;
  /** Limits of each node in bytes and processors; null: no limit. Containers only. */
  readonly nodeLimits: { readonly memory: number | null; readonly cpus: number | null };
  /** Whether a liveness phase follows the main one (liveness.ts). */
  readonly liveness: boolean;
  /** Whether the run ends at the first violation. */
  readonly stopsEarly?: boolean | undefined;
  /** If set, the run is judged by this model alone, and not by what the system claims. */
  readonly promise?: AnyConsistencyModel | undefined;
}

export interface PlannedSchedule {
  /** The file that it was read from, as it was given. */
  readonly file: string;
  /** The origin of the times of the faults. Default: the start of the run, which includes the set-up. */
  readonly timesFrom?: 'main-phase' | undefined;
  readonly faults: readonly ScriptedFault[];
}

export interface RunningCluster {
  /** `host:port,host:port` */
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
  readonly nemesis: string;
  readonly nodeCount: number;
  readonly concurrency: string;
  readonly rate: number;
  /** Seconds. */
  readonly timeLimit: number;
  /** Seconds. */
  readonly nemesisInterval: number;
  /** Seconds. */
  readonly attemptTimeout: number;
  /** Seconds. */
  readonly operationTimeout: number;
}

/** Virtual time passes much faster than real time, and a simulated cluster elects and heals sooner. */
export const defaultsOf = (environment: EnvironmentName): Defaults => ({
  workload: 'register',
  nemesis: 'none',
  nodeCount: 5,
  concurrency: '2n',
  rate: 100,
  timeLimit: environment === 'sim' ? 20 : 60,
  nemesisInterval: environment === 'sim' ? 2 : 5,
  attemptTimeout: 1,
  operationTimeout: 5,
});

export const systemOptionsOf = (plan: RunPlan): SystemOptions => ({ bug: plan.bug, values: plan.systemOptions });

/** By what the run is judged: what the system promises with the options of this plan, or what `--promise` says. */
export const claimsOf = ({ system, plan, workload }: Pick<Test, 'system' | 'plan' | 'workload'>): readonly Claim[] =>
  plan.promise === undefined
    ? claimsAbout(
        workload.functions(plan.workloadOptions),
        system.claims(systemOptionsOf(plan), plan.nodes, exchangeIn(plan.weather)),
      )
    : [plainClaim(plan.promise, system.operations)];

/** Those that are about any of these functions. What the others assume must not limit the faults of a run. */
export const claimsAbout = (functions: readonly string[], claims: readonly Claim[]): readonly Claim[] =>
  claims.filter(({ operations }) => functions.some((f) => operations.includes(f)));

/** Whether each node can be asked for its own value of a key. */
export const canPeek = (system: System): boolean => system.kind === 'protocol' || system.peek !== undefined;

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

/** Whether the environment must prove faults quickly, because some are over soon. */
export const hasShortFaults = ({ environment, strikes, schedule }: RunPlan): boolean =>
  strikes !== undefined ||
  (environment === 'sim' && schedule?.faults.some(({ at, until }) => until - at < short) === true);

/** The names of the nemeses that inject faults: all but `none`. */
export const breakingNames = ({ selections }: Pick<Test, 'selections'>): readonly string[] =>
  selections.filter(({ variants }) => variants.length > 0).map(({ nemesis }) => nemesis.name);

/** `raft-register-partition+kill`: the folder in the store. Safe for file systems and shells. */
export const runName = (plan: RunPlan): string =>
  [plan.system, plan.workload, plan.nemeses.map((choice) => choice.replace(':', '.')).join('+')]
    .map((part) => part.replaceAll(/[^\w.+-]/g, '_'))
    .join('-');
