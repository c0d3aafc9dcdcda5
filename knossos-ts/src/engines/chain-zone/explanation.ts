/** Turns a certificate into a readable counterexample. */
import type { DataType } from '../../data-types/data-type.ts';
import {
  attemptedValue,
  expectedValue,
  observedValue,
  producedValue,
  refusal,
} from '../../data-types/register-values.ts';
import { bruteForceLimit, hasLegalOrder } from '../../explain/brute-force.ts';
import { forcedOrders } from '../../explain/forced-orders.ts';
import { truncateProof, analyzeOrders } from '../../explain/orders.ts';
import { phrase } from '../../data-types/phrase.ts';
import { describeGap, describeResult, nameWithProcess } from '../../explain/phrases.ts';
import { explainRegister, withLater } from '../../explain/register-sentences.ts';
import { ValueIndex } from '../../explain/value-index.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { sameValue, showKey, showValue } from '../../history/value.ts';
import { IntTable, none } from '../../intake/int-table.ts';
import { noValue } from '../../intake/value-codes.ts';
import { capitalize, count, listed } from '../../wording.ts';
import type { Counterexample } from '../../verdict.ts';
import type { Certificate } from './certificate.ts';
import type { RegisterViolation } from './chain-zone.ts';
import { attemptOf, operationAt, type RegisterSlice } from '../register-log/register-slice.ts';
import { Kind } from '../register-log/register-columns.ts';
import { absent } from '../register-log/register-log.ts';
import { verifyProof } from './verify.ts';
import { type ViolationKind, pickWording } from '../../evidence.ts';

/** The location of a proof's operations in the columns. */
interface ProofLocation {
  readonly indices: readonly number[];
  /** The position at which the offending operation returned. */
  readonly end: number;
}

/**
 * Builds the counterexample for a certificate. Operations are compared by identity, so `slice` must be memoized (see
 * `memoizeOperations`).
 */
export function explainCertificate(slice: RegisterSlice, certificate: Certificate): Counterexample {
  const toIndex = (operation: number): number => slice.from + operation;
  const object = (operation: number): Operation => operationAt(slice, toIndex(operation));
  const resolved: ResolvedCertificate = {
    kind: certificate.kind,
    operations: certificate.operations.map(object).toSorted(byCall),
    offender: object(certificate.offender),
    cut: new Set(certificate.cut.map(object)),
    pivots: certificate.pivots.map((operation) => (operation === absent ? undefined : object(operation))),
  };
  return buildCounterexample(slice, resolved, {
    indices: certificate.operations.map(toIndex),
    end: slice.operations.returned[toIndex(certificate.offender)] as number,
  });
}

const byCall = (one: Operation, other: Operation): number => one.called - other.called || one.id - other.id;

function buildCounterexample(
  slice: RegisterSlice,
  resolved: ResolvedCertificate,
  location: ProofLocation,
): Counterexample {
  const { dataType, key } = slice;
  const { offender, cut } = resolved;
  const codes = codesAt(slice, location.indices);
  const evidence = new ValueIndex(dataType.init, related(slice, resolved, codes), resolved.operations);
  const explained = explainRegister(evidence, resolved.operations, offender);
  const weak = new Map(resolved.operations.map((one) => [one, cut.has(one) ? asWrite(one) : one]));
  const proof = truncateProof(dataType, [...weak.values()], offender);
  const {
    found: _,
    alternatives = describeAlternatives(resolved),
    ...analysis
  } = analyzeOrders(dataType, proof, offender);
  const isProven =
    proof.known.length <= bruteForceLimit
      ? !hasLegalOrder(dataType, proof.known)
      : verifyByRules(dataType, resolved, weak);
  return {
    key,
    kind: explained?.kind ?? classify(resolved),
    ...pickWording(explained ?? { sentence: describeViolation(resolved) }),
    operations: withLater(resolved.operations, explained),
    ...analysis,
    forced: forcedOrders(evidence, resolved.operations),
    alternatives,
    verified:
      isProven &&
      (resolved.kind === 'contradiction' || hasNoOtherWriters(slice, location, observedCodes(slice, proof.known, cut))),
    ...(cut.size === 0 ? {} : { cut: [...cut].map(({ id }) => id) }),
  };
}

function verifyByRules(
  dataType: DataType<Value>,
  { kind, pivots }: ResolvedCertificate,
  weak: ReadonlyMap<Operation, Operation>,
): boolean {
  const pivot = (operation: Operation | undefined): Operation | undefined => operation && weak.get(operation);
  return verifyProof({ kind, operations: [...weak.values()], pivots: pivots.map(pivot), initial: dataType.init });
}

