/** Detects the capabilities of the local environment by opening a socket and by pausing and killing a child process. */
import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { execa } from 'execa';
import { clauseOf } from '../../core/errors.ts';
import { nodeId } from '../../core/ids.ts';
import { type FaultSupport, type Capabilities, supported, unsupported, unusable } from '../capabilities.ts';
import { findConfinementLimitation } from './confined-process.ts';
import { whyNoIoLimits } from './io-group.ts';
import { whyNoNamespaces, whyNoShaping } from './namespace-network.ts';
import { noBuiltInClocks, whyNoClockFaults } from './node-clock.ts';
import { whyNoDiskFaults } from './node-disk.ts';
import { socketFolder } from './local-platform.ts';

/** A program that prints a dot every 10 ms and exits when its standard input closes. */
const ticking =
  "setInterval(() => process.stdout.write('.'), 10); process.stdin.resume().on('close', () => process.exit());";
/** A child counts as stopped after this long without output. */
const silenceMs = 150;
const timeoutMs = 5_000;

/** Never rejects. */
export async function localCapabilities(): Promise<Capabilities> {
  try {
    await trySocket();
    const faults = await tryChild();
    return {
      environment: 'local',
      usable: true,
      summary: `Node ${process.version} on ${process.platform}/${process.arch}: nodes run as local processes.`,
      advice: null,
      facts: [
        whyNoNamespaces() ?? 'The nodes of a store are partitioned with network namespaces.',
        describeConfinement(),
      ],
      faults: [
        supported('partition', 'each link runs through a proxy that can drop its messages'),
        ...faults,
        supported('membership', 'only for systems that support membership changes'),
        ...diskSupport(),
        clockSupport(),
        ...packetSupport(),
      ],
    };
  } catch (error) {
    return unusable(
      'local',
      `Local processes cannot be used: ${clauseOf(error)}.`,
      'Set TMPDIR to a writable folder with a short path, such as /tmp.',
    );
  }
}

function describeConfinement(): string {
  const limitation = findConfinementLimitation();
  if (limitation === null) return 'The workloads commands and races are cut off from your other servers and files.';
  const fix = limitation.fix === undefined ? '' : ` ${limitation.fix}.`;
  return `The workloads commands and races cannot be cut off from your other servers and files, because ${limitation.cause}. Except on built-in stores, they need a container engine.${fix}`;
}

function packetSupport(): readonly FaultSupport[] {
  const noDelay = whyNoShaping('delay');
  const noRate = whyNoShaping('rate');
  return [
    supported(
      'packets:delay',
      noDelay === null ? 'for built-in systems and stores' : `only for built-in systems. ${noDelay}`,
    ),
    noRate === null
      ? supported('packets:rate', 'only for stores')
      : unsupported('packets:rate', 'bandwidth cannot be limited on this machine', noRate),
  ];
}

function clockSupport(): FaultSupport {
  const reason = whyNoClockFaults();
  if (reason !== null)
    return unsupported('clock', 'not available for local processes on this machine', `${reason} ${noBuiltInClocks}`);
  return supported('clock', `only for stores that work with libfaketime. ${noBuiltInClocks}`);
}

/**
 * Checks which disk faults this machine supports for stores. Built-in systems have disk faults only in the simulation.
 */
function diskSupport(): readonly FaultSupport[] {
  const reason = whyNoDiskFaults();
  if (reason !== null)
    return ['power', 'disk'].map((fault) =>
      unsupported(fault, 'nodes cannot get dedicated disks on this machine', reason),
    );
  const slow = whyNoIoLimits();
  return [
    supported('power', 'only for stores; each node gets a disk that can lose unflushed writes'),
    supported('disk:full', 'only for stores; use --env sim for built-in systems'),
    slow === null
      ? supported('disk:slow', 'only for stores')
      : unsupported('disk:slow', 'writes cannot be throttled', slow),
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
      supported('kill', 'a child process exited on SIGKILL'),
      stopped
        ? supported('pause', 'a child process paused on SIGSTOP and resumed on SIGCONT')
        : unsupported(
            'pause',
            'a child process kept running after SIGSTOP',
            'Use another environment: this operating system does not pause processes.',
          ),
    ];
  } finally {
    child.kill('SIGKILL');
  }
}

/**
 * Reports whether the stream goes silent. It checks several times, because output from before the pause may still
 * arrive at first.
 */
async function fallsSilent(stream: NodeJS.ReadableStream): Promise<boolean> {
  for (let attempt = 0; attempt < 5; attempt++) {
    const hasOutput = await once(stream, 'data', { signal: AbortSignal.timeout(silenceMs) }).then(
      () => true,
      () => false,
    );
    if (!hasOutput) return true;
  }
  return false;
}
