/** Relates the incidents of a run to its faults. */
import type { Incident } from '../src/report/incident.ts';
import type { FaultReport, RunReport } from '../src/report/run-report.ts';
import { type Disruption, releaseTimes } from '../src/report/timeline.ts';

/** Returns the faults of an incident, starting with the faults that the failure depends on. */
export const getIncidentFaults = (
  { faults }: Incident,
  run: Pick<RunReport, 'faults' | 'messageTrace' | 'disruptions'>,
): readonly FaultReport[] =>
  withObservedEnds(
    faults.flatMap(({ id }) => run.faults.find((fault) => fault.id === id) ?? []),
    run,
  );

/**
 * Returns the faults with `endedAt` set to the time at which each fault ceased to have an effect, according to the
 * messages or the timeline. The recorded `endedAt` is when harness had confirmed the healing, which may be much later.
 */
export function withObservedEnds(
  faults: readonly FaultReport[],
  { messageTrace, disruptions }: Pick<RunReport, 'messageTrace' | 'disruptions'>,
): readonly FaultReport[] {
  const releasedAt = releaseTimes(disruptions);
  return faults.map((fault) => ({
    ...fault,
    endedAt: messageTrace?.faultEnds?.find(({ id }) => id === fault.id)?.at ?? releasedAt(fault.id) ?? fault.endedAt,
  }));
}

/**
 * Returns when a fault affected each of its nodes. A fault that is not on the timeline, such as a clock fault, affects
 * all of its nodes throughout.
 */
export function getAffectedNodes(
  { id, nodes, begunAt, endedAt }: FaultReport,
  { disruptions }: Pick<RunReport, 'disruptions'>,
): readonly Pick<Disruption, 'node' | 'from' | 'to'>[] {
  const own = disruptions.filter(({ fault }) => fault === id);
  return own.length > 0 ? own : nodes.map((node) => ({ node, from: begunAt, to: endedAt }));
}

/**
 * Whether shrinking showed that the failure needs this fault. Reports may call a fault a cause only if this is true.
 */
export const isNeeded = ({ faults }: Incident, { id }: FaultReport): boolean =>
  faults.some((fault) => fault.id === id && fault.needed === true);

/** Returns the time of an incident. For a stall this is its start, not the deadline at which it was detected. */
export const incidentTime = ({ evidence, onset, window }: Incident): number =>
  evidence.kind === 'progress' ? (onset ?? window.to) : window.to;

/**
 * Returns the nanoseconds from the end of a fault to the incident, or null if the fault was still active at the
 * incident.
 */
export function endedBefore(incident: Incident, { endedAt }: FaultReport): number | null {
  const at = incidentTime(incident);
  return endedAt === null || endedAt >= at ? null : at - endedAt;
}

/**
 * Returns the run's incident about replicas that ended with wrong values. Returns undefined if there is none, or if it
 * is already `shown`.
 */
export const findDivergence = (run: RunReport, shown: Incident | undefined): Incident | undefined =>
  run.incidents.find((incident) => incident.evidence.kind === 'replicas' && incident !== shown);
