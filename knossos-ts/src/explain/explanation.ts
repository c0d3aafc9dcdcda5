/**
 * Describes in one sentence what is wrong with a few operations. Each kind of explanation has conditions that guarantee
 * its sentence, judged by the whole history of the key. Violations that fit no kind are described without a cause. The
 * flicker is the overlap of two forward zones of Gibbons & Korach, "Testing shared memories" (1997).
 */
import type { Operation, Value } from '../history/operation.ts';
import { isList, sameValue, showKey, showValue, valueKey } from '../history/value.ts';
import { attemptedValue, observedValue, producedValue, refusal } from '../data-types/register-values.ts';
import type { Evidence } from './evidence.ts';
import { deed, gap, precedent, never, whose } from './phrases.ts';

export type ExplanationKind =
  | 'thin-air'
  | 'failed-write-seen'
  | 'read-from-the-future'
  | 'lost-update'
  | 'lost-write'
  | 'stale'
  | 'flicker'
  | 'wrongly-refused'
  | 'seen-though-refused';

export interface Explanation {
  readonly kind: ExplanationKind;
  readonly sentence: string;
  /** An operation that the sentence names, although it was called only after the accused one had returned. */
  readonly later?: Operation;
}

/** The operations of a proof, and what else the explanation names. */
export const withLater = (
  operations: readonly Operation[],
  { later }: Partial<Explanation> = {},
): readonly Operation[] => (later === undefined || operations.includes(later) ? operations : [...operations, later]);

/** Above this number of operations there are no pairwise comparisons. */
const few = 100;

/** What is wrong with `accused`, which returned after the other operations. Undefined if no kind fits. */
export function explanationOf(
  evidence: Evidence,
  operations: readonly Operation[],
  accused: Operation,
): Explanation | undefined {
  const all = [unfounded, lostUpdate, stale, seenThoughRefused, wronglyRefused, flicker];
  for (const kind of operations.length > few ? all.slice(0, 3) : all) {
    const explanation = kind(evidence, operations, accused);
    if (explanation !== undefined) return explanation;
  }
  return undefined;
}

/** The operation saw a value that no operation can have produced by then. */
function unfounded(evidence: Evidence, _: readonly Operation[], subject: Operation): Explanation | undefined {
  const seen = observedValue(subject);
  if (seen === undefined || evidence.isInitial(seen)) return undefined;
  const makers = evidence.makers(seen).filter((maker) => maker !== subject);
  if (makers.some(({ called }) => called <= subject.returned)) return undefined;
  // A swap of the value for itself does not explain where it comes from.
  const isOrigin = (maker: Operation): boolean => !sameValue(observedValue(maker) ?? null, seen);
  const first = makers.find(isOrigin) ?? makers[0];
  const who = `Process ${subject.process} ${deed(subject)}`;
  const shown = showValue(seen);
  if (first !== undefined) {
    const early = gap(subject.completedAt, first.invokedAt, 'before');
    return {
      kind: 'read-from-the-future',
      sentence: `${who}, ${early} ${whose(first)} started.`,
      ...(isOrigin(first) ? { later: first } : {}),
    };
  }
  const attempts = evidence.idleAttempts(seen).filter((attempt) => attempt !== subject);
  const failed = attempts.find(({ called }) => called <= subject.returned);
  if (failed !== undefined) {
    const fate = failed.type === 'fail' ? `${whose(failed)} definitely failed` : refusalOf(failed);
    const sentence = `${who}, although ${fate} and nothing else ever wrote ${shown}.`;
    return { kind: 'failed-write-seen', sentence };
  }
  const nothing = attemptsItself(subject, seen) ? 'nothing else' : 'nothing';
  const sentence = `${who}, but ${nothing} ${never('tried to write', seen, attempts)}.`;
  return { kind: 'thin-air', sentence };
}

const refusalOf = (cas: Operation): string =>
  whose(cas)
    .replace(/ refused (cas|insert)/, ' $1')
    .concat(' was refused');

function attemptsItself(subject: Operation, value: Value): boolean {
  const attempted = attemptedValue(subject);
  return attempted !== undefined && sameValue(attempted, value);
}

