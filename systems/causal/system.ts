import { formatCount, pluralize } from '../../src/core/format.ts';
import { type Duration, nanoseconds } from '../../src/core/time.ts';
import { type Claim, slowRoundTrip } from '../../src/protocol/claim.ts';
import { type DeclaredSystem, listBugs, listOptions } from '../shared/declarations.ts';
import { causalClient } from './client.ts';
import type { CausalTypes } from './messages.ts';
import { causalProtocol, operations } from './protocol.ts';
import { type Settings, bugs, options, parseSettings } from './settings.ts';

function deriveClaims({ dependencies, resend }: Settings, roundTrip: Duration): readonly Claim[] {
  // A site serves requests as soon as it is up, regardless of the other sites.
  const common: Omit<Claim, 'model'> = {
    operations,
    assumes: {},
    recoversWithin: roundTrip,
    live: (healthy) => (healthy.length > 0 ? operations : []),
  };
  // Each lost message costs one retransmission interval, and each doubling of the batch size costs one round trip.
  const convergesWithin = (): Duration => nanoseconds(20 * (resend + roundTrip));
  const eventual: Claim = { ...common, model: 'eventual', convergesWithin };
  return dependencies === 'off' ? [eventual] : [{ ...common, model: 'causal-convergence' }, eventual];
}

export const causal: DeclaredSystem<CausalTypes> = {
  kind: 'protocol',
  name: 'causal',
  title: 'Causal+',
  summary: 'Causal+ consistency as in COPS: every node serves reads and writes, even when it is cut off.',
  protocol: causalProtocol,
  leadership: 'leaderless',
  client: causalClient,
  claims: (given, _nodes, roundTrip = slowRoundTrip) => deriveClaims(parseSettings(given), roundTrip),
  likelyCause: ({ model }, given) => {
    if (given.bug !== null || model === 'eventual') return undefined;
    if (['linearizable', 'sequential', 'regular'].includes(model))
      return 'A site answers from its own state and replicates writes afterward, so other sites can miss an acknowledged write. Use --claim causal-convergence.';
    return parseSettings(given).dependencies === 'off'
      ? 'With dependencies=off, a site applies each remote write on arrival, so it can show a write before the writes that causally precede it.'
      : undefined;
  },
  figures: ({ remoteWrites = 0, delayedWrites = 0 }) =>
    remoteWrites === 0
      ? []
      : [`${formatCount(delayedWrites)} of ${pluralize(remoteWrites, 'remote write')} waited for a dependency.`],
  options: listOptions(options),
  bugs: listBugs(bugs),
  operations,
};
