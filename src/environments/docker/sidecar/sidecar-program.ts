/**
 * The program of a network sidecar, which owns the network namespace of a node. The node joins the namespace but cannot
 * change it. As a result, network faults survive the death of the node, can be changed while the node is paused, and
 * need no tools in a store's image. The harness keeps the program's standard input open, and the program exits when
 * that input closes.
 */
import { chmodSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { messageOf } from '../../../core/errors.ts';
import { measureClockOffset, ClockFile } from '../../real/faketime.ts';
import { FirewallRules } from '../../real/firewall-rules.ts';
import { performNetworkRequest } from '../../real/network-requests.ts';
import type { SidecarCapabilities, SidecarMessage, SidecarReport, SidecarRequest, TunnelMessage } from './protocol.ts';
import { shapingCapabilities } from '../../real/shaping.ts';
import { AssertionQueue } from './assertion-queue.ts';
import { cutOff, listBlocked } from './cut-off.ts';
import { Tunnels } from './tunnels.ts';
import { write } from './volume.ts';

/** The arguments are the node's clock file and the path of libfaketime. */
const [clockPath = '', library = ''] = process.argv.slice(2);
const clock = new ClockFile(clockPath);
const opened: Promise<FirewallRules | Error> = FirewallRules.open().catch(
  (error: unknown) => new Error(messageOf(error)),
);

let assertions: AssertionQueue | undefined;

async function perform(request: SidecarRequest): Promise<unknown> {
  if (request.kind === 'capabilities') return await detectCapabilities();
  if (request.kind === 'sockets')
    return ['/proc/net/tcp', '/proc/net/tcp6'].map((path) => (existsSync(path) ? readFileSync(path) : '')).join('');
  if (request.kind === 'cut-off') return await cutOff((await rules()).flavour, request);
  if (request.kind === 'blocked') return listBlocked();
  if (request.kind === 'clock') return Date.now();
  if (request.kind === 'ahead') return await measureClockOffset(library, clockPath);
  if (request.kind === 'skew') return clock.set(request.fault, request.skew);
  if (request.kind === 'write') return write(request.path, request.text);
  if (request.kind === 'follow-assertions') return void (assertions = new AssertionQueue(request.writers));
  if (request.kind === 'take-assertions') return assertions?.take(request.isLast) ?? [];
  if (request.kind === 'share') {
    mkdirSync(request.path, { recursive: true });
    return chmodSync(request.path, 0o777);
  }
  return await performNetworkRequest(request, rules);
}

async function rules(): Promise<FirewallRules> {
  const seen = await opened;
  if (seen instanceof Error)
    throw new Error(
      `cannot drop packets in containers on this engine: ${seen.message}. Run harness doctor for details.`,
    );
  return seen;
}

async function detectCapabilities(): Promise<SidecarCapabilities> {
  const seen = await opened;
  const shaping = await shapingCapabilities();
  if (seen instanceof Error) return { rules: null, why: seen.message, ...shaping };
  return { rules: seen.flavour, why: '', ...shaping };
}

const send = (message: SidecarReport): void => void process.stdout.write(`${JSON.stringify(message)}\n`);

const tunnels = new Tunnels({
  data: (channel, chunk) => send({ kind: 'data', channel, base64: chunk.toString('base64') }),
  closed: (channel) => send({ kind: 'close', channel }),
});

function handleTunnelMessage(message: TunnelMessage): void {
  if (message.kind === 'open') tunnels.open(message.channel, message.host, message.port);
  else if (message.kind === 'data') tunnels.send(message.channel, Buffer.from(message.base64, 'base64'));
  else tunnels.close(message.channel);
}

for await (const line of createInterface({ input: process.stdin })) {
  const message = JSON.parse(line) as SidecarMessage;
  if ('channel' in message) handleTunnelMessage(message);
  else
    perform(message).then(
      (value) => send({ id: message.id, ok: true, value }),
      (error: unknown) => send({ id: message.id, ok: false, error: messageOf(error) }),
    );
}
process.exit(0);