/** Two operations replaced the same value, which was there during one interval only. */
function lostUpdate(evidence: Evidence, operations: readonly Operation[], subject: Operation): Explanation | undefined {
  const from = swappedValue(subject);
  if (from === undefined || !evidence.isUnique(from)) return undefined;
  const rival = operations.find((other) => {
    const value = other === subject ? undefined : swappedValue(other);
    return value !== undefined && sameValue(value, from);
  });
  if (rival === undefined) return undefined;
  const named = subject.key === null ? '' : ` on key ${showKey(subject.key)}`;
  const shown = showValue(from);
  const once = evidence.isInitial(from) ? `was the initial value and was never written` : `was written only once`;
  const [one, other] = [made(rival), made(subject)];
  const who =
    rival.process === subject.process
      ? `Process ${rival.process} twice ran a successful cas from`
      : `Process ${rival.process} and process ${subject.process} both ran a successful cas from`;
  const sentence = `${who} ${shown}${named} (to ${one} and to ${other}), although ${shown} ${once}.`;
  return { kind: 'lost-update', sentence };
}

function swappedValue(operation: Operation): Value | undefined {
  if (operation.f !== 'cas' || operation.type !== 'ok' || refusal(operation) !== undefined) return undefined;
  const [from, to] = [observedValue(operation), producedValue(operation)];
  return from === undefined || to === undefined || sameValue(from, to) ? undefined : from;
}

const made = (operation: Operation): string => showValue(producedValue(operation) ?? null);

/**
 * The operation saw a value after another operation had already seen or written a newer one, and the older one never
 * came back.
 */
function stale(evidence: Evidence, operations: readonly Operation[], subject: Operation): Explanation | undefined {
  const seen = observedValue(subject);
  if (seen === undefined) return undefined;
  const [witness] = operations
    .filter(
      (other) => other.type === 'ok' && other.returned < subject.called && knowsNewer(evidence, other, seen, subject),
    )
    // Prefer the writer of the newer value, then the operation that returned first.
    .toSorted((one, other) => rank(one) - rank(other) || one.returned - other.returned);
  if (witness === undefined) return undefined;
  const who = `Process ${subject.process} ${deed(subject)}`;
  if (!evidence.isInitial(seen) || evidence.makers(seen).length > 0) {
    const later = gap(witness.completedAt, subject.invokedAt, 'after');
    const newer = rank(witness) === 1 ? `, which is newer than ${showValue(seen)}` : '';
    const sentence = `${who}, ${later} ${precedent(witness, subject)}${newer}${noReturn(evidence, seen, witness, subject)}.`;
    return { kind: 'stale', sentence };
  }
  const earlier = gap(witness.completedAt, subject.invokedAt, 'earlier');
  const shown = showValue(seen);
  const nothing = evidence.idleAttempts(seen).some((attempt) => attempt !== subject)
    ? `no operation that could restore ${shown} took effect`
    : `no ${attemptsItself(subject, seen) ? 'other ' : ''}operation that could restore ${shown} was ever invoked`;
  const sentence = `${who}, although ${precedent(witness, subject)} ${earlier}, and ${nothing}.`;
  return { kind: 'lost-write', sentence };
}

/** Why the value cannot have returned, unless that is obvious. */
function noReturn(evidence: Evidence, seen: Value, witness: Operation, subject: Operation): string {
  if (evidence.isUnique(seen)) return '';
  const shown = showValue(seen);
  if (evidence.isAtRest(seen, witness, subject))
    return `, and no operation that could restore ${shown} was in progress after that`;
  return evidence.isUniqueFor(seen, subject) ? `, and ${shown} had been written only once by then` : '';
}

function knowsNewer(evidence: Evidence, witness: Operation, value: Value, subject: Operation): boolean {
  if (evidence.replaces(witness, value, subject)) return true;
  const seen = observedValue(witness);
  return seen !== undefined && evidence.isNewer(seen, value, subject);
}

const rank = (operation: Operation): number => (producedValue(operation) === undefined ? 1 : 0);

const knownValues = (operation: Operation): readonly Value[] =>
  [producedValue(operation), observedValue(operation)].filter((value) => value !== undefined);

