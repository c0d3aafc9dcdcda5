/**
 * Formats the result of checking consistency models and isolation levels: one line per model, followed by the
 * counterexamples for the weakest violated models.
 */
import type { EventualVerdict } from '../consistency/convergence/eventual-model.ts';
import type { ModelCounterexample } from '../consistency/evidence/edges.ts';
import { type Proof, writeProof } from '../consistency/evidence/proof.ts';
import type { ConsistencyModel } from '../consistency/models.ts';
import { notForTransactions } from '../consistency/transactional.ts';
import {
  overallVerdict,
  type ModelVerdict,
  type IsolationVerdict,
  type LevelCounterexample,
} from '../consistency/verdict.ts';
import type { ModelsFileAnalysis } from '../file/check-models-file.ts';
import { describeGuess } from '../file/client-order.ts';
import { describeFields } from '../formats/events/ignored-fields.ts';
import { printable } from '../history/printable.ts';
import type { TransactionEdge } from '../transactions/anomalies.ts';
import { weakestAnomalies, type IsolationAnalysis, type IsolationLevel } from '../transactions/levels.ts';
import { formatElapsed, listed, pluralize } from '../wording.ts';

const maxProofSteps = 24;

/**
 * Formats an analysis as several lines, without a final newline. The first line is the verdict on the requested
 * models or isolation levels.
 */
export function modelsText(analysis: ModelsFileAnalysis): string {
  const { verdicts, levels, transactions, operations, format, readMilliseconds, milliseconds } = analysis;
  const { isolation, lostAppends: lost } = transactions ?? {};
  const whyUndecided = [...(transactions?.verdicts.values() ?? [])].find((one) => one.valid === 'unknown')?.detail;
  const ofLevels = levels === undefined ? isolation && isolationText(isolation, whyUndecided) : levelsText(levels);
  const shown = levels === undefined && isolation !== undefined ? weakestAnomalies(isolation) : [];
  const eventual = analysis.eventual === undefined ? [] : [eventualText(analysis.eventual), ''];
  // The first line must show the verdict that decides the exit code.
  const isEventualFirst = analysis.eventual?.valid === overallVerdict(analysis);
  const ofModels =
    verdicts.size === 0 ? [] : [...verdictsText(analysis, new Set(shown.map(({ sentence }) => sentence))), ''];
  const isModelFirst = verdicts.size === 1 && levels === undefined;
  const [verdict, ...details] = [
    ...(isEventualFirst ? eventual : []),
    ...(isModelFirst ? ofModels : []),
    ...(ofLevels === undefined
      ? []
      : [...ofLevels, ...writeCycleNote(analysis), ...(lost === undefined ? [] : [`- ${lost.sentence}`]), '']),
    ...(isModelFirst ? [] : ofModels),
    ...(isEventualFirst ? [] : eventual),
    `${pluralize(operations, 'operation')} (${format}) read in ${formatElapsed(readMilliseconds)} and checked in ${formatElapsed(milliseconds - readMilliseconds)}.`,
  ];
  return [[verdict, ...listAssumptions(analysis)].join(' '), ...details].map(printable).join('\n');
}

/** Returns a sentence for each thing that the check guessed or ignored, and that the verdict rests on. */
export function listAssumptions(analysis: ModelsFileAnalysis): readonly string[] {
  const { detectedType, orderGuesses = [], ignoredFields } = analysis;
  const isDecided = overallVerdict(analysis) !== 'unknown' || analysis.holds.length > 0;
  return [
    ...(detectedType === undefined
      ? []
      : [`The data type was taken as ${detectedType}; use --model to choose another.`]),
    ...(isDecided ? orderGuesses : []).map((guess) => `${describeGuess(guess)}.`),
    ...(ignoredFields === undefined ? [] : [`This ignores ${describeFields(ignoredFields)}.`]),
  ];
}

