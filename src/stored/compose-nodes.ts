/**
 * Earlier releases chose the nodes of a Compose project by their names, and did not record the choice. These rules
 * restore it for the runs that those releases saved. New runs never use them.
 */
import type { Member, NodeGuesses } from '../protocol/members.ts';

const jobName =
  /(?:^|[_.-])(?:init\w*|set-?up|bootstrap|creat(?:e|or)|configure|migrat\w+)(?:[_.-]\D+)?$|(?:init|setup)$/i;
const toolName = /(?:^|[_.-])(?:cli|client|shell|tests?|bench\w*)$/i;
const replicaName = /master|primary|leader|replica|slave|secondary|follower|standby|arbiter/i;

const firstWord = ({ name }: Member): string => name.replace(/[\d_.-].*/, '');

const wasJob = ({ name, ports }: Member): boolean => ports.length === 0 && jobName.test(name);

function chooseNodes<Service extends Member>(all: readonly Service[]): readonly Service[] {
  const servers = all.filter((one) => one.ports.length > 0 || !toolName.test(one.service));
  const replicated = servers.filter((one) => servers.some((other) => other !== one && other.software === one.software));
  if (replicated.length === 0) return servers;
  return servers.filter(
    (one) =>
      replicaName.test(one.name) ||
      replicated.some((other) => firstWord(other) === firstWord(one) && other.ports[0] === one.ports[0]),
  );
}

function portsOf(node: Member, nodes: readonly Member[]): readonly number[] {
  const peers = nodes.filter(({ software, ports }) => software === node.software && ports.length > 0);
  if (peers.includes(node)) return node.ports;
  const stem = node.name.replace(/\d+$/, '');
  const similar =
    peers.find(({ name }) => name.startsWith(stem)) ?? peers.find((peer) => firstWord(peer) === firstWord(node));
  return (similar ?? peers[0])?.ports ?? [];
}

export const nodeGuesses: NodeGuesses = { isJob: wasJob, chooseNodes, portsOf };
