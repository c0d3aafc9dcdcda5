/**
 * Formats the result of a check for people: the verdict, the counterexample as a sentence and as lanes, and the engines
 * that decided it.
 */
import { count, counted, listed } from '../explain/words.ts';
import type { FileAnalysis } from '../file/file-options.ts';
import type { Operation, Value } from '../history/operation.ts';
import { printable } from '../history/printable.ts';
import { showKey, showValue } from '../history/value.ts';
import { isInvariant } from '../invariants/catalogue.ts';
import type { Analysis, Counterexample, KeyVerdict } from '../verdict.ts';
import { lanes } from './lanes.ts';
import { operationLabel } from './operation-label.ts';

export interface TextOptions {
  /** The name of the data type or the invariant. */
  readonly model: string;
  /** Width of the terminal in columns. Default 100. */
  readonly width?: number;
}

/** Returns several lines without a final line end. The first one is the verdict. */
export function analysisText(analysis: Analysis | FileAnalysis, { model, width = 100 }: TextOptions): string {
  const { verdict, summary, keys } = analysis;
  return [
    `${isInvariant(model) ? 'valid' : 'linearizable'} as ${model}: ${verdict.valid} (${summary})`,
    ...(verdict.valid === false
      ? (isInvariant(model) ? picturedText : counterexampleText)(verdict.counterexample, width)
      : []),
    ...(verdict.valid === 'unknown' && verdict.detail !== summary ? [withoutSummary(verdict.detail, summary)] : []),
    ...keyLines(keys),
    ...witnessLines(keys),
    decidedBy(analysis),
  ]
    .map(printable)
    .join('\n');
}

/** The first line already has the summary, with which the detail of a merged verdict starts. */
const withoutSummary = (detail: string, summary: string): string =>
  detail.startsWith(`${summary} (`) ? detail.slice(summary.length + 2, -1) : detail;

function counterexampleText(counterexample: Counterexample, width: number): string[] {
  const { sentence, operations, order, rejected, forced, alternatives, verified } = counterexample;
  if (operations.length > mostDrawn) {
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
    ...(haveTimes(operations) ? some(forced.map(({ why }) => why)) : []),
    ...some(alternatives.map(({ title, why }) => `${title}? ${why}`)),
    `Longest legal order: ${legal.length === 0 ? 'none' : listed(legal)}. Then ${label(rejected.operation)} is impossible: ${rejected.why}.`,
    verified
      ? 'An independent check confirms that there is no legal order.'
      : 'The counterexample is too large for an independent check.',
  ];
  return [...picturedText(counterexample, width), ...reasons.map((reason) => `- ${reason}`), ''];
}

/** The sentence and the lanes, which is all there is to say about a violated invariant. */
const picturedText = (counterexample: Counterexample, width: number): string[] => [
  counterexample.sentence,
  ...anomalyText(counterexample),
  ...recordingHints(counterexample),
  '',
  ...lanes(counterexample.operations, counterexample.impossible, width - 2).map((line) => `  ${line}`.trimEnd()),
  '',
];

const anomalyText = ({ anomaly }: Counterexample): string[] =>
  anomaly === undefined
    ? []
    : [`Anomaly: ${anomaly.name}, which rules out ${anomaly.level}. Use --models all to see which levels hold.`];

/** Hints at recording errors that would explain the violation. */
const recordingHints = ({ initial, failed }: Counterexample): string[] => [
  ...(initial === undefined ? [] : [beginning(initial)]),
  ...(failed === undefined
    ? []
    : [
        'If the failed operation only timed out or lost its connection, it may have taken effect: record it as info, not fail.',
      ]),
];

const beginning = (initial: Value): string =>
  `If the initial value was ${showValue(initial)}, nothing is wrong here: specify it with ${initFlag(initial)}.`;

/** The option of the command line, with its value if that is short enough to type. */
export function initFlag(initial: Value): string {
  const json = JSON.stringify(initial, (_, part: unknown) => (typeof part === 'bigint' ? String(part) : part));
  const flag = /^[\w.]+$/.test(json) ? json : `'${json.replaceAll("'", String.raw`'\''`)}'`;
  return json.length > 80 ? '--init' : `--init ${flag}`;
}

/** Keeps the last reasons, which are closest to the impossible operation. */
const some = (reasons: readonly string[]): readonly string[] =>
  reasons.length <= mostReasons
    ? reasons
    : [`${count(reasons.length - mostReasons)} more (--output json lists them)`, ...reasons.slice(-mostReasons)];

/** Some formats have no times. Positions then replace nanoseconds, and say no more than the lanes do. */
const haveTimes = (operations: readonly Operation[]): boolean =>
  operations.some(({ invokedAt, called }) => Math.abs(invokedAt - called) > 1_000);

const mostDrawn = 60;
const mostReasons = 6;
const mostKeys = 20;

/** Lists the keys that are not proven, if there are several. */
function keyLines(keys: readonly KeyVerdict[]): string[] {
  const open = keys.filter(({ verdict }) => verdict.valid !== true);
  if (keys.length < 2 || open.length < 2) return [];
  const shown = open.slice(0, mostKeys).map(({ key, operations, verdict }) => {
    const what =
      verdict.valid === false ? `violated: ${verdict.counterexample.sentence}` : `undecided: ${detail(verdict)}`;
    return `key ${showKey(key)} (${counted(operations, 'operation')}) ${what}`;
  });
  const rest = open.length - shown.length;
  return [...shown, ...(rest > 0 ? [`and ${counted(rest, 'more key')}`] : []), ''];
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
  for (const { engine } of keys) if (engine !== undefined) engines.set(engine, (engines.get(engine) ?? 0) + 1);
  const names = [...engines].map(([name, times]) => (keys.length > 1 ? `${name} (${counted(times, 'key')})` : name));
  const by = names.length === 0 ? '' : `Decided by ${listed(names)}. `;
  if (!('readMilliseconds' in analysis)) return `${by}Total time: ${seconds(milliseconds)}.`;
  const { operations, succeeded = operations, format, readMilliseconds, parts } = analysis;
  const ok = succeeded === operations ? '' : `, ${count(succeeded)} of them ok`;
  const inParts = parts > 1 ? ` in ${parts} parts` : '';
  const judging = seconds(milliseconds - readMilliseconds);
  return `${by}${counted(operations, 'operation')}${ok} (${format}) read in ${seconds(readMilliseconds)} and checked${inParts} in ${judging}.`;
}

export const seconds = (milliseconds: number): string =>
  milliseconds < 1_000 ? `${Math.round(milliseconds)} ms` : `${(milliseconds / 1_000).toFixed(1)} s`;
