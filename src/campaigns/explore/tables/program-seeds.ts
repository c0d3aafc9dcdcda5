/**
 * The kinds of run that a search of a node program rotates through, tuned with `npm run bench:rafts`. The network
 * delivers some messages late, but duplicates none.
 */
import { type Random, logUniform } from '../../../core/random.ts';
import type { Settings } from '../../../core/options/settings.ts';
import { maxDelay } from '../../../run/plan/network.ts';
import { longestTimeout } from '../../../run/plan/options.ts';
import { type Test, claimsOf } from '../../../run/plan/plan.ts';
import type { ChurnPreset } from '../../../run/schedule/churn/profile.ts';
import { rounded } from '../../calibration/calibration.ts';
import { userSettings } from '../../request.ts';
import { drawWorkload } from '../draw-options.ts';
import { drawChurnKeys } from '../protocols/draw-quorum-churn.ts';
import type { Need, SearchContext, SeedKind } from './seed-kind.ts';
import {
  type DrawFaults,
  type Odds,
  burstNeeds,
  bursts,
  churn,
  churnNeeds,
  drawNetwork,
  drawRate,
  focusedSearch,
  longFaults,
  minNodes,
  noGivenTimeout,
  waitFor,
} from './shared-draws.ts';

/** The guarantees that a node can keep without waiting for other nodes, as in gossip. */
const quorumlessGuarantees: ReadonlySet<string> = new Set(['eventual', 'uniqueness', 'echo-integrity']);

const hasQuorums = (test: Test): boolean => claimsOf(test).some(({ model }) => !quorumlessGuarantees.has(model));

/**
 * Quorum churn is limited to workloads that need a quorum. It sends each call as soon as the previous one completes, so
 * a node that answers without asking its peers would get far too many calls.
 */
const quorums: Need = {
  what: 'a workload that requires quorums, such as lin-kv',
  isMet: ({ widest }) => hasQuorums(widest),
};
const mixedSearch: Need = { what: '--search mixed', isMet: ({ policy }) => policy.churn === 'mixed' };

const allFaults = { partition: 1, kill: 1, pause: 1, packets: 1 };
const noRestarts = { ...allFaults, kill: 0 };
const onlyPartitions = { partition: 1, kill: 0, pause: 0, packets: 0 };
const withKills = { ...onlyPartitions, kill: 1 };

export const programSeeds: readonly SeedKind[] = [
  profiled('divergent-logs', { changes: 25, odds: allFaults }),
  profiled('stale-reads', { changes: 20, odds: noRestarts, lateness: 'hold', hasLateInit: true }),
  profiled('idle-leaders', { changes: 24, odds: onlyPartitions }),
  { ...profiled('double-votes', { changes: 24, odds: withKills, lateness: 'stale' }), name: 'late-votes' },
  profiled('lagging-followers', { changes: 40, odds: withKills, lateness: 'stale', keys: [3, 8], isHeavy: true }),
  // This profile uses five nodes, because with three, one peer's vote or acknowledgment already completes a majority.
  profiled('stale-candidates', { changes: 30, odds: onlyPartitions, nodeCount: 5 }),
  profiled('forwarding', { changes: 20, odds: noRestarts, lateness: 'hold' }),
  profiled('reelection', { changes: 20, odds: onlyPartitions }),
  profiled('shrinking-logs', { changes: 20, odds: onlyPartitions, nodeCount: 5, lateness: 'stale' }),
  profiled('interrupted-snapshots', { changes: 24, odds: onlyPartitions, lateness: 'hold', keys: [8] }),
  profiled('elections', { changes: 30, odds: { ...allFaults, kill: 0.5 }, lateness: 'stale' }),
  profiled('catch-up', { changes: 12, odds: noRestarts, nodeCount: 4, lateness: 'hold' }),
  { name: 'churn', weight: 4, needs: [mixedSearch, quorums, ...churnNeeds], draw: plain(churn()) },
  {
    name: 'long-faults',
    weight: 1,
    needs: [noGivenTimeout([minNodes(2), ...burstNeeds])],
    draw: plain(longFaults(0.5)),
  },
  { name: 'bursts', weight: 1, needs: [minNodes(2), ...burstNeeds], draw: plain(bursts()) },
  profiled('log-repair', { changes: 25, odds: onlyPartitions }),
  profiled('empty-logs', { changes: 3, odds: onlyPartitions, lateness: 'hold' }),
  profiled('short-incarnations', { changes: 24, odds: withKills, lateness: 'stale' }),
  profiled('double-votes', { changes: 24, odds: withKills }),
];

