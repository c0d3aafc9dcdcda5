/** Describes how a run differs from earlier runs of its plan. */
import { printable } from 'knossos-ts';
import { formatElapsed } from '../../src/core/time-format.ts';
import { formatCount, formatPercent, pluralize } from '../../src/core/format.ts';
import type { Change, VerdictChange } from '../../src/report/changes.ts';
import type { Drift } from '../../src/report/drift.ts';
import type { LostReach } from '../../src/report/lost-reach.ts';
import type { Surge } from '../../src/report/surges.ts';
import { formatDate } from '../wording.ts';

/** Returns `new`, `3 times in a row since 20 Nov`, `recovered`, or an empty string if the verdict is unremarkable. */
export function describeVerdictChange(change: VerdictChange): string {
  if (change.kind === 'still') return `${change.times} times in a row since ${formatShortDate(change.since)}`;
  return change.kind === 'new' || change.kind === 'recovered' ? change.kind : '';
}

/** Formats a date as `20 Nov`. */
const formatShortDate = (iso: string): string => formatDate(iso).replace(/ \d{4}, .*$/, '');

/** Formats a drift as `throughput 163/s, usually 199/s`. */
export function describeDrift({ figure, value, usual }: Drift): string {
  const format = figureFormatters[figure];
  return `${figure} ${format(value)}, usually ${format(usual)}`;
}

export const figureFormatters: { readonly [figure in Drift['figure']]: (value: number) => string } = {
  throughput: (rate) => `${rate >= 99.95 ? Math.round(rate) : rate.toFixed(1)}/s`,
  availability: (fraction) => formatPercent(fraction, 1),
  recovery: formatElapsed,
};

export function describeSurge({ name, now, before }: Surge): string {
  const [rate, usual] = [now, before].map(({ count, total }) => `${formatCount(count)} of ${formatCount(total)}`);
  return `failures like ${printable(name)} are much more frequent: ${rate}, up from ${usual}`;
}

const maxLostShown = 5;

function describeLostReach(lost: readonly LostReach[]): readonly string[] {
  const shown = lost
    .slice(0, maxLostShown)
    .map(
      ({ id, before: { count, total } }) =>
        `"${printable(id)}" is no longer reached, down from ${formatCount(count)} of ${pluralize(total, 'seed')}`,
    );
  const rest = lost.length - shown.length;
  return rest === 0
    ? shown
    : [...shown, `${pluralize(rest, 'more assertion is', 'more assertions are')} no longer reached`];
}

/** Describes the changes that matter whether or not the row has passed. */
export const describeWarnings = ({ surges, lostReach = [] }: Change): readonly string[] => [
  ...surges.map(describeSurge),
  ...describeLostReach(lostReach),
];

/** Describes the notable changes of a row, starting with its verdict. */
export const describeChanges = (change: Change): readonly string[] =>
  [describeVerdictChange(change.verdict), ...describeWarnings(change), ...change.drifts.map(describeDrift)].filter(
    (text) => text !== '',
  );
