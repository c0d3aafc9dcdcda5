/** Decides how many cells may run at the same time. */
import { type EnvironmentName, traitsOf } from '../../core/environment-traits.ts';
import { pluralize } from '../../core/format.ts';

/**
 * A run on real nodes needs about this many processors. With fewer, fault probes miss their deadlines and healthy
 * clusters hold spurious elections, which makes runs inconclusive.
 */
const processorsPerRun = 2;

export interface Jobs {
  readonly count: number;
  /** Why `count` is lower than requested; null if it is not. */
  readonly reason: string | null;
}

/** Simulated cells run one at a time, because each of them uses all processors. */
export function limitJobs(environment: EnvironmentName, requested: number, processors: number): Jobs {
  if (traitsOf(environment).hasVirtualTime) return { count: 1, reason: null };
  if (!traitsOf(environment).startsCluster)
    return { count: 1, reason: requested > 1 ? 'Using 1 job, because all runs share the same cluster.' : null };
  const max = Math.max(1, Math.floor(processors / processorsPerRun));
  if (requested <= max) return { count: requested, reason: null };
  const reason =
    `Using ${pluralize(max, 'job')} instead of ${requested}: each run needs ${processorsPerRun} CPUs to confirm its faults ` +
    `in time, and this machine has ${processors}.`;
  return { count: max, reason };
}
