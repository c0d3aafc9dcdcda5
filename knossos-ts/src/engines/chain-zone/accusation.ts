/** Explains proofs that fit no common explanation, because cas or unknown outcomes connect the observations. */
import { describeCall, describeGap, describeResult, nameWithProcess } from '../../explain/phrases.ts';
import { capital, count, listed } from '../../text/format.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { showKey, showValue } from '../../history/value.ts';
import { observedValue, producedValue } from '../../data-types/register-values.ts';
import type { Counterexample } from '../../verdict.ts';
import type { Break } from './break.ts';

export interface Accusation {
  readonly kind: Break['kind'];
  /** By invocation. */
  readonly operations: readonly Operation[];
  readonly accused: Operation;
  /** Operations of which only the produced value matters. */
  readonly cut: ReadonlySet<Operation>;
  /** As in `Certificate`; undefined for the initial write. */
  readonly pivots: readonly (Operation | undefined)[];
}

export function sentenceOf(accusation: Accusation): string {
  const [one, other, third, fourth] = accusation.pivots;
  switch (accusation.kind) {
    case 'contradiction':
      return `Process ${accusation.accused.process} ${describeCall(accusation.accused)}, which is what it expected.`;
    case 'thin-air':
      return thinAir(accusation, one as Operation);
    case 'lost-update':
      return `${capital(nameWithProcess(one as Operation))} and ${nameWithProcess(other as Operation)} both replaced ${shown(observedValue(one as Operation))}${on(accusation)}, which was there only once.`;
    case 'cas-cycle':
      return `${capital(listed(accusation.pivots.map((cas) => nameWithProcess(cas as Operation))))}${on(accusation)} would each have to come after the other, because each replaced what only the other made.`;
    case 'order':
      return outOfOrder(accusation, one as Operation, other as Operation);
    case 'two-forward':
    case 'backward-in-forward':
    default:
      return overlap(accusation, [one, other as Operation], [third, fourth as Operation]);
  }
}

/** Why neither block can come before the other. */
export function alternativesInWords({ kind, pivots }: Accusation): Counterexample['alternatives'] {
  if (kind !== 'two-forward' && kind !== 'backward-in-forward') return [];
  const [a, late, b, other] = pivots;
  return [
    { title: `${blockOf(late)} before ${blockOf(other)}`, why: obstacle(b, late as Operation) },
    { title: `${blockOf(other)} before ${blockOf(late)}`, why: obstacle(a, other as Operation) },
  ];
}

const blockOf = (operation: Operation | undefined): string =>
  `All that has to do with ${shown(operation && touched(operation))}`;

const obstacle = (early: Operation | undefined, late: Operation): string =>
  early === undefined
    ? `The value at the beginning was there before ${nameWithProcess(late)} began.`
    : `${capital(nameWithProcess(early))} was over ${describeGap(early.completedAt, late.invokedAt, 'before')} ${nameWithProcess(late)} began.`;

function thinAir({ accused, operations }: Accusation, first: Operation): string {
  const value = shown(observedValue(first));
  if (first === accused)
    return `Process ${accused.process} ${describeCall(accused)}, but nothing that can have made ${value} took effect.`;
  const between = operations.filter((operation) => operation !== accused).length;
  const through =
    between === 1
      ? nameWithProcess(first)
      : `${count(between)} operations in a row, ${nameWithProcess(first)} the first of them,`;
  return `Process ${accused.process} ${describeCall(accused)}, which can only come from ${through}, but nothing that can have made ${value} took effect.`;
}

function outOfOrder({ operations }: Accusation, late: Operation, high: Operation): string {
  const chain = operations.filter((operation) => operation !== late && operation !== high && operation.f !== 'read');
  const steps =
    chain.length === 0
      ? ''
      : `, by way of ${listed(chain.slice(0, 3).map((one) => nameWithProcess(one)))}${chain.length > 3 ? ` and ${count(chain.length - 3)} more` : ''}`;
  const later = describeGap(high.completedAt, late.invokedAt, 'after');
  return `Process ${late.process} ${describeCall(late)}, ${later} ${describeResult(high, late)}, which can only have come later${steps}.`;
}

type Ends = readonly [early: Operation | undefined, late: Operation];

function overlap(accusation: Accusation, [a, lateA]: Ends, [b, lateB]: Ends): string {
  const both = `${shown(touched(lateA))} and ${shown(touched(lateB))}`;
  if (a === undefined || b === undefined) {
    const [early, late] = a === undefined ? [b as Operation, lateA] : [a, lateB];
    return `${capital(over(early, late))}${on(accusation)}, although ${shown(touched(late))} comes from the value at the beginning, and ${shown(touched(early))} can only have come after everything that does.`;
  }
  return `${capital(over(a, lateB))}, and ${over(b, lateA)}; so ${both}${on(accusation)}, with what was made from them, would each have to come wholly before the other.`;
}

const over = (early: Operation, late: Operation): string =>
  `${nameWithProcess(early)} finished before ${nameWithProcess(late)} started`;

const on = ({ accused: { key } }: Accusation): string => (key === null ? '' : ` on key ${showKey(key)}`);

/** The value that identifies the block of an operation: the one that it wrote, or the one that it observed. */
const touched = (operation: Operation): Value | undefined => producedValue(operation) ?? observedValue(operation);

const shown = (value: Value | undefined): string => showValue(value ?? null);
