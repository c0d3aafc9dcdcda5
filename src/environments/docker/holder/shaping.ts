/**
 * Slows down connections to other nodes or limits their bandwidth, with the traffic control of the kernel. Other
 * traffic, in particular answers to clients, is not affected.
 */
import { networkInterfaces } from 'node:os';
import type { ShapedWay } from './requests.ts';
import { runTool } from '../../real/run-tool.ts';

/** Practically unlimited bandwidth in bytes per second, for connections that only have a delay. */
const boundless = 10_000_000_000;

/** Queue limits for links with limited bandwidth: the maximum in seconds of traffic, and the minimum in bytes. */
const longestQueue = 0.3;
const leastQueue = 6_000;

/** The shaped connections. The index determines the number of the traffic class. */
let shaped: readonly ShapedWay[] = [];
const minorOf = (index: number): string => (index + 16).toString(16);

let changes: Promise<unknown> = Promise.resolve();

/** Changes run one after the other. Rejects with the error of the kernel. */
export async function shape(ways: readonly ShapedWay[]): Promise<void> {
  const change = changes.then(() => reshape(ways));
  changes = change.catch(() => null);
  await change;
}

async function reshape(ways: readonly ShapedWay[]): Promise<void> {
  const device = networkDevice();
  await runTool('tc', ['qdisc', 'del', 'dev', device, 'root']).catch(() => null);
  shaped = ways;
  if (ways.length === 0) return;
  const lines = [`qdisc add dev ${device} root handle 1: htb default 0`];
  for (const [index, { host, port, rate, delay }] of ways.entries()) {
    const minor = minorOf(index);
    lines.push(`class add dev ${device} parent 1: classid 1:${minor} htb rate ${8 * (rate ?? boundless)}bit`);
    // Without a limit for its queue, a link with low bandwidth would delay packets by minutes.
    const queue =
      delay === null
        ? `bfifo limit ${Math.max(leastQueue, Math.round((rate ?? boundless) * longestQueue))}`
        : `netem delay ${delay.mean}ms ${delay.jitter}ms`;
    lines.push(`qdisc add dev ${device} parent 1:${minor} handle ${minor}: ${queue}`);
    const matches = `match ip dst ${host}/32${port === null ? '' : ` match ip dport ${port} 0xffff`}`;
    lines.push(`filter add dev ${device} parent 1: protocol ip u32 ${matches} flowid 1:${minor}`);
  }
  await runTool('tc', ['-batch', '-'], `${lines.join('\n')}\n`);
}

/** The traffic to a node that the kernel has counted, and the monotonic time of the reading in milliseconds. */
export interface Count {
  readonly bytes: number;
  readonly at: number;
  /** Counters are reset whenever these change. */
  readonly ways: readonly ShapedWay[];
}

/** Reads the number of bytes that were sent to a node by any program. Null if the connection is not shaped. */
export async function count(host: string): Promise<Count | null> {
  const ways = shaped;
  const index = ways.findIndex((way) => way.host === host);
  if (index < 0) return null;
  const text = await runTool('tc', ['-s', 'class', 'show', 'dev', networkDevice()]);
  const sent = new RegExp(`^class htb 1:${minorOf(index)} [^\\n]*\\n Sent (\\d+) bytes`, 'm').exec(text)?.[1];
  return sent === undefined ? null : { bytes: Number(sent), at: performance.now(), ways };
}

/** Checks what the kernel supports, using the loopback device of this namespace, which has no other users. */
export async function shapingCapabilities(): Promise<{ readonly rate: boolean; readonly delay: boolean }> {
  const rate = await knows('handle 1: htb default 0');
  return { rate, delay: rate && (await knows('netem delay 1ms')) };
}

async function knows(discipline: string): Promise<boolean> {
  const added = await runTool('tc', `qdisc add dev lo root ${discipline}`.split(' ')).then(
    () => true,
    () => false,
  );
  if (added) await runTool('tc', 'qdisc del dev lo root'.split(' ')).catch(() => null);
  return added;
}

function networkDevice(): string {
  const device = Object.entries(networkInterfaces()).find(([, all]) => all?.some(({ internal }) => !internal))?.[0];
  if (device === undefined) throw new Error('this container has no network');
  return device;
}
