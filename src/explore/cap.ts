/**
 * The section of the consistency page about the CAP theorem. Its lists are derived from the measurements, so the page
 * makes no unmeasured claims.
 */
import { inSeconds } from '../core/time.ts';
import type { Shares } from '../harness/judge/availability.ts';
import type { Measurement } from './measure.ts';

/** The models that count as consistent. */
const strong: ReadonlySet<string> = new Set(['strict-serializable', 'linearizable', 'sequential']);

/** The theorem requires every operation to be served; the measurement requires 99%. */
const minAvailable = 0.99;
const minWorking = 0.5;

export function formatCapSection(all: readonly Measurement[]): readonly string[] {
  const consistent = all.filter(isConsistent);
  const available = all.filter(isAvailable);
  const both = consistent.filter((one) => available.includes(one));
  const neither = all.filter((one) => !consistent.includes(one) && !available.includes(one));
  const onlyAvailable = available.filter((one) => !consistent.includes(one));
  return [
    '## Consistency or availability',
    '',
    "During a partition, a system cannot be both consistent and available (Gilbert and Lynch, _Brewer's Conjecture and the",
    'Feasibility of Consistent, Available, Partition-Tolerant Web Services_, 2002). A node that is cut off from a write must',
    'either refuse a read or return a stale value.',
    '',
    'Here, _consistent_ means that the system claims sequential consistency or a stronger model, and passed in every run.',
    '_Available_ means that it served at least 99% of each operation type on the sides without a majority.',
    '',
    ...listItem(
      'Consistent but not available',
      consistent.filter((one) => !both.includes(one)),
      formatMinorityAvailability,
    ),
    ...listItem(
      'Available but not consistent',
      onlyAvailable,
      ({ models }) => `held ${models.held.join(', ') || 'nothing'}`,
    ),
    ...listItem('Neither', neither, formatMinorityAvailability),
    ...(both.length === 0
      ? ['- **Both**: none, as the theorem predicts.']
      : listItem('Both (impossible, so the measurement is wrong)', both, formatMinorityAvailability)),
    '',
    ...formatMinorityService(all),
    '',
    ...formatOneNodeDown(all),
    '',
    ...formatConvergence(onlyAvailable),
  ];
}

function formatMinorityService(all: readonly Measurement[]): readonly string[] {
  const readers = all.filter((one) => isConsistent(one) && !isAvailable(one) && servesSome(minorityAvailability(one)));
  return [
    'Some consistent systems still served operations without a majority, because they could verify the result locally or',
    `do not promise fresh results: ${formatNames(readers)}.`,
  ];
}

function formatOneNodeDown(all: readonly Measurement[]): readonly string[] {
  const stopped = all.filter((one) => anyBelow(one.situations.oneDown.majority, minWorking));
  const recoveries = stopped.flatMap(({ situations }) => situations.oneDown.recoveries.map((one) => one ?? Infinity));
  const worst = Math.max(0, ...recoveries);
  const again =
    worst === Infinity
      ? 'did not always resume before the next fault'
      : `resumed within ${(worst / 1e9).toFixed(1)} s after the node returned`;
  return [
    'Protocols that need every replica, such as two-phase commit, stop when one node is down. In that situation, more than',
    `half of the operations of some type failed for ${formatNames(stopped)}. Service ${again}.`,
    'The other systems kept working.',
  ];
}

function formatConvergence(available: readonly Measurement[]): readonly string[] {
  const agreed = available.filter(({ agreedAfter }) => agreedAfter !== null);
  const worst = Math.max(0, ...agreed.map(({ agreedAfter }) => (agreedAfter === null ? 0 : inSeconds(agreedAfter))));
  return [
    'Available systems diverge during a partition, but can converge once it heals. The replicas of these systems',
    `converged in every run, at most ${worst.toFixed(1)} s after healing: ${formatNames(agreed)}.`,
  ];
}

const isConsistent = ({ set, models }: Measurement): boolean =>
  set.claims.some(({ model }) => strong.has(model) && [...strong].some((one) => models.held.includes(one)));

/** Returns the availability on the sides without a majority, for both kinds of partition. */
const minorityAvailability = ({ situations: { minorityAway, noMajority } }: Measurement): readonly Shares[] => [
  minorityAway.minority,
  noMajority.minority,
];

/** A system does not count as available if no operation was attempted. */
const isAvailable = (one: Measurement): boolean =>
  minorityAvailability(one).every((shares) => isTried(shares) && !anyBelow(shares, minAvailable));

const isTried = (shares: Shares): boolean => Object.values(shares).some(({ tried }) => tried > 0);

const anyBelow = (shares: Shares, min: number): boolean =>
  Object.values(shares).some(({ served, tried }) => served < min * tried);

const servesSome = (all: readonly Shares[]): boolean =>
  all.some((shares) => Object.values(shares).some(({ served }) => served > 0));

function formatMinorityAvailability(one: Measurement): string {
  const [tried, served] = (['tried', 'served'] as const).map((what) =>
    minorityAvailability(one).reduce(
      (sum, shares) => sum + Object.values(shares).reduce((all, share) => all + share[what], 0),
      0,
    ),
  );
  return tried === 0 ? 'no operations attempted' : `${Math.floor((100 * (served ?? 0)) / (tried ?? 1))}% served`;
}

const formatName = ({ system, set }: Measurement): string => `${system} \`${set.title}\``;

const formatNames = (some: readonly Measurement[]): string =>
  some.length === 0 ? 'none' : some.map(formatName).join(', ');

const listItem = (
  title: string,
  some: readonly Measurement[],
  figure: (one: Measurement) => string,
): readonly string[] =>
  some.length === 0
    ? [`- **${title}**: none.`]
    : [`- **${title}**:`, ...some.map((one) => `  - ${formatName(one)}: ${figure(one)}`)];
