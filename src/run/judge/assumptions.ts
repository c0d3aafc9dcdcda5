/**
 * Checks whether a run stayed within the assumptions of a claim. A claim is a guarantee that a system declares, such as
 * "linearizable if the clock error is bounded". If the run broke an assumption, harness enforces neither the claim's
 * consistency model nor its deadlines for recovery and convergence.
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

/**
 * Returns the history index from which a fault may have an effect. For most faults, that is when they are requested. A
 * thread pause takes effect only once a thread reaches the chosen call, such as an fsync.
 */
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
 * Separates the failures that count against the system (`findings`) from those that do not (`excused`). A stall or a
 * failure to converge is excused if every guarantee that forbids it relies on an assumption that the run broke, such as
 * a bound on the clock error. Other failures, such as crashes, are never excused here. `functions` are the operations
 * that the workload calls, such as `read` and `write`.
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
    // Excuse the stall if the broken assumptions leave some operation, such as `write`, without a guarantee of
    // progress. That operation may be the one that stalled.
    return countLive(enforced) < countLive(claims);
  };
  return { findings: recorded.filter((one) => !isExcused(one)), excused: recorded.filter(isExcused) };
}

/**
 * Returns the nodes that had to make progress at the time `at`. While harness tests liveness, it may keep some nodes
 * faulty on purpose, so those nodes are left out.
 */
function findHealthyNodes({ nodes, faults }: RunConditions, at: number): readonly NodeId[] {
  const lasting = faults.filter(
    ({ begin, begunAt, active }) => begin.nemesis === 'liveness' && begunAt <= at && at <= active.to,
  );
  return nodes.filter((node) => !lasting.some(({ begin }) => begin.nodes.includes(node)));
}
