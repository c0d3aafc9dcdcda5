/**
 * The main program of a node process: reads its configuration, opens its log, starts the host, listens, and prints
 * `ready`. Its output is the log of the node (core/logs/log-lines.ts).
 */
import { readFileSync } from 'node:fs';
import { ignoreErrors, messageOf } from '../../../core/errors.ts';
import { type NodeId, nodeId } from '../../../core/ids.ts';
import { formatLogLine, formatStart, formatRecovery, lifecycleTexts } from '../../../core/logs/log-lines.ts';
import { seeded } from '../../../core/random.ts';
import { instant } from '../../../core/time.ts';
import { Host } from '../../../protocol/host.ts';
import type { NodeRuntime } from '../../../protocol/node-runtime.ts';
import { type AnyProtocolSystem, type System, asProtocol } from '../../../protocol/system.ts';
import { formatCrash } from '../../step-crash.ts';
import { parseAddress } from '../../os/address.ts';
import { type Clock, realClock } from '../../os/clock.ts';
import { RealDisk } from './disk.ts';
import { exitCodes } from './exit-codes.ts';
import { RealNetwork } from './network.ts';
import { type NodeConfig, parseNodeConfig } from './node-config.ts';

/** Runs until the process exits. `argument` is described in node-config.ts. `find` looks up a system by name. */
export async function runNode(argument: string, find: (name: string) => System | undefined): Promise<void> {
  let config: NodeConfig;
  let system: AnyProtocolSystem;
  try {
    config = parseNodeConfig(argument === '-' ? await readFirstLine(process.stdin) : argument);
    system = requireSystem(find(config.system), config.system);
  } catch (error) {
    process.stdout.write(`${messageOf(error)}\n`);
    process.exit(exitCodes.cannotStart);
  }
  // Ignore errors in writing the log, because its disk may be full. Such an error must not end the node, especially not
  // with one of the exit codes that Node.js itself uses.
  process.stdout.on('error', () => {});
  const clock = realClock(config.epoch);
  // If a fault had skewed the wall clock when the process started, `clock` includes that offset. Subtract the offset so
  // that the log shows true time.
  const ahead = config.clockFile === undefined ? 0 : readClockOffset(config.clockFile);
  const log = (text: string): void => {
    process.stdout.write(`${formatLogLine(instant(clock.monotonic() - ahead), config.self, text)}\n`);
  };
  const exit = (code: number, why: string): never => {
    log(`exit ${code}: ${why}`);
    process.exit(code);
  };
  if (config.exitWithStdin) process.stdin.resume().on('close', () => exit(exitCodes.orphaned, 'harness has exited'));
  log(`${formatStart(config.life, config.system, config.options.bug)}, process ${process.pid}`);
  const { disk, records, cut } = await RealDisk.open(config.directory, config.life > 1).catch((error: unknown) =>
    exit(exitCodes.diskFailed, messageOf(error)),
  );
  log(formatRecovery(records.length, cut));
  try {
    await start(config, system, { clock, disk, records, log, exit });
  } catch (error) {
    exit(exitCodes.cannotStart, messageOf(error));
  }
  log(lifecycleTexts.ready);
}

/** Returns the wall clock's offset in nanoseconds, or 0 if the file cannot be read. */
function readClockOffset(clockFile: string): number {
  return ignoreErrors(() => Math.round(Number.parseFloat(readFileSync(clockFile, 'utf8')) * 1e9)) ?? 0;
}

interface NodeParts {
  readonly clock: Clock;
  readonly disk: RealDisk;
  readonly records: readonly string[];
  readonly log: (text: string) => void;
  readonly exit: (code: number, why: string) => never;
}

async function start(
  config: NodeConfig,
  system: AnyProtocolSystem,
  { clock, disk, records, log, exit }: NodeParts,
): Promise<void> {
  const network = new RealNetwork({
    listen: { peers: parseAddress(config.listen.peers), clients: parseAddress(config.listen.clients) },
    peers: new Map(
      Object.entries(config.peers)
        .filter(([peer]) => peer !== config.self)
        .map(([peer, address]) => [nodeId(peer), parseAddress(address)]),
    ),
  });
  const frames = config.logLevel === 'frames';
  const runtime: NodeRuntime = {
    now: () => clock.now(),
    after: (delay, fire) => clock.after(delay, fire),
    disk,
    network: frames
      ? {
          send: (to: NodeId, frame: string) => (log(`> ${frame}`), network.send(to, frame)),
          answer: (client, frame: string) => (log(`> ${frame}`), network.answer(client, frame)),
        }
      : network,
  };
  const host = new Host({
    protocol: system.protocol,
    context: {
      self: config.self,
      nodes: config.nodes,
      members: config.members,
      life: config.life,
      random: seeded(config.seed).fork(`node ${config.self}`).fork(`life ${config.life}`),
      options: config.options,
    },
    runtime,
    records,
    sync: config.sync,
    log,
    onCrash: (crash) => exit(crash.finding ? exitCodes.crashed : exitCodes.diskFailed, formatCrash(crash)),
  });
  await network.listen({
    receivePeer: (frame) => (frames && log(`< ${frame}`), host.receivePeer(frame)),
    receiveClient: (frame) => (frames && log(`< ${frame}`), host.receiveClient(frame)),
  });
}

function requireSystem(system: System | undefined, name: string): AnyProtocolSystem {
  if (system === undefined) throw new Error(`Unknown system ${name}.`);
  return asProtocol(system);
}

/**
 * Reads the first line of the stream. The stream remains usable, but any further data in the same chunk as the line is
 * lost. Rejects if the stream ends before the line does.
 */
async function readFirstLine(stream: NodeJS.ReadableStream): Promise<string> {
  let text = '';
  await new Promise<void>((resolve, reject) => {
    const ended = (): void =>
      reject(new Error('The node received no configuration before its standard input was closed.'));
    const onData = (chunk: string): void => {
      text += chunk;
      if (!text.includes('\n')) return;
      stream.pause().off('data', onData).off('end', ended);
      resolve();
    };
    stream.setEncoding('utf8').on('data', onData).on('end', ended);
  });
  return text.slice(0, text.indexOf('\n'));
}
