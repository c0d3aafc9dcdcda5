import type { Environment } from '../environment.ts';
import type { FaultKind, FaultVariant } from '../faults.ts';
import { compiledPath } from '../real/compiled-path.ts';
import { startCluster } from '../real/real-cluster.ts';
import { basicFaultKinds } from '../real/real-faults.ts';
import { whyNoIoLimits } from './io-group.ts';
import { KeptProgram } from './kept-program.ts';
import { LocalCluster } from './local-cluster.ts';
import { whyNoNamespaces } from './namespace-network.ts';
import { whyNoClockFaults } from './node-clock.ts';
import { whyNoDiskFaults } from './node-disk.ts';
import { reapDeadOwners } from './owners.ts';

const onlySimulated = 'Disks of real nodes can be full or slow. Choose disk:full or disk:slow, or use --env sim.';

/** What local processes support on a machine that lacks nothing. */
export const localFaultSupport: Pick<Environment, 'faults' | 'serviceFaults' | 'limitations'> = {
  faults: new Set(basicFaultKinds),
  serviceFaults: new Set(['disk', 'clock']),
  limitations: new Map([
    ['disk:torn', onlySimulated],
    ['disk:sync-error', onlySimulated],
  ]),
};

/**
 * Nodes as processes of this machine. `nodeProgram` is what a node process runs: in the CLI `new
 * URL('./node-bundle.js', import.meta.url)`. A path in the sources is translated to the compiled file.
 */
export function local(nodeProgram: URL): Environment {
  const program = new KeptProgram(compiledPath(nodeProgram));
  return {
    name: 'local',
    ...localFaultSupport,
    serviceLimitations() {
      const obstacles = new Map<FaultKind | FaultVariant, string | null>([
        ['partition', whyNoNamespaces()],
        ['kill:power', whyNoNamespaces() ?? whyNoDiskFaults()],
        ['disk', whyNoNamespaces() ?? whyNoDiskFaults()],
        ['disk:slow', whyNoIoLimits()],
        ['clock', whyNoNamespaces() ?? whyNoClockFaults()],
      ]);
      return new Map([...obstacles].flatMap(([part, why]) => (why === null ? [] : [[part, why] as const])));
    },
    deploy: (deployment, signal) =>
      startCluster(() => {
        reapDeadOwners();
        return new LocalCluster(deployment, program);
      }, signal),
  };
}
