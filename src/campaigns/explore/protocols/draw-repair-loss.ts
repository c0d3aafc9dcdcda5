/**
 * The runs of `--search deep` in which a protocol loses its repair messages. A lagging replica normally catches up long
 * before the next leader change, which hides mistakes in the rules that carry decisions over to the new leader.
 */
import { seeded } from '../../../core/random.ts';
import type { PlanRequest } from '../../../run/plan/expand.ts';
import type { Test } from '../../../run/plan/plan.ts';
import { rounded } from '../../calibration/calibration.ts';
import { userSettings } from '../../request.ts';
import { drawFocusedChurn } from './draw-focused.ts';
import { isPinned } from '../../explored-options.ts';
import type { Turn } from './focused-turns.ts';
import { ownedBy } from '../../../core/options/settings.ts';

const probability = 0.5;

const partialCommits: Turn = {
  profile: 'partial-commits',
  nemeses: { partition: 1, kill: 1, packets: 1, pause: 0, clock: 0 },
  longRetries: 0,
  length: 72,
};
const stalledCommits: Turn = {
  ...partialCommits,
  profile: 'stalled-commits',
  nemeses: { ...partialCommits.nemeses, kill: 0 },
};

/**
 * Replicas that apply writes in different orders differ only until the next write, so each key gets only a few. A cas
 * would rarely succeed on such keys, which makes a run inconclusive.
 */
const workload = { keys: 1, 'operations-per-key': 3, write: 100, cas: 0 };

/** Returns null if this seed draws another kind of run, or if the system or the request does not allow this kind. */
export function drawRepairLoss(base: PlanRequest, widest: Test, seed: number): PlanRequest | null {
  const { system, plan } = widest;
  if (system.kind !== 'protocol' || system.repair === undefined || base.network !== undefined) return null;
  const random = seeded(seed).fork('repair loss');
  if (!random.chance(probability)) return null;
  const given = userSettings(base, widest);
  const options = random.pick(system.repair.options ?? [{}]);
  if (Object.keys(options).some((name) => isPinned(given.system, widest, name))) return null;
  const set = { ...base.set, ...ownedBy('system', options) };
  const turn = random.chance(0.75) ? partialCommits : stalledCommits;
  const mayOmitCas = Number(plan.workloadOptions['write']) > 0 && given.workload['cas'] === undefined;
  const drawn = drawFocusedChurn({ ...base, set }, widest, seed, mayOmitCas ? { ...turn, workload } : turn);
  if (drawn?.nemesis?.includes('packets') !== true) return null;
  // Late requests reach the replicas in different orders, so that two leaders make different proposals.
  const lateness = rounded(100 * Math.min(1, drawn.pattern?.timeout ?? 1));
  const delays = Object.entries(drawn.network ?? {}).filter(([name]) => ['delay', 'slow', 'slow-max'].includes(name));
  const late = { 'late-request': 0.4, 'late-request-max': lateness };
  return { ...drawn, network: { ...Object.fromEntries(delays), 'repair-loss': 0.99, ...late } };
}
