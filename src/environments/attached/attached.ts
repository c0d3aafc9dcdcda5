/** The environment of clusters that run already (docs/running-clusters.md). */
import { invariant } from '../../core/errors.ts';
import type { Environment } from '../environment.ts';
import { AttachedCluster } from './attached-cluster.ts';
import { FaultScript, type ScriptedKind, scriptedKinds } from './fault-script.ts';
import { parseNodes, requireListening } from './node-addresses.ts';

/** The values of `--nodes` and `--faults`. */
interface RunningCluster {
  readonly nodes: string;
  readonly faults: string | null;
}

/** Throws a UsageError if a node or the fault script cannot be used. */
export async function attached({ nodes, faults }: RunningCluster): Promise<Environment> {
  const addresses = parseNodes(nodes);
  const script = faults === null ? null : new FaultScript(faults);
  await requireListening(addresses);
  const kinds = new Set((await script?.kinds()) ?? []);
  return {
    name: 'attached',
    faults: kinds,
    limitations: new Map(scriptedKinds.filter((kind) => !kinds.has(kind)).map((kind) => [kind, missing(kind, faults)])),
    async deploy(deployment, signal) {
      const { system } = deployment;
      invariant(system.kind === 'service', () => `${system.name} cannot be reached from outside`);
      const cluster = new AttachedCluster(deployment, system, addresses, script, kinds);
      try {
        await cluster.start(signal);
        return cluster;
      } catch (error) {
        await cluster[Symbol.asyncDispose]();
        throw error;
      }
    },
  };
}

const missing = (kind: ScriptedKind, faults: string | null): string =>
  faults === null
    ? 'harness did not start these nodes, so it needs a script that breaks them. Add --faults ./faults.sh; examples/faults has some to copy.'
    : `"${faults} list" does not name the fault ${kind}. Add it to the script, or leave it out of --nemesis.`;

/** For people: which node is which. */
export const describeAddresses = ({ nodes }: RunningCluster): string =>
  parseNodes(nodes)
    .map(({ text }, index) => `n${index + 1} is ${text}`)
    .join(', ');
