/** The plot of operations per second by type and outcome, with the availability of each type below it. */
import type { ScaleOptions } from 'chart.js';
import { outcomes } from '../operations/columns.ts';
import { clip } from '../wording.ts';
import { fitGutter } from './axes.ts';
import { type Contents, type LegendEntry, type Plot, type View, plot } from './frame.ts';
import {
  type Look,
  type PlottedFunction,
  colour,
  functionsOf,
  outcomeDashes,
  outcomeNames,
  tickStyle,
} from './look.ts';
import type { PlottedRun, Summary } from './plotted-run.ts';
import { ratesIn, steps } from './summary.ts';

type Rates = Pick<Summary, 'edges' | 'ended' | 'served'>;

/** The maximum number of operation types that get an availability row. */
const mostShares = 4;

export function ratePlot(run: PlottedRun, view: View): Plot {
  const { look } = view;
  const all = functionsOf(run.operations.f);
  const summary = ratesIn(run, view);
  const shown = all.slice(0, mostShares);
  return plot(run, view, {
    datasets: [
      ...all.flatMap((one) => rates(summary, one, look)),
      ...shown.flatMap((one) => shares(summary, one, look)),
    ],
    axes: {
      // Axes are stacked from bottom to top.
      ...Object.fromEntries(shown.toReversed().map((one) => [shareAxisOf(one), shareAxis(one, look)])),
      y: rateAxis(look),
    },
    legend: legendOf(summary, all, look),
  });
}

const shareAxisOf = ({ index }: PlottedFunction): string => `availability-${index}`;

const stack = 'rates';

const rateAxis = (look: Look): ScaleOptions<'linear'> => ({
  type: 'linear',
  stack,
  stackWeight: 5,
  beginAtZero: true,
  grid: { color: colour(look, 'hair'), tickLength: 0 },
  border: { display: false },
  afterFit: fitGutter,
  ticks: { ...tickStyle(look), maxTicksLimit: 4, callback: (value) => `${value}/s` },
});

const shareAxis = ({ name }: PlottedFunction, look: Look): ScaleOptions<'linear'> => ({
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
  ticks: { ...tickStyle(look), callback: () => clip(name, 10) },
});

function rates({ edges, ended }: Rates, one: PlottedFunction, look: Look): Contents['datasets'] {
  const lengths = edges.slice(1).map((to, part) => to - (edges[part] as number));
  return outcomes.flatMap((outcome, type) => {
    const counts = ended[one.index]?.[type] ?? [];
    if (counts.every((count) => count === 0)) return [];
    // Failures are rare, so leave a gap instead of drawing a line at 0.
    const isGap = (count: number): boolean => outcome !== 'ok' && count === 0;
    const perSecond = counts.map((count, part) => (isGap(count) ? null : count / (lengths[part] as number)));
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

/** Returns two areas: the availability, and behind it a lighter area wherever there were operations. */
function shares({ edges, served }: Rates, one: PlottedFunction, look: Look): Contents['datasets'] {
  const own = served[one.index] ?? [];
  const area = (values: readonly (number | null)[], alpha: number): Contents['datasets'][number] => ({
    label: `${one.name} served`,
    yAxisID: shareAxisOf(one),
    data: steps(edges, values),
    pointRadius: 0,
    borderWidth: 0,
    fill: 'origin',
    backgroundColor: colour(look, one.colour, alpha),
  });
  const asked = own.map((share) => (share === null ? null : 1));
  return [area(own, 0.7), area(asked, 0.15)];
}

function legendOf({ ended }: Rates, all: readonly PlottedFunction[], look: Look): readonly LegendEntry[] {
  const shown = outcomes.filter((_, type) => ended.some((ofFunction) => ofFunction[type]?.some((count) => count > 0)));
  const ofOutcomes = shown.length < 2 ? [] : shown;
  return [
    ...all.map(({ name, colour: own }): LegendEntry => ({ text: name, pointStyle: 'line', stroke: colour(look, own) })),
    ...ofOutcomes.map((outcome): LegendEntry => {
      const lineDash = [...outcomeDashes[outcome]];
      return { text: outcomeNames[outcome], pointStyle: 'line', stroke: colour(look, 'ink-2'), lineDash };
    }),
  ];
}
