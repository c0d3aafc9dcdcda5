/** Checks what the Docker environment supports here: injects each fault once into a test node, and heals it. */
import { connect } from 'node:net';
import { type Capabilities, type FaultSupport, supported, unsupported, unusable } from '../../capabilities.ts';
import { type Engine, type EngineFacts, probeEngine, within } from '../engine.ts';
import { engineMessage } from '../engine-failure.ts';
import { type Images, ensureImages } from '../images/images.ts';
import type { PullPolicy } from '../images/pull-policy.ts';
import { reapDeadRuns } from '../leftovers.ts';
import { tryClock, tryKill, tryPartition, tryPause, tryShaping } from './fault-trials.ts';
import { Trial } from './trial.ts';
import { trialPort } from './trial-program.ts';
import { MachineError } from '../../../core/machine-error.ts';

export interface CapabilityOptions {
  readonly pull: PullPolicy;
  /** Called with the progress of slow steps, such as building images. */
  readonly progress: (line: string) => void;
  readonly signal: AbortSignal;
}

/** Timeout for all trials together, in milliseconds. Building images has its own timeouts. */
const limit = 60_000;

/** Only throws if it is aborted. */
export async function dockerCapabilities({ pull, progress, signal }: CapabilityOptions): Promise<Capabilities> {
  const probe = await probeEngine();
  if (!probe.available) return unusable('docker', `No engine: ${probe.reason}.`, probe.advice);
  const about = describe(probe.facts);
  let images: Images;
  try {
    images = await ensureImages(probe, { pull, progress, signal });
  } catch (error) {
    signal.throwIfAborted();
    const [summary = '', ...rest] = engineMessage(error).split('\n');
    return unusable('docker', `${about} No images: ${summary}`, rest.join('\n'));
  }
  return tryAll(probe, images, about, signal);
}

async function tryAll(engine: Engine, images: Images, about: string, signal: AbortSignal): Promise<Capabilities> {
  const limited = AbortSignal.any([signal, AbortSignal.timeout(limit)]);
  const facts = [
    `Chosen because ${engine.place.because}.`,
    `Images: made from ${images.origin}.`,
    ...peculiarities(engine.facts),
  ];
  try {
    // Removes the trial of an earlier doctor that was killed.
    await within(reapDeadRuns(engine), limited);
    await using trial = await Trial.start(engine, images, limited);
    if (!(await trial.answers())) return unusable('docker', `${about} ${await lastWords(trial)}`, restartAdvice, facts);
    return {
      environment: 'docker',
      usable: true,
      summary: about,
      advice: null,
      facts: [...facts, await reachability(trial, engine.facts)],
      faults: await tryFaults(trial, engine.facts, images),
    };
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof MachineError) return unusable('docker', `${about} A trial failed.`, error.message, facts);
    return unusable('docker', `${about} A trial failed: ${engineMessage(error)}.`, restartAdvice, facts);
  }
}

async function tryFaults(trial: Trial, facts: EngineFacts, images: Images): Promise<readonly FaultSupport[]> {
  return [
    await tryPartition(trial),
    await tryKill(trial),
    await tryPause(trial, facts),
    await tryClock(trial, images),
    supported('membership', 'is asked of the system itself, where it can change its members'),
    ...(await tryShaping(trial)),
    unsupported('packets:loss', 'TCP hides the loss, doubling and reordering of packets', elsewhere),
    unsupported(
      'power',
      'containers share the disk of their engine',
      'Use --env local, where stores have disks of their own.',
    ),
    unsupported('disk', 'nothing here breaks the disks of containers', 'Use --env sim, or for stores --env local.'),
  ];
}

const elsewhere = 'Use --env sim, which has all faults.';
const restartAdvice = 'Look at docker info and the log of the engine; a restart of the engine often helps.';

async function lastWords(trial: Trial): Promise<string> {
  const { State: state } = await trial.node.inspect();
  const log = await trial.node.logs({ stdout: true, stderr: true, tail: 5 });
  // Removes the binary headers of the engine's log frames.
  const said = log
    .toString()
    .replaceAll(/[^\n\x20-\x7e]/g, '')
    .trim();
  return state.Running
    ? 'A node started and did not answer.'
    : `A node ended with exit code ${state.ExitCode}: ${said || 'without a word'}.`;
}

const describe = (facts: EngineFacts): string =>
  `${facts.product} ${facts.version} at ${facts.endpoint}: ${facts.system}, kernel ${facts.kernel}, ${facts.os}/${facts.architecture}, ` +
  `cgroup v${facts.cgroup}${facts.rootless ? ', rootless' : ''}, ${facts.cpus} CPUs, ${Math.round(facts.memory / 1e9)} GB.`;

function peculiarities(facts: EngineFacts): readonly string[] {
  return [
    ...(facts.desktop ? ['It runs in a virtual machine, so ports are published on loopback for the clients.'] : []),
    ...(facts.remote ? ['It is reached over a network: operations are timed here, and include the way there.'] : []),
    ...(facts.rootless && facts.cgroup === 1
      ? [
          'Without root and with cgroup v1, limits of memory and CPU are ignored: boot with systemd.unified_cgroup_hierarchy=1.',
        ]
      : []),
  ];
}

/**
 * Checks whether clients can reach a container by its address. This works on Linux, but not if the engine runs in a
 * virtual machine.
 */
async function reachability(trial: Trial, facts: EngineFacts): Promise<string> {
  const address = await trial.address();
  const reached = address !== null && address !== '' && (await within(dials(address), AbortSignal.timeout(5_000)));
  if (reached) return 'Containers are reached by their own addresses.';
  // As the environment chooses, in container-platform.ts.
  const isPublished = facts.desktop && !facts.remote;
  const way = isPublished ? 'published ports on loopback take their place' : 'clients come through the engine instead';
  return `Containers are not reached by their own addresses from here: ${way}.`;
}

const dials = (host: string): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect({ host, port: trialPort, timeout: 1_000 });
    const finish = (reached: boolean) => (): void => {
      socket.destroy();
      resolve(reached);
    };
    socket.on('connect', finish(true)).on('timeout', finish(false)).on('error', finish(false));
  });