/**
 * Returns a note that write cycles were only partly checked. The note is needed if the output reports that a register
 * history satisfies some form of read uncommitted.
 */
function writeCycleNote({ levels, transactions }: ModelsFileAnalysis): string[] {
  const held =
    levels === undefined
      ? (transactions?.isolation?.holds ?? [])
      : [...levels.keys()].filter((level) => levels.get(level)?.valid === true);
  if (transactions?.hasHiddenWriteOrder !== true || !held.some((level) => level.endsWith('read-uncommitted')))
    return [];
  return [
    '- Write cycles (G0) were checked only where a transaction read a value and then overwrote it, because registers do not show the order of other writes. Append to lists to check all writes.',
  ];
}

/** Formats the table of models, followed by their violations. Skips violations whose sentence is already in `shown`. */
function verdictsText(analysis: ModelsFileAnalysis, shown: ReadonlySet<string>): string[] {
  const { verdicts, breaks } = analysis;
  const width = Math.max(...[...verdicts.keys()].map((model) => model.length));
  const broken = breaks.flatMap((model) => {
    const verdict = verdicts.get(model);
    const isNew = verdict?.valid === false && !shown.has(verdict.counterexample.sentence);
    return isNew ? ['', ...counterexampleText(verdict.counterexample)] : [];
  });
  const [single] = verdicts.size === 1 ? verdicts : [];
  if (single !== undefined) return [singleModelText(...single), ...broken];
  const rows = [...verdicts].filter(([, verdict]) => verdict !== notForTransactions);
  const skipped = verdicts.size - rows.length;
  return [
    summarizeModels(analysis),
    '',
    ...rows.map(([model, verdict]) => `  ${model.padEnd(width)}  ${verdictText(verdict)}`),
    ...(skipped > 0 ? [`  unknown: ${pluralize(skipped, 'model')} that cannot be applied to transactions`] : []),
    ...broken,
  ];
}

/** Names the weakest broken models, the undecided ones, and the strongest that hold. The worst verdict comes first. */
function summarizeModels({ verdicts, holds, breaks }: ModelsFileAnalysis): string {
  if (holds.length + breaks.length === 0) return 'No consistency model could be decided.';
  const undecided = [...verdicts].flatMap(([model, { valid }]) => (valid === 'unknown' ? model : []));
  const groups = {
    'Weakest broken models': breaks,
    Undecided: breaks.length === 0 ? undecided : [],
    'Strongest models that hold': holds,
  };
  return Object.entries(groups)
    .flatMap(([title, models]) => (models.length === 0 ? [] : `${title}: ${listed(models)}.`))
    .join(' ');
}

const modelNouns: { readonly [model in ConsistencyModel]?: string } = {
  linearizable: 'Linearizability',
  sequential: 'Sequential consistency',
  causal: 'Causal consistency',
  regular: 'Regularity',
};

function singleModelText(model: ConsistencyModel, verdict: ModelVerdict): string {
  const noun = modelNouns[model] ?? `The model ${model}`;
  if (verdict.valid === 'unknown') return `${noun} is unknown: ${verdict.detail}.`;
  // A counterexample names the weaker model from which a violation follows.
  return `${noun} ${verdict.valid ? verdictText(verdict) : 'is broken'}.`;
}

function eventualText(verdict: EventualVerdict): string {
  if (verdict.valid === 'unknown') return `Eventual consistency is unknown: ${verdict.detail}.`;
  if (verdict.valid) return `Eventual consistency holds: ${verdict.summary}.`;
  return `Eventual consistency is broken. ${verdict.counterexample.sentence}`;
}

const listedOrNone = (models: readonly string[]): string => (models.length === 0 ? 'none' : listed(models));

function verdictText(verdict: ModelVerdict): string {
  if (verdict.valid === 'unknown') return `unknown: ${verdict.detail}`;
  const { valid, impliedBy } = verdict;
  if (impliedBy === undefined) return valid ? 'holds' : 'broken';
  return valid ? `holds, since ${impliedBy} does` : `broken, since ${impliedBy} is`;
}

