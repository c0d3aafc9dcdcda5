/** Determines which period, keys, operations and faults of a failed run its message trace is about. */
import { type Operation, type Value, effectsOf } from 'knossos-ts';
import { crashOf } from '../../../environments/faults.ts';
import type { Incident, Interval, RoleChange } from '../../../report/incident.ts';
import type { TracedMessage } from '../../../report/message-trace.ts';
import type { RunReport } from '../../../report/run-report.ts';
import type { Disturbance } from '../../../report/shrinkage.ts';
import type { LoggedFault } from '../../facts/fault-log.ts';
import { findMissed } from '../incidents/summary.ts';
import type { System } from '../../../protocol/system.ts';
import type { DataLoss } from '../../../core/observed/fault-effects.ts';

export interface Focus {
  readonly incident: Incident;
  readonly isShrunk: boolean;
  readonly kind: System['kind'];
  /** Set if shrinking ended before it had tested which disturbances are needed. */
  readonly hasUntestedCauses?: boolean;
  readonly window: Interval;
  readonly keys: readonly string[];
  /**
   * The invocation time of the first operation that is relevant to the failure. In a shrunk run, every operation is
   * relevant.
   */
  readonly firstInvocation: number;
  /** The operations that prove the failure, sorted by invocation. */
  readonly evidence: readonly Operation[];
  /** For a shrunk run, the faults that the failure needs. Otherwise, those that may have led to it. */
  readonly faults: readonly LoggedFault[];
  /** The ids of the faults without which a shrunk run does not fail. */
  readonly neededFaults: readonly number[];
  readonly disturbances: readonly Disturbance[];
}

/** Whether shrinking left a single fault or disturbance, and showed that the failure needs it. */
export const hasOneCause = ({ faults, neededFaults, disturbances, hasUntestedCauses }: Focus): boolean =>
  hasUntestedCauses !== true && faults.length === neededFaults.length && faults.length + disturbances.length === 1;

/** How long before the first relevant event the window starts, in nanoseconds. */
const leadTime = 2e8;

/** The number of writes that serve as evidence of diverged replicas. */
const maxDivergedWrites = 4;

export function findFocus(
  incident: Incident,
  { shrunk, roles }: Pick<RunReport, 'shrunk' | 'roles'>,
  operations: readonly Operation[],
  allFaults: readonly LoggedFault[],
): Omit<Focus, 'kind'> {
  const ids = new Set([
    ...(shrunk?.isComplete === true
      ? shrunk.neededFaults
      : findPossibleCauses(incident, allFaults, roles, shrunk !== undefined)),
    incident.falseSuspicion?.fault,
  ]);
  const faults = allFaults.filter(({ begin, begunAt }) => ids.has(begin.id) && begunAt <= incident.window.to);
  const disturbances = shrunk?.neededDisturbances ?? [];
  const to = Math.max(
    shrunk === undefined ? findEnd(incident, faults, allFaults) : incident.window.to,
    findProofEnd(incident),
  );
  const evidence = findEvidence(incident, operations).filter(({ invokedAt }) => invokedAt <= to);
  const start = [...evidence.map(({ invokedAt }) => invokedAt), ...faults.map(({ begunAt }) => begunAt)].reduce(
    (earliest, at) => Math.min(earliest, at),
    Math.min(incident.window.from, incident.falseSuspicion?.at ?? Infinity, incident.warning?.at ?? Infinity),
  );
  return {
    incident,
    isShrunk: shrunk !== undefined,
    hasUntestedCauses: shrunk?.isComplete === false && shrunk.after.disturbances > disturbances.length,
    window: { from: shrunk === undefined ? Math.max(0, start - leadTime) : 0, to },
    keys: findKeys(incident).filter((key) => typeof key === 'string'),
    firstInvocation: ((shrunk === undefined ? evidence[0] : undefined) ?? operations[0])?.invokedAt ?? 0,
    evidence,
    faults,
    neededFaults: shrunk?.neededFaults ?? [],
    disturbances,
  };
}

