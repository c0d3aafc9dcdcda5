/**
 * A workload drives a store in one of two ways. In most workloads, such as `register`, the clients call continuously
 * while faults come and go. In `commands` and `races`, one client works in rounds: it sends commands, dumps every node's
 * data, requests a fault, and dumps the data again. `Load` lists everything in which these two kinds of run differ.
 */
import { type RaceCommand, isRaceCommand, maxCallSeconds } from '../../core/race.ts';
import { type DumpRequest, maxDumpTime, readDump } from '../../core/store-commands.ts';
import { type Duration, nanoseconds, seconds } from '../../core/time.ts';
import type { Call } from '../../protocol/client.ts';
import type { System } from '../../protocol/system.ts';
import { type Statement, withRoundAdvice } from '../../report/reasons.ts';
import type { EnvironmentFaults } from './fault-support.ts';
import type { Defaults, RunPlan, Test } from './plan.ts';
import { roundDefaults, validateRaces, validateRounds } from './rounds.ts';

/**
 * Names the two kinds of load. Code outside the plan uses it to choose its own behavior, such as how to shrink a failure.
 */
export type LoadName = 'continuous' | 'rounds';

export interface Load {
  readonly name: LoadName;
  /** Returns the defaults that replace those of the environment and the system. */
  defaults(
    request: { readonly operationTimeout?: number | undefined },
    system: System,
    environment: Pick<EnvironmentFaults, 'name'>,
  ): Partial<Defaults>;
  /** Throws a UsageError if the test cannot run under this load. */
  validate(test: Test): void;
  /** Returns the rate limit, in calls per second. */
  rate(plan: RunPlan): number;
  /** Returns the timeouts of a call. A load omits this function if the run derives them from the measured latency. */
  readonly timeouts?: (plan: RunPlan, call: Call) => Pick<RunPlan, 'attemptTimeout' | 'operationTimeout'>;
  /**
   * Returns the longest time that one request for the dumps of all nodes can take, if the replicas get `within` to agree.
   */
  quietPointTime(plan: RunPlan, within: Duration): Duration;
  /**
   * Whether a search should run this plan on real processes instead of in a simulation. They cannot skip idle time as a
   * simulation does, so a plan with long waits does not suit them.
   */
  suitsRealTime(plan: RunPlan): boolean;
  /** Adapts a report's advice to run longer. With rounds, it becomes the advice to raise `--set rounds`. */
  adaptAdvice<One extends Statement>(statement: One): One;
  /** Whether the main phase ends after the workload's last call. `--time-limit` is then only an upper bound. */
  readonly endsItself: boolean;
  /** Whether the run ends at its first failure. Otherwise it goes on, and so shows what that failure leads to. */
  readonly endsAtFailure: boolean;
  /** Whether the workload decides when each fault starts, as after a dump. Otherwise the nemeses choose the times. */
  readonly asksForFaults: boolean;
  /** Whether the clients keep calling during faults. Only then can a run measure outages and failovers. */
  readonly callsDuringFaults: boolean;
  /**
   * Whether the workload checks after every fault that all nodes serve and agree. The run then needs no liveness phase,
   * and no check of its own for stalls, restarts or convergence.
   */
  readonly checksRecovery: boolean;
  /** Whether a crash during a graceful stop fails the run. */
  readonly requiresCleanStop: boolean;
  /** Whether the calls may destroy any data in the store, and not only keys that the run has created. */
  readonly destroysData: boolean;
  /**
   * Whether the run checks the consistency model that the store claims, such as linearizability. Otherwise it checks
   * rules that hold for every store, such as that a restart does not change the data.
   */
  readonly needsClaim: boolean;
  /**
   * Whether the report of a failure has a diagram of the messages before it. With rounds, it would show only requests for
   * dumps.
   */
  readonly tracesFailures: boolean;
}

const continuous: Load = {
  name: 'continuous',
  defaults: () => ({}),
  validate: () => {},
  rate: (plan) => plan.rate,
  quietPointTime: () => seconds(0),
  suitsRealTime: () => false,
  adaptAdvice: (statement) => statement,
  endsItself: false,
  endsAtFailure: false,
  asksForFaults: false,
  callsDuringFaults: true,
  checksRecovery: false,
  requiresCleanStop: false,
  destroysData: false,
  needsClaim: true,
  tracesFailures: true,
};

/**
 * The highest `--set deadline`, in seconds, at which a search still uses real processes. Each round waits that long at
 * least twice for the data to settle, and only a simulation can skip the wait.
 */
const maxRealSettling = 2;

const roundTimeouts: NonNullable<Load['timeouts']> = (plan, { f, value }) =>
  f === readDump ? { ...plan, operationTimeout: maxDumpTime(value as DumpRequest) } : plan;

const rounds: Load = {
  name: 'rounds',
  defaults: roundDefaults,
  validate: validateRounds,
  rate: () => Infinity,
  timeouts: roundTimeouts,
  quietPointTime: (plan, within) =>
    maxDumpTime({ settlesFor: seconds(Number(plan.workloadOptions['deadline'])), within }),
  suitsRealTime: (plan) => Number(plan.workloadOptions['deadline']) <= maxRealSettling,
  adaptAdvice: withRoundAdvice,
  endsItself: true,
  endsAtFailure: true,
  asksForFaults: true,
  callsDuringFaults: false,
  checksRecovery: true,
  requiresCleanStop: true,
  destroysData: true,
  needsClaim: false,
  tracesFailures: false,
};

/**
 * Returns the timeouts for a call of the workload `races`. One call repeats its concurrent commands many times, so it
 * gets the time for that in addition to the timeout of a single command.
 */
function extendTimeouts({ attemptTimeout, operationTimeout }: RunPlan, command: RaceCommand) {
  const extra = seconds(maxCallSeconds(command));
  return {
    attemptTimeout: nanoseconds(attemptTimeout + extra),
    operationTimeout: nanoseconds(operationTimeout + extra),
  };
}

/**
 * The load of the workload `races`. A race condition needs no fault, so the run has only the faults that `--nemesis`
 * names.
 */
const races: Load = {
  ...rounds,
  defaults: (...inputs) => ({ ...roundDefaults(...inputs), nemesis: ['none'] }),
  validate: validateRaces,
  // With faults, use a simulation. Only there can a fault interrupt a command at the same point again.
  suitsRealTime: (plan) => rounds.suitsRealTime(plan) && plan.nemeses.every((name) => name === 'none'),
  timeouts: (plan, call) => (isRaceCommand(call.value) ? extendTimeouts(plan, call.value) : roundTimeouts(plan, call)),
};

export const loadOf = ({ workload }: Pick<Test, 'workload'>): Load =>
  workload.hasRaces === true ? races : workload.hasRounds === true ? rounds : continuous;

/**
 * Whether the run must be cut off from the user's other servers and files. The workload may destroy any data that it
 * reaches, and the user has not allowed that with `--set disposable`.
 */
export const needsConfinement = (test: Test): boolean =>
  loadOf(test).destroysData && test.plan.workloadOptions['disposable'] !== true;
