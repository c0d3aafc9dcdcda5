/** The Byzantine nodes of a run. They follow from its seed and options, so stored plans and scripts need not list them. */
import type { NodeId } from '../../core/ids.ts';
import { seeded } from '../../core/random.ts';
import type { SystemOptions } from '../../protocol/protocol.ts';
import { type Test, simulationSeed, systemOptionsOf } from './plan.ts';

type Subject = Pick<Test, 'system' | 'plan'>;

/**
 * Chooses the Byzantine nodes. Each node's rank is drawn from its own random stream, so the choice tends to stay the
 * same when shrinking removes a node.
 */
export function byzantineNodes({ system, plan }: Subject): readonly NodeId[] {
  const count = system.countByzantine?.(systemOptionsOf(plan), plan.nodes) ?? 0;
  if (count === 0) return [];
  const rank = (node: NodeId): number => seeded(simulationSeed(plan)).fork(`byzantine ${node}`).unit();
  const chosen = new Set(plan.nodes.toSorted((one, other) => rank(one) - rank(other)).slice(0, count));
  return plan.nodes.filter((node) => chosen.has(node));
}

export function honestNodes(test: Subject): readonly NodeId[] {
  const byzantine = byzantineNodes(test);
  return test.plan.nodes.filter((node) => !byzantine.includes(node));
}

/**
 * The system's options, including the list of Byzantine nodes. Clients and claims get the options without that list.
 */
export function optionsWithByzantine(test: Subject): SystemOptions {
  const byzantine = byzantineNodes(test);
  return { ...systemOptionsOf(test.plan), ...(byzantine.length === 0 ? {} : { byzantine }) };
}