/** Returns the operations of the counterexample, sorted by invocation. A crash or a stall has none. */
export const listProof = ({ evidence }: Incident): readonly Operation[] =>
  'operations' in evidence ? evidence.operations.toSorted((one, other) => one.id - other.id) : [];

/** Whether the incident violates a model that orders operations without regard to real time. */
export const ignoresTime = ({ evidence }: Incident): boolean =>
  evidence.kind === 'cycle' && evidence.ignoresTime === true;

/**
 * Returns the time by which the history has all that the counterexample needs. For a cycle, that can be long after the
 * offending operation, because a model that ignores time may depend on any later result.
 */
const findProofEnd = (incident: Incident): number =>
  listProof(incident).reduce(
    (end, { type, invokedAt, completedAt }) =>
      Math.max(end, incident.evidence.kind === 'cycle' && type !== 'info' ? completedAt : invokedAt),
    0,
  );

/** Returns the ids of the incident's faults, and of those that preceded a broken rule or destroyed data. */
function findPossibleCauses(
  incident: Incident,
  all: readonly LoggedFault[],
  roles: readonly RoleChange[],
  isShrunk: boolean,
): readonly (number | undefined)[] {
  if (isShrunk) return all.map(({ begin }) => begin.id);
  const { warning } = incident;
  const before =
    warning &&
    all.findLast(
      ({ begin, begunAt }) =>
        begin.fault.kind !== 'clock' &&
        begunAt <= warning.at &&
        warning.nodes.some((node) => begin.nodes.includes(node)),
    );
  // A partition or a pause leaves no damage, so it matters only if it lasted until the missed write or the broken rule,
  // or if the leader that served the write was elected during it.
  const missed = findMissed(incident.evidence);
  const electedAt = roles.findLast(({ at, leads }) => leads && at <= (missed?.completedAt ?? -1))?.at ?? -1;
  const since = Math.min(missed?.invokedAt ?? 0, warning?.at ?? Infinity) - leadTime;
  const isOver = ({ begin: { fault }, begunAt, endedAt }: LoggedFault): boolean =>
    (fault.kind === 'partition' || fault.kind === 'pause') &&
    endedAt !== null &&
    endedAt < since &&
    (electedAt < begunAt || electedAt > endedAt);
  const nearby = all.filter(
    (one) =>
      isRestartInBetween(incident, one) || (!isOver(one) && incident.faults.some(({ id }) => id === one.begin.id)),
  );
  return [...nearby.map(({ begin }) => begin.id), before?.begin.id, findDataLoss(incident, all)?.begin.id];
}

/** Whether the fault restarted a node between the missed write and the operation that missed it. */
export function isRestartInBetween({ evidence, window }: Incident, { begin, begunAt, endedAt }: LoggedFault): boolean {
  const since = findMissed(evidence)?.invokedAt ?? Infinity;
  return crashOf(begin.fault) !== null && begunAt <= window.to && (endedAt ?? Infinity) >= since && since < Infinity;
}

export const listLosses = ({ effects }: LoggedFault): readonly DataLoss[] =>
  effects.filter((effect) => effect.kind === 'lost-data');

const harms = (one: LoggedFault, node: string): boolean =>
  one.begin.fault.kind === 'corrupt'
    ? one.begin.nodes.includes(node)
    : listLosses(one).some((loss) => loss.node === node);

/** Returns the nodes whose data the failure misses: the nodes that failed, then the node that acknowledged the write. */
export const listHarmedNodes = ({ evidence, nodes }: Incident): readonly string[] =>
  [...nodes, findMissed(evidence)?.node].filter((node) => node !== undefined);

/**
 * Returns the first fault that destroyed data of one of `listHarmedNodes` after the missed write, or else the only
 * one that destroyed any. Without such a write, returns the last one.
 */
