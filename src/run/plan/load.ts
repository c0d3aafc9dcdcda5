/**
 * A workload loads a store in one of two ways: its clients call continuously while faults come and go, or one client
 * plays rounds, each with one fault between two quiet points. Everything in which a run differs between the two is a
 * member of `Load`.
 */
import { type RaceCommand, isRaceCommand, maxOvertimeSeconds, maxRaceSeconds } from '../../core/race.ts';
import { type DumpRequest, maxDumpTime, readDump } from '../../core/store-commands.ts';
import { type Duration, nanoseconds, seconds } from '../../core/time.ts';
import type { Call } from '../../protocol/client.ts';
import type { System } from '../../protocol/system.ts';
import { type Statement, withRoundAdvice } from '../../report/reasons.ts';
import type { EnvironmentFaults } from './fault-support.ts';
import type { Defaults, RunPlan, Test } from './plan.ts';
import { roundDefaults, validateRaces, validateRounds } from './rounds.ts';

/** A layer above the plan keys its own tables by this name, such as the passes of shrinking. */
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
  /** Returns the most calls per second. */
  rate(plan: RunPlan): number;
  /** Returns the timeouts of a call. A load omits this function if the run derives them from the measured latency. */
  readonly timeouts?: (plan: RunPlan, call: Call) => Pick<RunPlan, 'attemptTimeout' | 'operationTimeout'>;
  /** Returns the longest time for which one call waits for equal dumps. The replicas get `within` to agree. */
  quietPointTime(plan: RunPlan, within: Duration): Duration;
  /** Whether a search gains by running the plan on plain processes. They cannot skip idle time, as a simulation does. */
  suitsRealTime(plan: RunPlan): boolean;
  /** Rewords the advice to run longer. */
  adaptAdvice<One extends Statement>(statement: One): One;
  /** Whether the main phase ends with the workload's last call, so that the time limit is only a bound. */
  readonly endsItself: boolean;
  /** Whether the run ends at its first failure. Otherwise it goes on, and so shows what that failure leads to. */
  readonly endsAtFailure: boolean;
  /** Whether the workload asks for each fault. Otherwise the nemeses choose the times. */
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
  /** Whether the run checks the model that the store claims. Otherwise it checks rules that hold for every store. */
  readonly needsClaim: boolean;
  /** Whether the report of a failure draws the messages before it. With rounds, those are only the polls for dumps. */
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

/** Each round waits at least twice for the dumps to settle, for up to this many seconds. */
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

/** One call runs a race many times, so it gets that time in addition to the timeout of a single command. */
function extendTimeouts({ attemptTimeout, operationTimeout }: RunPlan, command: RaceCommand) {
  const extra = seconds(maxRaceSeconds(command) + maxOvertimeSeconds);
  return {
    attemptTimeout: nanoseconds(attemptTimeout + extra),
    operationTimeout: nanoseconds(operationTimeout + extra),
  };
}

/** Races need no fault, so they get only those that the user names. */
const races: Load = {
  ...rounds,
  defaults: (...inputs) => ({ ...roundDefaults(...inputs), nemesis: ['none'] }),
  validate: validateRaces,
  // Only a simulation can repeat a fault that cuts off a command.
  suitsRealTime: (plan) => rounds.suitsRealTime(plan) && plan.nemeses.every((name) => name === 'none'),
  timeouts: (plan, call) => (isRaceCommand(call.value) ? extendTimeouts(plan, call.value) : roundTimeouts(plan, call)),
};

export const loadOf = ({ workload }: Pick<Test, 'workload'>): Load =>
  workload.hasRaces === true ? races : workload.hasRounds === true ? rounds : continuous;

/** Whether the store must be shown to be the run's own, because the user has not declared its data disposable. */
export const needsOwnData = (test: Test): boolean =>
  loadOf(test).destroysData && test.plan.workloadOptions['disposable'] !== true;