function counterexampleText(counterexample: ModelCounterexample): string[] {
  const { model, sentence, verified } = counterexample;
  const proof = writeProof(counterexample);
  return [
    `${model}: ${sentence}`,
    ...(proof === undefined ? [] : proofText(proof)),
    verified
      ? '- An independent check confirms the violation.'
      : '- The counterexample is too large for an independent check.',
  ];
}

function proofText({ steps, conclusion }: Proof): string[] {
  const left = steps.length - maxProofSteps;
  return [
    ...steps.slice(0, maxProofSteps).map(({ sentence }, index) => `${index + 1}. ${sentence}`),
    left > 0 ? `- and ${pluralize(left, 'more step')} (--output json lists them)` : `- ${conclusion}`,
  ];
}

const maxSteps = 12;

/**
 * Formats the strongest levels that hold, the undecided levels, and the weakest violated levels with their anomalies.
 */
function isolationText(analysis: IsolationAnalysis, whyUndecided: string | undefined): string[] {
  const { holds, breaks, undecided } = analysis;
  const why = whyUndecided === undefined ? '' : `: ${whyUndecided}`;
  if (holds.length + breaks.length === 0) return [`Isolation: no level could be decided${why}.`];
  return [
    `Isolation: ${holds.length === 0 ? 'no level is known to hold' : `the strongest levels that hold are ${listed(holds)}`}. Weakest levels ruled out: ${listedOrNone(breaks)}.`,
    ...(undecided === undefined ? [] : [`- Undecided: ${listed(undecided)}${why === '' ? '' : ` (${whyUndecided})`}.`]),
    ...weakestAnomalies(analysis).flatMap(anomalyText),
  ];
}

/** Formats the verdicts of the levels requested by name, with a reason for each level that does not hold. */
function levelsText(levels: ReadonlyMap<IsolationLevel, IsolationVerdict>): string[] {
  const verdicts = [...levels].map(
    ([level, { valid }]) => `${level} ${valid === 'unknown' ? 'is undecided' : valid ? 'holds' : 'is ruled out'}`,
  );
  const reasons = [...levels].map(([level, verdict]) => {
    if (verdict.valid === 'unknown') return [`- ${level} is undecided: ${verdict.detail}.`];
    return verdict.valid ? [] : anomalyText(verdict.counterexample);
  });
  // Print each reason only once, because one anomaly often rules out several levels.
  const distinct = new Map(reasons.map((lines) => [lines.join('\n'), lines]));
  return [`Isolation: ${verdicts.join('; ')}.`, ...[...distinct.values()].flat()];
}

function anomalyText({ anomaly, level, sentence, cycle, otherwise }: LevelCounterexample): string[] {
  if (anomaly === undefined) return [`- ${level} is ruled out: ${sentence}`];
  // For `no-order`, the sentence is more informative than the steps.
  if (cycle.length === 0 || anomaly === 'no-order') return [`- ${anomaly} rules out ${level}: ${sentence}`];
  const transactions = 'transactions (numbered by invocation index) form a cycle';
  if (otherwise === undefined) return [`- ${anomaly} rules out ${level}. These ${transactions}:`, ...stepsText(cycle)];
  return [
    `- ${anomaly} rules out ${level}. Whichever of two writers comes first, these ${transactions}:`,
    ...stepsText(cycle),
    '  In the other order:',
    ...stepsText(otherwise),
  ];
}

function stepsText(cycle: readonly TransactionEdge[]): string[] {
  const steps = cycle.slice(0, maxSteps).map(({ from, to, why }) => `  - #${from} comes before #${to}: ${why}.`);
  const left = cycle.length - steps.length;
  return [...steps, ...(left > 0 ? [`  - and ${left} more (--output json lists them)`] : [])];
}
