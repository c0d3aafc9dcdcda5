/**
 * Draws the seeds of a store that have `--fault-pattern failovers`. The bugs of consensus libraries hide in the moments
 * around a change of leader, and many need more load or an admin call than the other seeds have.
 */
import { type NemesisList, includesAll, namesVariant } from '../../core/nemesis-list.ts';
import type { Random } from '../../core/random.ts';
import { adminFunctions, isStateless } from '../../protocol/store-accessors.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import type { Test } from '../../run/plan/plan.ts';
import { failoverRoundPaces } from '../../run/schedule/failover-scheduler.ts';
import { type FailoverFacts, rounded } from '../calibration/calibration.ts';

interface FailoverTurn {
  /** The nemeses to add to `partition`. The turn is skipped unless the search may use them all. */
  readonly nemeses: readonly string[];
  /**
   * The probability of adding thread stalls too. Keep it below 1: an exit after a stall is only a warning, so stalls could
   * hide the crashes that admin calls cause.
   */
  readonly stalls?: number;
  /** The choices for the number of clients per node, which limits the writes that a cut-off leader gets. */
  readonly clients: readonly number[];
  /** For how long new rounds start, in multiples of the time of a failover. */
  readonly paces: number;
  /**
   * Whether the turn floods the leader's log. That needs the workload `register`, because other checkers may not cope with
   * many unknown outcomes. Stores without terms, such as ZooKeeper and PostgreSQL, are excluded, because their default
   * connection limits are too low.
   */
  readonly floods?: true;
}

const threadStalls = 'pause:thread';

const turns: readonly FailoverTurn[] = [
  { nemeses: [], clients: [100, 200, 300], paces: 2, floods: true },
  { nemeses: ['admin'], stalls: 0.7, clients: [4, 8], paces: 16 },
  { nemeses: [threadStalls], clients: [8], paces: 16 },
];

/** One in this many seeds gets the next turn. */
const period = 3;

/**
 * Returns the nemeses that these seeds add to `--nemesis all`. For `test`, `all` leaves them out, because they are of
 * little use at random times.
 */
export const listAddedNemeses = (request: PlanRequest, test: Test): NemesisList =>
  includesAll(request.nemesis)
    ? [
        ...(adminFunctions(test.system).length > 0 ? ['admin'] : []),
        ...(test.plan.nemeses.includes('pause') ? [threadStalls] : []),
      ]
    : [];

interface Seed extends Pick<FailoverFacts, 'failsOver'> {
  readonly seed: number;
  readonly nodeCount: number;
  /** The time of a failover, in seconds. */
  readonly pace: number;
}

/** Returns the fields that replace those of an ordinary seed, or null if this seed stays ordinary. `base` is the user's request. */
export function drawFailovers(
  base: PlanRequest,
  widest: Test,
  { seed, nodeCount, pace, failsOver }: Seed,
  random: Random,
): Partial<PlanRequest> | null {
  const usable = [...widest.plan.nemeses, ...listAddedNemeses(base, widest)];
  const turn = turns[Math.floor(seed / period) % turns.length] as FailoverTurn;
  const nemesis = ['partition', ...turn.nemeses];
  const namesTargets = namesVariant(base.nemesis?.filter((name) => name !== threadStalls));
  if (seed % period !== 1 || nodeCount < 3 || isStateless(widest.system) || namesTargets) return null;
  if (turn.floods && !(failsOver && widest.plan.workload === 'register')) return null;
  if (!nemesis.every((name) => usable.includes(name))) return null;
  const addsStalls = usable.includes(threadStalls) && random.fork('stalls').chance(turn.stalls ?? 0);
  return {
    nemesis: addsStalls ? [...nemesis, threadStalls] : nemesis,
    optionalNemeses: ['admin', 'pause'],
    faultPattern: 'failovers',
    faultBursts: pace,
    timeLimit: base.timeLimit ?? rounded((turn.paces + failoverRoundPaces) * pace),
    nemesisInterval: base.nemesisInterval ?? rounded(2 * pace),
    concurrency: base.concurrency ?? `${random.pick(turn.clients)}n`,
  };
}
