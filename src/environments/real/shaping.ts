/**
 * Delays traffic to other nodes or limits its bandwidth, using the kernel's traffic control. Other traffic, in
 * particular responses to clients, is not affected.
 */
import { networkInterfaces } from 'node:os';
import { runTool } from './run-tool.ts';
import { type Push, push } from './tcp-probes.ts';

export interface ShapingRule {
  readonly host: string;
  /** The destination port, or null for all traffic to the host. */
  readonly port: number | null;
  /** Bytes per second, or null for no limit. */
  readonly rate: number | null;
  /** The delay in milliseconds, or null for none. */
  readonly delay: { readonly mean: number; readonly jitter: number } | null;
}

export interface PushResult {
  /** The probe's round-trip time in milliseconds, or null if the probe timed out. */
  readonly took: number | null;
  /**
   * All traffic to the target node while the probe was in progress. Null if the link is not shaped, or if its shaping
   * changed in the meantime.
   */
  readonly carried: Traffic | null;
}

export interface Traffic {
  readonly bytes: number;
  /**
   * Milliseconds between the two readings of the kernel's byte counter. This interval is longer than the probe itself.
   */
  readonly within: number;
}

/** An effectively unlimited rate in bytes per second, for links that only have a delay. */
const unlimitedRate = 10_000_000_000;

/** The queue of a rate-limited link holds this many seconds of traffic, but no less than `minQueueBytes`. */
const maxQueueSeconds = 0.3;
const minQueueBytes = 6_000;

/** The current rules. A rule's index determines the number of its traffic class. */
let shaped: readonly ShapingRule[] = [];
const classMinor = (index: number): string => (index + 16).toString(16);

let changes: Promise<unknown> = Promise.resolve();

/** Replaces the shaping rules. Calls are serialized. Rejects with the kernel's error. */
export async function shape(rules: readonly ShapingRule[]): Promise<void> {
  const change = changes.then(() => reshape(rules));
  changes = change.catch(() => null);
  await change;
}

async function reshape(rules: readonly ShapingRule[]): Promise<void> {
  const device = networkDevice();
  await runTool('tc', ['qdisc', 'del', 'dev', device, 'root']).catch(() => null);
  shaped = rules;
  if (rules.length === 0) return;
  const lines = [`qdisc add dev ${device} root handle 1: htb default 0`];
  for (const [index, { host, port, rate, delay }] of rules.entries()) {
    const minor = classMinor(index);
    lines.push(`class add dev ${device} parent 1: classid 1:${minor} htb rate ${8 * (rate ?? unlimitedRate)}bit`);
    // Limit the queue. If it were unbounded, a rate-limited link would delay packets by minutes.
    const queue =
      delay === null
        ? `bfifo limit ${Math.max(minQueueBytes, Math.round((rate ?? unlimitedRate) * maxQueueSeconds))}`
        : `netem delay ${delay.mean}ms ${delay.jitter}ms`;
    lines.push(`qdisc add dev ${device} parent 1:${minor} handle ${minor}: ${queue}`);
    const matches = `match ip dst ${host}/32${port === null ? '' : ` match ip dport ${port} 0xffff`}`;
    lines.push(`filter add dev ${device} parent 1: protocol ip u32 ${matches} flowid 1:${minor}`);
  }
  await runTool('tc', ['-batch', '-'], `${lines.join('\n')}\n`);
}

/** A reading of the kernel's byte counter for one link. `at` is the monotonic time in milliseconds. */
interface CounterReading {
  readonly bytes: number;
  readonly at: number;
  /** The shaping rules at the time of the reading. Changing the rules resets the counters. */
  readonly rules: readonly ShapingRule[];
}

/** Reads how many bytes all programs together have sent to a node. Returns null if the link is not shaped. */
async function readCounter(host: string): Promise<CounterReading | null> {
  const rules = shaped;
  const index = rules.findIndex((rule) => rule.host === host);
  if (index < 0) return null;
  const text = await runTool('tc', ['-s', 'class', 'show', 'dev', networkDevice()]);
  const sent = new RegExp(`^class htb 1:${classMinor(index)} [^\\n]*\\n Sent (\\d+)`, 'm').exec(text)?.[1];
  return sent === undefined ? null : { bytes: Number(sent), at: performance.now(), rules };
}

/** Times a probe, and measures the total traffic on its link while the probe is in progress. */
export async function pushOver(request: Push): Promise<PushResult> {
  const before = await readCounter(request.host);
  const took = await push(request);
  const after = await readCounter(request.host);
  if (before === null || after === null || before.rules !== after.rules) return { took, carried: null };
  return { took, carried: { bytes: after.bytes - before.bytes, within: after.at - before.at } };
}

/** Detects the supported queueing disciplines by trying them on the otherwise unused loopback device. */
export async function shapingCapabilities(): Promise<{ readonly rate: boolean; readonly delay: boolean }> {
  const rate = await supportsDiscipline('handle 1: htb default 0');
  return { rate, delay: rate && (await supportsDiscipline('netem delay 1ms')) };
}

async function supportsDiscipline(discipline: string): Promise<boolean> {
  const added = await runTool('tc', `qdisc add dev lo root ${discipline}`.split(' ')).then(
    () => true,
    () => false,
  );
  if (added) await runTool('tc', 'qdisc del dev lo root'.split(' ')).catch(() => null);
  return added;
}

function networkDevice(): string {
  const device = Object.entries(networkInterfaces()).find(([, all]) => all?.some(({ internal }) => !internal))?.[0];
  if (device === undefined) throw new Error('this node has no network');
  return device;
}
