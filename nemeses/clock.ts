/**
 * Clock faults. They shift a clock by amounts that are common in tests, from the error of a poorly synchronized clock
 * up to a wrong time zone. Drift is the only fault that also affects the monotonic clock, which drives timers.
 */
import { type Duration, milliseconds, nanoseconds } from '../src/core/time.ts';
import { choose, describeNodes } from '../src/nemesis/targets.ts';
import type { Nemesis, NemesisVariant, NemesisView, PlannedFault } from '../src/nemesis/nemesis.ts';

const stepSizes = [100, 250, 500, 5_000, 3_600_000].map(milliseconds);
const periods = [20, 50, 100, 200].map(milliseconds);

/** Maximum drift, as a fraction, if the claim sets no limit. This is far worse than any real quartz clock. */
const defaultMaxDrift = 0.1;

/**
 * Chooses the nodes whose clocks are affected. Half of the time that is only the leader, because the leader enforces
 * the guarantees that depend on clocks.
 */
function chooseTargets(view: NemesisView): NemesisView['nodes'] {
  const { nodes, random } = view;
  const leader = random.chance(0.5) ? choose('primary', view, nodes) : null;
  if (leader !== null) return leader;
  const chosen = new Set(random.shuffle(nodes).slice(0, 1 + random.below(nodes.length)));
  return nodes.filter((node) => chosen.has(node));
}

const withRandomSign = (size: number, view: NemesisView): number => (view.random.chance(0.5) ? size : -size);

const planBump = (nodes: NemesisView['nodes'], by: Duration, view: NemesisView): PlannedFault => ({
  fault: { kind: 'clock', nodes, skew: { type: 'bump', by } },
  targets: `${describeNodes(nodes, view)} by ${formatStep(by)}`,
  nodes,
});

const bump: NemesisVariant = {
  name: 'bump',
  summary: 'Steps wall clocks forward or backward by 100 ms, 250 ms, 500 ms, 5 s or 1 h.',
  minimumNodes: 1,
  plan(view) {
    const nodes = chooseTargets(view);
    const by = milliseconds(withRandomSign(view.random.pick(stepSizes), view) / 1e6);
    return planBump(nodes, by, view);
  },
};

const strobe: NemesisVariant = {
  name: 'strobe',
  summary: 'Steps wall clocks back and forth every 20 to 200 ms.',
  minimumNodes: 1,
  plan(view) {
    const nodes = chooseTargets(view);
    const by = milliseconds(withRandomSign(view.random.pick(stepSizes), view) / 1e6);
    const period = view.random.pick(periods);
    const targets = `${describeNodes(nodes, view)} by ${formatStep(by)} every ${formatStep(period)}`;
    return { fault: { kind: 'clock', nodes, skew: { type: 'strobe', by, period } }, targets, nodes };
  },
};

/**
 * Each rewind sets the clock back `by` some amount once per `period`. The amount exceeds the period, so the clock runs
 * backward overall and wall-clock timeouts never expire.
 */
const rewinds = [
  { by: milliseconds(250), period: milliseconds(100) },
  { by: milliseconds(500), period: milliseconds(200) },
  { by: milliseconds(5_000), period: milliseconds(250) },
];

const rewind: NemesisVariant = {
  name: 'rewind',
  summary: 'Sets wall clocks back several times a second.',
  minimumNodes: 1,
  favoured: true,
  plan(view) {
    const nodes = chooseTargets(view);
    const { by, period } = view.random.pick(rewinds);
    const targets = `${describeNodes(nodes, view)} back by ${formatStep(by)} every ${formatStep(period)}`;
    return { fault: { kind: 'clock', nodes, skew: { type: 'rewind', by, period } }, targets, nodes };
  },
};

const drift: NemesisVariant = {
  name: 'drift',
  summary: 'Makes wall and monotonic clocks run fast or slow, up to the drift that the claim allows.',
  minimumNodes: 1,
  plan(view) {
    const { maxDrift } = view.assumes;
    const nodes = chooseTargets(view);
    // Use the default limit if the claim sets none, or if it assumes perfect clocks (a limit of 0), which any drift
    // would exceed.
    const limit = maxDrift === null || maxDrift === 0 ? defaultMaxDrift : maxDrift;
    const fraction = view.random.chance(0.5) ? 1 : view.random.unit();
    const rate = withRandomSign(limit * Math.max(0.1, fraction), view);
    const targets = `${describeNodes(nodes, view)} by ${Number((rate * 100).toPrecision(2))}%`;
    return { fault: { kind: 'clock', nodes, skew: { type: 'drift', rate } }, targets, nodes };
  },
};

const withinBound: NemesisVariant = {
  name: 'within-bound',
  needs: 'clock:within-bound',
  summary: 'Steps wall clocks up to the error bound of the system. The default if a claim assumes such a bound.',
  minimumNodes: 1,
  byNameOnly: true,
  plan(view) {
    if (view.clocks === undefined) return null;
    const { bound, offsets } = view.clocks;
    const nodes = chooseTargets(view);
    const initial = nodes.map((node) => offsets.get(node) ?? 0);
    const forward = bound - Math.max(...initial);
    const backward = -(bound + Math.min(...initial));
    // The step is rounded toward zero, to 10 µs.
    const by = nanoseconds(1e4 * Math.trunc((forward > -backward ? forward : backward) / 1e4));
    return by === 0 ? null : planBump(nodes, by, view);
  },
};

function formatStep(time: number): string {
  const size = Math.abs(time);
  const text = size >= 3.6e12 ? `${size / 3.6e12} h` : size >= 1e9 ? `${size / 1e9} s` : `${size / 1e6} ms`;
  return time < 0 ? `-${text}` : text;
}

export const clock: Nemesis = {
  name: 'clock',
  summary: 'Steps the wall clocks of nodes, or makes their clocks drift.',
  needs: ['clock'],
  variants: [bump, strobe, rewind, drift, withinBound],
};
