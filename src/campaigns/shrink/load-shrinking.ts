/** How shrinking differs between continuous load and rounds. */
import { type LoadName, loadOf } from '../../run/plan/load.ts';
import type { Test } from '../../run/plan/plan.ts';
import { isUnfoundedRead } from '../../run/facts/anomalies.ts';
import { membersOf } from '../../protocol/store-accessors.ts';
import { commandPasses } from './command-passes.ts';
import { programPasses } from './program-passes.ts';
import { coarsePasses, finePasses, finalPasses, type PassPlan } from './passes.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';

interface LoadShrinking {
  /** Whether the calls and faults form one sequence, which can be repeated without its times, and so on real nodes. */
  readonly isSequence: boolean;
  passes(test: Test): PassPlan;
  /** Returns the fewest nodes to which shrinking may reduce a store. */
  minNodes(test: Test): number;
  /** Whether a smaller run that shows `anomaly` counts as the failure that showed `original`. */
  allowsAnomaly(anomaly: string | undefined, original: string | undefined): boolean;
}

const continuous: LoadShrinking = {
  isSequence: false,
  passes: ({ system }) => ({
    coarse: capabilitiesOf(system).isSupervised ? programPasses : coarsePasses,
    fine: finePasses,
    final: finalPasses,
  }),
  // A store's claims do not cover a smaller cluster.
  minNodes: ({ plan }) => plan.nodes.length,
  // Without the write whose value an operation observed, the run fails in a way that the original did not.
  allowsAnomaly: (anomaly, original) => isUnfoundedRead(original) || !isUnfoundedRead(anomaly),
};

const rounds: LoadShrinking = {
  isSequence: true,
  passes: (test) =>
    test.system.kind === 'store' && test.system.commands !== undefined
      ? commandPasses(test.system.commands.syntax)
      : continuous.passes(test),
  // The rules of a quiet point hold for any size, but a store that defines its size may not start with another.
  minNodes: ({ system, plan }) =>
    system.nodeCount === undefined && membersOf(system).length === 0 ? 1 : plan.nodes.length,
  // Arbitrary commands often reach several bugs in one run, and a smaller run must not drift to another.
  allowsAnomaly: (anomaly, original) => anomaly === original,
};

const byLoad: { readonly [Name in LoadName]: LoadShrinking } = { continuous, rounds };

export const shrinkingOf = (test: Pick<Test, 'workload'>): LoadShrinking => byLoad[loadOf(test).name];
