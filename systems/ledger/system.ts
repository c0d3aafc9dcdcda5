import { UsageError } from '../../src/core/errors.ts';
import { formatCount, pluralize } from '../../src/core/format.ts';
import type { NodeId } from '../../src/core/ids.ts';
import type { Inspection } from '../../src/core/inspection.ts';
import { type Duration, nanoseconds } from '../../src/core/time.ts';
import { type Claim, slowRoundTrip } from '../../src/protocol/claim.ts';
import type { SystemOptions } from '../../src/protocol/protocol.ts';
import type { Unsettled, Violation } from '../../src/protocol/system.ts';
import { type DeclaredSystem, listBugs, listOptions } from '../shared/declarations.ts';
import { RetryingClient } from '../shared/retrying-client.ts';
import { attackerPayee } from './attacker.ts';
import { type LedgerTypes, ledgerProtocol, operations } from './protocol.ts';
import { type Settings, attackerMiningTime, bugs, findAttacker, options, parseSettings } from './settings.ts';
import { drawState } from './picture.ts';

function deriveClaim(settings: Settings, nodes: readonly NodeId[], roundTrip: Duration): Claim {
  const { depth, mining, announce } = settings;
  const attacker = findAttacker(settings, nodes);
  if (attacker !== undefined && nodes.length === 1)
    throw new UsageError('An attacker needs an honest node to race against. Use --node-count 2 or more.');
  // The time allowed for confirming a write. Mining time is unbounded, but even a single node takes longer with a
  // probability below 1e-17.
  const confirmation = (35 + 5 * depth) * mining;
  // Each lost message costs one announcement interval, and finding a fork takes several round trips.
  const settling = confirmation + 20 * (announce + roundTrip);
  // The last attack delays a payment by one block, and its fork can make the nodes settle a second time.
  const premining = attacker === undefined ? 0 : attackerMiningTime(settings, nodes);
  const within = nanoseconds(attacker === undefined ? settling : 40 * premining + 2 * settling);
  return {
    model: 'eventual',
    operations,
    assumes: {},
    keepsKeys: true,
    recoversWithin: within,
    // Twice the mean confirmation time of an isolated node, which is enough for most of its writes.
    operationTime: nanoseconds(2 * (depth * mining + premining)),
    convergesWithin: () => within,
    live: (healthy) => (healthy.some((node) => node !== attacker) ? operations : []),
  };
}

/**
 * Checks that all nodes have the same confirmed writes. Comparing values is not enough, because a write from an
 * abandoned block may be missing on all nodes until it is mined again.
 */
function atRest(inspections: ReadonlyMap<NodeId, Inspection>): Unsettled | null {
  const mining = [...inspections].flatMap(([node, { hasUnconfirmed }]) => (hasUnconfirmed === true ? [node] : []));
  if (mining.length > 0) return { summary: `writes are still unconfirmed on ${mining.join(', ')}` };
  const chains = new Set([...inspections.values()].map(({ lastWritten }) => lastWritten));
  return chains.size > 1 ? { summary: `the nodes follow ${chains.size} different chains` } : null;
}

function likelyCause(
  { model, valuesRead = [] }: Violation,
  given: SystemOptions,
  nodes: readonly NodeId[] = [],
): string | undefined {
  if (given.bug !== null || model === 'eventual') return undefined;
  const settings = parseSettings(given);
  const attacker = findAttacker(settings, nodes);
  if (attacker !== undefined && valuesRead.includes(attackerPayee))
    return `${attacker} has ${settings.attacker}% of the mining power. It pays with a coin while it secretly mines a fork that pays the coin to itself, and publishes the fork if it is longer after ${pluralize(settings.depth, 'confirmation')}. The longest-chain rule allows this: no confirmation is final. Raise --set depth to make it rarer.`;
  return model === 'finality'
    ? 'A node confirmed a transfer that is missing from another fork. The longest-chain rule allows this: no confirmation is final. Raise --set depth to make it rarer.'
    : undefined;
}

function figures(counters: { readonly [name: string]: number }): readonly string[] {
  const { minedBlocks = 0, reorganizations = 0, deepReorganizations = 0 } = counters;
  const { attacks, publishedForks = 0, abandonedForks = 0 } = counters;
  if (minedBlocks === 0) return [];
  const mined = `The nodes mined ${pluralize(minedBlocks, 'block')}, and ${formatCount(deepReorganizations)} of ${pluralize(reorganizations, 'chain reorganization')} undid confirmed writes.`;
  if (attacks === undefined) return [mined];
  return [
    mined,
    `The attacker started ${pluralize(attacks, 'secret fork')}, published ${formatCount(publishedForks)} and gave up ${formatCount(abandonedForks)}.`,
  ];
}

export const ledger: DeclaredSystem<LedgerTypes> = {
  kind: 'protocol',
  name: 'ledger',
  summary: 'A longest-chain ledger: eventually consistent, and any node confirms writes, but never with finality.',
  protocol: ledgerProtocol,
  drawState,
  leadership: 'leaderless',
  client: (context) => new RetryingClient(context),
  claims: (given, nodes, roundTrip = slowRoundTrip) => [deriveClaim(parseSettings(given), nodes, roundTrip)],
  atRest,
  likelyCause,
  figures,
  options: listOptions(options),
  bugs: listBugs(bugs),
  operations,
  // Only transfers can be attacked, so a workload of plain writes would not test the attacker.
  restrictOperations: (given) => (parseSettings(given).attacker > 0 ? ['read', 'insert'] : undefined),
};
