/**
 * The shortcuts that `explore` and the search benchmark use to run seeds faster. None of them changes a history or a
 * verdict.
 */
import { setFlagsFromString } from 'node:v8';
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

/**
 * Limits V8's inlining in this process, on Node 20 only. A simulation has hundreds of equally hot functions, and Node
 * 20 otherwise spends over a third of its first ten CPU seconds on optimizing them.
 */
export function tuneCompiler(): void {
  if (process.versions.node.startsWith('20.')) setFlagsFromString('--max-inlined-bytecode-size-cumulative=150');
}
