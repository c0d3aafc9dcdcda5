/** The scatter plot of the latency of every operation. */
import { flags, outcomes } from '../operations/columns.ts';
import { latencyAxis, latencyRange } from './axes.ts';
import { downsample } from './downsample.ts';
import { type Contents, type LegendEntry, type Plot, type View, plot } from './frame.ts';
import { type Appearance, colour, plottedFunctions, outcomeNames, outcomeShapes } from './appearance.ts';
import type { PlottedRun } from './plotted-run.ts';

/** A point in the plot. */
export interface Point {
  readonly x: number;
  readonly y: number;
  /** The index of the operation. */
  readonly operation: number;
}

/** The size of a point, in pixels. */
const pointSize = 2.5;
const rows = 100;

export function latencyPlot(run: PlottedRun, view: View): Plot {
  const { operations } = run;
  const { look, width } = view;
  const range = latencyRange(operations);
  const series = new Map<string, Point[]>();
  for (const operation of downsample(run, view, { columns: Math.ceil(width / pointSize), rows, ...range })) {
    const name = seriesName(run, operation);
    const y = Math.min(operations.latency[operation] as number, range.highest);
    const points = series.get(name) ?? [];
    points.push({ x: operations.invoked[operation] as number, y, operation });
    series.set(name, points);
  }
  return plot(run, view, {
    // Reverse the series, because chart.js draws the first dataset last, on top of the others.
    datasets: [...seriesStyles(run, look)]
      .filter(([name]) => series.has(name))
      .map(([label, style]) => ({ label, data: series.get(label) ?? [], showLine: false, clip: 4, ...style })),
    axes: { y: latencyAxis(range, look) },
    legend: buildLegend(run, look),
  });
}

const impossible = 'impossible';
const stale = 'stale';

function seriesName({ operations }: PlottedRun, index: number): string {
  const marked = operations.marked[index] as number;
  if ((marked & flags.impossible) !== 0) return impossible;
  if ((marked & flags.stale) !== 0) return stale;
  return `${operations.f.index[index]} ${operations.type[index]}`;
}

type Style = Partial<Contents['datasets'][number]>;

const triangleDown = { pointStyle: 'triangle', rotation: 180 } as const;

const markStyle = (fill: string, border: string): Style => ({
  pointStyle: triangleDown.pointStyle,
  pointRotation: triangleDown.rotation,
  pointRadius: 4.5,
  backgroundColor: fill,
  borderColor: border,
  borderWidth: 0.75,
});

/** Returns the style of each series, most important first. */
function seriesStyles({ operations }: PlottedRun, look: Appearance): ReadonlyMap<string, Style> {
  const styles = new Map<string, Style>([
    [impossible, markStyle(colour(look, 'bad'), colour(look, 'card'))],
    [stale, markStyle(colour(look, 'card'), colour(look, 'ink'))],
  ]);
  const byOutcome = [...outcomes.entries()].toReversed();
  for (const [type, outcome] of byOutcome) {
    const isOk = outcome === 'ok';
    for (const { index, colour: own } of plottedFunctions(operations.f)) {
      styles.set(`${index} ${type}`, {
        pointStyle: outcomeShapes[outcome],
        pointRadius: isOk ? 1.5 : 3,
        borderWidth: isOk ? 0 : 1,
        borderColor: colour(look, own, 0.85),
        backgroundColor: isOk ? colour(look, own, 0.55) : 'transparent',
      });
    }
  }
  return styles;
}

function buildLegend({ operations }: PlottedRun, look: Appearance): readonly LegendEntry[] {
  const { f, type, marked } = operations;
  const grey = colour(look, 'ink-2');
  const bad = colour(look, 'bad');
  return [
    ...plottedFunctions(f).map(({ name, colour: own }): LegendEntry => {
      const stroke = colour(look, own);
      return { text: name, pointStyle: 'circle', stroke, fill: stroke };
    }),
    ...outcomes
      .filter((outcome, index) => outcome !== 'ok' && type.includes(index))
      .map((outcome) => ({ text: outcomeNames[outcome], pointStyle: outcomeShapes[outcome], stroke: grey })),
    ...(marked.some((flagged) => (flagged & flags.impossible) !== 0)
      ? [{ text: 'impossible', ...triangleDown, stroke: bad, fill: bad }]
      : []),
    ...(marked.includes(flags.stale) ? [{ text: 'stale', ...triangleDown, stroke: colour(look, 'ink') }] : []),
  ];
}
