/** The parts shared by all plots: the time axis, the annotations and the legend. */
import type { ChartConfiguration, ChartDataset, ChartOptions, LegendItem, ScaleOptions } from 'chart.js';
import { groupBy } from '../../src/core/group-by.ts';
import { annotationRows, rowHeight, rowsAxis, annotationsPlugin } from './annotations.ts';
import { timeAxis } from './axes.ts';
import { type Appearance, colour, faultColour } from './appearance.ts';
import type { PlottedRun, TimeSpan } from './plotted-run.ts';

/** The time range and appearance of a plot. */
export interface View extends TimeSpan {
  readonly look: Appearance;
  /** The width of the whole plot, in pixels. */
  readonly width: number;
  /** Whether faults, leaders and incidents are labeled above the plot. */
  readonly hasAnnotations: boolean;
}

export interface Contents {
  readonly datasets: readonly ChartDataset<'line'>[];
  /** The vertical axes. */
  readonly axes: { readonly [id: string]: ScaleOptions<'linear' | 'logarithmic'> };
  readonly legend: readonly LegendEntry[];
}

export type LegendEntry = Pick<LegendItem, 'text' | 'pointStyle' | 'rotation' | 'lineDash' | 'lineWidth'> & {
  readonly stroke: string;
  readonly fill?: string;
};

/** The margins around each plot, in pixels. */
export const margins = { top: 4, right: 18, bottom: 4, left: 10 } as const;

export type Plot = ChartConfiguration<'line'>;

export function plot(run: PlottedRun, view: View, { datasets, axes, legend }: Contents): Plot {
  const { look } = view;
  const options: ChartOptions<'line'> = {
    responsive: true,
    maintainAspectRatio: false,
    animation: false,
    normalized: true,
    parsing: false,
    events: [],
    layout: { padding: margins },
    scales: {
      x: timeAxis(view, look),
      ...(view.hasAnnotations ? { [rowsAxis]: annotationAxis(run, view) } : {}),
      ...axes,
    },
    plugins: {
      tooltip: { enabled: false },
      legend: {
        align: 'start',
        labels: {
          color: colour(look, 'ink-2'),
          font: { size: 12, family: look.font },
          usePointStyle: true,
          boxHeight: 7,
          padding: 12,
          generateLabels: () => [...legend, ...faultLegend(run, view)].map((entry) => legendItem(entry, look)),
        },
      },
    },
  };
  return { type: 'line', data: { datasets: [...datasets] }, options, plugins: [annotationsPlugin(run, look)] };
}

/**
 * Returns a legend entry per kind of fault. The legend is needed in a long run, where the labels of faults do not fit
 * above the plot.
 */
const faultLegend = ({ faults }: PlottedRun, { hasAnnotations, look }: View): readonly LegendEntry[] =>
  [...groupBy(hasAnnotations ? faults : [], ({ kind }) => kind)].map(([kind, same]) => {
    const own = colour(look, faultColour(kind));
    return {
      text: [...new Set(same.map(({ legend = kind }) => legend))].join(' or '),
      pointStyle: 'rect',
      stroke: own,
      fill: own,
    };
  });

const legendItem = ({ stroke, fill, ...entry }: LegendEntry, look: Appearance): LegendItem => ({
  lineWidth: 1.5,
  ...entry,
  strokeStyle: stroke,
  fillStyle: fill ?? 'transparent',
  fontColor: colour(look, 'ink-2'),
  hidden: false,
});

/** Returns an invisible axis that reserves space for the annotation rows. */
const annotationAxis = (run: PlottedRun, { from, to }: View): ScaleOptions<'linear'> => ({
  type: 'linear',
  axis: 'x',
  position: 'top',
  min: from,
  max: to,
  grid: { display: false },
  border: { display: false },
  ticks: { display: false },
  afterFit: (axis) => {
    axis.height = annotationRows(run).length * rowHeight + 4;
  },
});
