import type { Cluster } from '../../environments/environment.ts';
import type { Test } from '../plan/plan.ts';
import type { Journal } from '../results/journal.ts';
import type { Progress } from './progress.ts';

export interface DriveOptions {
  readonly test: Test;
  readonly cluster: Cluster;
  readonly journal: Journal;
  /** Aborting heals the faults and ends the run early. */
  readonly signal: AbortSignal;
  /** Called about every 100 ms of cluster time. */
  readonly onProgress?: ((progress: Progress) => void) | undefined;
}
