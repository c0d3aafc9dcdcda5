/** The plot of operations per second by type and outcome, with the availability of each type below it. */
import type { ScaleOptions } from 'chart.js';
import { outcomes } from '../operations/columns.ts';
import { fitGutter, fitLabel } from './axes.ts';
import { type Contents, type LegendEntry, type Plot, type View, plot } from './frame.ts';
import {
  type Appearance,
  type PlottedFunction,
  colour,
  plottedFunctions,
  outcomeDashes,
  outcomeNames,
  tickStyle,
} from './appearance.ts';
import type { PlottedRun, Summary } from './plotted-run.ts';
import { ratesIn, steps } from './summary.ts';

type Rates = Pick<Summary, 'edges' | 'completed' | 'availability'>;

/** The maximum number of operation types that get an availability row. */
const maxAvailabilityRows = 4;

export function ratePlot(run: PlottedRun, view: View): Plot {
  const { look } = view;
  const all = plottedFunctions(run.operations.f);
  const summary = ratesIn(run, view);
  const shown = all.slice(0, maxAvailabilityRows);
  return plot(run, view, {
    datasets: [
      ...all.flatMap((one) => rates(summary, one, look)),
      ...shown.flatMap((one) => availabilityAreas(summary, one, look)),
    ],
    axes: {
      // Reverse the order, because chart.js stacks axes from bottom to top.
      ...Object.fromEntries(shown.toReversed().map((one) => [availabilityAxisId(one), availabilityAxis(one, look)])),
      y: { ...rateAxis(look), ...limitAxis(summary, run.finalReadsAt) },
    },
    legend: buildLegend(summary, all, look),
  });
}

/**
 * Final reads are not throttled, so their rate can dwarf the workload's. The axis then ends a little above the
 * workload's peak, and their line leaves the plot.
 */
function limitAxis({ edges, completed }: Rates, finalReadsAt = Infinity): { readonly max?: number } {
  const peaks = edges.slice(1).map((to, bucket) => ({
    to,
    rate: Math.max(0, ...completed.flat().map((counts) => counts[bucket] ?? 0)) / (to - (edges[bucket] as number)),
  }));
  const peak = Math.max(0, ...peaks.filter(({ to }) => to <= finalReadsAt).map(({ rate }) => rate));
  const max = Number((peak * 1.25).toPrecision(2));
  return max > 0 && peaks.some(({ rate }) => rate > max) ? { max } : {};
}

const availabilityAxisId = ({ index }: PlottedFunction): string => `availability-${index}`;

const stack = 'rates';

const rateAxis = (look: Appearance): ScaleOptions<'linear'> => ({
  type: 'linear',
  stack,
  stackWeight: 5,
  beginAtZero: true,
  grid: { color: colour(look, 'hair'), tickLength: 0 },
  border: { display: false },
  afterFit: fitGutter,
  ticks: { ...tickStyle(look), maxTicksLimit: 4, callback: (value) => `${value}/s` },
});

const availabilityAxis = ({ name }: PlottedFunction, look: Appearance): ScaleOptions<'linear'> => ({
  type: 'linear',
  axis: 'y',
  stack,
  stackWeight: 1,
  min: 0,
  max: 1.25,
  grid: { display: false, tickLength: 0 },
  border: { display: false },
  afterFit: fitGutter,
  afterBuildTicks: (axis) => {
    axis.ticks = [{ value: 0.5 }];
  },
  afterTickToLabelConversion: (axis) => {
    for (const tick of axis.ticks) tick.label = fitLabel(axis, name, look);
  },
  ticks: tickStyle(look),
});

function rates({ edges, completed }: Rates, one: PlottedFunction, look: Appearance): Contents['datasets'] {
  const lengths = edges.slice(1).map((to, bucket) => to - (edges[bucket] as number));
  return outcomes.flatMap((outcome, type) => {
    const counts = completed[one.index]?.[type] ?? [];
    if (counts.every((count) => count === 0)) return [];
    // Failed and indeterminate operations are rare, so their lines have a gap where the count is 0.
    const isGap = (count: number): boolean => outcome !== 'ok' && count === 0;
    const perSecond = counts.map((count, bucket) => (isGap(count) ? null : count / (lengths[bucket] as number)));
    return {
      label: `${one.name} ${outcome}`,
      yAxisID: 'y',
      data: steps(edges, perSecond),
      pointRadius: 0,
      borderWidth: 1.5,
      borderColor: colour(look, one.colour),
      borderDash: [...outcomeDashes[outcome]],
    };
  });
}

/**
 * Returns two filled areas for an operation type. One shows its availability. A lighter one behind it marks the buckets
 * that had any operations.
 */
function availabilityAreas(
  { edges, availability }: Rates,
  one: PlottedFunction,
  look: Appearance,
): Contents['datasets'] {
  const own = availability[one.index] ?? [];
  const area = (values: readonly (number | null)[], alpha: number): Contents['datasets'][number] => ({
    label: `${one.name} availability`,
    yAxisID: availabilityAxisId(one),
    data: steps(edges, values),
    pointRadius: 0,
    borderWidth: 0,
    fill: 'origin',
    backgroundColor: colour(look, one.colour, alpha),
  });
  const active = own.map((fraction) => (fraction === null ? null : 1));
  return [area(own, 0.7), area(active, 0.15)];
}

function buildLegend({ completed }: Rates, all: readonly PlottedFunction[], look: Appearance): readonly LegendEntry[] {
  const shown = outcomes.filter((_, type) =>
    completed.some((ofFunction) => ofFunction[type]?.some((count) => count > 0)),
  );
  const ofOutcomes = shown.length < 2 ? [] : shown;
  return [
    ...all.map(({ name, colour: own }): LegendEntry => ({ text: name, pointStyle: 'line', stroke: colour(look, own) })),
    ...ofOutcomes.map((outcome): LegendEntry => {
      const lineDash = [...outcomeDashes[outcome]];
      return { text: outcomeNames[outcome], pointStyle: 'line', stroke: colour(look, 'ink-2'), lineDash };
    }),
  ];
}
