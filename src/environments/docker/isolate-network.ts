/** Cuts the running containers of a run off from everything outside it. */
import { readdirSync } from 'node:fs';
import { ignoreErrors } from '../../core/errors.ts';
import type { ComposeMount } from '../../protocol/compose-project.ts';
import { projectOf } from '../../protocol/store-accessors.ts';
import { confinement } from './container-streams.ts';
import type { RunContext } from './node-containers.ts';

/** A read-only bind mount is not copied, so a Unix socket in it leads to a server on this machine. */
const hasSocket = (mount: ComposeMount): boolean =>
  mount.kind === 'bind' &&
  mount.isReadOnly &&
  ignoreErrors(() =>
    readdirSync(mount.source, { withFileTypes: true, recursive: true }).some((entry) => entry.isSocket()),
  ) === true;

/**
 * Returns the routing rules that leave a container only its own network. The gateway lies in that network, but it is the
 * engine's host, so no connection to it may be opened. Those come from the ephemeral ports. Replies to clients still pass.
 */
const listRules = (gateway: string, clientPorts: readonly number[]): readonly string[] => [
  ...[...new Set(clientPorts)].map((port) => `sport ${port} lookup main`),
  `to ${gateway} sport 32768-60999 prohibit`,
  'lookup main suppress_prefixlength 0',
  'prohibit',
];

/**
 * Adds routing rules to every container in the run's network, which also stall its open connections to other
 * hosts. An internal network would not do: it can only be chosen before the start, during which a project may download
 * packages, and with older engines it still reaches this machine. Resolves to false if a way out remains.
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
