/**
 * Selects the consistency models to show first. There are about a dozen, and most verdicts follow from others. The
 * claimed models, the strongest models that hold and the weakest violated models are shown in full. The rest share one
 * line.
 */
import { joinNames, pluralize } from '../src/core/format.ts';
import { qualifyHolding } from '../src/report/checks.ts';
import { modelNoun } from '../src/report/labels.ts';
import type { ModelReport, RunReport } from '../src/report/run-report.ts';

export interface NotableModels {
  readonly shown: readonly ModelReport[];
  /** A one-line summary of the other models. Empty if there are none. */
  readonly rest: string;
}

export function notableModels({ models, consistency }: Pick<RunReport, 'models' | 'consistency'>): NotableModels {
  if (consistency === undefined) return { shown: models, rest: '' };
  const extreme = new Set([...consistency.holds, ...consistency.breaks]);
  const isShown = ({ model, claimed, keys }: ModelReport): boolean =>
    claimed || extreme.has(model) || keys.violated > 0 || model === 'eventual';
  const others = models.filter((model) => !isShown(model));
  const [holds, breaks] = [consistency.holds, consistency.breaks].map((names) => names.map(modelNoun).join(' or '));
  const groups = [
    [true, `model implied by ${holds} also holds`, `models implied by ${holds} also hold`],
    [false, `model that requires ${breaks} does not hold either`, `models that require ${breaks} do not hold either`],
    ['unknown', 'model is undecided', 'models are undecided'],
  ] as const;
  const rest = groups.flatMap(([verdict, singular, plural]) => {
    const names = others.filter(({ valid }) => valid === verdict).map(({ model }) => model);
    return names.length === 0 ? [] : [`${pluralize(names.length, singular, plural)} (${names.join(', ')})`];
  });
  return { shown: models.filter(isShown), rest: rest.join('; ') };
}

/** The models that readers look for besides a system's claim. */
const commonModels: ReadonlySet<string> = new Set(['sequential', 'eventual']);

/**
 * Says whether a passing run satisfies sequential and eventual consistency. Leaves out a model that it has not decided.
 */
export function describeCommonModels({ models, outcome, checks }: RunReport): readonly string[] {
  const listModels = (verdict: boolean): readonly string[] =>
    models.flatMap(({ model, valid }) => (commonModels.has(model) && valid === verdict ? modelNoun(model) : []));
  const held = listModels(true);
  const violated = listModels(false);
  const subject = held.length === 0 ? 'The history' : 'It';
  const sentences = [
    ...(held.length === 0 ? [] : [`The history satisfies ${joinNames(held)}${qualifyHolding(checks)}.`]),
    ...(violated.length === 0 ? [] : [`${subject} violates ${joinNames(violated)}, which no enforced claim requires.`]),
  ];
  return outcome.exitCode === 0 && sentences.length > 0 ? [sentences.join(' ')] : [];
}
