/** What a worker is given to run one seed, and the settings that follow from it. */
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import { Cut } from '../../run/drive/cut.ts';
import type { Progress } from '../../run/drive/progress.ts';
import { defaultCheckLimits } from '../../run/judge/models/model-reports.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import type { Test } from '../../run/plan/plan.ts';
import type { RunSettings } from '../../run/settings.ts';
import type { Script } from '../../run/plan/script.ts';
import type { StoreImages } from '../../environments/simulation/server/container/store-images.ts';
import type { Duration } from '../../core/time.ts';
import type { SeedResult } from '../seed-result.ts';
import type { RecordingOptions } from './first-runs.ts';

/** One run of a seed. It is plain data. */
export interface PlannedRun {
  readonly request: PlanRequest;
  /** Set if the run uses isolated processes. Otherwise it is simulated. */
  readonly isolation?: Isolation | undefined;
  /** When the main phase ends at the latest, as a value of `Date.now()`. */
  readonly cutsAt?: number | undefined;
  /** Whether the run is abandoned once the search is overdue. */
  readonly mayDrop?: boolean;
}

export interface Isolation {
  readonly images: StoreImages;
  /** If set, the run fails once its dumps have differed for this long, so a second run must confirm that failure. */
  readonly givesUpAfter?: Duration;
  /** Whether no other run of the pool may use the machine at the same time. */
  readonly isAlone?: true;
}

export interface SeedJob extends PlannedRun {
  /** Set if the run is saved in case it fails. */
  readonly order?: RecordingOptions | undefined;
}

export interface RunResult extends SeedResult {
  /** The commands and faults of a run that has failed with `givesUpAfter`. */
  readonly script?: Script;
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
