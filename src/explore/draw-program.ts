/**
 * Draws the runs of a node program. They differ from those of a protocol in three ways:
 *
 * - The network neither loses nor duplicates messages, because Maelstrom's does not. It only delivers some of them late.
 * - The program's timeouts cannot be scaled. All times are multiples of the pace, which is its longest timeout.
 * - A virtual second costs far more CPU time, so runs have few nodes, few faults and few operations.
 */
import { type Random, seeded } from '../core/random.ts';
import type { PlanRequest } from '../harness/plan/expand.ts';
import { maxDelay } from '../harness/plan/network.ts';
import { longestTimeout } from '../harness/plan/options.ts';
import { type Test, claimsOf } from '../harness/plan/plan.ts';
import { drawBurstNemeses } from './draw-fault-bursts.ts';
import { drawWorkload, logUniform, rounded, userSettings } from './draw-options.ts';
import { drawChurnKeys, drawChurnNemeses } from './draw-quorum-churn.ts';
import { type Search, drawLongFaultNemeses } from './swarm.ts';

/** The choices that depend on the workload's claim. */
interface Style {
  readonly nodeCounts: readonly number[];
  /** The probability of quorum churn. The other seeds get fault bursts or long faults. */
  readonly churn: number;
  /** In seconds. */
  readonly maxPace: number;
  /** The longest delay of a late message, in seconds. */
  readonly maxLateness: number;
}

const consistent: Style = { nodeCounts: [3, 3, 3, 3, 3, 3, 3, 3, 4, 5], churn: 0.85, maxPace: 60, maxLateness: 60 };

/**
 * Gossip needs no quorum, but some bugs need several hops. The nodes have a fixed time to converge, so neither late
 * messages nor the backoff after a long fault may use it up. Quorum churn sends the next calls as soon as the last have
 * completed, which makes tens of thousands of operations if nodes answer on their own.
 */
const quorumless: Style = { nodeCounts: [3, 3, 4, 5, 5], churn: 0, maxPace: 2, maxLateness: 0.3 };

/** The guarantees that a node can keep without waiting for other nodes. */
const quorumlessGuarantees: ReadonlySet<string> = new Set(['eventual', 'uniqueness', 'echo-integrity']);

/** The timeout that is assumed if the program's is unknown, in milliseconds. */
export const defaultTimeout = 1000;

/** In seconds. */
const minPace = 0.05;

interface Drawing {
  readonly base: PlanRequest;
  readonly widest: Test;
  readonly nodeCount: number;
  /** In seconds. */
  readonly pace: number;
}

type Faults = Pick<PlanRequest, 'nemesis' | 'strikes' | 'shifts' | 'nemesisInterval' | 'timeLimit'>;

/** Returns the request for one seed. See `drawSwarm`. */
export function drawProgramRun(base: PlanRequest, widest: Test, seed: number, search: Search): PlanRequest {
  const random = seeded(seed).fork('program');
  const style = claimsOf(widest).every(({ model }) => quorumlessGuarantees.has(model)) ? quorumless : consistent;
  const timeout = (longestTimeout(widest.system.options, widest.plan.systemOptions) || defaultTimeout) / 1000;
  const pace = base.strikes ?? Math.min(style.maxPace, Math.max(minPace, timeout));
  const nodeCount = base.nodeCount ?? random.fork('nodes').pick(style.nodeCounts);
  const drawing = { base, widest, nodeCount, pace };
  const faults = drawFaults(drawing, search, style, random.fork('faults'));
  const operationTimeout = base.operationTimeout ?? Math.max(base.attemptTimeout ?? 0, rounded(Math.max(1, pace)));
  const keys = drawChurnKeys(widest, random.fork('keys'));
  return {
    ...base,
    ...faults,
    seed,
    nodeCount,
    rate: base.rate ?? rounded(logUniform(6, 15, random.fork('rate')) / Math.min(pace, 2)),
    concurrency: base.concurrency ?? '3n',
    attemptTimeout: base.attemptTimeout ?? Math.min(1, operationTimeout),
    operationTimeout,
    // A program claims no recovery time, so a liveness phase could not fail.
    liveness: false,
    weather: base.weather ?? drawNetworkProfile(drawing, style, random.fork('network')),
    set: [
      ...(base.set ?? []),
      ...drawWorkload(userSettings(base, widest).workload, widest, keys, random.fork('knobs')),
    ],
  };
}

function drawFaults(drawing: Drawing, search: Search, style: Style, random: Random): Faults {
  const { base, widest, nodeCount } = drawing;
  const allowsShortFaults =
    search !== 'classic' &&
    nodeCount > 1 &&
    base.nemesis?.includes(':') !== true &&
    widest.selections.some(({ nemesis }) => nemesis.strike !== undefined);
  if (!allowsShortFaults) return drawLongFaults(drawing, random);
  const churn = search === 'mixed' && random.chance(style.churn) ? drawChurn(drawing, random) : null;
  if (churn !== null) return churn;
  return base.strikes !== undefined || random.chance(0.5)
    ? drawBursts(drawing, random)
    : drawLongFaults(drawing, random);
}

/** Returns null if the request does not allow quorum churn. */
function drawChurn({ base, widest, nodeCount, pace }: Drawing, random: Random): Faults | null {
  const capable = widest.selections.filter(({ nemesis }) => nemesis.strike !== undefined);
  const nemeses = drawChurnNemeses(capable, random.fork('nemeses')).map(({ nemesis }) => nemesis.name);
  const shifts = random.pick([4, 6, 6, 8]);
  const timeLimit = base.timeLimit ?? rounded((15 + 3 * shifts) * pace);
  if (nodeCount < 3 || nemeses.length === 0 || timeLimit < (5 + shifts) * pace) return null;
  return { nemesis: nemeses.join(','), strikes: pace, shifts, timeLimit };
}

const drawBursts = ({ base, widest, nodeCount, pace }: Drawing, random: Random): Faults => ({
  nemesis: drawBurstNemeses(widest, nodeCount, random.fork('nemeses')).join(','),
  strikes: pace,
  nemesisInterval: base.nemesisInterval ?? rounded(2 * pace),
  timeLimit: base.timeLimit ?? rounded(10 * pace),
});

function drawLongFaults({ base, widest, nodeCount, pace }: Drawing, random: Random): Faults {
  const interval = base.nemesisInterval ?? rounded(pace * logUniform(1, 2, random));
  const timeLimit = base.timeLimit ?? rounded(6 * interval);
  return {
    nemesis: drawLongFaultNemeses(base, widest, nodeCount, random.fork('nemeses')),
    nemesisInterval: base.nemesisInterval ?? Math.min(interval, timeLimit / 2),
    timeLimit,
  };
}

/** Late messages are packet faults, so they are drawn only if the user has selected the `packets` nemesis. */
function drawNetworkProfile({ widest, pace }: Drawing, { maxLateness }: Style, random: Random): string {
  const delay = rounded(1000 * Math.min(1, pace) * logUniform(0.001, 0.02, random));
  const normal = `delay=${rounded(delay / 10)}-${delay}`;
  if (!widest.selections.some(({ nemesis }) => nemesis.name === 'packets') || random.chance(0.15)) return normal;
  const lateMax = rounded(1000 * Math.min(maxLateness, pace * logUniform(0.2, 1, random)));
  return `${normal},hold=${random.pick([0.1, 0.2, 0.3, 0.4])},hold-max=${Math.min(maxDelay, lateMax)}`;
}
