/**
 * Formats the result of a check as JSON, or as text with the verdict, the counterexample and the engines that decided
 * it.
 */
import { explainUndecided } from '../check/summary.ts';
import type { ModelsAnalysis } from '../consistency/verdict.ts';
import { describeFields } from '../formats/events/ignored-fields.ts';
import { count, pluralize, formatElapsed, listed } from '../wording.ts';
import type { FileAnalysis } from '../file/file-options.ts';
import type { Operation, Value } from '../history/operation.ts';
import { printable, printableLines } from '../history/printable.ts';
import { showKey, showValue } from '../history/value.ts';
import { isInvariant } from '../invariants/catalogue.ts';
import type { Analysis, Counterexample, KeyVerdict, WriteShortage } from '../verdict.ts';
import { drawLanes, operationLabel } from './lanes.ts';

export interface TextOptions {
  /** The name of the data type or the invariant. */
  readonly model: string;
  /** Width of the terminal in columns. Default 100. */
  readonly width?: number;
  /** Whether the user has specified the initial value. The text then does not suggest another one. Default false. */
  readonly hasInitial?: boolean;
}

/** Formats an analysis as several lines, without a final newline. The first line is the verdict. */
export function analysisText(analysis: Analysis | FileAnalysis, options: TextOptions): string {
  const { model } = options;
  const { verdict, summary, keys } = analysis;
  const ignored = 'ignoredFields' in analysis ? analysis.ignoredFields : undefined;
  return [
    `${isInvariant(model) ? 'valid' : 'linearizable'} as ${model}: ${verdict.valid} (${summary})${ignored === undefined ? '' : `, ignoring ${describeFields(ignored)}`}`,
    ...(verdict.valid === false ? counterexampleText(verdict.counterexample, options) : []),
    ...(verdict.valid === 'unknown' && verdict.detail !== summary ? [explainUndecided(keys) ?? verdict.detail] : []),
    ...keyLines(keys),
    ...witnessLines(keys),
    decidedBy(analysis),
  ]
    .map(printable)
    .join('\n');
}

function counterexampleText(counterexample: Counterexample, options: TextOptions): string[] {
  const { sentence, operations, order, rejected, forced, alternatives, verified, shortage } = counterexample;
  // Show only the timeline if the reason for the rejection repeats the sentence, as it does for a violated invariant.
  if (rejected.why === sentence) return timelineText(counterexample, options);
  if (shortage !== undefined) return shortageText(counterexample, shortage);
  if (operations.length > maxDrawn) {
    return [
      sentence,
      ...anomalyText(counterexample),
      '',
      `The counterexample has ${count(operations.length)} operations. Use --output json to list them.`,
      '',
    ];
  }
  const named = new Map(operations.map((operation) => [operation.id, operation]));
  const label = (id: number): string => {
    const operation = named.get(id);
    return operation === undefined ? `operation ${id}` : operationLabel(operation, 60);
  };
  const legal = order.map(({ operation, state }) => `${label(operation)} (${state})`);
  const reasons = [
    ...(haveTimes(operations) ? lastReasons(forced.map(({ why }) => why)) : []),
    ...lastReasons(alternatives.map(({ title, why }) => `${title}? ${why}`)),
    `Longest legal order: ${legal.length === 0 ? 'none' : listed(legal)}. Then ${label(rejected.operation)} is impossible: ${rejected.why}.`,
    verified
      ? 'An independent check confirms that there is no legal order.'
      : 'The counterexample is too large for an independent check.',
  ];
  return [...timelineText(counterexample, options), ...reasons.map((reason) => `- ${reason}`), ''];
}

const numbered = (lines: readonly string[]): string[] => [
  ...lines.slice(0, maxDrawn).map((line, index) => `${String(index + 1).padStart(4)}. ${line}`),
  ...(lines.length > maxDrawn ? [`  ${count(lines.length - maxDrawn)} more (--output json lists them)`] : []),
  '',
];

const spanText = ({ called, returned }: Operation): string => `[${called}, ${returned === Infinity ? '∞' : returned}]`;

/**
 * Formats a `WriteShortage`: the times that a register changed to a value, and the smaller number of operations that
 * may have written it. Each operation is shown with its id, so that a reader can find it in the history.
 */
function shortageText(
  { sentence, operations, verified }: Counterexample,
  { value, changes, writers }: WriteShortage,
): string[] {
  const labels = new Map(
    operations.map((one) => [one.id, `#${one.id} ${operationLabel(one)} (process ${one.process}) ${spanText(one)}`]),
  );
  return [
    sentence,
    '',
    `Each of these intervals needs its own write of ${showValue(value)}:`,
    ...numbered(changes.map(({ before, after }) => `${labels.get(before)}, then ${labels.get(after)}`)),
    ...(writers.length === 0
      ? []
      : ['Possible writes (? marks an indeterminate outcome):', ...numbered(writers.map((id) => `${labels.get(id)}`))]),
    '# is the index of the invocation. Brackets show the positions of the invocation and the completion in real-time order.',
    '',
    ...(verified ? ['An independent check confirms the count against the whole history.', ''] : []),
  ];
}

/** Formats the sentence, the hints and the timeline. */
const timelineText = (counterexample: Counterexample, { width = 100, hasInitial = false }: TextOptions): string[] => [
  counterexample.sentence,
  ...anomalyText(counterexample),
  ...recordingHints(counterexample, hasInitial),
  '',
  ...drawLanes(counterexample.operations, counterexample.impossible, width - 2).map((line) => `  ${line}`.trimEnd()),
  '',
];

