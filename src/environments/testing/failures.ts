import { describeObservation } from '../../core/observed/observation-text.ts';
import type { Cluster } from '../environment.ts';

/** Words the observations of a cluster of real nodes. Unless it watches for suspicions, they are all failures. */
export const failuresOf = (cluster: Cluster | null): readonly string[] =>
  cluster?.observations().map(describeObservation) ?? [];
