/** Whether the harness may ask the engine to pull an image from a registry. */
import { UsageError } from '../../../core/errors.ts';

export const pullPolicies = ['missing', 'never'] as const;

/** `missing` pulls images that the engine does not have. `never` contacts no registry. */
export type PullPolicy = (typeof pullPolicies)[number];

/**
 * Returns the value of `--pull`, or else of `HARNESS_PULL`, or else `missing`. An empty variable counts as unset.
 * @throws UsageError for any other value, so that a typo never allows a pull.
 */
export function resolvePullPolicy(flag: string | undefined, variables: NodeJS.ProcessEnv = process.env): PullPolicy {
  const given = flag ?? (variables['HARNESS_PULL'] || 'missing');
  const policy = pullPolicies.find((known) => known === given);
  if (policy !== undefined) return policy;
  throw new UsageError(`${flag === undefined ? 'HARNESS_PULL' : '--pull'} must be missing or never; got "${given}".`);
}
