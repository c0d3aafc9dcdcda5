/**
 * Draws the seeds of a store that have `--fault-pattern failovers`. The bugs of consensus libraries hide in the moments
 * around a change of leader, and many need more load, an admin call or a membership change. The nemeses of a seed decide
 * which scenarios it plays (see run/schedule/failovers/).
 */
import { type NemesisList, everything, includesAll, namesVariant, withoutVariant } from '../../core/nemesis-list.ts';
import type { Random } from '../../core/random.ts';
import { adminFunctions, isStateless } from '../../protocol/store-accessors.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import { type Test, survivalOf } from '../../run/plan/plan.ts';
import { lastScenarioPaces } from '../../run/schedule/failovers/plan.ts';
import { type FailoverFacts, rounded } from '../calibration/calibration.ts';

interface FailoverTurn {
  /** The nemeses to add to `partition`. If the search may not use them all, the seed gets `plainTurn` instead. */
  readonly needs?: readonly string[];
  /** The probability of adding each of these nemeses, if the search may use it. */
  readonly adds?: { readonly [nemesis: string]: number };
  /** The nemesis that must inject a fault for the seed to be conclusive. Default: `partition`. */
  readonly required?: string;
  readonly nodeCounts?: readonly number[];
  /** The choices for the number of clients per node, which limits the writes that a cut-off leader gets. */
  readonly clients: readonly number[];
  /** For how long new scenarios start, in multiples of the time of a failover. */
  readonly paces: number;
}

const threadStalls = 'pause:thread';

const plainTurn: FailoverTurn = { adds: { kill: 0.25, pause: 0.25, packets: 0.15 }, clients: [8, 24], paces: 24 };
const crashTurn: FailoverTurn = { adds: { kill: 0.8, power: 0.7 }, clients: [8, 24], paces: 24 };
const stallTurn: FailoverTurn = { needs: [threadStalls], clients: [8], paces: 16 };
const adminTurn: FailoverTurn = { needs: ['admin'], adds: { 'disk:slow': 0.85 }, clients: [8], paces: 16 };

/** Consecutive seeds take these turns. Null stands for a seed with another fault pattern. */
const turns: readonly (FailoverTurn | null)[] = [
  null,
  plainTurn,
  adminTurn,
  crashTurn,
  null,
  stallTurn,
  { needs: ['membership'], nodeCounts: [3, 3, 4, 5], clients: [8], paces: 14 },
  { clients: [50, 100, 200], paces: 2 },
  null,
  { ...plainTurn, nodeCounts: [5] },
  adminTurn,
  { needs: ['disk:call'], required: 'disk', clients: [24], paces: 4 },
  crashTurn,
  stallTurn,
  plainTurn,
];

/** The nemeses whose faults only the scenarios inject in these seeds. */
const scenarioNemeses = ['partition', 'kill', 'power', 'pause', 'packets', 'admin', 'membership', threadStalls];
/** The probability that a turn gets each of those nemeses that the user has named. */
const namedProbability = 0.5;

/** The number of clients per node for a store that may not accept more connections. */
const modestClients = 8;

/**
 * The probability that the clients wait for a response until after the healing, and how many paces they then wait. The
 * limit in seconds lets their last calls complete within the heal phase.
 */
const longTimeouts = { probability: 0.3, paces: 12, maxSeconds: 35 };

/**
 * Returns the nemeses that these seeds add to `--nemesis all`. For `test`, `all` leaves them out, because they are of
 * little use at random times.
 */
export const listAddedNemeses = (request: PlanRequest, { system, plan }: Test): NemesisList =>
  includesAll(request.nemesis)
    ? [
        ...(adminFunctions(system).length > 0 ? ['admin'] : []),
        ...(plan.nemeses.includes('pause') ? [threadStalls] : []),
        ...(system.kind === 'store' && system.membership !== undefined ? ['membership'] : []),
      ]
    : [];

interface Seed extends Pick<FailoverFacts, 'failsOver'> {
  readonly seed: number;
  /** The time of a failover, in seconds. */
  readonly pace: number;
  /** How long the clients of an ordinary seed wait for a response, in seconds. */
  readonly wait: number;
}

/** Returns the fields that replace those of an ordinary seed, or null if this seed stays ordinary. `base` is the user's request. */
export function drawFailovers(
  base: PlanRequest,
  widest: Test,
  { seed, pace, wait, failsOver }: Seed,
  random: Random,
): Partial<PlanRequest> | null {
  const usable = listUsableNemeses(base, widest);
  const planned = turns[seed % turns.length] ?? null;
  const namesTargets = namesVariant(base.nemesis?.filter((name) => name !== threadStalls));
  if (planned === null || !usable.includes('partition') || isStateless(widest.system) || namesTargets) return null;
  const named = (base.nemesis ?? []).filter((name) => name !== everything && name !== 'partition');
  // Leave most seeds to the other patterns if the user has named a nemesis that they inject better, such as `clock`.
  if (named.some((name) => !scenarioNemeses.includes(name)) && seed % 3 !== 1) return null;
  const turn = (planned.needs ?? []).every((name) => usable.includes(name)) ? planned : plainTurn;
  const nodeCount = base.nodeCount ?? random.fork('nodes').pick(turn.nodeCounts ?? [3]);
  if (nodeCount < 3) return null;
  const favored = named
    .filter((name) => scenarioNemeses.includes(name))
    .map((name) => [name, namedProbability] as const);
  const added = [...Object.entries(turn.adds ?? {}), ...favored].flatMap(([name, probability]) =>
    usable.includes(name) && random.fork(name).chance(probability) ? name : [],
  );
  const nemesis = [...new Set(['partition', ...(turn.needs ?? []), ...added])];
  // Many clients leave many outcomes unknown, which only the checker of registers copes with. Stores without terms, such
  // as ZooKeeper and PostgreSQL, have low connection limits.
  const maxClients = failsOver && widest.plan.workload === 'register' ? Infinity : modestClients;
  const clients = Math.min(maxClients, random.pick(turn.clients));
  return {
    nodeCount,
    nemesis,
    optionalNemeses: [...new Set(nemesis.map(withoutVariant))].filter(
      (name) => name !== (turn.required ?? 'partition'),
    ),
    faultPattern: 'failovers',
    faultBursts: pace,
    timeLimit: base.timeLimit ?? rounded((turn.paces + lastScenarioPaces) * pace),
    nemesisInterval: base.nemesisInterval ?? rounded(2 * pace),
    concurrency: base.concurrency ?? `${clients}n`,
    ...drawLongTimeouts(base, { pace, wait }, random.fork('patience')),
  };
}

function listUsableNemeses(base: PlanRequest, widest: Test): readonly string[] {
  const { nemeses } = widest.plan;
  const diskFaults = ['disk:slow', ...(survivalOf(widest) === 'nothing' ? [] : ['disk:call'])];
  return [...nemeses, ...listAddedNemeses(base, widest), ...(nemeses.includes('disk') ? diskFaults : [])];
}

/** A deposed leader may acknowledge a write only after its partition has healed, when most clients have given up. */
function drawLongTimeouts(
  base: PlanRequest,
  { pace, wait }: Pick<Seed, 'pace' | 'wait'>,
  random: Random,
): Partial<PlanRequest> {
  const { probability, paces, maxSeconds } = longTimeouts;
  if ((base.attemptTimeout ?? base.operationTimeout) !== undefined || !random.chance(probability)) return {};
  const timeout = rounded(Math.max(wait, Math.min(paces * pace, maxSeconds)));
  return { attemptTimeout: timeout, operationTimeout: timeout };
}
