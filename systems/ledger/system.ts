import { formatCount, pluralize } from '../../src/core/format.ts';
import type { NodeId } from '../../src/core/ids.ts';
import type { Inspection } from '../../src/core/inspection.ts';
import { type Duration, nanoseconds } from '../../src/core/time.ts';
import { type Claim, type Unsettled, slowRoundTrip } from '../../src/protocol/system.ts';
import { type DeclaredSystem, listBugs, listOptions } from '../shared/declarations.ts';
import { RetryingClient } from '../shared/retrying-client.ts';
import { type LedgerTypes, ledgerProtocol, operations } from './protocol.ts';
import { type Settings, bugs, options, parseSettings } from './settings.ts';
import { drawState } from './picture.ts';

function deriveClaim({ depth, mining, announce }: Settings, roundTrip: Duration): Claim {
  // The time allowed for confirming a write. Mining time is unbounded, but even a single node takes longer with a
  // probability below 1e-17.
  const confirmation = (35 + 5 * depth) * mining;
  // Each lost message costs one announcement interval, and finding a fork takes several round trips.
  const within = nanoseconds(confirmation + 20 * (announce + roundTrip));
  return {
    model: 'eventual',
    operations,
    assumes: {},
    keepsKeys: true,
    recoversWithin: within,
    // Twice the mean confirmation time of an isolated node, which is enough for most of its writes.
    operationTime: nanoseconds(2 * depth * mining),
    convergesWithin: () => within,
    live: (healthy) => (healthy.length > 0 ? operations : []),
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

export const ledger: DeclaredSystem<LedgerTypes> = {
  kind: 'protocol',
  name: 'ledger',
  summary: 'A longest-chain ledger: eventually consistent, and any node confirms writes, but never with finality.',
  protocol: ledgerProtocol,
  drawState,
  leadership: 'leaderless',
  client: (context) => new RetryingClient(context),
  claims: (given, _nodes, roundTrip = slowRoundTrip) => [deriveClaim(parseSettings(given), roundTrip)],
  atRest,
  likelyCause: ({ model, garbageRead }, given) =>
    given.bug !== null || model === 'eventual' || garbageRead !== undefined
      ? undefined
      : "Each node confirms writes and serves reads from the longest chain that it knows, which may lag or fork. When a longer chain arrives, the node undoes its fork's writes, even confirmed ones, and mines them again in a later position.",
  figures: ({ minedBlocks = 0, reorganizations = 0, deepReorganizations = 0 }) =>
    minedBlocks === 0
      ? []
      : [
          `The nodes mined ${pluralize(minedBlocks, 'block')}, and ${formatCount(deepReorganizations)} of ${pluralize(reorganizations, 'chain reorganization')} undid confirmed writes.`,
        ],
  options: listOptions(options),
  bugs: listBugs(bugs),
  operations,
};
