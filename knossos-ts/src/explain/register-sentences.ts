/**
 * Describes a violation on a register in one sentence. Each function below detects one pattern, and matches only if its
 * sentence is true of the key's whole history. Violations that match no pattern get a generic sentence (see
 * explain.ts).
 */
import type { Operation, Value } from '../history/operation.ts';
import { isList, sameValue, showKey, showValue, valueKey } from '../history/value.ts';
import { attemptedValue, observedValue, producedValue, refusal } from '../data-types/register-values.ts';
import type { ValueIndex } from './value-index.ts';
import { capitalize } from '../wording.ts';
import { phrase } from '../data-types/phrase.ts';
import { describeGap, describeResult, describeNever, nameWithProcess } from './phrases.ts';
import type { Statement } from '../evidence.ts';

export interface Explanation extends Statement {
  /** An operation that the sentence mentions and that was called after the offending operation returned. */
  readonly later?: Operation;
}

/** Returns the operations of a proof, plus the later operation that the explanation mentions, if any. */
export const withLater = (
  operations: readonly Operation[],
  { later }: Partial<Explanation> = {},
): readonly Operation[] => (later === undefined || operations.includes(later) ? operations : [...operations, later]);

/** Above this number of operations, explanations that compare all pairs are skipped. */
const maxPairwise = 100;

/**
 * Explains why `offending` is impossible. `offending` must be the last of the operations to return. Returns undefined
 * if no pattern matches.
 */
export function explainRegister(
  valueIndex: ValueIndex,
  operations: readonly Operation[],
  offending: Operation,
): Explanation | undefined {
  const all = [unfounded, lostUpdate, stale, seenThoughRefused, wronglyRefused, flicker];
  for (const kind of operations.length > maxPairwise ? all.slice(0, 3) : all) {
    const explanation = kind(valueIndex, operations, offending);
    if (explanation !== undefined) return explanation;
  }
  return undefined;
}

/** Detects a read of a value that no operation can have written by then. */
function unfounded(valueIndex: ValueIndex, _: readonly Operation[], subject: Operation): Explanation | undefined {
  const seen = observedValue(subject);
  if (seen === undefined || valueIndex.isInitial(seen)) return undefined;
  const writers = valueIndex.writers(seen).filter((writer) => writer !== subject);
  if (writers.some(({ called }) => called <= subject.returned)) return undefined;
  // A cas from the value to itself is not a source of the value.
  const isOrigin = (writer: Operation): boolean => !sameValue(observedValue(writer) ?? null, seen);
  const first = writers.find(isOrigin) ?? writers[0];
  const who = `Process ${subject.process} ${phrase(subject, 'past')}`;
  const shown = showValue(seen);
  if (first !== undefined) {
    const early = describeGap(subject.completedAt, first.invokedAt, 'before');
    return {
      kind: 'future-read',
      sentence: `${who}, ${early} ${nameWithProcess(first)} started.`,
      ...(isOrigin(first) ? { later: first } : {}),
    };
  }
  const attempts = valueIndex.failedAttempts(seen).filter((attempt) => attempt !== subject);
  const failed = attempts.find(({ called }) => called <= subject.returned);
  if (failed !== undefined) {
    const fate = failed.type === 'fail' ? `${nameWithProcess(failed)} definitely failed` : describeRefusal(failed);
    const sentence = `${who}, although ${fate} and nothing else ever wrote ${shown}.`;
    return { kind: 'aborted-read', sentence };
  }
  const nothing = attemptsItself(subject, seen) ? 'nothing else' : 'nothing';
  const sentence = `${who}, but ${nothing} ${describeNever('tried to write', seen, attempts)}.`;
  return { kind: 'garbage-read', sentence };
}

const describeRefusal = (cas: Operation): string =>
  `${nameWithProcess({ ...cas, type: 'info', output: null })} was refused`;

function attemptsItself(subject: Operation, value: Value): boolean {
  const attempted = attemptedValue(subject);
  return attempted !== undefined && sameValue(attempted, value);
}

/**
 * Detects a lost update: two cas operations succeeded with the same expected value, although the register held that
 * value only once.
 */
