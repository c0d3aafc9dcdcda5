/**
 * Extracts the verdict and the violations from the analysis of a history file. The analysis covers one data type, one
 * invariant, or several consistency models.
 */
import {
  type CheckedHistory,
  type EventualVerdict,
  type FileAnalysis,
  type IsolationVerdict,
  type ModelsFileAnalysis,
  type ModelVerdict,
  type Value,
  type Verdict,
  dataTypes,
  listAssumptions,
  overallVerdict,
  weakestAnomalies,
} from 'knossos-ts';
import { capitalize } from '../../../src/core/format.ts';
import { cycleEvidence } from '../../../src/report/cycle-evidence.ts';
import { type Evidence, keyEvidence } from '../../../src/report/incident.ts';
import { modelNoun } from '../../../src/report/labels.ts';
import { formatKey, formatValue } from '../../wording.ts';

export interface Violation {
  readonly title: string;
  /** Whether the title names a known anomaly. */
  readonly isNamed: boolean;
  readonly sentence: string;
  readonly evidence: Extract<Evidence, { readonly kind: 'key' | 'cycle' | 'replicas' }>;
}

export interface Findings {
  readonly valid: Verdict['valid'];
  readonly headline: string;
  /** Sentences that support the headline. */
  readonly summary: string;
  readonly violations: readonly Violation[];
  /**
   * Whether the file's check agrees with the linearizability verdict `valid`. That verdict is for `key`, or for the
   * whole history if `isWhole` is set.
   */
  readonly isConfirmed: (key: Value, valid: boolean, isWhole: boolean) => boolean;
}

export const readFindings = ({ analysis }: Pick<CheckedHistory, 'analysis'>): Findings =>
  'model' in analysis ? ofModel(analysis, !Object.hasOwn(dataTypes, analysis.model)) : ofModels(analysis);

const keyId = (key: Value): string => formatValue(key, Infinity);

function keyVerdicts({ keys, verdict }: FileAnalysis): Findings['isConfirmed'] {
  let byKey: ReadonlyMap<string, Verdict['valid']> | undefined;
  return (key, valid, isWhole) => {
    // Built on first use, because a check without a page needs only the violations.
    byKey ??= new Map(keys.map((one) => [keyId(one.key), one.verdict.valid]));
    return valid === (isWhole ? verdict.valid : byKey.get(keyId(key)));
  };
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
      // A violated invariant has no order of operations to step through, so show it as a cycle without edges.
      const evidence = isInvariant
        ? ({ kind: 'cycle', operations, impossible, alsoImpossible: [], reasons: [], verified } as const)
        : (keyEvidence(counterexample) as Violation['evidence']);
      const title = `${capitalize(anomaly?.name ?? 'violation')}${key === null ? '' : ` on key ${formatKey(key, 40)}`}`;
      return { title, isNamed: anomaly !== undefined, sentence, evidence };
    }),
    isConfirmed: keyVerdicts(analysis),
  };
}

const toSentence = (text: string): string => capitalize(text).replace(/[.]?$/, '.');

type Refuted = Extract<ModelVerdict | IsolationVerdict, { readonly valid: false }>['counterexample'];

