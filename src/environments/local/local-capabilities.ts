/** Checks what local processes support on this machine: pauses and kills a child process, and opens a socket. */
import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { execa } from 'execa';
import { clauseOf } from '../../core/errors.ts';
import { nodeId } from '../../core/ids.ts';
import { type FaultSupport, type Capabilities, supported, unsupported, unusable } from '../capabilities.ts';
import { whyNoIoLimits } from './io-group.ts';
import { whyNoNamespaces } from './namespace-network.ts';
import { whyNoClockFaults } from './node-clock.ts';
import { whyNoDiskFaults } from './node-disk.ts';
import { socketFolder } from './socket-folder.ts';

/** Writes a point every 10 ms; ends with its standard input. */
const ticking =
  "setInterval(() => process.stdout.write('.'), 10); process.stdin.resume().on('close', () => process.exit());";
/** Milliseconds without output after which a child counts as stopped, and the timeout for everything else. */
const silenceMs = 150;
const timeoutMs = 5_000;

/** Does not throw. */
export async function localCapabilities(): Promise<Capabilities> {
  try {
    await trySocket();
    const faults = await tryChild();
    return {
      environment: 'local',
      usable: true,
      summary: `Node ${process.version} on ${process.platform}/${process.arch}: nodes are processes of this machine.`,
      advice: null,
      facts: [whyNoNamespaces() ?? 'Stores of your own are cut off from each other in network namespaces.'],
      faults: [
        supported('partition', 'links are proxies of our own, which let frames through or not'),
        ...faults,
        supported('membership', 'is asked of the system itself, where it can change its members'),
        ...diskFitness(),
        clockFitness(),
        unsupported('packets', 'local processes do not have it', 'Use --env sim.'),
      ],
    };
  } catch (error) {
    return unusable(
      'local',
      `Local processes cannot be used: ${clauseOf(error)}.`,
      'Give it a short temporary folder that you may write to: TMPDIR=/tmp.',
    );
  }
}

function clockFitness(): FaultSupport {
  const obstacle = whyNoNamespaces() ?? whyNoClockFaults();
  if (obstacle !== null)
    return unsupported('clock', 'local processes do not have it', `Use --env docker or sim. ${obstacle}`);
  return supported('clock', 'only for stores that work with libfaketime; use --env docker or sim for our own systems');
}

/** The disks of our own systems fail in the simulation only. */
function diskFitness(): readonly FaultSupport[] {
  const obstacle = whyNoNamespaces() ?? whyNoDiskFaults();
  if (obstacle !== null)
    return ['power', 'disk'].map((fault) => unsupported(fault, 'stores have no disks here', obstacle));
  const slow = whyNoIoLimits();
  return [
    supported('power', 'only for stores, each of which gets a disk that can lose what was not flushed'),
    supported('disk:full', 'only for stores; use --env sim for our own systems'),
    slow === null
      ? supported('disk:slow', 'only for stores, too')
      : unsupported('disk:slow', 'no writes can be limited', slow),
  ];
}

async function trySocket(): Promise<void> {
  const folder = socketFolder([nodeId('n1')]);
  const server = createServer();
  try {
    server.listen(join(folder, 'n1.clients'));
    await once(server, 'listening', { signal: AbortSignal.timeout(timeoutMs) });
  } finally {
    server.close();
    await rm(folder, { recursive: true, force: true });
  }
}

async function tryChild(): Promise<readonly FaultSupport[]> {
  const child = execa(process.execPath, ['-e', ticking], {
    reject: false,
    buffer: false,
    timeout: 4 * timeoutMs,
    stdin: 'pipe',
  });
  const ticks = (): Promise<unknown> => once(child.stdout, 'data', { signal: AbortSignal.timeout(timeoutMs) });
  try {
    await ticks();
    child.kill('SIGSTOP');
    const stopped = await fallsSilent(child.stdout);
    child.kill('SIGCONT');
    await ticks();
    child.kill('SIGKILL');
    await child;
    return [
      supported('kill', 'a killed child was gone'),
      stopped
        ? supported('pause', 'a stopped child fell silent, and went on')
        : unsupported(
            'pause',
            'a stopped child went on',
            'Use another environment: this system does not stop processes.',
          ),
    ];
  } finally {
    child.kill('SIGKILL');
  }
}

/** Whether the stream becomes silent. Output from before the stop may still arrive. */
async function fallsSilent(stream: NodeJS.ReadableStream): Promise<boolean> {
  for (let attempt = 0; attempt < 5; attempt++) {
    const heard = await once(stream, 'data', { signal: AbortSignal.timeout(silenceMs) }).then(
      () => true,
      () => false,
    );
    if (!heard) return true;
  }
  return false;
}