export function findDataLoss(incident: Incident, faults: readonly LoggedFault[]): LoggedFault | undefined {
  const missed = findMissed(incident.evidence);
  const earlier = faults.filter(({ begunAt }) => begunAt <= incident.window.to && begunAt >= (missed?.invokedAt ?? 0));
  const ordered = missed === undefined ? earlier.toReversed() : earlier;
  const [own] = listHarmedNodes(incident).flatMap((node) => ordered.find((one) => harms(one, node)) ?? []);
  const losses = missed === undefined ? [] : earlier.filter((one) => listLosses(one).length > 0);
  return own ?? (losses.length === 1 ? losses[0] : undefined);
}

/**
 * Returns the end time of an unshrunk run's trace. A stall is detected long after its onset, so its trace ends early: just before the
 * next fault that follows both the onset and the incident's own faults. That fault cannot have caused the stall.
 */
function findEnd(
  { evidence, window, onset = window.to }: Incident,
  own: readonly LoggedFault[],
  all: readonly LoggedFault[],
): number {
  if (evidence.kind !== 'progress') return window.to;
  const last = Math.max(onset, ...own.map(({ begunAt }) => begunAt));
  return all.reduce((end, { begunAt }) => (begunAt > last ? Math.min(end, begunAt - 1) : end), window.to);
}

/**
 * Adapts a focus to messages that were captured for another window, such as by an earlier analysis. Returns null if
 * they do not cover the onset of the incident.
 */
export function fitFocus(focus: Focus, captured: Interval): Focus | null {
  const { window, onset = window.to } = focus.incident;
  if (captured.from > onset || captured.to < Math.min(onset, focus.window.to)) return null;
  const to = Math.min(captured.to, Math.max(window.to, focus.window.to));
  return {
    ...focus,
    window: { from: Math.max(focus.window.from, captured.from), to },
    faults: focus.faults.filter(({ begunAt }) => begunAt <= to),
  };
}

/** Returns the key of the counterexample, or all keys of a cycle. */
const findKeys = ({ evidence, keys }: Incident): readonly Value[] =>
  evidence.kind === 'cycle' ? keys : keys.slice(0, 1);

/**
 * Returns the operations of the counterexample, together with any failed write whose value they observed. For diverged
 * replicas, returns the last writes of the values that the replicas hold, and the last write of the key.
 */
function findEvidence({ evidence }: Incident, operations: readonly Operation[]): readonly Operation[] {
  if (evidence.kind === 'replicas') {
    const writes = operations.filter((one) => effectsOf(one).attempts.some(({ key }) => key === evidence.key));
    const sources = evidence.held.map(({ value }) =>
      writes.findLast((one) => effectsOf(one).attempts.some((written) => written.value === value)),
    );
    const chosen = new Set([...sources, writes.findLast((one) => one.type === 'ok' && !effectsOf(one).refused)]);
    return writes.filter((one) => chosen.has(one)).slice(-maxDivergedWrites);
  }
  if (!('operations' in evidence)) return [];
  const seen = evidence.operations
    .filter(({ id }) => id === evidence.impossible)
    .flatMap((one) => effectsOf(one).elementsRead);
  const writesSeenValue = (one: Operation): boolean =>
    effectsOf(one).attempts.some((written) =>
      seen.some(({ key, value }) => key === written.key && value === written.value),
    );
  const source = evidence.operations.some(writesSeenValue)
    ? undefined
    : operations.findLast((one) => one.type === 'fail' && writesSeenValue(one));
  return [...evidence.operations, ...(source === undefined ? [] : [source])].toSorted(
    (one, other) => one.id - other.id,
  );
}

/**
 * Returns the first of the focus's keys that a message contains, either as a JSON string in its body or in the data of
 * a TCP segment.
 */
export const findKeyIn = (
  { body, segment }: Pick<TracedMessage, 'body' | 'segment'>,
  { keys }: Pick<Focus, 'keys'>,
): string | undefined =>
  segment === undefined
    ? keys.find((key) => body.includes(JSON.stringify(key)))
    : keys.find((key) => key === segment.key);
