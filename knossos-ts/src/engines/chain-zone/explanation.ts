/** Turns a proof in the log into a readable counterexample. */
import { bruteForceLimit, hasLegalOrder } from '../../explain/brute-force.ts';
import { ValueIndex } from '../../explain/value-index.ts';
import { forcedOrders } from '../../explain/forced-orders.ts';
import { explainRegister, withLater } from '../../explain/register-sentences.ts';
import { truncateProof, analyzeOrders } from '../../explain/orders.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { sameValue } from '../../history/value.ts';
import { IntTable, none } from '../../intake/int-table.ts';
import { noValue } from '../../intake/value-codes.ts';
import type { DataType } from '../../data-types/data-type.ts';
import {
  attemptedValue,
  expectedValue,
  observedValue,
  producedValue,
  refusal,
} from '../../data-types/register-values.ts';
import type { Counterexample } from '../../verdict.ts';
import type { Certificate } from './certificate.ts';
import { attemptOf, objectAt, type Place } from './place.ts';
import { Kind } from './register-columns.ts';
import { absent } from './register-log.ts';
import { alternativesInWords, sentenceOf, type Accusation } from './accusation.ts';
import { holds } from './verify.ts';

/** The indices of the operations of a proof in the columns. */
interface Places {
  readonly places: readonly number[];
  /** The position at which the accused operation returned. */
  readonly end: number;
}

/** `place`: it returns the same object whenever it is asked for the same operation. */
export function explainCertificate(place: Place, certificate: Certificate): Counterexample {
  const placeOf = (operation: number): number => place.from + operation;
  const object = (operation: number): Operation => objectAt(place, placeOf(operation));
  const accusation: Accusation = {
    kind: certificate.kind,
    operations: certificate.operations.map(object).toSorted(byCall),
    accused: object(certificate.accused),
    cut: new Set(certificate.cut.map(object)),
    pivots: certificate.pivots.map((operation) => (operation === absent ? undefined : object(operation))),
  };
  return counterexampleOf(place, accusation, {
    places: certificate.operations.map(placeOf),
    end: place.operations.returned[placeOf(certificate.accused)] as number,
  });
}

const byCall = (one: Operation, other: Operation): number => one.called - other.called || one.id - other.id;

function counterexampleOf(place: Place, accusation: Accusation, where: Places): Counterexample {
  const { dataType, key } = place;
  const { accused, cut } = accusation;
  const codes = codesAt(place, where.places);
  const evidence = new ValueIndex(dataType.init, related(place, accusation, codes), accusation.operations);
  const explained = explainRegister(evidence, accusation.operations, accused);
  const weak = new Map(accusation.operations.map((one) => [one, cut.has(one) ? asWrite(one) : one]));
  const proof = truncateProof(dataType, [...weak.values()], accused);
  const {
    found: _,
    alternatives = alternativesInWords(accusation),
    ...story
  } = analyzeOrders(dataType, proof, accused);
  const isProven =
    proof.known.length <= bruteForceLimit
      ? !hasLegalOrder(dataType, proof.known)
      : holdsAgain(dataType, accusation, weak);
  return {
    key,
    sentence: explained?.sentence ?? sentenceOf(accusation),
    operations: withLater(accusation.operations, explained),
    ...story,
    forced: forcedOrders(evidence, accusation.operations),
    alternatives,
    verified:
      isProven && (accusation.kind === 'contradiction' || isMadeOnce(place, where, metBy(place, proof.known, cut))),
    ...(cut.size === 0 ? {} : { cut: [...cut].map(({ id }) => id) }),
  };
}

function holdsAgain(
  dataType: DataType<Value>,
  { kind, pivots }: Accusation,
  weak: ReadonlyMap<Operation, Operation>,
): boolean {
  const pivot = (operation: Operation | undefined): Operation | undefined => operation && weak.get(operation);
  return holds({ kind, operations: [...weak.values()], pivots: pivots.map(pivot), initial: dataType.init });
}

/** Replaces a cas by a write, which is legal in every state. */
const asWrite = (cas: Operation): Operation => ({
  ...cas,
  f: 'write',
  input: attemptedValue(cas) ?? null,
  output: null,
});

/**
 * The codes of the values of these operations. Each value must be produced once by the operations of the proof, or
 * observed by one of them.
 */
function codesAt({ operations: { observed, produced } }: Place, places: readonly number[]): IntTable {
  const codes = new IntTable(places.length * 2);
  for (const place of places) {
    for (const code of [observed[place] as number, produced[place] as number]) if (code !== noValue) codes.set(code, 1);
  }
  return codes;
}

/** All operations on the values of the accusation, including refused and failed attempts. */
function related(place: Place, accusation: Accusation, codes: IntTable): Operation[] {
  const { observed, produced } = place.operations;
  // Whether a cas was wrongly refused depends on every operation that can have changed the value.
  const all = accusation.operations.some((operation) => {
    const expected = refusal(operation) === undefined ? undefined : expectedValue(operation);
    return expected !== undefined && accusation.operations.some((other) => isMadeBy(other, expected));
  });
  const found: Operation[] = [];
  for (let at = place.from; at < place.to; at++) {
    if (all || codes.get(observed[at] as number) !== none || codes.get(produced[at] as number) !== none) {
      found.push(objectAt(place, at));
    }
  }
  return found;
}

/** The codes of the values that the operations of a proof observed, except for those that were cut. */
const metBy = ({ codeOf }: Place, proof: readonly Operation[], cut: ReadonlySet<Operation>): readonly number[] => {
  const isCut = new Set([...cut].map(({ id }) => id));
  const met = proof.filter(({ id }) => !isCut.has(id)).map(observedValue);
  return met.filter((value) => value !== undefined).map(codeOf);
};

/**
 * Whether each of these values was produced at most once, and only by an operation of the proof, before the accused
 * operation returned.
 */
function isMadeOnce(place: Place, { places, end }: Places, values: readonly number[]): boolean {
  const { operations, from, to } = place;
  const { produced, kind, called, returned } = operations;
  const met = new IntTable();
  for (const value of values) met.set(value, 0);
  const mayMake = (at: number): boolean => {
    if (kind[at] === Kind.mutator || kind[at] === Kind.info) return true;
    // One that was refused later may still have taken effect, as far as anyone knew.
    const isOpen = kind[at] !== Kind.dropped && (returned[at] as number) > end;
    return isOpen && attemptOf(objectAt(place, at)).attempted !== undefined;
  };
  const count = (at: number, by: number): void => {
    const code = produced[at] as number;
    const so = code === noValue ? none : met.get(code);
    if (so !== none && mayMake(at)) met.set(code, so + by);
  };
  for (let at = from; at < to && (called[at] as number) <= end; at++) count(at, 1);
  for (const at of places) if ((called[at] as number) <= end) count(at, -1);
  return values.every((value) => met.get(value) === 0);
}

function isMadeBy(operation: Operation, value: Value): boolean {
  const made = producedValue(operation);
  return made !== undefined && sameValue(made, value);
}
