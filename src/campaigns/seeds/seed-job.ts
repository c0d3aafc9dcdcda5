/** The job that a worker receives to run one seed, and the run settings that are derived from it. */
import type { HistoryEvent } from 'knossos-ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import { Cut } from '../../run/drive/cut.ts';
import type { Progress } from '../../run/drive/progress.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import type { Test } from '../../run/plan/plan.ts';
import type { RunSettings } from '../../run/settings.ts';
import type { Action, Script } from '../../run/plan/script.ts';
import { readSequence } from '../../run/script/sequence.ts';
import { namesObject } from '../../core/command-syntax.ts';
import { runCommand } from '../../core/store-commands.ts';
import type { StoreImages } from '../../environments/simulation/server/container/store-images.ts';
import type { Screening } from '../../generators/workload.ts';
import { type SeedResult, isFailing, mayHang } from '../seed-result.ts';
import type { RecordingOptions } from './first-runs.ts';
import { unsavedLimits } from '../trial.ts';

/** Describes one run of a seed. It is plain data, so that it can be sent to a worker. */
export interface PlannedRun {
  readonly request: PlanRequest;
  /** Set if the run uses isolated processes. Otherwise it is simulated. */
  readonly isolation?: Isolation | undefined;
  /** When the main phase ends at the latest, as a value of `Date.now()`. */
  readonly cutsAt?: number | undefined;
  /**
   * Whether to set `RunResult.script` if this simulated run seems to hang. A replay of that script can confirm the
   * hang.
   */
  readonly reportsHang?: boolean;
  /** Whether the run may be aborted once the search has run too far past `--for` (see `Deadline`). */
  readonly mayDrop?: boolean;
  /** Set for a simulation that runs beside the seed's isolated run. It counts neither as a cluster nor as a running seed. */
  readonly isBeside?: true;
}

export interface Isolation {
  readonly images: StoreImages;
  readonly screening?: Screening;
  /** Whether no other run of the pool may use the machine at the same time. */
  readonly isAlone?: true;
}

export interface SeedJob extends PlannedRun {
  /**
   * Tells the worker where and how to record the run, so that saving a failure needs no rerun. Omit it to record
   * nothing.
   */
  readonly order?: RecordingOptions | undefined;
}

export interface RunResult extends SeedResult {
  /** The commands and faults for a control run. See `withScript`. */
  readonly script?: Script;
}

/**
 * Adds a script of the run's commands and faults to the result, if a control run must decide what the run has seen:
 *
 * - If the run seems to have hung, the script ends at the unanswered command.
 * - If the run failed after a known bug had changed some objects, such as Redis keys, the script omits the commands on
 *   those objects.
 */
export function withScript(result: SeedResult, history: readonly HistoryEvent[], { plan }: Test): RunResult {
  const { unanswered, knownObjects = [] } = result.commandTally ?? {};
  if (!mayHang(result) && (knownObjects.length === 0 || !isFailing(result))) return result;
  const script = readSequence(history, plan, mayHang(result) ? (unanswered?.sentAt ?? Infinity) + 1 : Infinity);
  const isKnown = (action: Action): boolean =>
    action.type === 'call' && action.f === runCommand && knownObjects.some((one) => namesObject(action.value, one));
  return { ...result, script: { ...script, actions: script.actions.filter((action) => !isKnown(action)) } };
}

/** The progress of a run of a node program or a store. A worker sends it about twice a second, and when `pending` changes. */
export type SeedProgress = Pick<Progress, 'phase' | 'active' | 'outage' | 'pending'>;

const progressIntervalMs = 500;

/**
 * Returns the settings for the job's run. `plan` builds the test. For a store, `plan` may be called again after
 * startup, because harness may learn only then which operations the store's client supports.
 */
export function settingsOf(
  { cutsAt }: SeedJob,
  plan: () => Test,
  report: (progress: SeedProgress) => void,
): Omit<RunSettings, 'environment' | 'program'> {
  const test = plan();
  const { discoversOperations, isSupervised } = capabilitiesOf(test.system);
  let reportedAt = -Infinity;
  let reported: string | undefined;
  const onProgress = ({ phase, active, outage, pending }: Progress): void => {
    if (performance.now() - reportedAt < progressIntervalMs && pending?.text === reported) return;
    reportedAt = performance.now();
    reported = pending?.text;
    report({ phase, active, outage, pending });
  };
  return {
    test,
    completed: () => (discoversOperations ? plan() : test),
    resultsFolder: null,
    version: '',
    limits: unsavedLimits,
    signal: new AbortController().signal,
    cut: cutsAt === undefined ? undefined : new Cut(() => Date.now() >= cutsAt),
    onProgress: isSupervised ? onProgress : undefined,
  };
}