function lostUpdate(
  valueIndex: ValueIndex,
  operations: readonly Operation[],
  subject: Operation,
): Explanation | undefined {
  const from = swappedValue(subject);
  if (from === undefined || !valueIndex.isUnique(from)) return undefined;
  const rival = operations.find((other) => {
    const value = other === subject ? undefined : swappedValue(other);
    return value !== undefined && sameValue(value, from);
  });
  if (rival === undefined) return undefined;
  const named = subject.key === null ? '' : ` on key ${showKey(subject.key)}`;
  const shown = showValue(from);
  const once = valueIndex.isInitial(from) ? `was the initial value and was never written` : `was written only once`;
  const one = showWritten(rival);
  const other = showWritten(subject);
  const who =
    rival.process === subject.process
      ? `Process ${rival.process} twice ran a successful cas from`
      : `Process ${rival.process} and process ${subject.process} both ran a successful cas from`;
  const sentence = `${who} ${shown}${named} (to ${one} and to ${other}), although ${shown} ${once}.`;
  return { kind: 'lost-update', sentence };
}

function swappedValue(operation: Operation): Value | undefined {
  if (operation.f !== 'cas' || operation.type !== 'ok' || refusal(operation) !== undefined) return undefined;
  const from = observedValue(operation);
  const to = producedValue(operation);
  return from === undefined || to === undefined || sameValue(from, to) ? undefined : from;
}

const showWritten = (operation: Operation): string => showValue(producedValue(operation) ?? null);

/**
 * Detects a stale read: an earlier operation had already read or written a newer value, and nothing restored the old
 * one.
 */
function stale(valueIndex: ValueIndex, operations: readonly Operation[], subject: Operation): Explanation | undefined {
  const seen = observedValue(subject);
  if (seen === undefined) return undefined;
  const [witness] = operations
    .filter(
      (other) =>
        other.type === 'ok' && other.returned < subject.called && provesNewer(valueIndex, other, seen, subject),
    )
    // Prefer the writer of the newer value, then the operation that returned first.
    .toSorted((one, other) => rank(one) - rank(other) || one.returned - other.returned);
  if (witness === undefined) return undefined;
  const who = `Process ${subject.process} ${phrase(subject, 'past')}`;
  if (!valueIndex.isInitial(seen) || valueIndex.writers(seen).length > 0) {
    const later = describeGap(witness.completedAt, subject.invokedAt, 'after');
    const newer = rank(witness) === 1 ? `, which is newer than ${showValue(seen)}` : '';
    const sentence = `${who}, ${later} ${describeResult(witness, subject)}${newer}${whyNotRestored(valueIndex, seen, witness, subject)}.`;
    return { kind: 'stale-read', sentence };
  }
  const earlier = describeGap(witness.completedAt, subject.invokedAt, 'earlier');
  const shown = showValue(seen);
  const claim = `${who}, although ${describeResult(witness, subject)} ${earlier}`;
  if (valueIndex.failedAttempts(seen).some((attempt) => attempt !== subject))
    return { kind: 'stale-read', sentence: `${claim}, and no operation that could restore ${shown} took effect.` };
  const other = attemptsItself(subject, seen) ? 'other ' : '';
  const sentence = `${claim}, and no ${other}operation that could restore ${shown} was ever invoked.`;
  // Users do not expect anything to write null, so for a read of null the brief sentence omits the last clause.
  return { kind: 'stale-read', sentence, ...(seen === null && other === '' && { brief: `${claim}.` }) };
}

/** Returns a clause that says why the old value cannot have been restored, or '' if that is obvious. */
function whyNotRestored(valueIndex: ValueIndex, seen: Value, witness: Operation, subject: Operation): string {
  if (valueIndex.isUnique(seen)) return '';
  const shown = showValue(seen);
  if (valueIndex.isAtRest(seen, witness, subject))
    return `, and no operation that could restore ${shown} was in progress after that`;
  return valueIndex.isUniqueFor(seen, subject) ? `, and ${shown} had been written only once by then` : '';
}

function provesNewer(valueIndex: ValueIndex, witness: Operation, value: Value, subject: Operation): boolean {
  if (valueIndex.replaces(witness, value, subject)) return true;
  const seen = observedValue(witness);
  return seen !== undefined && valueIndex.isNewer(seen, value, subject);
}

const rank = (operation: Operation): number => (producedValue(operation) === undefined ? 1 : 0);

const knownValues = (operation: Operation): readonly Value[] =>
  [producedValue(operation), observedValue(operation)].filter((value) => value !== undefined);

function produces(operation: Operation, value: Value): boolean {
  const produced = producedValue(operation);
  return produced !== undefined && sameValue(produced, value);
}

