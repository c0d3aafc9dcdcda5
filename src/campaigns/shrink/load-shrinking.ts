/**
 * The rules of shrinking that depend on the kind of workload. Most workloads, such as `register`, send calls
 * continuously. `commands` and `races` run in rounds, and compare dumps of the store's data.
 */
import { type LoadName, loadOf } from '../../run/plan/load.ts';
import type { Test } from '../../run/plan/plan.ts';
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
};

const byLoad: { readonly [Name in LoadName]: LoadShrinking } = { continuous, rounds };

export const shrinkingOf = (test: Pick<Test, 'workload'>): LoadShrinking => byLoad[loadOf(test).name];
