/** What changed since the earlier runs of a plan, in words. */
import { formatPercent } from '../../src/core/format.ts';
import type { Change, VerdictChange } from '../../src/report/changes.ts';
import type { Drift } from '../../src/report/drift.ts';
import { day, duration } from '../wording.ts';

/** `new`, `3 times in a row since 20 Nov`, `recovered`; empty if there is nothing to say. */
export function verdictChange(change: VerdictChange): string {
  if (change.kind === 'still') return `${change.times} times in a row since ${dateOf(change.since)}`;
  return change.kind === 'new' || change.kind === 'recovered' ? change.kind : '';
}

/** `20 Nov` */
const dateOf = (iso: string): string => day(iso).replace(/ \d{4}, .*$/, '');

/** `throughput 163/s, usually 199/s` */
export function driftText({ figure, value, usual }: Drift): string {
  const said = figureTexts[figure];
  return `${figure} ${said(value)}, usually ${said(usual)}`;
}

export const figureTexts: { readonly [figure in Drift['figure']]: (value: number) => string } = {
  throughput: (rate) => `${rate >= 99.95 ? Math.round(rate) : rate.toFixed(1)}/s`,
  availability: (share) => formatPercent(share, 1),
  recovery: duration,
};

/** The changes that somebody should look at, the verdict first. */
export const changeTexts = ({ verdict, drifts }: Change): readonly string[] =>
  [verdictChange(verdict), ...drifts.map(driftText)].filter((text) => text !== '');
