/**
 * The network for containers inside a sandbox (see enclosure.ts): one network namespace for each address, and a bridge
 * that connects them to each other and to the clients. Namespaces are slow to create and to remove, so successive
 * clusters in the sandbox reuse them.
 */
import { UnsupportedError, clauseOf } from '../../../core/errors.ts';
import type { ServerAddresses } from '../../../protocol/server-addresses.ts';
import { runTool } from '../../real/run-tool.ts';

/** The IP addresses that are already set up: each server's in its own namespace, and the clients' on the bridge. */
const connected = new Set<string>();

export const namespaceOf = (address: string): string => `/run/netns/${address}`;

const ip = (commands: readonly string[], ...flags: readonly string[]): Promise<string> =>
  runTool('ip', [...flags, '-batch', '-'], `${commands.join('\n')}\n`).catch((cause: unknown) => {
    throw new UnsupportedError(
      `Containers need the program ip from iproute2, and a kernel with bridges: ${clauseOf(cause)}.`,
      { cause },
    );
  });

/** Creates the bridge and any missing namespaces. `prefix` is the subnet's prefix length, such as `24`. */
export async function connect({ servers, clients }: ServerAddresses, prefix: string): Promise<void> {
  if (!connected.has(clients))
    await ip(['link add name hosts type bridge', `addr add ${clients}/${prefix} dev hosts`, 'link set hosts up']);
  connected.add(clients);
  for (const address of servers.filter((one) => !connected.has(one))) {
    const port = `port${connected.size}`;
    await ip([
      `netns add ${address}`,
      `link add name ${port} type veth peer name eth0 netns ${address}`,
      `link set ${port} master hosts up`,
    ]);
    await ip([`addr add ${address}/${prefix} dev eth0`, 'link set eth0 up', 'link set lo up'], '-netns', address);
    connected.add(address);
  }
}
