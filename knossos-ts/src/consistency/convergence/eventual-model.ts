/**
 * Checks a history for eventual consistency. That model says nothing about the order of operations, so it neither
 * implies another model nor follows from one. It is decided by the values with which the replicas ended.
 */
import { effectsOf } from '../../data-types/effects.ts';
import { canonicalName, renamer, vocabularies } from '../../data-types/function-names.ts';
import { MalformedOperation } from '../../data-types/malformed.ts';
import type { Evidence } from '../../evidence.ts';
import { groupBy } from '../../grouping.ts';
import { readMark } from '../../history/markers.ts';
import type { HistoryEvent, Operation, Value } from '../../history/operation.ts';
import { abridged, isList, showValue, valueKey, type ValueKey } from '../../history/value.ts';
import { type InvariantName, vocabularyOf } from '../../invariants/catalogue.ts';
import { InvariantCheck, missesUpdate } from '../../invariants/invariant-check.ts';
import type { Verdict } from '../../verdict.ts';
import { duration, pluralize } from '../../wording.ts';
import { normalizeResults } from '../index/normalize-results.ts';
import type { ModelsOptions } from '../options.ts';
import { defaultConvergenceTime, judgeConvergence, lastPeeks, nameKey, type Peek } from './convergence.ts';
import { findInvented, isUntouched } from './final-origins.ts';
import { type FinalValues, describeShortWait, findPeekedValues, findReadValues, isRead } from './final-values.ts';
import { type PairedHistory, hasUnknownPart, toReadsAndUpdates, withoutRemovedElements } from './reads-and-updates.ts';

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
  const isSet = isSetHistory(recorded, options);
  const history = toReadsAndUpdates({ events, operations: recorded }, isSet);
  const { operations } = history;
  const foreign = operations.find(({ f, type }) => type !== 'fail' && !registerFunctions.has(f));
  const peeked = findPeekedValues(events, finalReads);
  // A peek may support only registers, and then finds no value for the keys of other data types.
  const isPlain = foreign === undefined && !recorded.some(({ f }) => f === 'txn');
  if (peeked !== undefined && (isPlain || peeked.peeks.some(({ value }) => value !== null)))
    return judge(operations, peeked, initial, isPlain && isTraceable(operations) ? 'values' : 'none');
  const opaque = recorded.find(hasUnknownPart);
  if (opaque !== undefined)
    return unknown(`transaction ${opaque.id} has a part that is neither a read, a write nor an append`);
  const shrinks = isSet && operations.some(({ f, type }) => (f === 'remove' || f === 'contains') && type !== 'fail');
  if (foreign !== undefined && !shrinks) {
    const invariant = isSet ? 'eventual-set' : 'eventual-counter';
    if (canonicalName(foreign.f, vocabularyOf(invariant)) !== undefined)
      return checkInvariant(invariant, history, options);
    return unknown(
      `this model applies to registers, lists, texts, sets and counters, but operation ${foreign.id} has the function ${foreign.f}`,
    );
  }
  const read = findReadValues(history.events, operations, finalReads);
  if (read === undefined) return noFinalReads;
  if (!shrinks) return judge(operations, read, initial, isTraceable(operations) ? 'values' : 'parts');
  const compared = judge(operations, read, initial, 'parts');
  const growing = withoutRemovedElements(history, initial);
  if (compared.valid !== true || !growing.operations.some(({ f, type }) => f === 'add' && type === 'ok'))
    return compared;
  const kept = checkInvariant('eventual-set', growing, { ...options, initial: null });
  return kept.valid === true ? compared : kept;
}

const isAdd = ({ f, input }: Operation): boolean =>
  f === 'insert' ? !isList(input) : f === 'add' || f === 'broadcast';

/** Whether the keys are sets. A counter also has adds, and a register has inserts, but their reads return no lists. */
function isSetHistory(operations: readonly Operation[], { dataType }: ModelsOptions): boolean {
  const named = operations.map(renamer(vocabularies.set));
  if (named.some(({ f, type }) => type !== 'fail' && !Object.hasOwn(vocabularies.set, f))) return false;
  return dataType === 'set' || (operations.some(isAdd) && operations.some(({ output }) => isList(output)));
}

/** Whether each final value must equal a written value, or be a list of appended values. */
function isTraceable(operations: readonly Operation[]): boolean {
  const appends = operations.some(({ f }) => f === 'append');
  return operations.every(
    ({ f, type, output }) =>
      (type === 'fail' || (registerFunctions.has(f) && f !== 'insert')) &&
      !(appends && f === 'read' && typeof output === 'string'),
  );
}

/**
 * How the final values are traced to updates: as whole `values` of registers and lists, or by the `parts` of sets,
 * texts and inserts. A peek may show other data types in any form, so its values are only compared with each other.
 */
type Tracing = 'values' | 'parts' | 'none';

