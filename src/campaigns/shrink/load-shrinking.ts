/**
 * The rules of shrinking that depend on the kind of workload. Most workloads, such as `register`, send calls
 * continuously. `commands` and `races` run in rounds, and compare dumps of the store's data.
 */
import { type LoadName, loadOf } from '../../run/plan/load.ts';
import type { Test } from '../../run/plan/plan.ts';
import { isUnfoundedRead } from '../../run/facts/anomalies.ts';
import { membersOf } from '../../protocol/store-accessors.ts';
import { commandPasses } from './command-passes.ts';
import { programPasses } from './program-passes.ts';
import { coarsePasses, finePasses, finalPasses, type PassPlan } from './passes.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';

interface LoadShrinking {
  /**
   * Whether a run can be repeated from the order of its calls and faults alone, without their exact times. Such a run can
   * also be shrunk on real nodes.
   */
  readonly isSequence: boolean;
  passes(test: Test): PassPlan;
  /** Returns the fewest nodes to which shrinking may reduce a store. */
  minNodes(test: Test): number;
  /**
   * Whether a smaller run with `anomaly` still shows the same failure as the original run, whose anomaly was `original`.
   * An anomaly is a name such as `stale read`.
   */
  allowsAnomaly(anomaly: string | undefined, original: string | undefined): boolean;
}

const continuous: LoadShrinking = {
  isSequence: false,
  passes: ({ system }) => ({
    coarse: capabilitiesOf(system).isSupervised ? programPasses : coarsePasses,
    fine: finePasses,
    final: finalPasses,
  }),
  // A store's guarantees are declared for the original cluster size, so a failure with fewer nodes may not be a bug.
  minNodes: ({ plan }) => plan.nodes.length,
  // Removing a write can leave a read of a value that was never written. That is a different failure, unless the original
  // run had it too.
  allowsAnomaly: (anomaly, original) => isUnfoundedRead(original) || !isUnfoundedRead(anomaly),
};

const rounds: LoadShrinking = {
  isSequence: true,
  passes: (test) =>
    test.system.kind === 'store' && test.system.commands !== undefined
      ? commandPasses(test.system.commands.syntax)
      : continuous.passes(test),
  // This workload's checks are valid for any number of nodes. But a store may need all its nodes to start if its
  // definition sets a node count or lists its members.
  minNodes: ({ system, plan }) =>
    system.nodeCount === undefined && membersOf(system).length === 0 ? 1 : plan.nodes.length,
  // Random commands often hit several bugs in one run. Require the same anomaly, so that shrinking stays with one bug.
  allowsAnomaly: (anomaly, original) => anomaly === original,
};

const byLoad: { readonly [Name in LoadName]: LoadShrinking } = { continuous, rounds };

export const shrinkingOf = (test: Pick<Test, 'workload'>): LoadShrinking => byLoad[loadOf(test).name];
