/** The iptables rules that cut a pod off from others. They are installed in the pod's own network namespace. */
import { isIPv6 } from 'node:net';
import type { Endpoint } from '../../protocol/store-node.ts';
import { type Pod, type Service, addressesOf } from './objects.ts';

export interface Cut {
  readonly peers: readonly Pod[];
  /** The Services that lead to any of the peers. */
  readonly services: readonly Service[];
  /** Set if the pod is also cut off from the control plane. */
  readonly controlPlane?: {
    readonly apiServers: readonly Endpoint[];
    /** The ports on which the pod listens. An operator's requests arrive there. */
    readonly ports: readonly number[];
    /** The addresses that may still connect to `ports`: the pods on the same side, the kubelet and the relay. */
    readonly allowed: readonly string[];
  };
}

const rule = (address: string | null, match: string, target = 'DROP'): string =>
  `-A HARNESS-CUT ${address === null ? '' : isIPv6(address) ? '-6 ' : '-4 '}${match} -j ${target}`;

/** Drops the packets to and from a port. Without an address, that applies to all hosts. */
const blockPort = (address: string | null, port: number, protocol = 'TCP'): readonly string[] =>
  (['d', 's'] as const).map((end) =>
    rule(address, `${address === null ? '' : `-${end} ${address} `}-p ${protocol.toLowerCase()} --${end}port ${port}`),
  );

export const serviceAddresses = ({ spec, status }: Service): readonly string[] => [
  ...(spec.clusterIPs ?? []).filter((address) => address !== 'None'),
  ...(spec.externalIPs ?? []),
  ...(status?.loadBalancer?.ingress ?? []).flatMap(({ ip }) => ip ?? []),
];

/**
 * Returns the iptables rules for one pod. The pods on both sides of a partition get rules. With source NAT, a server
 * cannot tell which pod connects through a Service, so the client's rules block the whole Service, even if the Service
 * also leads to pods on the client's own side.
 */
export function listRules({ peers, services, controlPlane }: Cut): readonly string[] {
  const { apiServers = [], ports = [], allowed = [] } = controlPlane ?? {};
  return [
    ...peers
      .flatMap(addressesOf)
      .flatMap((address) => [rule(address, `-s ${address}`), rule(address, `-d ${address}`)]),
    ...peers.flatMap(({ spec, status: { hostIP } }) =>
      spec.containers
        .flatMap((container) => container.ports ?? [])
        .flatMap(({ hostPort, protocol }) => (hostPort && hostIP ? blockPort(hostIP, hostPort, protocol) : [])),
    ),
    ...services.flatMap((service) =>
      (service.spec.ports ?? []).flatMap(({ port, nodePort, protocol }) => [
        ...serviceAddresses(service).flatMap((address) => blockPort(address, port, protocol)),
        ...(nodePort === undefined ? [] : blockPort(null, nodePort, protocol)),
      ]),
    ),
    ...apiServers.flatMap(({ host, port }) => blockPort(host, port)),
    // The following rules see both incoming and outgoing packets. `allowed` includes the pod's own address, so every
    // outgoing packet matches a RETURN rule. The port rules therefore drop only incoming packets.
    ...allowed.map((address) => rule(address, `-s ${address}`, 'RETURN')),
    ...ports.map((port) => rule(null, `-p tcp --dport ${port}`)),
  ];
}
