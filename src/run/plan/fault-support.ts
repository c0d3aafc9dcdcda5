/** The faults that each kind of system supports in each environment, and the reason for each unsupported one. */
import { type EnvironmentName, traitsOf } from '../../core/environment-traits.ts';
import type { Environment } from '../../environments/environment.ts';
import type { FaultKind, FaultVariant } from '../../environments/faults.ts';
import { adminFunctions } from '../../protocol/store-accessors.ts';
import { type ByKind, capabilitiesOf } from '../../protocol/system-capabilities.ts';
import type { StoreSystem, System } from '../../protocol/system.ts';
import type { NemesisContext } from '../schedule/selection.ts';

export type EnvironmentFaults = Omit<Environment, 'deploy'>;
type Fault = FaultKind | FaultVariant;

/** The fault kinds on offer, and the limitations that exclude some of them or their variants. */
interface Support {
  readonly faults: Iterable<FaultKind>;
  readonly limitations: Map<Fault, string>;
}

interface KindFaults {
  support(system: System, environment: EnvironmentFaults): Support;
  optIn(environment: EnvironmentName): readonly Fault[];
}

const faultsByKind: ByKind<KindFaults> = {
  // Adding `admin` to `all` would change the plans of released searches.
  protocol: { support: protocolSupport, optIn: () => ['admin'] },
  // Maelstrom injects none of these faults by default, so a node program need not tolerate them.
  program: { support: programSupport, optIn: () => ['kill', 'clock', 'disk', 'packets:duplicate'] },
  store: {
    support: storeSupport,
    // Duplicates affect only a store that uses UDP.
    optIn: (name) =>
      traitsOf(name).simulatesHardware ? ['admin', 'membership', 'partition:one-way', 'packets:duplicate'] : ['admin'],
  },
};

/** Returns the faults that are injected only if the user names them. */
export const optInFaults = ({ kind }: System, environment: EnvironmentName): ReadonlySet<Fault> =>
  new Set(faultsByKind[kind].optIn(environment));

export function faultSupport(system: System, environment: EnvironmentFaults): NemesisContext['environment'] {
  const { name } = environment;
  const { simulatesHardware, hasNodeAccess, startsCluster } = traitsOf(name);
  const { faults, limitations } = faultsByKind[system.kind].support(system, environment);
  const { advice, isSupervised } = capabilitiesOf(system);
  const inSimulation = simulatesHardware ? '' : ', with --env sim';
  if (!simulatesHardware || !isSupervised)
    for (const variant of ['disk:call', 'disk:nearly-full'] as const)
      limitations.set(variant, `${variant} works only for stores and node programs${inSimulation}.`);
  if (!simulatesHardware || system.kind !== 'store')
    limitations.set('pause:thread', `pause:thread works only for stores${inSimulation}.`);
  if (!hasNodeAccess || system.kind !== 'store')
    for (const variant of ['kill:graceful', 'kill:upgrade'] as const)
      limitations.set(variant, 'Graceful stops and upgrades work only for stores that harness starts. Use kill.');
  if (!startsCluster) {
    limitations.set('admin', 'Admin functions are not called on a running cluster. Remove admin from --nemesis.');
    limitations.set('corrupt', noCorruption);
  } else if (adminFunctions(system).length === 0)
    limitations.set(
      'admin',
      `The system ${system.name} has no admin functions. Remove admin from --nemesis${advice.admin}.`,
    );
  const kinds = [...faults, 'admin', 'corrupt'] as const;
  return { name, faults: new Set(kinds.filter((kind) => !limitations.has(kind))), limitations };
}

const noCorruption = 'disk:corrupt works only for stores that harness starts. Choose another fault.';
const noSmallSteps = 'Clock steps within an error bound are too small to confirm on real nodes. Use --env sim.';
const noTransfer = ({ name }: System): string =>
  `The system ${name} does not support leadership transfer. Choose another membership variant.`;

function protocolSupport(
  system: System,
  { name, faults, limitations, protocolLimitations = new Map() }: EnvironmentFaults,
): Support {
  const { simulatesHardware } = traitsOf(name);
  const noPowerLoss = `Power loss is supported only for stores. Use kill${simulatesHardware ? ', which discards unsynced writes in simulation' : ' with --env sim, where it discards unsynced writes'}.`;
  const all = new Map([...(limitations ?? []), ...protocolLimitations]);
  all.set('kill:power', noPowerLoss).set('corrupt', noCorruption);
  if (!faults.has('disk') && !all.has('disk'))
    all.set('disk', `The disks of ${system.name} can fail only in simulation. Use --env sim.`);
  if (!simulatesHardware) all.set('clock:within-bound', noSmallSteps);
  if (system.membership?.transfer === undefined) all.set('membership:transfer', noTransfer(system));
  return { faults, limitations: all };
}

function programSupport(_: System, { name }: EnvironmentFaults): Support {
  const noDisk = 'The disks of a node program can fail only in simulation. Add --env sim.';
  const limitations = new Map<Fault, string>([
    ['corrupt', noCorruption],
    ['membership', "Maelstrom's protocol has no membership changes. Choose another nemesis."],
    ['packets:rate', 'The network of node programs cannot limit bandwidth. Choose another variant of packets.'],
  ]);
  if (!traitsOf(name).simulatesHardware)
    limitations
      .set('clock', 'The clocks of a node program can be changed only in simulation. Add --env sim.')
      .set('disk', noDisk)
      .set('kill:power', noDisk);
  return { faults: ['partition', 'kill', 'pause', 'clock', 'packets', 'disk'], limitations };
}

function storeSupport(system: StoreSystem, environment: EnvironmentFaults): Support {
  const { name, faults, storeFaults } = environment;
  const all = new Map(environment.limitations);
  if (traitsOf(name).simulatesHardware) {
    all.set('membership:transfer', 'Stores transfer leadership through an admin function. Use --nemesis admin.');
    return { faults, limitations: all };
  }
  for (const [fault, reason] of environment.storeLimitations?.() ?? []) all.set(fault, reason);
  all.set(
    'partition:one-way',
    'On real nodes, stores do not support one-way partitions. Choose another partition, or use --env sim.',
  );
  // If the environment has already said why a fault is unavailable, keep that reason. It names what this machine lacks.
  const refuse = (fault: Fault, reason: string): void => void all.set(fault, all.get(fault) ?? reason);
  const elsewhere = 'only with --env sim, or as root with --env local';
  // A power loss needs the same control over the nodes' disks as a disk fault.
  if (storeFaults?.has('disk') !== true) {
    refuse('kill:power', `Power loss is supported ${elsewhere}.`);
    refuse('disk', `Disk faults of stores, except for disk:corrupt, are supported ${elsewhere}.`);
  }
  if (system.clock === undefined)
    refuse(
      'clock',
      `The clocks of ${system.name} cannot be changed on real nodes, where clock faults need a program that works with libfaketime and a store definition that reports the time (clock). Use --env sim.`,
    );
  else if (storeFaults?.has('clock') !== true) refuse('clock', `Clock faults of stores are supported ${elsewhere}.`);
  all.set('clock:within-bound', noSmallSteps).set('membership:transfer', noTransfer(system));
  return { faults: [...faults, ...(storeFaults ?? [])], limitations: all };
}