function produces(operation: Operation, value: Value): boolean {
  const produced = producedValue(operation);
  return produced !== undefined && sameValue(produced, value);
}

/** A cas was refused although its expected value was there during its whole duration. */
function wronglyRefused(
  evidence: Evidence,
  operations: readonly Operation[],
  subject: Operation,
): Explanation | undefined {
  const refused = refusal(subject);
  const [from] = subject.f === 'cas' && isList(subject.input) ? subject.input : [];
  if (refused === undefined || from === undefined) return undefined;
  const who = `Process ${subject.process} ${deed(subject)}`;
  if (refused.current !== undefined && sameValue(refused.current, from)) {
    return { kind: 'wrongly-refused', sentence: `${who}, which is the value that the cas expected.` };
  }
  const maker = operations.find(
    (other) =>
      other.type === 'ok' &&
      other.returned < subject.called &&
      produces(other, from) &&
      evidence.lastsFrom(other, subject),
  );
  if (maker === undefined) return undefined;
  const later = gap(maker.completedAt, subject.invokedAt, 'after');
  const nothing = evidence.wasAttackedFrom(maker, subject)
    ? 'no operation that could change the value took effect after that'
    : 'no operation that could change the value was invoked after that';
  const sentence = `${who}, ${later} ${precedent(maker, subject)}, and ${nothing}.`;
  return { kind: 'wrongly-refused', sentence };
}

/** A cas was refused although somebody had seen its value, which nothing else can have written. */
function seenThoughRefused(
  evidence: Evidence,
  operations: readonly Operation[],
  subject: Operation,
): Explanation | undefined {
  const value = attemptedValue(subject);
  if (refusal(subject) === undefined || value === undefined || evidence.isInitial(value)) return undefined;
  const witness = operations.find((other) => {
    const seen = other === subject || other.type !== 'ok' ? undefined : observedValue(other);
    return seen !== undefined && sameValue(seen, value) && other.returned <= subject.returned;
  });
  if (witness === undefined) return undefined;
  const others = [...evidence.makers(value), ...evidence.idleAttempts(value)].filter((other) => other !== subject);
  if (others.some(({ called }) => called <= witness.returned)) return undefined;
  const sentence = `Process ${subject.process} ${deed(subject)}, although ${precedent(witness)} by then, and no other operation had tried to write ${showValue(value)}.`;
  return { kind: 'seen-though-refused', sentence };
}

/** Two values that were there once each, and each was seen both before and after the other. */
function flicker(evidence: Evidence, operations: readonly Operation[], subject: Operation): Explanation | undefined {
  const certain = operations.filter(({ type }) => type === 'ok');
  const about = (value: Value): Operation[] =>
    certain.filter((operation) => knownValues(operation).some((known) => sameValue(known, value)));
  const values = new Map(certain.flatMap(knownValues).map((value) => [valueKey(value), value]));
  const unique = [...values.values()].filter((value) => evidence.isUnique(value));
  for (const mine of knownValues(subject).filter((value) => evidence.isUnique(value))) {
    for (const other of unique) {
      if (sameValue(mine, other)) continue;
      const forth = follow(about(mine), about(other));
      const back = about(other).find((operation) => operation.returned < subject.called);
      if (forth === undefined || back === undefined) continue;
      const [a, b] = [showValue(mine), showValue(other)];
      const first = `${capital(whose(forth.before))} finished before ${whose(forth.after)} started`;
      const second = `${whose(back)} finished before ${whose(subject)} started`;
      const sentence = `${first}, and ${second}; so ${a} would have to be both older and newer than ${b}.`;
      return { kind: 'flicker', sentence };
    }
  }
  return undefined;
}

/** One of `ones` that returned before one of `others` was called. */
function follow(
  ones: readonly Operation[],
  others: readonly Operation[],
): { readonly before: Operation; readonly after: Operation } | undefined {
  const before = ones.toSorted((x, y) => x.returned - y.returned)[0];
  const after = others.toSorted((x, y) => y.called - x.called)[0];
  if (before === undefined || after === undefined || before.returned >= after.called) return undefined;
  return { before, after };
}

const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);
