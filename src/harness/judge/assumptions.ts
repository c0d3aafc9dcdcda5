/**
 * Checks whether the faults of a run stayed within the assumptions of a claim. If they did not, the claim is not
 * enforced.
 */
import type { NodeId } from '../../core/ids.ts';
import { explainExcess } from '../../nemesis/bounds.ts';
import type { Assumptions } from '../../nemesis/nemesis.ts';
import type { Claim } from '../../protocol/system.ts';
import type { LoggedFault } from './fault-log.ts';

/**
 * Returns the strictest fault limits among the claims. A schedule within these limits keeps every claim enforceable.
 */
export function strictestAssumptions(claims: readonly Pick<Claim, 'assumes'>[]): Assumptions {
  const minimum = (bound: 'maxDrift' | 'maxDown'): number | null => {
    const bounds = claims.flatMap(({ assumes }) => assumes[bound] ?? []);
    return bounds.length === 0 ? null : Math.min(...bounds);
  };
  const noCrash = claims.some(({ assumes }) => assumes.noCrash === true);
  const noFaults = claims.some(({ assumes }) => assumes.noFaults === true);
  return {
    maxDrift: minimum('maxDrift'),
    maxDown: minimum('maxDown'),
    ...(noCrash ? { noCrash } : {}),
    ...(noFaults ? { noFaults } : {}),
  };
}

/** Describes how the faults exceeded the claim's assumptions, or returns null if they did not. */
export function findExceededAssumption(
  claim: Claim,
  faults: readonly LoggedFault[],
  nodes: readonly NodeId[],
): string | null {
  const assumes = strictestAssumptions([claim]);
  let last: string | null = null;
  for (const { requested } of faults) {
    const active = faults.filter((fault) => fault.requested <= requested && requested < fault.healConfirmed);
    last =
      explainExcess(
        assumes,
        active.map(({ begin }) => begin.fault),
        nodes,
      ) ?? last;
  }
  return last;
}
