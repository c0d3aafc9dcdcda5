/**
 * Checks whether a run stayed within the assumptions of a claim. If it did not, the claim is not enforced: neither its
 * model nor its bounds on progress and agreement.
 */
import { formatElapsed } from '../../core/time-format.ts';
import type { NodeId } from '../../core/ids.ts';
import { isThreadStall } from '../../environments/faults.ts';
import { explainExcess } from '../../nemesis/bounds.ts';
import type { Claim } from '../../protocol/claim.ts';
import type { FindingReport } from '../../report/run-report.ts';
import { describeOffset } from '../facts/clock-error.ts';
import { describeSuspicion } from '../facts/false-suspicions.ts';
import type { LoggedFault } from '../facts/fault-log.ts';
import type { RunConditions } from '../facts/run-facts.ts';
import { strictestAssumptions } from '../plan/assumptions.ts';

/** Returns the history index from which a fault may have an effect. A stall has none while it waits for its site. */
const startOf = (fault: LoggedFault): number => (isThreadStall(fault.begin.fault) ? fault.confirmed : fault.requested);

/** Describes how the run exceeded the claim's assumptions, or returns null if it did not. */
export function findExceededAssumption(claim: Claim, conditions: RunConditions): string | null {
  const { nodes, faults, falseSuspicions, clockError } = conditions;
  const assumes = strictestAssumptions([claim]);
  const [suspicion] = falseSuspicions;
  if (assumes.noFalseSuspicion === true && suspicion !== undefined)
    return `${describeSuspicion(suspicion, faults)}; the claim assumes no false suspicion`;
  const { maxClockError = Infinity } = assumes;
  if (clockError !== undefined && Math.abs(clockError.largest.by) > maxClockError)
    return `${describeOffset(clockError.largest)}, and the claim assumes an error of at most ${formatElapsed(maxClockError)}`;
  let last: string | null = null;
  for (const start of faults.map(startOf)) {
    const active = faults.filter((fault) => startOf(fault) <= start && start < fault.healConfirmed);
    last =
      explainExcess(
        assumes,
        active.map(({ begin }) => begin.fault),
        nodes,
      ) ?? last;
  }
  return last;
}

/**
 * Separates excused findings from the rest. A finding about progress or agreement is excused if the run exceeded the
 * assumptions of every claim that it violates. Other findings, such as crashes, depend on no assumption. `functions`
 * are the workload's functions.
 */
export function excuseFindings(
  recorded: readonly FindingReport[],
  claims: readonly Claim[],
  functions: readonly string[],
  conditions: RunConditions,
): { readonly findings: readonly FindingReport[]; readonly excused: readonly FindingReport[] } {
  const enforced =
    recorded.length === 0 ? claims : claims.filter((claim) => findExceededAssumption(claim, conditions) === null);
  const isExcused = ({ kind, at }: FindingReport): boolean => {
    if (enforced.length === claims.length) return false;
    if (kind === 'unsettled') return enforced.every(({ settlesWithin }) => settlesWithin === undefined);
    if (kind !== 'divergence' && kind !== 'liveness') return false;
    if (enforced.every(({ recoversWithin }) => recoversWithin === undefined)) return true;
    if (kind === 'divergence') return enforced.every((claim) => claim.agreesWithin === undefined);
    const healthy = findHealthyNodes(conditions, at);
    const countLive = (some: readonly Claim[]): number =>
      functions.filter((f) => some.some((claim) => claim.live(healthy, conditions.nodes).includes(f))).length;
    // Excuse the stall if some function is guaranteed only by a claim that is not enforced. That function may be the
    // one that stalled.
    return countLive(enforced) < countLive(claims);
  };
  return { findings: recorded.filter((one) => !isExcused(one)), excused: recorded.filter(isExcused) };
}

/** Returns the nodes that the liveness phase had not disabled at this time. */
function findHealthyNodes({ nodes, faults }: RunConditions, at: number): readonly NodeId[] {
  const lasting = faults.filter(
    ({ begin, begunAt, active }) => begin.nemesis === 'liveness' && begunAt <= at && at <= active.to,
  );
  return nodes.filter((node) => !lasting.some(({ begin }) => begin.nodes.includes(node)));
}