/**
 * Returns the program's longest timeout in milliseconds, to which fault durations are scaled. For a workload without
 * quorums, such as gossip, it is capped at 2 s. Those nodes have a fixed time to converge, and their retry backoff
 * after a long fault could exceed it.
 */
export const programTimeout = (test: Test): number =>
  Math.min(hasQuorums(test) ? Infinity : 2000, longestTimeout(test.system.options, test.plan.systemOptions));

interface ProfileSettings {
  /** The number of quorum changes. It is high, because starting the processes would dominate a short run. */
  readonly changes: number;
  readonly odds: Odds;
  /** Default: 3. */
  readonly nodeCount?: number;
  /** The choices for the number of keys. With more keys, a diverged value survives longer. */
  readonly keys?: readonly number[];
  /** Whether messages are held for up to a timeout, or into a later term. Default: neither. */
  readonly lateness?: 'hold' | 'stale';
  /** Whether the run needs a fast network, so that the log grows long enough to be compacted. */
  readonly isHeavy?: boolean;
  readonly hasLateInit?: boolean;
}

/**
 * Defines a kind of run that combines a profile of quorum churn, such as `stale-reads`, with the cluster size, faults
 * and network that expose the profile's bugs.
 */
function profiled(profile: ChurnPreset, settings: ProfileSettings): SeedKind {
  const { changes, odds, nodeCount = 3, keys, isHeavy = false } = settings;
  const draw: SeedKind['draw'] = (context, random) => ({
    ...churn(odds, profile, changes)(context, nodeCount, random.fork('faults')),
    // Some wrong replies arrive only after a failover, so the clients wait long enough for several failovers.
    ...waitFor(context, 8),
    nodeCount: context.base.nodeCount ?? nodeCount,
    concurrency: context.base.concurrency ?? '24n',
    rate: context.base.rate ?? drawRate(context, 1, random),
    network: drawNetwork(
      context,
      random,
      (own) => drawLateness(settings, context.pace, own),
      isHeavy ? 0.005 : undefined,
    ),
    set: drawKeys(context, random, keys),
  });
  return { name: profile, weight: 2, needs: [focusedSearch, quorums, ...churnNeeds], draw };
}

/** Completes these faults with a random cluster size, load and network. */
function plain(drawFaults: DrawFaults): SeedKind['draw'] {
  return (context, random) => {
    const { base, widest, pace } = context;
    // With quorums, double the load, because followers may refuse their calls. Without quorums, as in gossip, prefer
    // larger clusters, because a bug may need several hops. Also keep delays short there, so that the nodes can
    // converge in time.
    const [sizes, maxHold, load] = hasQuorums(widest)
      ? [[3, 3, 3, 3, 3, 3, 3, 3, 4, 5], 60, 2]
      : [[3, 3, 4, 5, 5], 0.3, 1];
    const nodeCount = base.nodeCount ?? random.fork('nodes').pick(sizes);
    const drawHold = (own: Random): Settings => {
      if (own.chance(0.15)) return {};
      const longest = rounded(1000 * Math.min(maxHold, pace * logUniform(0.2, 1, own)));
      return { hold: own.pick([0.1, 0.2, 0.3, 0.4]), 'hold-max': Math.min(maxDelay, longest) };
    };
    return {
      ...drawFaults(context, nodeCount, random.fork('faults')),
      ...waitFor(context, 1),
      nodeCount,
      concurrency: base.concurrency ?? '3n',
      rate: base.rate ?? drawRate(context, load, random),
      network: drawNetwork(context, random, drawHold),
      set: drawKeys(context, random),
    };
  };
}

function drawKeys({ base, widest }: SearchContext, random: Random, counts?: readonly number[]): Settings {
  const keys = new Map(drawChurnKeys(widest, random.fork('keys')));
  if (counts !== undefined) keys.set('keys', random.fork('key count').pick(counts));
  return { ...base.set, ...drawWorkload(userSettings(base, widest).workload, widest, keys, random.fork('knobs')) };
}

function drawLateness({ lateness, isHeavy, hasLateInit }: ProfileSettings, pace: number, random: Random): Settings {
  const time = (paces: number): number => Math.min(maxDelay, rounded(1000 * pace * paces));
  const held = random.pick(isHeavy === true ? [0.1, 0.2] : [0.2, 0.3, 0.4]);
  return {
    ...(lateness === 'hold' && { hold: held, 'hold-max': time(logUniform(0.2, 1, random)) }),
    ...(lateness === 'stale' && { stale: random.pick([0.15, 0.3]), 'stale-max': time(20) }),
    ...(hasLateInit === true && { 'late-init': time(3) }),
  };
}
