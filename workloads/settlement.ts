/** Combines the per-key verdicts of knossos-ts on the sets or counters of a run. */
import type { EventualAnalysis } from 'knossos-ts';
import type { Settlement } from '../src/generators/workload.ts';

/**
 * Merges the verdicts of all keys. A key with too few operations for a verdict, such as the newest key, is ignored.
 * `describe` returns the summary for a key with a violation, and `passed` is the summary for a valid run.
 */
export function mergeSettlements<Analysis extends EventualAnalysis>(
  keys: readonly Analysis[],
  describe: (violated: Analysis) => string,
  passed: string,
): Settlement {
  const violated = keys.find(({ verdict }) => verdict.valid === false);
  if (violated !== undefined) return { valid: false, summary: describe(violated) };
  const late = keys.find(({ backlog }) => backlog !== undefined);
  if (late === undefined && keys.some(({ verdict }) => verdict.valid === true)) return { valid: true, summary: passed };
  const { verdict } = late ?? keys[0] ?? {};
  return { valid: 'unknown', summary: verdict?.valid === 'unknown' ? verdict.detail : 'there were no operations' };
}
