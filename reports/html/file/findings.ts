/** Reads the verdict and the violations from either kind of analysis: of one data type or invariant, or of several models. */
import {
  type CheckedHistory,
  type FileAnalysis,
  type IsolationVerdict,
  type ModelsFileAnalysis,
  type ModelVerdict,
  type Value,
  type Verdict,
  overallVerdict,
} from 'knossos-ts';
import { capitalize } from '../../../src/core/format.ts';
import { type Evidence, keyEvidence } from '../../../src/report/incident.ts';
import { formatKey, formatValue } from '../../wording.ts';

export interface Violation {
  readonly title: string;
  readonly sentence: string;
  readonly evidence: Extract<Evidence, { readonly kind: 'key' | 'cycle' }>;
}

export interface Findings {
  readonly valid: Verdict['valid'];
  readonly headline: string;
  /** Sentences that support the headline. */
  readonly summary: string;
  readonly violations: readonly Violation[];
  /** Returns whether the check found a key linearizable. `isWhole` asks about the whole history instead. */
  readonly isLinearizable: (key: Value, isWhole: boolean) => Verdict['valid'] | undefined;
}

export const readFindings = ({ analysis, dataType }: CheckedHistory): Findings =>
  'model' in analysis ? ofModel(analysis, dataType === null) : ofModels(analysis);

const keyId = (key: Value): string => formatValue(key, Infinity);

function keyVerdicts({ keys, verdict }: Pick<FileAnalysis, 'keys' | 'verdict'>): Findings['isLinearizable'] {
  const byKey = new Map(keys.map((one) => [keyId(one.key), one.verdict.valid]));
  return (key, isWhole) => (isWhole ? verdict.valid : byKey.get(keyId(key)));
}

function ofModel(analysis: FileAnalysis, isInvariant: boolean): Findings {
  const { verdict, model, summary, keys } = analysis;
  const { valid } = verdict;
  const headlines = isInvariant
    ? { true: `The history satisfies ${model}.`, false: `The history violates ${model}.` }
    : { true: `The history is linearizable as ${model}.`, false: `The history is not linearizable as ${model}.` };
  const first = verdict.valid === false ? [verdict.counterexample] : [];
  const others = keys.flatMap((one) => (one.verdict.valid === false ? one.verdict.counterexample : []));
  const all = [...first, ...others.filter(({ impossible }) => impossible !== first[0]?.impossible)];
  return {
    valid,
    headline: valid === 'unknown' ? `The check against ${model} is undecided.` : headlines[`${valid}`],
    summary: first[0]?.sentence ?? toSentence(verdict.valid === 'unknown' ? verdict.detail : summary),
    violations: all.map((counterexample) => {
      const { key, sentence, anomaly, operations, impossible, verified } = counterexample;
      // An invariant has no order of operations to step through.
      const evidence = isInvariant
        ? ({ kind: 'cycle', operations, impossible, alsoImpossible: [], reasons: [], verified } as const)
        : (keyEvidence(counterexample) as Violation['evidence']);
      const title = `${capitalize(anomaly?.name ?? 'violation')}${key === null ? '' : ` on key ${formatKey(key, 40)}`}`;
      return { title, sentence, evidence };
    }),
    isLinearizable: keyVerdicts(analysis),
  };
}

const toSentence = (text: string): string => capitalize(text).replace(/[.]?$/, '.');

type Refuted = Extract<ModelVerdict | IsolationVerdict, { readonly valid: false }>['counterexample'];

function ofModels(analysis: ModelsFileAnalysis): Findings {
  const { verdicts, levels, breaks, transactions, linearizability } = analysis;
  const valid = overallVerdict(analysis);
  const isolation = levels === undefined ? transactions?.isolation : undefined;
  const all = [...(levels ?? []), ...verdicts];
  const named = (wanted: Verdict['valid']): readonly string[] =>
    all.flatMap(([name, one]) => (one.valid === wanted ? name : []));
  const refuted = [
    ...(isolation?.breaks ?? []).flatMap((level) => isolation?.anomalies.find((one) => one.level === level) ?? []),
    ...[...(levels?.values() ?? []), ...breaks.flatMap((model) => verdicts.get(model) ?? [])].flatMap(
      (one): readonly Refuted[] => (one.valid === false ? [one.counterexample] : []),
    ),
  ];
  const distinct = refuted.filter(
    ({ sentence }, index) => refuted.findIndex((one) => one.sentence === sentence) === index,
  );
  const weakest =
    isolation === undefined || isolation.breaks.length === 0
      ? [...named(false).filter((name) => levels?.has(name as never)), ...breaks]
      : isolation.breaks;
  const holds = [...(isolation?.holds ?? named(true).filter((name) => levels?.has(name as never))), ...analysis.holds];
  const headlines = {
    true: `The history satisfies ${holds.join(', ')}.`,
    false: `The history violates ${weakest.join(', ')}.`,
    unknown: 'The check is undecided.',
  };
  const held = holds.length === 0 ? '' : `It satisfies ${holds.join(', ')}.`;
  const open = `Undecided: ${named('unknown').join(', ')}. ${held}`;
  const overall = (verdicts.get('linearizable') ?? levels?.get('strict-serializable'))?.valid;
  return {
    valid,
    headline: headlines[`${valid}`],
    summary:
      valid === true
        ? 'No requested model is violated.'
        : valid === false
          ? `${distinct[0]?.sentence ?? ''} ${held}`
          : open,
    violations: distinct.map(cycleViolation),
    isLinearizable:
      linearizability === undefined || overall === 'unknown'
        ? (_, isWhole) => (isWhole || overall === true ? overall : undefined)
        : keyVerdicts(linearizability),
  };
}

function cycleViolation(refuted: Refuted): Violation {
  const { sentence, operations, cycle, verified } = refuted;
  const reasons = cycle.map(({ from, to, why, rule }) => ({ before: from, after: to, why, rule }));
  // An anomaly of an isolation level does not single out one transaction.
  const impossible = ('impossible' in refuted ? refuted.impossible : undefined) ?? -1;
  const title =
    'model' in refuted
      ? `Violation of ${refuted.model}`
      : `${capitalize(refuted.anomaly ?? 'violation')}, which rules out ${refuted.level}`;
  return {
    title,
    sentence,
    evidence: { kind: 'cycle', operations, impossible, alsoImpossible: [], reasons, verified },
  };
}
