/**
 * Checks a history for eventual consistency. That model says nothing about the order of operations, so it neither
 * implies another model nor follows from one. It is decided by the values with which the replicas ended.
 */
import { canonicalName, renamer } from '../../data-types/function-names.ts';
import { MalformedOperation } from '../../data-types/malformed.ts';
import type { Evidence } from '../../evidence.ts';
import { readMark } from '../../history/markers.ts';
import type { HistoryEvent, Operation, Value } from '../../history/operation.ts';
import { isList } from '../../history/value.ts';
import { type InvariantName, vocabularyOf } from '../../invariants/catalogue.ts';
import { InvariantCheck } from '../../invariants/invariant-check.ts';
import type { Verdict } from '../../verdict.ts';
import { duration, pluralize } from '../../wording.ts';
import { normalizeResults } from '../index/normalize-results.ts';
import type { ModelsOptions } from '../options.ts';
import { defaultConvergenceTime, judgeConvergence, lastPeeks, type Peek } from './convergence.ts';
import { type FinalValues, describeShortWait, findPeekedValues, findReadValues, isRead } from './final-values.ts';

export type EventualVerdict =
  | { readonly valid: true; readonly summary: string }
  | {
      readonly valid: false;
      readonly counterexample: Evidence<never>;
      /** Each replica's final value for the offending key. Empty if the counterexample has operations instead. */
      readonly held: readonly Peek[];
    }
  | Extract<Verdict, { valid: 'unknown' }>;

const unknown = (detail: string): EventualVerdict => ({ valid: 'unknown', reason: 'error', detail });

const noFinalReads = unknown(
  'the history has no successful final read; stop the writes, heal the faults, wait, and then read each key on every node, recording the fields node and final: true (in EDN, :final? true); if the reads after the last write are final, use --final-reads',
);

const registerFunctions: ReadonlySet<string> = new Set(['read', 'write', 'cas', 'delete', 'append', 'insert']);

/** `recorded` are the operations of `events`. Peeks take precedence over final reads, as they do in a run of harness. */
export function checkEventualModel(
  events: readonly HistoryEvent[],
  recorded: readonly Operation[],
  options: ModelsOptions,
): EventualVerdict {
  const { initial = null, finalReads = false } = options;
  const operations = recorded.map((one) => (one.f !== 'read' && isRead(one.f) ? { ...one, f: 'read' } : one));
  const foreign = operations.find(({ f, type }) => type !== 'fail' && !registerFunctions.has(f));
  const peeked = findPeekedValues(events, finalReads);
  // A peek may support only registers, and then finds no value for the keys of other data types.
  if (peeked !== undefined && (foreign === undefined || peeked.peeks.some(({ value }) => value !== null)))
    return judge(operations, peeked, initial);
  if (foreign !== undefined) {
    const invariant = operations.some(({ output }) => isList(output)) ? 'eventual-set' : 'eventual-counter';
    if (canonicalName(foreign.f, vocabularyOf(invariant)) !== undefined)
      return checkInvariant(invariant, events, operations, options);
    return unknown(
      `this model applies to registers, lists, sets and counters, but operation ${foreign.id} is a ${foreign.f}`,
    );
  }
  const read = findReadValues(events, operations, finalReads);
  return read === undefined ? noFinalReads : judge(operations, read, initial);
}

/** Whether each final value must equal a written value, or be a list of appended values. */
function isTraceable(operations: readonly Operation[]): boolean {
  const appends = operations.some(({ f }) => f === 'append');
  return operations.every(
    ({ f, output }) =>
      registerFunctions.has(f) && f !== 'insert' && !(appends && f === 'read' && typeof output === 'string'),
  );
}

/** In a history without timestamps, the times are the positions of the events, so a tiny wait means nothing. */
const describeWait = (waited: number): string =>
  waited < 1e5 ? '' : ` The replicas had ${duration(waited)} to converge.`;

function judge(
  recorded: readonly Operation[],
  { peeks, gap, ...values }: FinalValues,
  initial: Value,
): EventualVerdict {
  const onlyCompare = !isTraceable(recorded);
  let operations: readonly Operation[];
  try {
    operations = onlyCompare ? recorded : normalizeResults(recorded);
  } catch (error) {
    if (!(error instanceof MalformedOperation)) throw error;
    return unknown(error.message);
  }
  const { verdict, agreed, lost } = judgeConvergence(operations, peeks, {
    ...values,
    initial,
    ...(onlyCompare && { onlyCompare }),
  });
  if (verdict.valid === 'unknown') return unknown(verdict.detail);
  if (!verdict.valid) {
    const waited = Math.min(...verdict.peeks.map(({ time }) => time)) - values.since;
    const wait = verdict.peeks.length > 1 ? describeWait(waited) : '';
    const counterexample = { sentence: verdict.sentence + wait, operations: [], cycle: [], verified: false };
    return { valid: false, counterexample, held: lastPeeks(peeks, verdict.peeks, values.abstains) };
  }
  if (gap !== undefined) return unknown(gap);
  if (!operations.some(({ f, type }) => f !== 'read' && type === 'ok'))
    return unknown('nothing was checked: no update succeeded');
  const losses =
    lost.length === 0 ? '' : `, but lost ${pluralize(lost.length, 'acknowledged write')}, which this model allows`;
  return {
    valid: true,
    summary: `${pluralize(values.replicas.length, 'replica')} agree on ${pluralize(agreed.size, 'key')}${losses}`,
  };
}

/** Checks a set or a counter. Unlike the invariant alone, this requires several replicas, and enough time for them. */
function checkInvariant(
  name: InvariantName,
  events: readonly HistoryEvent[],
  all: readonly Operation[],
  options: ModelsOptions,
): EventualVerdict {
  const check = new InvariantCheck(name, options);
  for (const event of events) check.add(event);
  const { verdict, keys, inferredFinalPhase } = check.judge();
  const [rename, { finalReads = false }] = [renamer(vocabularyOf(name)), options];
  // A name such as `final-read` marks a read as final, so it must not be replaced.
  const finals = findReadValues(
    events.map((event) => (isRead(event.f) ? event : rename(event))),
    all.map(rename),
    finalReads,
  );
  const runPhase = events.map((event) => readMark(event, 'phase')).find((mark) => mark?.['phase'] === 'final');
  if (verdict.valid !== false) {
    if (finals === undefined) return noFinalReads;
    if (verdict.valid === 'unknown')
      return keys.map((key) => key.verdict).find((one) => one.valid === 'unknown') ?? verdict;
    // A run of harness sends its final reads to every node, but a leader may answer them all.
    if (finals.gap !== undefined && runPhase === undefined) return unknown(finals.gap);
    return { valid: true, summary: 'the final reads show every acknowledged update' };
  }
  const { kind, sentence, operations, impossible } = verdict.counterexample;
  const missesUpdate = kind === 'lost-write' || kind === 'stale-read';
  const waited = (operations.find(({ id }) => id === impossible)?.invokedAt ?? 0) - (finals?.since ?? 0);
  // A run records a bound only if it repeats its final reads for as long as the store may take.
  const hadTime = runPhase === undefined ? inferredFinalPhase === undefined : finalReads || 'bound' in runPhase;
  if (missesUpdate && !hadTime && waited < defaultConvergenceTime)
    return unknown(`${sentence} However, ${describeShortWait(waited)}`);
  const counterexample = {
    sentence: sentence + (missesUpdate ? describeWait(waited) : ''),
    operations,
    impossible,
    cycle: [],
    verified: false,
  };
  return { valid: false, counterexample, held: [] };
}
