/** The registry of invariants, and the list of all models that a file can be checked against. */
import { dataTypeNamed, dataTypeNames, type DataTypeName } from '../data-types/catalogue.ts';
import { vocabularies, type Vocabulary } from '../data-types/function-names.ts';
import { InvalidInitialValue } from '../data-types/malformed.ts';
import type { Value } from '../history/operation.ts';
import { bank } from './bank.ts';
import { eventualCounter } from './eventual-counter.ts';
import { eventualSet } from './eventual-set.ts';
import type { Invariant } from './invariant.ts';
import { totalQueue } from './total-queue.ts';

export type InvariantName = 'bank' | 'eventual-set' | 'eventual-counter' | 'total-queue';

export const invariants: { readonly [name in InvariantName]: Invariant } = {
  bank,
  'eventual-set': eventualSet,
  'eventual-counter': eventualCounter,
  'total-queue': totalQueue,
};

export const invariantNames: readonly InvariantName[] = Object.keys(invariants) as InvariantName[];

export const isInvariant = (name: string): name is InvariantName => Object.hasOwn(invariants, name);

/** A data type, which is checked for linearizability, or an invariant. */
export type FileModel = DataTypeName | InvariantName;

export const fileModels: readonly FileModel[] = [...dataTypeNames, ...invariantNames];

export const vocabularyOf = (model: FileModel): Vocabulary =>
  isInvariant(model) ? invariants[model].vocabulary : vocabularies[model];

/** Returns an error message if the initial value is invalid for the model. */
export function initialProblem(model: FileModel, initial: Value): string | undefined {
  try {
    if (isInvariant(model)) invariants[model].checker({ initial, allowNegativeBalances: true, precedes: () => false });
    else dataTypeNamed(model, initial);
    return undefined;
  } catch (error) {
    if (error instanceof InvalidInitialValue) return error.message;
    throw error;
  }
}