/** Detects a cas that was refused although the register held the expected value throughout the call. */
function wronglyRefused(
  valueIndex: ValueIndex,
  operations: readonly Operation[],
  subject: Operation,
): Explanation | undefined {
  const refused = refusal(subject);
  const [from] = subject.f === 'cas' && isList(subject.input) ? subject.input : [];
  if (refused === undefined || from === undefined) return undefined;
  const who = `Process ${subject.process} ${phrase(subject, 'past')}`;
  if (refused.current !== undefined && sameValue(refused.current, from)) {
    return { kind: 'wrong-refusal', sentence: `${who}, which is the value that the cas expected.` };
  }
  const writer = operations.find(
    (other) =>
      other.type === 'ok' &&
      other.returned < subject.called &&
      produces(other, from) &&
      valueIndex.lastsFrom(other, subject),
  );
  if (writer === undefined) return undefined;
  const later = describeGap(writer.completedAt, subject.invokedAt, 'after');
  const nothing = valueIndex.hasAttemptBetween(writer, subject)
    ? 'no operation that could change the value took effect after that'
    : 'no operation that could change the value was invoked after that';
  const sentence = `${who}, ${later} ${describeResult(writer, subject)}, and ${nothing}.`;
  return { kind: 'wrong-refusal', sentence };
}

/** Detects a refused cas whose new value was observed, although no other operation can have written it. */
function seenThoughRefused(
  valueIndex: ValueIndex,
  operations: readonly Operation[],
  subject: Operation,
): Explanation | undefined {
  const value = attemptedValue(subject);
  if (refusal(subject) === undefined || value === undefined || valueIndex.isInitial(value)) return undefined;
  const witness = operations.find((other) => {
    const seen = other === subject || other.type !== 'ok' ? undefined : observedValue(other);
    return seen !== undefined && sameValue(seen, value) && other.returned <= subject.returned;
  });
  if (witness === undefined) return undefined;
  const others = [...valueIndex.writers(value), ...valueIndex.failedAttempts(value)].filter(
    (other) => other !== subject,
  );
  if (others.some(({ called }) => called <= witness.returned)) return undefined;
  const sentence = `Process ${subject.process} ${phrase(subject, 'past')}, although ${describeResult(witness)} by then, and no other operation had tried to write ${showValue(value)}.`;
  return { kind: 'aborted-read', sentence };
}

/**
 * Detects two unique values, each of which was observed both before and after the other. Gibbons & Korach, "Testing
 * shared memories" (1997), describe this as the overlap of two forward zones.
 */
function flicker(
  valueIndex: ValueIndex,
  operations: readonly Operation[],
  subject: Operation,
): Explanation | undefined {
  const certain = operations.filter(({ type }) => type === 'ok');
  const about = (value: Value): Operation[] =>
    certain.filter((operation) => knownValues(operation).some((known) => sameValue(known, value)));
  const values = new Map(certain.flatMap(knownValues).map((value) => [valueKey(value), value]));
  const unique = [...values.values()].filter((value) => valueIndex.isUnique(value));
  for (const mine of knownValues(subject).filter((value) => valueIndex.isUnique(value))) {
    for (const other of unique) {
      if (sameValue(mine, other)) continue;
      const forth = findOrderedPair(about(mine), about(other));
      const back = about(other).find((operation) => operation.returned < subject.called);
      if (forth === undefined || back === undefined) continue;
      const a = showValue(mine);
      const b = showValue(other);
      const first = `${capitalize(nameWithProcess(forth.before))} finished before ${nameWithProcess(forth.after)} started`;
      const second = `${nameWithProcess(back)} finished before ${nameWithProcess(subject)} started`;
      const sentence = `${first}, and ${second}; so ${a} would have to be both older and newer than ${b}.`;
      return { kind: 'cycle', sentence };
    }
  }
  return undefined;
}

/** Finds an operation in `ones` that returned before an operation in `others` was called. */
function findOrderedPair(
  ones: readonly Operation[],
  others: readonly Operation[],
): { readonly before: Operation; readonly after: Operation } | undefined {
  const before = ones.toSorted((x, y) => x.returned - y.returned)[0];
  const after = others.toSorted((x, y) => y.called - x.called)[0];
  if (before === undefined || after === undefined || before.returned >= after.called) return undefined;
  return { before, after };
}
