import type { NodeId } from '../../core/ids.ts';
import { attachedStdio, confinement } from './container-streams.ts';
import { clockFile } from './launch.ts';
import type { NodeContainers, RunContext } from './node-containers.ts';
import type { Reach } from './parts.ts';
import { Sidecar, sidecarEntrypoint } from './sidecar/sidecar.ts';

/** Creates the network sidecar of a node without starting it. */
export async function createSidecar(
  { parts, run, labels, network, assertions }: RunContext,
  containers: NodeContainers,
  node: NodeId,
  reach: Reach,
): Promise<Sidecar> {
  const { address, hostname, aliases, capabilities, hostConfig } = await containers.prepareSidecar(node);
  const port = `${containers.portsOf(node).clients}/tcp`;
  const { name } = network();
  return await Sidecar.create(parts.engine.docker, `harness-${run}-${node}-net`, address, {
    ...attachedStdio,
    Image: parts.images.holder,
    Entrypoint: [...sidecarEntrypoint],
    Cmd: [clockFile, parts.images.faketime ?? ''],
    Hostname: hostname,
    Labels: labels,
    ExposedPorts: { [port]: {} },
    HostConfig: {
      ...confinement(capabilities),
      ...hostConfig,
      Mounts: [...(hostConfig.Mounts ?? []), ...(assertions === undefined ? [] : [assertions.mount])],
      NetworkMode: name,
      ...(reach === 'published' ? { PortBindings: { [port]: [{ HostIp: '127.0.0.1', HostPort: '' }] } } : {}),
    },
    NetworkingConfig: { EndpointsConfig: { [name]: { IPAMConfig: { IPv4Address: address }, Aliases: [...aliases] } } },
  });
}
