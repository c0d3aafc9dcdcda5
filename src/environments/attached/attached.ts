/** The environment for clusters that are already running (see docs/running-clusters.md). */
import { invariant, messageOf } from '../../core/errors.ts';
import type { Environment } from '../environment.ts';
import { AttachedCluster } from './attached-cluster.ts';
import { FaultScript, type ScriptedKind, scriptedKinds } from './fault-script.ts';
import { parseNodes, requireListening } from './node-addresses.ts';

/** The values of `--nodes` and `--fault-script`. */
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
    limitations: new Map(
      scriptedKinds.filter((kind) => !kinds.has(kind)).map((kind) => [kind, explainMissing(kind, faults)]),
    ),
    async deploy(deployment, signal) {
      const { system } = deployment;
      invariant(system.kind === 'service', () => `${system.name} is not a store, so harness cannot attach to it`);
      const cluster = new AttachedCluster(deployment, system, addresses, script, kinds);
      try {
        await cluster.start(signal);
        return cluster;
      } catch (error) {
        await cluster[Symbol.asyncDispose]().catch((failure: unknown) => process.emitWarning(messageOf(failure)));
        throw error;
      }
    },
  };
}

const explainMissing = (kind: ScriptedKind, faults: string | null): string =>
  faults === null
    ? 'harness did not start these nodes, so it needs a script to inject faults. Add --fault-script ./faults.sh; see examples/faults for templates.'
    : `"${faults} list" does not include the fault ${kind}. Add it to the script, or remove it from --nemesis.`;

/** Formats the mapping from node names to addresses for the user. */
export const describeAddresses = ({ nodes }: RunningCluster): string =>
  parseNodes(nodes)
    .map(({ text }, index) => `n${index + 1} is ${text}`)
    .join(', ');