const anomalyText = ({ anomaly }: Counterexample): string[] =>
  anomaly === undefined
    ? []
    : [`Anomaly: ${anomaly.name}, which rules out ${anomaly.level}. Use --models all to see which levels hold.`];

/** Returns hints about recording mistakes that would explain the violation. */
const recordingHints = ({ initial, failed }: Counterexample, hasInitial: boolean): string[] => [
  ...(initial === undefined || hasInitial ? [] : [initialValueHint(initial)]),
  ...(failed === undefined
    ? []
    : [
        'If the failed operation only timed out or lost its connection, it may have taken effect: record it as info, not fail.',
      ]),
];

const initialValueHint = (initial: Value): string =>
  `If the initial value was ${showValue(initial)}, nothing is wrong here: specify it with ${initFlag(initial)}.`;

/** Returns the `--init` flag, with its value if that is short enough to type. */
export function initFlag(initial: Value): string {
  const json = JSON.stringify(initial, (_, part: unknown) => (typeof part === 'bigint' ? String(part) : part));
  const flag = /^[\w.]+$/.test(json) ? json : `'${json.replaceAll("'", String.raw`'\''`)}'`;
  return json.length > 80 ? '--init' : `--init ${flag}`;
}

/** Keeps the last reasons, which are closest to the impossible operation. */
const lastReasons = (reasons: readonly string[]): readonly string[] =>
  reasons.length <= maxReasons
    ? reasons
    : [`${count(reasons.length - maxReasons)} more (--output json lists them)`, ...reasons.slice(-maxReasons)];

/**
 * Whether the operations have real timestamps. Formats without timestamps use event positions as times, and showing
 * those would add nothing to the timeline.
 */
const haveTimes = (operations: readonly Operation[]): boolean =>
  operations.some(({ invokedAt, called }) => Math.abs(invokedAt - called) > 1_000);

const maxDrawn = 60;
const maxReasons = 6;
const maxKeys = 20;

/** Lists the violated and undecided keys, if there are several. */
function keyLines(keys: readonly KeyVerdict[]): string[] {
  const open = keys.filter(({ verdict }) => verdict.valid !== true);
  if (keys.length < 2 || open.length < 2) return [];
  const shown = open.slice(0, maxKeys).map(({ key, operations, verdict }) => {
    const what =
      verdict.valid === false ? `violated: ${verdict.counterexample.sentence}` : `undecided: ${detail(verdict)}`;
    return `key ${showKey(key)} (${pluralize(operations, 'operation')}) ${what}`;
  });
  const rest = open.length - shown.length;
  return [...shown, ...(rest > 0 ? [`and ${pluralize(rest, 'more key')}`] : []), ''];
}

const detail = (verdict: KeyVerdict['verdict']): string => (verdict.valid === 'unknown' ? verdict.detail : '');

function witnessLines(keys: readonly KeyVerdict[]): string[] {
  return keys.flatMap(({ key, verdict }) => {
    if (verdict.valid !== true || verdict.witness === undefined) return [];
    const where = key === null ? '' : ` of key ${showKey(key)}`;
    return [`A legal order${where} (invocation indices): ${verdict.witness.join(' ')}`];
  });
}

function decidedBy(analysis: Analysis | FileAnalysis): string {
  const { keys, milliseconds } = analysis;
  const engines = new Map<string, number>();
  for (const { engine, verdict } of keys) {
    const name = verdict.valid === false && verdict.counterexample.shortage !== undefined ? 'counting' : engine;
    if (name !== undefined) engines.set(name, (engines.get(name) ?? 0) + 1);
  }
  const names = [...engines].map(([name, times]) => (keys.length > 1 ? `${name} (${pluralize(times, 'key')})` : name));
  const by = names.length === 0 ? '' : `Decided by ${listed(names)}. `;
  if (!('readMilliseconds' in analysis)) return `${by}Total time: ${formatElapsed(milliseconds)}.`;
  const { operations, succeeded = operations, format, readMilliseconds, parts } = analysis;
  const ok = succeeded === operations ? '' : `, ${count(succeeded)} of them ok`;
  const inParts = parts > 1 ? ` in ${parts} parts` : '';
  const judging = formatElapsed(milliseconds - readMilliseconds);
  return `${by}${pluralize(operations, 'operation')}${ok} (${format}) read in ${formatElapsed(readMilliseconds)} and checked${inParts} in ${judging}.`;
}

/**
 * Returns indented JSON with invisible characters escaped. Large integers become strings, and Infinity (the end of an
 * operation that never returned) becomes null.
 */
export const analysisJson = (analysis: Analysis | ModelsAnalysis): string =>
  printableLines(JSON.stringify('verdicts' in analysis ? withEventual(analysis) : analysis, jsonReplacer, 2));

/** Lists eventual consistency with the other models, so that a script that reads only `breaks` sees its violation. */
function withEventual({ eventual, ...analysis }: ModelsAnalysis): object {
  if (eventual === undefined) return analysis;
  const add = (models: readonly string[], valid: boolean) =>
    eventual.valid === valid ? [...models, 'eventual'] : models;
  const verdicts = { ...Object.fromEntries(analysis.verdicts), eventual };
  return { ...analysis, verdicts, holds: add(analysis.holds, true), breaks: add(analysis.breaks, false) };
}

function jsonReplacer(_name: string, value: unknown): unknown {
  if (typeof value === 'bigint') return String(value);
  return value instanceof Map ? Object.fromEntries(value) : value;
}
