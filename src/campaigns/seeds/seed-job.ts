/** The job that a worker receives to run one seed, and the run settings that are derived from it. */
import type { HistoryEvent } from 'knossos-ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import { Cut } from '../../run/drive/cut.ts';
import type { Progress } from '../../run/drive/progress.ts';
import { defaultCheckLimits } from '../../run/judge/models/model-reports.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import type { Test } from '../../run/plan/plan.ts';
import type { RunSettings } from '../../run/settings.ts';
import type { Action, Script } from '../../run/plan/script.ts';
import { keepLastCommand, readSequence } from '../../run/script/sequence.ts';
import { namesObject } from '../../core/command-syntax.ts';
import { runCommand } from '../../core/store-commands.ts';
import type { StoreImages } from '../../environments/simulation/server/container/store-images.ts';
import type { Screening } from '../../generators/workload.ts';
import { type SeedResult, isFailing, mayHang } from '../seed-result.ts';
import type { RecordingOptions } from './first-runs.ts';

/** Describes one run of a seed. It is plain data, so that it can be sent to a worker. */
export interface PlannedRun {
  readonly request: PlanRequest;
  /** Set if the run uses isolated processes. Otherwise it is simulated. */
  readonly isolation?: Isolation | undefined;
  /** When the main phase ends at the latest, as a value of `Date.now()`. */
  readonly cutsAt?: number | undefined;
  /** Whether a simulated run returns its commands and faults if it seems to have hung, so that the hang can be checked. */
  readonly reportsHang?: boolean;
  /** Whether the run may be aborted once the search has run too far past `--for` (see `Deadline`). */
  readonly mayDrop?: boolean;
}

export interface Isolation {
  readonly images: StoreImages;
  readonly screening?: Screening;
  /** Whether no other run of the pool may use the machine at the same time. */
  readonly isAlone?: true;
}

export interface SeedJob extends PlannedRun {
  /** Where and how to record the run, so that a failure can be saved without a rerun. Undefined if it is not recorded. */
  readonly order?: RecordingOptions | undefined;
}

export interface RunResult extends SeedResult {
  /**
   * The run's commands and faults, for a second run that confirms the result. Set if the run failed with the short
   * timeouts of isolated processes, or seems to have hung.
   */
  readonly script?: Script;
}

/**
 * If the run failed or seems to have hung, adds a script of its commands and faults, with which a second run can
 * confirm that. For a hang, the script ends at the unanswered command.
 *
 * A run may continue after an already confirmed bug has changed an object, such as a Redis key. The script omits the
 * commands on such objects, because the later failure may be only a consequence of that bug.
 */
export function withScript(result: SeedResult, history: readonly HistoryEvent[], { plan }: Test): RunResult {
  if (!isFailing(result) && !mayHang(result)) return result;
  const { unanswered, knownObjects = [], isRace } = result.commandTally ?? {};
  const script = readSequence(history, plan, mayHang(result) ? (unanswered?.sentAt ?? Infinity) + 1 : Infinity);
  if (isRace === true) return { ...result, script: keepLastCommand(script) };
  const isKnown = (action: Action): boolean =>
    action.type === 'call' && action.f === runCommand && knownObjects.some((one) => namesObject(action.value, one));
  return { ...result, script: { ...script, actions: script.actions.filter((action) => !isKnown(action)) } };
}

/** What a worker reports about twice a second while it runs a node program or a store. */
export type SeedProgress = Pick<Progress, 'phase' | 'active' | 'outage'>;

const progressIntervalMs = 500;
const limits = { ...defaultCheckLimits, workers: 0, onlyClaims: true } as const;

/** `plan` expands the request. It is called again once a store has started, because its client may change the result. */
export function settingsOf(
  { cutsAt }: SeedJob,
  plan: () => Test,
  report: (progress: SeedProgress) => void,
): Omit<RunSettings, 'environment' | 'program'> {
  const test = plan();
  const { discoversOperations, isSupervised } = capabilitiesOf(test.system);
  let reportedAt = -Infinity;
  const onProgress = ({ phase, active, outage }: Progress): void => {
    if (performance.now() - reportedAt < progressIntervalMs) return;
    reportedAt = performance.now();
    report({ phase, active, outage });
  };
  return {
    test,
    completed: () => (discoversOperations ? plan() : test),
    resultsFolder: null,
    version: '',
    limits,
    signal: new AbortController().signal,
    cut: cutsAt === undefined ? undefined : new Cut(() => Date.now() >= cutsAt),
    onProgress: isSupervised ? onProgress : undefined,
  };
}
