/**
 * Replaces `true` verdicts with `unknown` if no operation succeeded, or none that observes the object. Every order is
 * legal then, which says nothing about the store.
 */
import type { Analysis, Verdict } from '../verdict.ts';
import type { ModelsAnalysis, ModelVerdict } from '../consistency/verdict.ts';
import type { FileAnalysis } from './file-options.ts';

type Counts = Pick<FileAnalysis, 'operations' | 'succeeded' | 'hasObservation'>;

/** Undefined if the history could have shown a violation. */
export function whyNothing({ operations, succeeded, hasObservation }: Counts): string | undefined {
  if (succeeded === 0)
    return `nothing was checked: ${operations === 0 ? 'the history has no operations' : 'no operation succeeded'}`;
  if (hasObservation !== false) return undefined;
  return 'nothing was checked: no read succeeded after the updates, so a lost update would not have been noticed';
}

export function unlessUntested<A extends Analysis & Counts>(analysis: A): A {
  const why = whyNothing(analysis);
  return why === undefined || (analysis.succeeded !== 0 && analysis.verdict.valid !== true)
    ? analysis
    : nothingJudged(analysis, why);
}

function nothingJudged<A extends Analysis>(analysis: A, why: string): A {
  const doubted = (verdict: Verdict): Verdict => (verdict.valid === true ? unknown(why) : verdict);
  const verdict = doubted(analysis.verdict);
  const keys = analysis.keys.map((key) => ({ ...key, verdict: doubted(key.verdict) }));
  return { ...analysis, verdict, keys, summary: verdict.valid === 'unknown' ? why : analysis.summary };
}

export function nothingJudgedFor<A extends ModelsAnalysis>(analysis: A, why: string): A {
  const verdicts = new Map([...analysis.verdicts].map(([model, verdict]) => [model, doubtedModel(verdict, why)]));
  const { linearizability } = analysis;
  return { ...analysis, verdicts, holds: [], linearizability: linearizability && nothingJudged(linearizability, why) };
}

const doubtedModel = (verdict: ModelVerdict, why: string): ModelVerdict =>
  verdict.valid === true ? unknown(why) : verdict;

const unknown = (detail: string) => ({ valid: 'unknown', reason: 'error', detail }) as const;
