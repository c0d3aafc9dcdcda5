/**
 * A network for processes of this machine: one namespace per node, and one with a bridge that connects them with each other
 * and with harness. Everything vanishes when the programs that own the namespaces end.
 */
import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { HarnessError } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { runTool } from '../real/run-tool.ts';
import { formatAddress, freeSubnets, hostRanges } from '../real/subnet.ts';
import { Namespace } from './namespace.ts';

/** Fails if one of the tools is missing, or if the kernel does not allow what they do. */
const trial =
  'ip link add name harness0 type veth peer name harness1 && nsenter --version && ' +
  '{ iptables-nft -S || iptables-legacy -S || iptables -S; }';

let known: string | null | undefined;

/** Why there can be no namespaces here, and what to do, in whole sentences. Null if there can. */
export const whyNoNamespaces = (): string | null => (known === undefined ? (known = findObstacle()) : known);

function findObstacle(): string | null {
  const needs = 'Processes of a store are cut off from each other in network namespaces.';
  if (process.platform !== 'linux') return `${needs} Only Linux has them: use --env docker.`;
  if (process.getuid?.() !== 0) return `${needs} Run harness as root for this, or use --env docker.`;
  const { status, stderr, error } = spawnSync('unshare', ['--net', 'sh', '-c', trial], { encoding: 'utf8' });
  if (status === 0) return null;
  const why = (error?.message ?? stderr).trim().split('\n').at(-1);
  return `${needs} They do not work here (${why}): install iproute2, iptables and util-linux, or use --env docker.`;
}

/** The offset of the first node's address in the subnet. */
const firstNode = 10;

export class NamespaceNetwork {
  readonly nodes: ReadonlyMap<NodeId, Namespace>;
  readonly #bridge: Namespace;
  readonly #gateway: string;

  /** Starts the programs that own the namespaces. `hasMounts`: whether the nodes have mounts of their own. */
  constructor(nodes: readonly NodeId[], hasMounts = false) {
    const [subnet] = freeSubnets(hostRanges(), Math.random());
    if (subnet === undefined)
      throw new HarnessError('No network could be made for the nodes: every private subnet is taken.');
    this.#gateway = formatAddress(subnet.first + 1);
    this.#bridge = new Namespace(this.#gateway);
    this.nodes = new Map(
      nodes.map((node, index) => [node, new Namespace(formatAddress(subnet.first + firstNode + index), hasMounts)]),
    );
  }

  get pids(): readonly number[] {
    return [this.#bridge, ...this.nodes.values()].map(({ pid }) => pid);
  }

  async connect(): Promise<void> {
    const nodes = [...this.nodes.values()];
    await Promise.all([this.#bridge, ...nodes].map((namespace) => namespace.open()));
    const own = `hns${randomBytes(4).toString('hex')}`;
    const bridge = `netns ${this.#bridge.pid}`;
    const commands = [
      `link add name ${own} type veth peer name harness ${bridge}`,
      `addr add ${this.#gateway}/24 dev ${own}`,
      `link set ${own} up`,
      ...nodes.map(({ pid }, index) => `link add name node${index} ${bridge} type veth peer name eth0 netns ${pid}`),
    ];
    await runTool('ip', ['-batch', '-'], `${commands.join('\n')}\n`);
    const ports = ['harness', ...nodes.map((_, index) => `node${index}`)];
    await this.#bridge.ip([
      'link add name bridge type bridge',
      'link set bridge up',
      ...ports.map((port) => `link set ${port} master bridge up`),
    ]);
    await Promise.all(
      nodes.map((node) => node.ip([`addr add ${node.address}/24 dev eth0`, 'link set eth0 up', 'link set lo up'])),
    );
  }

  async close(): Promise<void> {
    await Promise.all([this.#bridge, ...this.nodes.values()].map((namespace) => namespace.close()));
  }
}
