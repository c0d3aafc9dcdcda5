/**
 * Cuts a container off from everything outside its run, with iptables rules for outgoing packets. They also stop the
 * connections that are already open.
 *
 * Docker's `internal` networks would not work here. That setting cannot change after the start, and a project may
 * download packages while it starts. With older engines, such a network also still reaches this machine.
 */
import { readFileSync } from 'node:fs';
import { listMachinePorts } from '../../blocked-attempts.ts';
import { runTool } from '../../real/run-tool.ts';

export interface OwnNetwork {
  /** The run's subnet, in CIDR notation. */
  readonly subnet: string;
  /** The address of the engine's host in that subnet. */
  readonly gateway: string;
  readonly clientPorts: readonly number[];
}

/** The match `hashlimit` is used only because it keeps a table of the destinations that it has seen. */
const table = 'harness';
const remember = `-m hashlimit --hashlimit-name ${table} --hashlimit-mode dstip,dstport --hashlimit-upto 1/second --hashlimit-htable-expire 2000000000`;

export async function cutOff(flavour: string, { subnet, gateway, clientPorts }: OwnNetwork): Promise<void> {
  const outgoingPorts = readFileSync('/proc/sys/net/ipv4/ip_local_port_range', 'utf8').trim().replace(/\s+/, ':');
  const rules = [
    '-o lo -j RETURN',
    // Allow replies to the client, which connects through a published port or from the gateway. A packet is a reply
    // if its source port is listening, or is outside the range for outgoing connections.
    ...clientPorts.map((port) => `-p tcp --sport ${port} -j RETURN`),
    ...listMachinePorts().map((port) => `-d ${gateway} -p tcp --sport ${port} -j RETURN`),
    `-d ${gateway} -p tcp ! --sport ${outgoingPorts} -j RETURN`,
    // Allow DNS queries, so that a connection to a host name is attempted, and its address is recorded.
    '-p udp --dport 53 -j RETURN',
    `-d ${gateway} -j BLOCKED`,
    `! -d ${subnet} -j BLOCKED`,
  ];
  const lines = [
    '*filter',
    ':BLOCKED - [0:0]',
    // Remember new connections and those that send data, but not one that only closes.
    ...['SYN', 'PSH'].map((flag) => `-A BLOCKED -p tcp --tcp-flags ${flag} ${flag} ${remember}`),
    '-A BLOCKED -p tcp -j REJECT --reject-with tcp-reset',
    '-A BLOCKED -j REJECT',
    ...rules.map((rule) => `-A OUTPUT ${rule}`),
    'COMMIT\n',
  ];
  await runTool(`${flavour}-restore`, ['--noflush', '--wait'], lines.join('\n'));
}

/** Returns the `host:port` of each TCP connection that the rules have stopped. */
export function listBlocked(): readonly string[] {
  return readFileSync(`/proc/net/ipt_hashlimit/${table}`, 'utf8').match(/(?<=->)\S+/g) ?? [];
}
