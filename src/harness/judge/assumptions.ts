/** What claims assume about faults, and whether a run went beyond that. If it did, the claim is not judged. */
import type { NodeId } from '../../core/ids.ts';
import { explainExcess } from '../../nemesis/bounds.ts';
import type { Assumptions } from '../../nemesis/nemesis.ts';
import type { Claim } from '../../protocol/system.ts';
import type { LoggedFault } from './fault-log.ts';

/** The limits for a schedule that keep every claim judgeable. */
export function assumptionsOf(claims: readonly Pick<Claim, 'assumes'>[]): Assumptions {
  const least = (bound: 'maxDrift' | 'maxDown'): number | null => {
    const bounds = claims.flatMap(({ assumes }) => assumes[bound] ?? []);
    return bounds.length === 0 ? null : Math.min(...bounds);
  };
  const noCrash = claims.some(({ assumes }) => assumes.noCrash === true);
  const noFaults = claims.some(({ assumes }) => assumes.noFaults === true);
  return {
    maxDrift: least('maxDrift'),
    maxDown: least('maxDown'),
    ...(noCrash ? { noCrash } : {}),
    ...(noFaults ? { noFaults } : {}),
  };
}

/** How the faults went beyond the assumptions, for people; null if the claim can be judged. */
export function exceeded(claim: Claim, faults: readonly LoggedFault[], nodes: readonly NodeId[]): string | null {
  const assumes = assumptionsOf([claim]);
  let last: string | null = null;
  for (const { asked } of faults) {
    const active = faults.filter((fault) => fault.asked <= asked && asked < fault.ended);
    last =
      explainExcess(
        assumes,
        active.map(({ begin }) => begin.fault),
        nodes,
      ) ?? last;
  }
  return last;
}
