import { attachedStdio, confinement } from './container-streams.ts';
import { clockFile } from './launch.ts';
import type { RunContext, SidecarSettings } from './node-containers.ts';
import { Sidecar, sidecarEntrypoint } from './sidecar/sidecar.ts';

/**
 * Creates the network sidecar of a node or another service, without starting it. `publishedPort` is the clients' port.
 */
export async function createSidecar(
  { parts, run, labels, network, assertions }: RunContext,
  owner: string,
  { address, hostname, aliases, capabilities, hostConfig }: SidecarSettings,
  publishedPort?: number,
): Promise<Sidecar> {
  const port = `${publishedPort}/tcp`;
  const { name } = network();
  return await Sidecar.create(parts.engine.docker, `harness-${run}-${owner}-net`, address, {
    ...attachedStdio,
    Image: parts.images.holder,
    Entrypoint: [...sidecarEntrypoint],
    Cmd: [clockFile, parts.images.faketime ?? ''],
    Hostname: hostname,
    Labels: labels,
    ExposedPorts: publishedPort === undefined ? {} : { [port]: {} },
    HostConfig: {
      ...confinement(capabilities),
      ...hostConfig,
      Mounts: [...(hostConfig.Mounts ?? []), ...(assertions === undefined ? [] : [assertions.mount])],
      NetworkMode: name,
      ...(publishedPort !== undefined ? { PortBindings: { [port]: [{ HostIp: '127.0.0.1', HostPort: '' }] } } : {}),
    },
    NetworkingConfig: { EndpointsConfig: { [name]: { IPAMConfig: { IPv4Address: address }, Aliases: [...aliases] } } },
  });
}
