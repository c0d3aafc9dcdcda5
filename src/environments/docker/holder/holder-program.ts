/**
 * The program of a network holder, which owns the network namespace of a node. The node joins the namespace but cannot
 * change it. So faults survive the death of the node, can be changed while it is paused, and need no tools in the image
 * of a service. The program exits when its standard input ends, which harness keeps open.
 */
import { chmodSync, mkdirSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { messageOf } from '../../../core/errors.ts';
import { measureClockOffset, ClockFile } from '../../real/faketime.ts';
import { FirewallRules } from '../../real/firewall-rules.ts';
import { type Push, answerPushes, dial, push } from '../../real/tcp-probes.ts';
import type {
  SidecarCapabilities,
  HolderMessage,
  HolderReport,
  HolderRequest,
  Pushed,
  TunnelMessage,
} from './requests.ts';
import { count, shape, shapingCapabilities } from './shaping.ts';
import { Tunnels } from './tunnels.ts';
import { collect, write } from './volume.ts';

/** Its arguments: the clock file of its node, and the path of libfaketime. */
const [clockPath = '', library = ''] = process.argv.slice(2);
const clock = new ClockFile(clockPath);
let answering: Promise<number> | undefined;
const opened: Promise<FirewallRules | Error> = FirewallRules.open().catch(
  (error: unknown) => new Error(messageOf(error)),
);

async function perform(request: HolderRequest): Promise<unknown> {
  let value: unknown = null;
  switch (request.kind) {
    case 'abilities':
      value = await abilities();
      break;
    case 'cut':
      await (await rules()).cut(request.sources, request.ports);
      break;
    case 'dropped':
      value = await (await rules()).dropped();
      break;
    case 'dial':
      value = await dial(request.host, request.port, request.within);
      break;
    case 'push':
      value = await pushOver(request);
      break;
    case 'answering':
      value = await (answering ??= answerPushes(request.host));
      break;
    case 'shape':
      await shape(request.ways);
      break;
    case 'write':
      write(request.path, request.text);
      break;
    case 'share':
      mkdirSync(request.path, { recursive: true });
      chmodSync(request.path, 0o777);
      break;
    case 'collect':
      value = collect(request.path, request.most);
      break;
    case 'skew':
      clock.set(request.fault, request.skew);
      break;
    case 'clock':
      value = Date.now();
      break;
    case 'ahead':
      value = await measureClockOffset(library, clockPath);
      break;
  }
  return value;
}

async function pushOver(request: Push): Promise<Pushed> {
  const before = await count(request.host);
  const took = await push(request);
  const after = await count(request.host);
  if (before === null || after === null || before.ways !== after.ways) return { took, carried: null };
  return { took, carried: { bytes: after.bytes - before.bytes, within: after.at - before.at } };
}

async function rules(): Promise<FirewallRules> {
  const seen = await opened;
  if (seen instanceof Error)
    throw new Error(`no packets can be dropped in the containers of this engine: ${seen.message}. See harness doctor.`);
  return seen;
}

async function abilities(): Promise<SidecarCapabilities> {
  const seen = await opened;
  const shaping = await shapingCapabilities();
  if (seen instanceof Error) return { rules: null, why: seen.message, ...shaping };
  return { rules: seen.flavour, why: '', ...shaping };
}

const answer = (message: HolderReport): void => void process.stdout.write(`${JSON.stringify(message)}\n`);

const tunnels = new Tunnels({
  data: (channel, chunk) => answer({ kind: 'data', channel, base64: chunk.toString('base64') }),
  closed: (channel) => answer({ kind: 'close', channel }),
});

function pass(message: TunnelMessage): void {
  if (message.kind === 'open') tunnels.open(message.channel, message.host, message.port);
  else if (message.kind === 'data') tunnels.send(message.channel, Buffer.from(message.base64, 'base64'));
  else tunnels.close(message.channel);
}

for await (const line of createInterface({ input: process.stdin })) {
  const message = JSON.parse(line) as HolderMessage;
  if ('channel' in message) pass(message);
  else
    perform(message).then(
      (value) => answer({ id: message.id, ok: true, value }),
      (error: unknown) => answer({ id: message.id, ok: false, error: messageOf(error) }),
    );
}
process.exit(0);
