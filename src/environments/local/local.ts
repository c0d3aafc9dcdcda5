/** The local environment, which runs nodes as processes on this machine. */
import type { NodeId } from '../../core/ids.ts';
import type { Deployment, Environment } from '../environment.ts';
import type { FaultKind, FaultVariant } from '../faults.ts';
import { compiledPath } from '../os/compiled-path.ts';
import { RealCluster, startCluster } from '../real/real-cluster.ts';
import { basicFaultKinds } from '../real/real-faults.ts';
import { findConfinementLimitation, startConfined } from './confined-process.ts';
import { whyNoIoLimits } from './io-group.ts';
import type { LocalPlatform } from './local-platform.ts';
import { whyNoNamespaces, whyNoShaping } from './namespace-network.ts';
import { noBuiltInClocks, whyNoClockFaults } from './node-clock.ts';
import { whyNoDiskFaults } from './node-disk.ts';
import { reapDeadOwners } from './owners.ts';
import { deployPrograms } from './program-cluster.ts';
import { ProgramSnapshot, ProtocolPlatform } from './protocol-platform.ts';
import { StorePlatform } from './store-platform.ts';

export class LocalCluster extends RealCluster {
  readonly #platform: LocalPlatform;

  /** Starts only the helper processes and threads, not the nodes. `program` is the compiled node program. */
  constructor(deployment: Deployment, program: ProgramSnapshot | string) {
    const { system } = deployment;
    const snapshot = typeof program === 'string' ? new ProgramSnapshot(program) : program;
    const platform =
      system.kind === 'store' ? new StorePlatform(deployment, system) : new ProtocolPlatform(deployment, snapshot);
    super(deployment, platform);
    this.#platform = platform;
  }

  get janitor(): number | undefined {
    return this.#platform.janitor.pid;
  }

  /** Returns the PIDs of the running nodes. */
  pids(): ReadonlyMap<NodeId, number> {
    const pids = [...this.#platform.launchers].map(([name, { pid }]) => [name, pid] as const);
    return new Map(pids.filter((entry): entry is readonly [NodeId, number] => entry[1] !== null));
  }
}

const onlySimulated = 'Real nodes support only full and slow disks. Choose disk:full or disk:slow, or use --env sim.';
const onlySlowLinks =
  'The links of local processes can only be slowed down. Choose packets without a variant, or use --env sim.';

/** The faults that local processes support on a machine with all prerequisites. */
export const localFaultSupport: Pick<Environment, 'faults' | 'storeFaults' | 'limitations' | 'protocolLimitations'> = {
  faults: new Set([...basicFaultKinds, 'packets']),
  storeFaults: new Set(['disk', 'clock']),
  limitations: new Map([
    ['disk:torn', onlySimulated],
    ['disk:sync-error', onlySimulated],
    ['packets:loss', onlySlowLinks],
    ['packets:duplicate', onlySlowLinks],
    ['packets:reorder', onlySlowLinks],
    ['packets:hold', onlySlowLinks],
  ]),
  protocolLimitations: new Map([
    [
      'packets:rate',
      'On local processes, only stores support packets:rate. Choose packets:delay, or use --env docker.',
    ],
    ['clock', noBuiltInClocks],
  ]),
};

/**
 * Creates the local environment. `nodeProgram` is the program that each node runs, such as node-bundle.js; a source
 * path is translated to its compiled file.
 */
export function local(nodeProgram: URL): Environment {
  const program = new ProgramSnapshot(compiledPath(nodeProgram));
  return {
    name: 'local',
    ...localFaultSupport,
    confinedProcess: { findLimitation: findConfinementLimitation, start: startConfined },
    storeLimitations() {
      const reasons = new Map<FaultKind | FaultVariant, string | null>([
        ['partition', whyNoNamespaces()],
        ['packets', whyNoShaping('rate')],
        ['packets:delay', whyNoShaping('delay')],
        ['kill:power', whyNoDiskFaults()],
        ['disk', whyNoDiskFaults()],
        ['disk:slow', whyNoIoLimits()],
        ['clock', whyNoClockFaults()],
      ]);
      return new Map([...reasons].flatMap(([part, why]) => (why === null ? [] : [[part, why] as const])));
    },
    deploy: (deployment, signal) =>
      deployment.system.kind === 'program'
        ? deployPrograms(deployment, signal)
        : startCluster(() => {
            reapDeadOwners();
            return new LocalCluster(deployment, program);
          }, signal),
  };
}
