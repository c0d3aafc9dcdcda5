import type { Judgement } from '../engines/judgement.ts';
import { streamedRegisters } from '../transactions/isolation/registers/register-history.ts';
import { inParts, partsOfTransactions, type TransactionPart } from '../transactions/isolation/transaction-parts.ts';
import { orderRegisters } from './judge-register-transactions.ts';
import { violationOf, type Maps } from './map-violation.ts';

export interface JudgedMaps {
  /** The groups of transactions that share no key. */
  readonly parts: readonly TransactionPart[];
  readonly judgementOf: (part: number) => Judgement;
}

/**
 * Checks all register transactions at once, from columns. Returns undefined if undecided, or if one of several groups
 * is violated.
 */
export function* judgeMaps(maps: Maps): Generator<void, JudgedMaps | undefined> {
  const { registers, columns } = maps;
  const found = yield* orderRegisters(streamedRegisters(registers, columns));
  if (found === undefined) return undefined;
  const parts = partsOfTransactions(registers.columns);
  if ('order' in found) {
    let orders: readonly (readonly number[])[] | undefined;
    const witnessOf = (part: number): readonly number[] => (orders ??= inParts(found.order, parts))[part] ?? [];
    return { parts, judgementOf: (part) => ({ kind: 'legal', witness: () => witnessOf(part) }) };
  }
  const violation = parts.length > 1 ? undefined : yield* violationOf(maps, found.tried);
  return violation && { parts, judgementOf: () => violation };
}
