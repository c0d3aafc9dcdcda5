/**
 * Selects the consistency models that a reader sees first. There are a dozen, and most verdicts follow from others.
 * Shown are the claimed models, the strongest that hold, and the weakest that are broken; the rest is one line.
 */
import { formatCount } from '../src/core/format.ts';
import type { ModelReport, RunReport } from '../src/report/run-report.ts';

export interface NotableModels {
  readonly shown: readonly ModelReport[];
  /** One clause for all others; empty where there are none. */
  readonly rest: string;
}

export function notableModels({ models, consistency }: Pick<RunReport, 'models' | 'consistency'>): NotableModels {
  if (consistency === undefined) return { shown: models, rest: '' };
  const extreme = new Set([...consistency.holds, ...consistency.breaks]);
  const isShown = ({ model, claimed, keys }: ModelReport): boolean =>
    claimed || extreme.has(model) || keys.violated > 0 || model === 'eventual';
  const others = models.filter((model) => !isShown(model));
  const parts = [
    ['weaker', 'held', others.filter(({ valid }) => valid === true)],
    ['stronger', 'broken', others.filter(({ valid }) => valid === false)],
    ['', 'unknown', others.filter(({ valid }) => valid === 'unknown')],
  ] as const;
  const rest = parts
    .filter(([, , of]) => of.length > 0)
    .map(
      ([kind, word, of]) => `${word}: ${formatCount(of.length)} ${kind} (${of.map(({ model }) => model).join(', ')})`,
    )
    .map((text) => text.replace(/ {2,}/g, ' '));
  return { shown: models.filter(isShown), rest: rest.join('; ') };
}