/** Replaces a cas by a write, which is legal in every state. */
const asWrite = (cas: Operation): Operation => ({
  ...cas,
  f: 'write',
  input: attemptedValue(cas) ?? null,
  output: null,
});

/** Returns the codes of all values that the operations at `indices` observed or wrote. */
function codesAt({ operations: { observed, produced } }: RegisterSlice, indices: readonly number[]): IntTable {
  const codes = new IntTable(indices.length * 2);
  for (const index of indices) {
    for (const code of [observed[index] as number, produced[index] as number]) if (code !== noValue) codes.set(code, 1);
  }
  return codes;
}

/** Returns all operations on the certificate's values, including failed attempts to write them. */
function related(slice: RegisterSlice, resolved: ResolvedCertificate, codes: IntTable): Operation[] {
  const { observed, produced } = slice.operations;
  // If the proof contains a failed cas and a write of the value that the cas expected, return all operations on the
  // register. Any of them may have overwritten that value, which would explain why the cas failed.
  const all = resolved.operations.some((operation) => {
    const expected = refusal(operation) === undefined ? undefined : expectedValue(operation);
    return expected !== undefined && resolved.operations.some((other) => writesValue(other, expected));
  });
  const found: Operation[] = [];
  for (let at = slice.from; at < slice.to; at++) {
    if (all || codes.get(observed[at] as number) !== none || codes.get(produced[at] as number) !== none) {
      found.push(operationAt(slice, at));
    }
  }
  return found;
}

/**
 * Returns the codes of the values that the proof's operations observed. Skips the cas operations that are treated as
 * plain writes (see `Certificate.cut`).
 */
const observedCodes = (
  { codeOf }: RegisterSlice,
  proof: readonly Operation[],
  cut: ReadonlySet<Operation>,
): readonly number[] => {
  const isCut = new Set([...cut].map(({ id }) => id));
  const seen = proof.filter(({ id }) => !isCut.has(id)).map(observedValue);
  return seen.filter((value) => value !== undefined).map(codeOf);
};

/** Whether the proof includes all possible writers of `values`, up to the return of the offending operation. */
function hasNoOtherWriters(slice: RegisterSlice, { indices, end }: ProofLocation, values: readonly number[]): boolean {
  const { operations, from, to } = slice;
  const { produced, kind, called, returned } = operations;
  const seen = new IntTable();
  for (const value of values) seen.set(value, 0);
  const mayWrite = (at: number): boolean => {
    if (kind[at] === Kind.mutator || kind[at] === Kind.info) return true;
    // A cas that is rejected after `end` was still pending at `end`, so it counts as a possible writer.
    const isOpen = kind[at] !== Kind.dropped && (returned[at] as number) > end;
    return isOpen && attemptOf(operationAt(slice, at)).attempted !== undefined;
  };
  const tally = (at: number, by: number): void => {
    const code = produced[at] as number;
    const writers = code === noValue ? none : seen.get(code);
    if (writers !== none && mayWrite(at)) seen.set(code, writers + by);
  };
  for (let at = from; at < to && (called[at] as number) <= end; at++) tally(at, 1);
  for (const at of indices) if ((called[at] as number) <= end) tally(at, -1);
  return values.every((value) => seen.get(value) === 0);
}

function writesValue(operation: Operation, value: Value): boolean {
  const written = producedValue(operation);
  return written !== undefined && sameValue(written, value);
}

// Fallback descriptions for violations that match none of the patterns in explain/register-sentences.ts. Such
// violations involve cas or indeterminate operations.

/** A `Certificate` whose indices have been resolved to operations. */
export interface ResolvedCertificate {
  readonly kind: RegisterViolation['kind'];
  /** Sorted by invocation. */
  readonly operations: readonly Operation[];
  readonly offender: Operation;
  /** The cas operations that are treated as plain writes. */
  readonly cut: ReadonlySet<Operation>;
  /** See `Certificate.pivots`. Undefined stands for the initial write. */
  readonly pivots: readonly (Operation | undefined)[];
}

function classify({ kind, pivots: [one, other, third], operations }: ResolvedCertificate): ViolationKind {
  if (kind === 'contradiction') return 'wrong-refusal';
  if (kind === 'thin-air') return 'garbage-read';
  if (kind === 'lost-update') return kind;
  if (kind === 'order') return findChain(operations, one, other).length === 0 ? 'stale-read' : 'cycle';
  return kind !== 'cas-cycle' && (one === undefined || third === undefined) ? 'stale-read' : 'cycle';
}

/**
 * Returns the updates among a certificate's `operations`, other than the two `ends`. These updates form the chain that
 * leads from the value of one end to the value of the other.
 */
const findChain = (operations: readonly Operation[], ...ends: readonly (Operation | undefined)[]): Operation[] =>
  operations.filter((operation) => !ends.includes(operation) && operation.f !== 'read');