function ofModels(analysis: ModelsFileAnalysis): Findings {
  const { verdicts, levels, eventual } = analysis;
  const valid = overallVerdict(analysis);
  const isolation = isolationFindings(analysis);
  const ofBreaks = analysis.breaks.flatMap((model) => refutationOf(verdicts.get(model)));
  // One counterexample often rules out several models.
  const refuted = [...isolation.refuted, ...ofBreaks].filter(
    ({ sentence }, index, all) => all.findIndex((one) => one.sentence === sentence) === index,
  );
  const violations = [
    ...refuted.map(cycleViolation),
    ...(eventual?.valid === false ? [eventualViolation(eventual)] : []),
  ];
  const name = (models: readonly string[], verdict: Findings['valid']): string =>
    [...models, ...(eventual?.valid === verdict ? ['eventual'] : [])].map(modelNoun).join(', ');
  const holds = name([...isolation.holds, ...analysis.holds], true);
  // If a single model was requested, the headline is about that model, even if the history has transactions.
  const isSingle = verdicts.size === 1 && levels === undefined && analysis.breaks.length > 0;
  const breaks = name(isolation.breaks.length > 0 && !isSingle ? isolation.breaks : analysis.breaks, false);
  const undecided = [...(levels ?? []), ...verdicts].flatMap(([model, one]) => (one.valid === 'unknown' ? model : []));
  const open = name(undecided, 'unknown');
  const held = holds === '' ? '' : ` The history satisfies ${holds}.`;
  const why = [...(levels?.values() ?? []), ...verdicts.values(), eventual].find((one) => one?.valid === 'unknown');
  const agreement = eventual?.valid === true ? toSentence(eventual.summary) : 'No requested model is violated.';
  const texts = {
    true: [held.trim(), agreement],
    false: [`The history violates ${breaks}.`, `${violations[0]?.sentence ?? ''}${held}`],
    unknown: ['The check is undecided.', `It could not decide ${open}. ${toSentence(why?.detail ?? '')}${held}`],
  } as const;
  const [headline, summary] = texts[`${valid}`];
  const overall = (verdicts.get('linearizable') ?? levels?.get('strict-serializable'))?.valid;
  return {
    valid,
    headline,
    summary: [summary, analysis.transactions?.lostAppends?.sentence ?? [], listAssumptions(analysis)].flat().join(' '),
    violations,
    // Some keys may be linearizable even if the whole history is not.
    isConfirmed: (_, found, isWhole) => found === overall || (overall === false && !isWhole),
  };
}

function eventualViolation({ counterexample, held }: Extract<EventualVerdict, { readonly valid: false }>): Violation {
  const { sentence, operations, verified, impossible = -1 } = counterexample;
  const finals = held.map(({ replica, value, time }) => ({ node: replica, value, at: time }));
  const evidence: Violation['evidence'] =
    held[0] === undefined
      ? { kind: 'cycle', operations, impossible, alsoImpossible: [], reasons: [], verified }
      : { kind: 'replicas', key: held[0].key, held: finals, lost: null };
  return { title: `Violation of ${modelNoun('eventual')}`, isNamed: false, sentence, evidence };
}

const refutationOf = (verdict: ModelVerdict | IsolationVerdict | undefined): readonly Refuted[] =>
  verdict?.valid === false ? [verdict.counterexample] : [];

/**
 * Returns the findings for the isolation levels that the user named. If none were named, returns them for the strongest
 * levels that hold and the weakest levels that are violated.
 */
function isolationFindings({ levels, transactions }: ModelsFileAnalysis): {
  readonly holds: readonly string[];
  readonly breaks: readonly string[];
  readonly refuted: readonly Refuted[];
} {
  if (levels !== undefined) {
    const named = (valid: boolean): readonly string[] =>
      [...levels].flatMap(([level, one]) => (one.valid === valid ? level : []));
    return { holds: named(true), breaks: named(false), refuted: [...levels.values()].flatMap(refutationOf) };
  }
  const isolation = transactions?.isolation;
  if (isolation === undefined) return { holds: [], breaks: [], refuted: [] };
  return { ...isolation, refuted: weakestAnomalies(isolation) };
}

function cycleViolation(refuted: Refuted): Violation {
  // An isolation anomaly has no single offending transaction.
  const { sentence, impossible = -1 } = refuted;
  const title =
    'model' in refuted
      ? `Violation of ${modelNoun(refuted.model)}`
      : `${capitalize(refuted.anomaly ?? 'violation')}, which rules out ${modelNoun(refuted.level)}`;
  return {
    title,
    isNamed: !('model' in refuted),
    sentence,
    evidence: cycleEvidence('model' in refuted ? refuted.model : refuted.level, refuted, impossible),
  };
}
