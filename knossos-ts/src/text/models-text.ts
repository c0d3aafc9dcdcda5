/**
 * Formats the result of a check of consistency models for people: one line per model, and the violations of the weakest
 * broken models.
 */
import { counted, listed } from '../explain/words.ts';
import type { ModelsFileAnalysis } from '../file/check-models-file.ts';
import { printable } from '../history/printable.ts';
import type { Edge, ModelCounterexample } from '../consistency/evidence/edges.ts';
import { notForTransactions } from '../consistency/transactional.ts';
import type { ModelVerdict } from '../consistency/verdict.ts';
import { seconds } from './analysis-text.ts';
import { isolationText, levelsText, reasonsIn } from './isolation-text.ts';

const mostEdges = 12;

/** Returns several lines without a final line end. The first one lists what holds and what is broken; for transactions, the isolation levels. */
export function modelsText(analysis: ModelsFileAnalysis): string {
  const { verdicts, levels, transactions, operations, format, readMilliseconds, milliseconds } = analysis;
  const isolation = transactions?.isolation;
  const whyUndecided = [...(transactions?.verdicts.values() ?? [])].find((one) => one.valid === 'unknown')?.detail;
  const ofLevels = levels === undefined ? isolation && isolationText(isolation, whyUndecided) : levelsText(levels);
  const shown = levels === undefined && isolation !== undefined ? reasonsIn(isolation) : [];
  return [
    ...(ofLevels === undefined ? [] : [...ofLevels, '']),
    ...(verdicts.size === 0 ? [] : [...verdictsText(analysis, new Set(shown.map(({ sentence }) => sentence))), '']),
    `${counted(operations, 'operation')} (${format}) read in ${seconds(readMilliseconds)} and checked in ${seconds(milliseconds - readMilliseconds)}.`,
  ]
    .map(printable)
    .join('\n');
}

/** `shown`: the sentences of the violations that were already printed. */
function verdictsText({ verdicts, holds, breaks }: ModelsFileAnalysis, shown: ReadonlySet<string>): string[] {
  const width = Math.max(...[...verdicts.keys()].map((model) => model.length));
  const broken = breaks.flatMap((model) => {
    const verdict = verdicts.get(model);
    const isNew = verdict?.valid === false && !shown.has(verdict.counterexample.sentence);
    return isNew ? ['', ...counterexampleText(verdict.counterexample)] : [];
  });
  const rows = [...verdicts].filter(([, verdict]) => verdict !== notForTransactions);
  const skipped = verdicts.size - rows.length;
  return [
    `Strongest models that hold: ${listedOrNone(holds)}. Weakest broken models: ${listedOrNone(breaks)}.`,
    '',
    ...rows.map(([model, verdict]) => `  ${model.padEnd(width)}  ${said(verdict)}`),
    ...(skipped > 0 ? [`  unknown: ${counted(skipped, 'model')} that cannot be applied to transactions`] : []),
    ...broken,
  ];
}

const listedOrNone = (models: readonly string[]): string => (models.length === 0 ? 'none' : listed(models));

function said(verdict: ModelVerdict): string {
  if (verdict.valid === 'unknown') return `unknown: ${verdict.detail}`;
  const { valid, impliedBy } = verdict;
  if (impliedBy === undefined) return valid ? 'holds' : 'broken';
  return valid ? `holds, since ${impliedBy} does` : `broken, since ${impliedBy} is`;
}

function counterexampleText({ model, sentence, cycle, verified }: ModelCounterexample): string[] {
  const steps = cycle.slice(0, mostEdges).map(stepText);
  const left = cycle.length - steps.length;
  return [
    `${model}: ${sentence}`,
    ...steps,
    ...(left > 0 ? [`- and ${counted(left, 'more step')} (--output json lists them)`] : []),
    verified
      ? '- An independent check confirms the violation.'
      : '- The counterexample is too large for an independent check.',
  ];
}

const stepText = ({ from, to, why }: Edge): string => `- ${named(from)} comes before ${named(to)}: ${why}.`;

const named = (end: number | 'initial'): string => (end === 'initial' ? 'the initial value' : `operation ${end}`);
