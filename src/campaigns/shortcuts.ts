/**
 * The shortcuts that `explore` and the search benchmark use to run seeds faster. None of them changes a history or a
 * verdict.
 */
import type { Environment } from '../environments/environment.ts';
import { simulation } from '../environments/simulation/simulation.ts';
import { capabilitiesOf } from '../protocol/system-capabilities.ts';
import type { Test } from '../run/plan/plan.ts';

/** One in this many seeds runs without the shortcuts: its messages are serialized and its trace is hashed. */
const samplingInterval = 100;

/** Returns the simulation for a seed. Most seeds of a built-in protocol skip serialization and trace hashing. */
export function seedEnvironment({ plan, system }: Test): Environment {
  const isBuiltIn = !capabilitiesOf(system).isSupervised && plan.source === null;
  return simulation({ isHashed: !isBuiltIn || plan.seed % samplingInterval === 0 });
}
