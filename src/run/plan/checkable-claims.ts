/** Decides from the plan alone which of a system's claims a workload can check, and with which data type. */
import { type DataTypeName, type TransactionModel, dataTypeNames, transactionModels } from 'knossos-ts';
import { type Workload, listProperties } from '../../generators/workload.ts';
import type { Claim } from '../../protocol/claim.ts';
import {
  type AnyConsistencyModel,
  type AnyTransactionModel,
  type Guarantee,
  isAnyTransactionModel,
  anyConsistencyModels,
} from '../../protocol/guarantees.ts';
import { type Test, canPeek, claimsOf } from './plan.ts';

/** Returns the entry of `workload.decides` that allows checking the model, if there is one. */
export const findDecider = (
  { decides }: Pick<Workload, 'decides'>,
  model: Guarantee,
): Workload['decides'][number] | undefined =>
  decides.find((one) => one.model === model) ??
  // Sequential consistency needs only the data type that the workload names for linearizability.
  decides.find((one) => model === 'sequential' && one.model === 'linearizable') ??
  (isAnyTransactionModel(model) && !isTransactionModel(model)
    ? decides.find((one) => isAnyTransactionModel(one.model) && isolationDataTypes.includes(one.dataModel))
    : undefined);

/** Data types in which a read identifies the write it observed. Models weaker than sequential need such reads. */
const traceableTypes: ReadonlySet<string> = new Set<DataTypeName>(['register', 'cas-register', 'list-append']);

export const dataTypeOf = (workload: Workload, model: AnyConsistencyModel | undefined): string | undefined =>
  model && findDecider(workload, model)?.dataModel;

/** Returns the data type used to check individual keys, or undefined if the workload is not checked key by key. */
export function keyType(workload: Workload): DataTypeName | undefined {
  const name = dataTypeOf(workload, 'linearizable') ?? '';
  return isDataType(name) ? name : undefined;
}

export const isDataType = (name: string): name is DataTypeName => (dataTypeNames as readonly string[]).includes(name);

/** Whether each read identifies the write it observed. The weaker models and the staleness report require this. */
export const hasTraceableReads = (dataType: string): boolean => traceableTypes.has(dataType);

/** Whether the system has at least one claim about this workload, and the workload can check all such claims. */
export function areClaimsDecidable(test: Test): boolean {
  const claims = claimsOf(test).filter((claim) => isApplicable(claim, test));
  return claims.length > 0 && claims.every(({ model }) => isDecidable(test, model));
}

/**
 * Whether the claim can give a run a verdict: it covers all of the workload's functions, and its model can be checked.
 */
export const isEnforceable = (claim: Claim, test: Test): boolean =>
  uncoveredBy(claim, test).length === 0 && isDecidable(test, claim.model);

/** Returns the workload's functions that no claim covers. */
export const unclaimedFunctions = (test: Test): readonly string[] =>
  test.workload
    .functions(test.plan.workloadOptions)
    .filter((f) => !claimsOf(test).some(({ operations }) => operations.includes(f)));

/**
 * Lists the models that the workload can check. If the nodes' own values can be read (`hasPeeks`), registers are compared
 * across nodes after every run, so `eventual` needs no other support from the workload.
 */
export const listCheckableModels = (workload: Workload, hasPeeks: boolean): readonly Guarantee[] => [
  ...new Set<Guarantee>([
    ...workload.decides.map(({ model }) => model),
    ...anyConsistencyModels.filter((model) => findDecider(workload, model) !== undefined),
    ...(hasPeeks && hasTraceableReads(keyType(workload) ?? '') ? (['eventual'] as const) : []),
    ...listProperties(workload).map(({ name }) => name),
  ]),
];

const isDecidable = ({ workload, system }: Test, model: Guarantee): boolean =>
  listCheckableModels(workload, canPeek(system)).includes(model);

/**
 * A claim applies if it covers all of the workload's functions, or if the workload can check its model. Reads alone do not
 * make a claim about transactions apply, although it covers them.
 */
export const isApplicable = (claim: Claim, test: Test): boolean =>
  (uncoveredBy(claim, test).length === 0 && !(onlyReads(test) && isAnyTransactionModel(claim.model))) ||
  findDecider(test.workload, claim.model) !== undefined;

export const onlyReads = ({ workload, plan }: Test): boolean =>
  workload.functions(plan.workloadOptions).every((f) => f === 'read');

/** Returns the workload's functions that the claim does not cover. */
export const uncoveredBy = (claim: Claim, { workload, plan }: Test): readonly string[] =>
  workload.functions(plan.workloadOptions).filter((f) => !claim.operations.includes(f));

/** The data types whose transactions can be checked against every isolation level. */
export const isolationDataTypes: readonly string[] = ['list-append', 'key-value'];

export const isTransactionModel = (model: AnyTransactionModel): model is TransactionModel =>
  (transactionModels as readonly AnyTransactionModel[]).includes(model);
