/** Combines the assumptions of several claims into the bounds that a run's faults must respect. */
import { nanoseconds } from '../../core/time.ts';
import type { Assumptions } from '../../nemesis/nemesis.ts';
import type { Claim } from '../../protocol/claim.ts';

/**
 * Returns the strictest fault limits among the claims. A schedule within these limits keeps every claim enforceable.
 */
export function strictestAssumptions(claims: readonly Pick<Claim, 'assumes'>[]): Assumptions {
  const minimum = (bound: 'maxDrift' | 'maxDown' | 'maxClockError'): number | null => {
    const bounds = claims.flatMap(({ assumes }) => assumes[bound] ?? []);
    return bounds.length === 0 ? null : Math.min(...bounds);
  };
  const flags = (['noCrash', 'noPowerLoss', 'noFaults', 'noFalseSuspicion'] as const).filter((flag) =>
    claims.some(({ assumes }) => assumes[flag] === true),
  );
  const neverDown = [...new Set(claims.flatMap(({ assumes }) => assumes.neverDown ?? []))];
  const maxClockError = minimum('maxClockError');
  return {
    maxDrift: minimum('maxDrift'),
    maxDown: minimum('maxDown'),
    ...Object.fromEntries(flags.map((flag) => [flag, true])),
    ...(neverDown.length === 0 ? {} : { neverDown }),
    ...(maxClockError === null ? {} : { maxClockError: nanoseconds(maxClockError) }),
  };
}