const guessedReplicas = 'some reads name no node, so each of their processes was counted as a replica';

/** Returns a clause for the end of a summary. */
const mentionGuess = ({ hasGuessedReplicas }: FinalValues): string =>
  hasGuessedReplicas ? `; ${guessedReplicas}` : '';

/** Returns a sentence for the end of a counterexample. */
const describeGuess = (values: FinalValues | undefined): string =>
  values?.hasGuessedReplicas === true ? ` Note that ${guessedReplicas}.` : '';

/** In a history without timestamps, the times are the positions of the events, so a tiny wait means nothing. */
const describeWait = (waited: number): string =>
  waited < 1e5 ? '' : ` The replicas had ${duration(waited)} to converge.`;

function judge(recorded: readonly Operation[], values: FinalValues, initial: Value, tracing: Tracing): EventualVerdict {
  const { peeks, gap } = values;
  const onlyCompare = tracing !== 'values';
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
    return violated(verdict.sentence + wait, values, verdict.peeks);
  }
  const unexplained = tracing === 'none' ? undefined : judgeOrigins(operations, agreed, values, initial, tracing);
  if (unexplained !== undefined) return unexplained;
  if (gap !== undefined) return unknown(gap);
  if (!operations.some(({ f, type }) => f !== 'read' && type === 'ok'))
    return unknown('nothing was checked: no update succeeded');
  const losses =
    lost.length === 0 ? '' : `, but lost ${pluralize(lost.length, 'acknowledged write')}, which this model allows`;
  return {
    valid: true,
    summary: `${pluralize(values.replicas.length, 'replica')} (${abridged(values.replicas, String)}) agree on ${pluralize(agreed.size, 'key')}${losses}${mentionGuess(values)}`,
  };
}

const violated = (sentence: string, values: FinalValues, violating: readonly Peek[]): EventualVerdict => ({
  valid: false,
  counterexample: { sentence: sentence + describeGuess(values), operations: [], cycle: [], verified: false },
  held: lastPeeks(values.peeks, violating, values.abstains),
});

/** Returns a verdict if the replicas agree on a value that does not come from the updates of its key. */
function judgeOrigins(
  operations: readonly Operation[],
  agreed: ReadonlyMap<ValueKey, Value>,
  values: FinalValues,
  initial: Value,
  tracing: Tracing,
): EventualVerdict | undefined {
  const changes = operations.filter((one) => one.f !== 'read' && one.type !== 'fail' && !effectsOf(one).refused);
  const updates = groupBy(changes, ({ key }) => valueKey(key));
  const peeks = new Map(values.peeks.map((peek) => [valueKey(peek.key), peek]));
  let untouched: EventualVerdict | undefined;
  for (const [name, value] of agreed) {
    const own = updates.get(name) ?? [];
    const peek = peeks.get(name)!;
    const ending = `replicas ended with ${showValue(value)} for ${nameKey(peek.key)}`;
    const invented = tracing === 'parts' ? findInvented(value, own, initial) : undefined;
    if (invented !== undefined)
      return violated(
        `All ${ending}, but no successful or indeterminate operation wrote ${showValue(invented)}.`,
        values,
        [peek],
      );
    // This is no violation, because a correct store may lose its only copy of a write, or let a key expire.
    if (isUntouched(value, own, initial))
      untouched ??= unknown(
        `all ${ending}, although an update was acknowledged and nothing deleted it; the store lost every update of the key, so the agreement proves nothing`,
      );
  }
  return untouched;
}

/** Checks a set or a counter. Unlike the invariant alone, this requires several replicas, and enough time for them. */
function checkInvariant(
  name: InvariantName,
  { events, operations: all }: PairedHistory,
  options: ModelsOptions,
): EventualVerdict {
  const check = new InvariantCheck(name, options);
  for (const event of events) check.add(event);
  const { verdict, keys, inferredFinalPhase } = check.judge();
  const { finalReads = false } = options;
  const rename = renamer(vocabularyOf(name));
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
    return { valid: true, summary: `the final reads show every acknowledged update${mentionGuess(finals)}` };
  }
  const { sentence, operations, impossible } = verdict.counterexample;
  const isMissing = missesUpdate(verdict.counterexample);
  const waited = (operations.find(({ id }) => id === impossible)?.invokedAt ?? 0) - (finals?.since ?? 0);
  // A run records a bound only if it repeats its final reads for as long as the store may take.
  const hadTime = runPhase === undefined ? inferredFinalPhase === undefined : finalReads || 'bound' in runPhase;
  if (isMissing && !hadTime && waited < defaultConvergenceTime)
    return unknown(`${sentence} However, ${describeShortWait(waited)}`);
  const counterexample = {
    sentence: sentence + (isMissing ? describeWait(waited) + describeGuess(finals) : ''),
    operations,
    impossible,
    cycle: [],
    verified: false,
  };
  return { valid: false, counterexample, held: [] };
}