function describeViolation(resolved: ResolvedCertificate): string {
  const [one, other, third, fourth] = resolved.pivots;
  switch (resolved.kind) {
    case 'contradiction':
      return `Process ${resolved.offender.process} ${phrase(resolved.offender, 'past')}, although that is the value it expected.`;
    case 'thin-air':
      return thinAir(resolved, one as Operation);
    case 'lost-update':
      return `${capitalize(nameWithProcess(one as Operation))} and ${nameWithProcess(other as Operation)} both replaced ${formatValue(observedValue(one as Operation))}${formatKey(resolved)}, although the register held that value only once.`;
    case 'cas-cycle':
      return `${capitalize(listed(resolved.pivots.map((cas) => nameWithProcess(cas as Operation))))}${formatKey(resolved)} cannot be ordered, because each replaced a value that only another of them wrote.`;
    case 'order':
      return outOfOrder(resolved, one as Operation, other as Operation);
    case 'two-forward':
    case 'backward-in-forward':
    default:
      return overlap(resolved, [one, other as Operation], [third, fourth as Operation]);
  }
}

/** Explains why neither block can precede the other. */
function describeAlternatives({ kind, pivots }: ResolvedCertificate): Counterexample['alternatives'] {
  if (kind !== 'two-forward' && kind !== 'backward-in-forward') return [];
  const [a, late, b, other] = pivots;
  return [
    {
      title: `Operations on ${blockValue(late)} before operations on ${blockValue(other)}`,
      why: describeConflict(b, late as Operation),
    },
    {
      title: `Operations on ${blockValue(other)} before operations on ${blockValue(late)}`,
      why: describeConflict(a, other as Operation),
    },
  ];
}

const blockValue = (operation: Operation | undefined): string => formatValue(operation && touched(operation));

const describeConflict = (early: Operation | undefined, late: Operation): string =>
  early === undefined
    ? `The register held its initial value before ${nameWithProcess(late)} started.`
    : `${capitalize(nameWithProcess(early))} completed ${describeGap(early.completedAt, late.invokedAt, 'before')} ${nameWithProcess(late)} started.`;

function thinAir({ offender, operations }: ResolvedCertificate, first: Operation): string {
  const value = formatValue(observedValue(first));
  if (first === offender)
    return `Process ${offender.process} ${phrase(offender, 'past')}, but no write of ${value} took effect.`;
  const between = operations.filter((operation) => operation !== offender).length;
  const through =
    between === 1
      ? nameWithProcess(first)
      : `a chain of ${count(between)} operations, starting with ${nameWithProcess(first)}`;
  return `Process ${offender.process} ${phrase(offender, 'past')}, which can only come from ${through}, but no write of ${value} took effect.`;
}

function outOfOrder({ operations }: ResolvedCertificate, late: Operation, high: Operation): string {
  const chain = findChain(operations, late, high);
  const steps =
    chain.length === 0
      ? ''
      : `, via ${listed(chain.slice(0, 3).map((one) => nameWithProcess(one)))}${chain.length > 3 ? ` and ${count(chain.length - 3)} more` : ''}`;
  const later = describeGap(high.completedAt, late.invokedAt, 'after');
  return `Process ${late.process} ${phrase(late, 'past')}, ${later} ${describeResult(high, late)}, which must be the newer value${steps}.`;
}

type Ends = readonly [early: Operation | undefined, late: Operation];

function overlap(resolved: ResolvedCertificate, [a, lateA]: Ends, [b, lateB]: Ends): string {
  const both = `${formatValue(touched(lateA))} and ${formatValue(touched(lateB))}`;
  if (a === undefined || b === undefined) {
    const [early, late] = a === undefined ? [b as Operation, lateA] : [a, lateB];
    return `${capitalize(describePrecedence(early, late))}${formatKey(resolved)}, although ${formatValue(touched(late))} derives from the initial value, so it must precede ${formatValue(touched(early))}.`;
  }
  return `${capitalize(describePrecedence(a, lateB))}, and ${describePrecedence(b, lateA)}, so ${both}${formatKey(resolved)}, with the values derived from them, would each have to be written before the other.`;
}

const describePrecedence = (early: Operation, late: Operation): string =>
  `${nameWithProcess(early)} finished before ${nameWithProcess(late)} started`;

const formatKey = ({ offender: { key } }: ResolvedCertificate): string =>
  key === null ? '' : ` on key ${showKey(key)}`;

/**
 * Returns the value that identifies an operation's block. This is the value that the operation wrote, or the value that
 * it observed if it wrote nothing.
 */
const touched = (operation: Operation): Value | undefined => producedValue(operation) ?? observedValue(operation);

const formatValue = (value: Value | undefined): string => showValue(value ?? null);
