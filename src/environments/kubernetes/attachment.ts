/** Connects a run to the pods of a session. */
import { isIP } from 'node:net';
import { join } from 'node:path';
import { UnsupportedError } from '../../core/errors.ts';
import { summarizeExit, withCircumstances } from '../../core/observed/exits.ts';
import type { NodeId } from '../../core/ids.ts';
import { type Observation, environmentError } from '../../core/observed/observations.ts';

import { memberNameOf, portsOf } from '../../protocol/store-accessors.ts';
import type { Endpoint } from '../../protocol/store-node.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import type { Deployment } from '../environment.ts';
import { readExit } from '../read-exit.ts';
import { logEvents } from '../real/node-log.ts';
import type { Attachment } from '../running/running-cluster.ts';
import { type Kubectl, slicesPath } from './kubectl.ts';
import { NodePod } from './node-pod.ts';
import type { EndpointSlice } from './objects.ts';
import { Partitions } from './partitions.ts';
import { watchCrashLoops } from './pod-crash-loops.ts';
import { PodFaults } from './pod-faults.ts';
import { PodLogs } from './pod-logs.ts';
import type { Session } from './session.ts';

/**
 * A run ends if its connection to the relay is down for this long. The relay's pod exits a little later, 30 s after the
 * last heartbeat.
 */
const maxOutageMs = 20_000;

export async function attachToPods(
  kubectl: Kubectl,
  session: Session,
  system: StoreSystem,
  { nodes, directory, timing, hasPartitions }: Deployment,
): Promise<Attachment> {
  const firewall = hasPartitions === true ? await session.agents.checkFirewalls() : null;
  if (firewall !== null)
    throw new UnsupportedError(`Partitions do not work, because ${firewall.cause}. ${firewall.advice}`);
  const memberOf = (node: NodeId): string => memberNameOf(system, node) ?? '';
  const pods = nodes.map(
    (node) => new NodePod({ node, member: memberOf(node), port: portsOf(system, node).clients, session, kubectl }),
  );
  await Promise.all(pods.map((pod) => pod.start()));
  const byNode = new Map(pods.map((pod) => [pod.node, pod]));
  const located = await session.locate(pods.map(({ member, port }) => ({ name: member, port, use: 'operations' })));
  const apiServers = await findApiServers(kubectl, pods);
  const logs = directory === null ? null : new PodLogs(kubectl, session.namespace, pods, directory);
  const { program: relay } = session.relay;
  const failures: Observation[] = [];
  const exits: Observation[] = [];
  return {
    system: session.gateway.adapt(system),
    run: session.record.run,
    nodes: located,
    describe: memberOf,
    watchCrashLoops: () => watchCrashLoops(kubectl, session, system, timing?.current.start),
    createFaults: (parts) => {
      for (const pod of pods)
        pod.onExit = (code) => {
          const exit = withCircumstances(readExit(code, ''), 'restart-policy');
          exits.push({
            kind: 'exit',
            node: pod.node,
            at: parts.world.now(),
            text: `${pod.node} ${summarizeExit(exit)}.`,
            exit,
          });
        };
      return new PodFaults({
        ...parts,
        nodes: byNode,
        partitions: new Partitions(session, byNode, apiServers),
        log: (node, text) =>
          directory === null ? undefined : logEvents(join(directory, node), parts.world.now(), node, text),
      });
    },
    observations() {
      const problem = relay.downForMs > maxOutageMs ? `${relay.problem}.` : pods.find(({ loss }) => loss)?.loss;
      if (failures.length === 0 && problem) failures.push(environmentError(problem));
      return failures;
    },
    finalObservations() {
      const { count, totalMs } = relay.outages;
      const length = Math.round((totalMs + relay.downForMs) * 1e6);
      return [
        ...exits,
        ...pods.flatMap((pod) => pod.observations()),
        ...(count === 0 ? [] : [{ kind: 'relay-outages', count, length } as const]),
      ];
    },
    async close(isClean) {
      await logs?.close().catch(() => null);
      await session.close(isClean);
    },
  };
}

/**
 * Returns the endpoints of the API server: first the address of its Service, then the real addresses behind that
 * Service. A partition must block both, because an eBPF network plugin may translate the Service's address before
 * iptables sees the packet.
 */
async function findApiServers(kubectl: Kubectl, pods: readonly NodePod[]): Promise<readonly Endpoint[]> {
  const reached = await Promise.all(pods.map((pod) => pod.reach()));
  const [host = '', port] = (await reached.find((one) => one !== null)?.agent.call('api'))?.split(' ') ?? [];
  const { endpoints, ports } = (await kubectl.find<EndpointSlice>(`${slicesPath('default')}/kubernetes`)) ?? {};
  const real = (endpoints ?? [])
    .flatMap(({ addresses }) => addresses)
    .flatMap((address) => (ports ?? []).map((one) => ({ host: address, port: one.port ?? 443 })));
  // `host` comes from KUBERNETES_SERVICE_HOST, which on Azure (AKS) may be a host name instead of an IP address.
  return [...(isIP(host) === 0 ? [] : [{ host, port: Number(port) }]), ...real];
}
