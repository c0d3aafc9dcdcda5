/** Cuts the running containers of a run off from everything outside it. */
import { readdirSync } from 'node:fs';
import { ignoreErrors } from '../../core/errors.ts';
import type { ComposeMount } from '../../protocol/compose-project.ts';
import { projectOf } from '../../protocol/store-accessors.ts';
import { confinement } from './container-streams.ts';
import type { RunContext } from './node-containers.ts';

/**
 * Whether a read-only bind mount contains a Unix socket. Such a mount is not copied, so the socket leads to a server on
 * the host.
 */
const hasSocket = (mount: ComposeMount): boolean =>
  mount.kind === 'bind' &&
  mount.isReadOnly &&
  ignoreErrors(() =>
    readdirSync(mount.source, { withFileTypes: true, recursive: true }).some((entry) => entry.isSocket()),
  ) === true;

/**
 * Returns `ip rule` entries that let a container reach only its own network. That network's gateway is the engine's
 * host, so outgoing connections to it are blocked too, by their ephemeral source ports. Replies to clients still pass.
 */
const listRules = (gateway: string, clientPorts: readonly number[]): readonly string[] => [
  ...[...new Set(clientPorts)].map((port) => `sport ${port} lookup main`),
  `to ${gateway} sport 32768-60999 prohibit`,
  'lookup main suppress_prefixlength 0',
  'prohibit',
];

/**
 * Adds routing rules to every container in the run's network, which block new and existing connections to other hosts.
 * Resolves to false if a way out remains.
 *
 * Docker's `internal` networks are no alternative. That setting cannot change after the start, and a project may
 * download packages while it starts. With older engines, such a network also still reaches this machine.
 */
export async function isolateNetwork(
  { deployment, parts, labels, network }: RunContext,
  clientPorts: readonly number[],
): Promise<boolean> {
  if (projectOf(deployment.system)?.services.some(({ mounts }) => mounts.some(hasSocket))) return false;
  const { docker } = parts.engine;
  const { Containers: members = {} } = await docker.getNetwork(network().name).inspect();
  const script = listRules(network().gateway, clientPorts)
    .map((rule, index) => `ip rule add preference ${index + 1} ${rule}`)
    .join(' && ');
  const results = Object.keys(members).map(async (id) => {
    const helper = await docker.createContainer({
      Image: parts.images.holder,
      Entrypoint: ['/bin/sh', '-c', script],
      Labels: labels,
      HostConfig: { ...confinement(['NET_ADMIN']), NetworkMode: `container:${id}` },
    });
    try {
      await helper.start();
      return ((await helper.wait()) as { readonly StatusCode: number }).StatusCode === 0;
    } finally {
      await helper.remove({ force: true });
    }
  });
  const settled = await Promise.allSettled(results);
  return settled.length > 0 && settled.every((result) => result.status === 'fulfilled' && result.value);
}
