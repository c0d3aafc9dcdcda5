/**
 * The campaign settings for a protocol that runs inside harness, such as the built-in Raft. It is deterministic by
 * construction, its options state its timeouts, and a seed takes milliseconds.
 */
import { seconds } from '../../core/time.ts';
import type { Kind } from './kind.ts';

export const protocol: Kind = {
  seeds: { explore: 1000, matrix: 20 },
  prepareSearch: null,
  measuresNemeses: false,
  keepsNodeCount: false,
  stopsIfFutile: false,
  ignoresUnusedNemeses: false,
  savesFirstRuns: false,
  savesUndecidedSeed: false,
  runsTwice: () => false,
  shrinking: {
    budgets: { shrink: 120, explore: 40, matrix: 15 },
    keepsCluster: false,
    pace: () => seconds(1),
    needsFinalReads: false,
  },
  changeable: 'code',
  explainOtherSteps: () => null,
};
