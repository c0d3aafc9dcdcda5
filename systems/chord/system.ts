import { UsageError } from '../../src/core/errors.ts';
import { pluralize } from '../../src/core/format.ts';
import type { NodeId } from '../../src/core/ids.ts';
import { inMilliseconds, nanoseconds } from '../../src/core/time.ts';
import { type Claim, slowRoundTrip } from '../../src/protocol/claim.ts';
import type { SystemOptions } from '../../src/protocol/protocol.ts';
import { type DeclaredSystem, listBugs, listOptions } from '../shared/declarations.ts';
import { RetryingClient } from '../shared/retrying-client.ts';
import { checkRing, listLength, stableBase } from './ideal-ring.ts';
import type { ChordTypes } from './messages.ts';
import { chordProtocol } from './protocol.ts';
import { transferBatch } from './replica.ts';
import { operations } from './router.ts';
import { type Settings, bugs, options, parseSettings } from './settings.ts';
import { drawState } from './picture.ts';

function validate({ stabilize, suspectAfter }: Settings, nodes: readonly NodeId[]): void {
  if (nodes.length <= listLength)
    throw new UsageError(
      `chord needs ${listLength} successors for each node. Use --node-count ${listLength + 1} or more.`,
    );
  if (suspectAfter < 3 * stabilize)
    throw new UsageError(
      `suspectAfter (${inMilliseconds(suspectAfter)} ms) must be at least three times stabilize (${inMilliseconds(stabilize)} ms), or a few lost messages cause a false suspicion. Raise suspectAfter or lower stabilize.`,
    );
}

function deriveClaims(given: SystemOptions, nodes: readonly NodeId[], roundTrip = slowRoundTrip): readonly Claim[] {
  const settings = parseSettings(given);
  validate(settings, nodes);
  const { merge, stabilize, suspectAfter } = settings;
  const base = merge === 'on' ? [] : stableBase(nodes);
  // The time to try every contact, or to pass a pointer or a batch of keys around the ring.
  const traversal = nodes.length * (stabilize + roundTrip);
  // The bound allows for several timeouts in a row: one for late replies, one per dead successor, and one for a dead
  // predecessor.
  const within = nanoseconds((listLength + 2) * suspectAfter + 4 * traversal);
  // A write takes about log2(n) one-way messages for its lookup, and then two round trips.
  const canFinish = 2 * suspectAfter >= (Math.log2(nodes.length) / 2 + 2) * roundTrip;
  // Merging repairs a ring that false suspicions have split, unless the timeout is so short that false suspicions never
  // stop.
  const toleratesSuspicion = merge === 'on' && suspectAfter >= stabilize + roundTrip;
  return [
    {
      model: 'eventual',
      operations,
      assumes: {
        ...(toleratesSuspicion ? {} : { noFalseSuspicion: true }),
        ...(merge === 'on' ? {} : { neverDown: base }),
      },
      keepsKeys: true,
      ...(canFinish ? { recoversWithin: within, settlesWithin: within } : {}),
      convergesWithin: (keys) => nanoseconds(within + 2 * Math.ceil(keys / transferBatch) * traversal),
      live: (healthy) => (healthy.length > 0 && base.every((node) => healthy.includes(node)) ? operations : []),
    },
  ];
}

function remarks(given: SystemOptions, _nodes: readonly string[], faults: readonly string[] = []): readonly string[] {
  if (parseSettings(given).merge === 'on' || !faults.includes('partition')) return [];
  return [
    'If a long partition splits the ring, only --set merge=on repairs it: otherwise a node learns new successors only from those that still reply.',
  ];
}

export const chord: DeclaredSystem<ChordTypes> = {
  kind: 'protocol',
  name: 'chord',
  summary: 'A Chord hash table with O(log n) lookups: eventually consistent, but a partition can split the ring.',
  protocol: chordProtocol,
  drawState,
  nodeCount: 7,
  leadership: 'leaderless',
  client: (context) => new RetryingClient(context),
  claims: deriveClaims,
  atRest: checkRing,
  remarks,
  figures: ({ lookups = 0, hops = 0 }) =>
    lookups === 0 ? [] : [`${pluralize(lookups, 'lookup')} took ${(hops / lookups).toFixed(2)} hops on average.`],
  options: listOptions(options),
  bugs: listBugs(bugs),
  operations,
};
