/**
 * The faults that containers cannot inject, with the reasons that both `harness doctor` and a run's error message give.
 */
import { type FaultSupport, explainUnsupported, unsupported } from '../capabilities.ts';
import { engineMessage } from '../container-engine/engine-failure.ts';
import { type EngineFacts, pauseAdvice } from '../container-engine/engine.ts';
import type { Environment } from '../environment.ts';
import type { FaultKind, FaultVariant } from '../faults.ts';
import { basicFaultKinds } from '../real/real-faults.ts';

const simulationAdvice = 'Use --env sim.';
const diskAdvice = `${simulationAdvice} A store also gets its own disks with --env local, which needs root on Linux.`;

export const maskedByTcp = (type: 'loss' | 'duplicate' | 'reorder'): FaultSupport =>
  unsupported(
    `packets:${type}`,
    `TCP masks faults on individual packets, so containers do not support packets:${type}`,
    simulationAdvice,
  );

export const noPowerLoss: FaultSupport = unsupported(
  'power',
  "containers share the disk of the engine's host",
  diskAdvice,
);

export const noDiskFaults: FaultSupport = unsupported(
  'disk',
  'disk faults are not implemented for containers',
  diskAdvice,
);

export const noFaketime: FaultSupport = unsupported(
  'clock',
  'the images lack libfaketime, which clock faults need',
  'Install it on this machine (Debian: sudo apt-get install libfaketime) and run harness images again.',
);

/** The queueing discipline of the kernel that each packet fault needs. */
export const disciplines = { delay: 'netem', rate: 'htb' } as const;

export const noDiscipline = (type: keyof typeof disciplines): FaultSupport =>
  unsupported(
    `packets:${type}`,
    `the engine's kernel lacks ${disciplines[type]}, which packets:${type} needs`,
    `Run "sudo modprobe sch_${disciplines[type]}" on its host. Some distributions ship it in a separate package (Ubuntu: ` +
      `linux-modules-extra-$(uname -r), Fedora: kernel-modules-extra). Otherwise omit this fault${type === 'delay' ? ' or use --env sim' : ''}.`,
  );

export const noPause = (error: unknown, facts: EngineFacts): FaultSupport =>
  unsupported('pause', `the engine cannot pause containers: ${engineMessage(error)}`, pauseAdvice(facts));

/** What the images and the engine of this machine support. */
export interface MachineSupport {
  readonly hasFaketime: boolean;
  /**
   * Whether the kernel can delay packets and limit their rate. Null if that was not checked, which disables packet
   * faults.
   */
  readonly shaping: { readonly [Type in keyof typeof disciplines]: boolean } | null;
  /** Why containers cannot be paused. Null if they can, or if that was not checked. */
  readonly noPause: FaultSupport | null;
}

export type DockerFaultSupport = Required<Pick<Environment, 'faults' | 'limitations' | 'protocolLimitations'>>;

export function listDockerFaults({ hasFaketime, shaping, noPause: pause }: MachineSupport): DockerFaultSupport {
  const limitations = new Map<FaultKind | FaultVariant, string>([
    ...(['loss', 'duplicate', 'reorder'] as const).map(
      (type) => [`packets:${type}`, explainUnsupported(maskedByTcp(type))] as const,
    ),
    [
      'packets:hold',
      `Containers cannot hold packets and release them later, so they do not support packets:hold. ${simulationAdvice}`,
    ],
    ['kill:power', explainUnsupported(noPowerLoss)],
    ['disk', explainUnsupported(noDiskFaults)],
  ]);
  const missing = (['delay', 'rate'] as const).filter((type) => shaping?.[type] === false);
  for (const type of missing) limitations.set(`packets:${type}`, explainUnsupported(noDiscipline(type)));
  if (missing.length === 2) limitations.set('packets', missing.map(noDiscipline).map(explainUnsupported).join(' '));
  if (pause !== null) limitations.set('pause', explainUnsupported(pause));
  const kinds: readonly FaultKind[] = [
    ...basicFaultKinds,
    ...(hasFaketime ? ['clock' as const] : []),
    ...(shaping === null ? [] : ['packets' as const]),
  ];
  return {
    faults: new Set(kinds.filter((kind) => !limitations.has(kind))),
    limitations,
    // A store has no clock faults in containers, even with libfaketime.
    protocolLimitations: new Map(hasFaketime ? [] : [['clock', explainUnsupported(noFaketime)]]),
  };
}

/** The faults that containers support on a machine with all prerequisites. */
export const dockerFaultSupport: DockerFaultSupport = listDockerFaults({
  hasFaketime: true,
  shaping: { delay: true, rate: true },
  noPause: null,
});
