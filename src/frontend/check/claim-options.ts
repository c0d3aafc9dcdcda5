/** Translates `harness check FILE --claim MODEL` into the options of the checker that decides that model. */
import { historyWorkloads } from '../../catalogue/built-in.ts';
import { UsageError } from '../../core/errors.ts';
import {
  anyConsistencyModels,
  findGuarantee,
  isLogModel,
  isQueueModel,
  workloadProperties,
} from '../../protocol/guarantees.ts';
import type { CheckArguments } from '../options/check-flags.ts';

/** @throws UsageError if the model is unknown, contradicts another flag, or cannot be checked without the run's plan. */
export function translateClaim({ claim: name, ...options }: CheckArguments): CheckArguments {
  const claim = findGuarantee(name, [...anyConsistencyModels, ...workloadProperties]);
  if (options.models !== undefined || (isQueueModel(claim) && options.model !== undefined))
    throw new UsageError(
      `--claim and --${options.models ? 'models' : 'model'} cannot be used together. Remove one of them.`,
    );
  if (isQueueModel(claim)) return { ...options, model: claim };
  if (claim === 'linearizable') return { ...options, claim };
  if (anyConsistencyModels.some((model) => model === claim)) return { ...options, models: [claim] };
  const workload = isLogModel(claim)
    ? 'log'
    : Object.values(historyWorkloads).find(({ property }) => property?.name === claim)?.name;
  if (workload !== undefined) return { ...options, workload, claim };
  throw new UsageError(
    `Only the workload that recorded a history can check ${claim}. Pass the folder of its run instead.`,
  );
}
