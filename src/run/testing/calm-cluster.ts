/** The state of a simulated cluster in which nothing has gone wrong. */
import type { ClusterState } from '../facts/recovery-facts.ts';

export const calmCluster: ClusterState = {
  isRealTime: false,
  hasFindings: false,
  hasNodeDown: false,
  hasPendingRestart: false,
  keys: 0,
  usualRecovery: 0,
};
