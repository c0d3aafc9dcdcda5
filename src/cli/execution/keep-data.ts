import { UsageError } from '../../core/errors.ts';
import { type KeepData, keepDataPolicies } from '../../run/results/node-data.ts';
import type { FlagValues } from '../flag-values.ts';

/** Reads `--keep-data`. Throws a UsageError for an unknown value, so that a typo never deletes data. */
export function readKeepData({ 'keep-data': given }: FlagValues): KeepData | undefined {
  const policy = keepDataPolicies.find((known) => known === given);
  if (given === undefined || policy !== undefined) return policy;
  throw new UsageError(`--keep-data must be failed, always or never; got ${JSON.stringify(given)}.`);
}
