/**
 * Detects metrics that left their usual range. The range is derived from recent runs of the same plan, using the median
 * and the median absolute deviation, both of which are robust against a single outlier.
 */
import type { Figures, RunSummary } from './run-summary.ts';

export type FigureName = 'throughput' | 'availability' | 'recovery';

export interface Drift {
  readonly figure: FigureName;
  readonly value: number;
  /** The median of the earlier runs. */
  readonly usual: number;
  readonly isWorse: boolean;
}

interface Figure {
  /** Extracts the metric, or returns null if the run does not have it. */
  readonly of: (figures: Figures) => number | null;
  readonly isBetter: 'higher' | 'lower';
  /** Maps the metric to a scale on which noise is symmetric and insignificant differences are small. */
  readonly scaled: (value: number) => number;
  /** The smallest difference on that scale that is reported, even if the earlier runs barely vary. */
  readonly minDifference: number;
}

export const comparedFigures: { readonly [name in FigureName]: Figure } = {
  /** Successful operations per second. */
  throughput: {
    of: ({ ok, worked }) => (worked > 0 ? ok / worked : null),
    isBetter: 'higher',
    scaled: (rate) => Math.log(rate + 1),
    minDifference: Math.log(1.08),
  },
  /** The fraction of operations that succeeded while a fault was active. */
  availability: {
    of: ({ served: { ok, all } }) => (all > 0 ? ok / all : null),
    isBetter: 'higher',
    scaled: (fraction) => -Math.log(1.05 - fraction),
    minDifference: Math.log(1.5),
  },
  /** Nanoseconds until writes succeeded again after a fault. */
  recovery: {
    of: ({ recovery }) => recovery,
    isBetter: 'lower',
    scaled: (nanoseconds) => Math.log(nanoseconds / 1e9 + 1),
    minDifference: Math.log(1.7),
  },
};

const figureNames = ['throughput', 'availability', 'recovery'] as const;

/** The minimum number of earlier runs needed for a baseline. */
const minBaselineRuns = 8;

/**
 * Returns how many deviations from the median count as unusual. The threshold is higher for few runs, because the
 * deviation may then be badly underestimated. With these constants, simulated runs that differ only in their seeds
 * cause fewer than one false alarm per thousand.
 */
const threshold = (runs: number): number => 5 + 40 / runs;

/**
 * Compares a row with `earlier` rows of the same plan. Rows with a different number of seeds are ignored, because a
 * maximum grows with the number of seeds.
 */
export function findDrifts(row: RunSummary, earlier: readonly RunSummary[]): readonly Drift[] {
  const alike = earlier.filter(({ seeds }) => seeds.count === row.seeds.count);
  if (alike.length < minBaselineRuns) return [];
  return figureNames.flatMap((name) => {
    const { of, isBetter, scaled, minDifference: least } = comparedFigures[name];
    const value = of(row.figures);
    const before = alike.flatMap((one) => of(one.figures) ?? []);
    if (value === null || before.length < minBaselineRuns) return [];
    const usual = median(before);
    const points = before.map(scaled);
    const middle = median(points);
    const deviation = 1.4826 * median(points.map((point) => Math.abs(point - middle)));
    const distance = scaled(value) - middle;
    if (Math.abs(distance) <= Math.max(least, threshold(before.length) * deviation)) return [];
    return [{ figure: name, value, usual, isWorse: distance > 0 === (isBetter === 'lower') }];
  });
}

function median(numbers: readonly number[]): number {
  const sorted = numbers.toSorted((one, other) => one - other);
  const half = sorted.length / 2;
  return ((sorted[Math.ceil(half) - 1] ?? 0) + (sorted[Math.floor(half)] ?? 0)) / 2;
}
