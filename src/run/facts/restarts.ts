/** Relates the exit or crash of a node to the restart that it followed. */
import type { Operation } from 'knossos-ts';
import { formatElapsed } from '../../core/time-format.ts';
import type { FindingReport } from '../../report/run-report.ts';
import type { Disruption, Timeline } from '../../report/timeline.ts';
import type { LoggedFault } from './fault-log.ts';
import { logResolution } from './teardown.ts';
import { unknownRoles } from './timeline.ts';

export interface RestartInput extends Timeline {
  readonly faults: readonly LoggedFault[];
  readonly operations: readonly Operation[];
}

export interface Restart {
  readonly kill: LoggedFault;
  /** When the node came back. Null if it failed before that. */
  readonly at: number | null;
}

/**
 * How long after a restart a failure is still attributed to that restart, in nanoseconds. The limit depends on when the
 * node last served a call or reported a role:
 * - `running`: after the restart.
 * - `silent`: before the restart.
 * - `unobserved`: never.
 */
const maxDelay = { running: 2e9, silent: 60e9, unobserved: 5e9 };

/** Whether the node served a call or reported a role between two times. */
export const wasRunning = (node: string, from: number, to: number, { operations, roles }: RestartInput): boolean =>
  roles.some((one) => one.node === node && one.at >= from && one.at < to && !unknownRoles.has(one.role)) ||
  operations.some((one) => one.type === 'ok' && one.node === node && one.invokedAt >= from && one.completedAt < to);

/**
 * Returns the restart of the node that happened shortly before `at`. Returns undefined if there was none, or if another
 * fault hit the node between the restart and `at`.
 */
export function findRestartBefore(node: string, at: number, run: RestartInput): Restart | undefined {
  const kill = run.faults.findLast(
    ({ begin, begunAt }) =>
      begin.nodes.includes(node) && begunAt <= at && run.disruptions.some((one) => isDowntime(one, node, begin.id)),
  );
  const { to = null } = run.disruptions.find((one) => isDowntime(one, node, kill?.begin.id)) ?? {};
  const since = Math.min(to ?? Infinity, kill?.active.to ?? Infinity);
  const isHitAgain = run.faults.some(
    ({ begin, begunAt }) => begin.nodes.includes(node) && begunAt > since && begunAt <= at,
  );
  if (kill === undefined || since > at || isHitAgain) return undefined;
  const state = wasRunning(node, since, at, run)
    ? 'running'
    : wasRunning(node, 0, since, run)
      ? 'silent'
      : 'unobserved';
  if (to === null || to >= at) return { kill, at: null };
  return at - to <= maxDelay[state] ? { kill, at: to } : undefined;
}

const isDowntime = (one: Disruption, node: string, fault: number | undefined): boolean =>
  one.state === 'down' && one.node === node && one.fault === fault;

/** Returns a clause such as `1.5 s after n3 was restarted, following “kill n3”`. */
export const describeRestart = (node: string, time: number, { kill: { begin }, at }: Restart): string =>
  `${at === null ? 'when' : `${formatElapsed(time - at)} after`} ${node} was restarted, following “${begin.nemesis} ${begin.targets}”`;

/** Returns when a fault hit its node. A disk fault may wait long for the call that it fails. */
const hitAt = ({ begin, begunAt, active }: LoggedFault): number =>
  (begin.fault.kind === 'disk' ? active.from : begunAt) - logResolution;

export interface FailedStart {
  /** When the node exited. */
  readonly at: number;
  /** The last fault before that exit that stopped the node or hit its disk. */
  readonly fault: LoggedFault;
}

/**
 * Finds the first of the failed starts with which a node's timeline ends. A start has failed if the node soon exited
 * without having run, and no fault made it exit. Later faults hit a node that was already broken.
 */
export function findFirstFailedStart(node: string, run: RestartInput): FailedStart | undefined {
  const faults = run.faults
    .filter(({ begin }) => begin.nodes.includes(node) && ['kill', 'disk', 'corrupt'].includes(begin.fault.kind))
    .filter(({ proof }) => proof.held)
    .toSorted((one, other) => hitAt(one) - hitAt(other));
  const changes = run.roles.filter((one) => one.node === node);
  let first: FailedStart | undefined;
  for (const [index, { at, role }] of [...changes.entries()].toReversed()) {
    if (role !== '') continue;
    const startedAt = changes[index - 1]?.at ?? 0;
    if (at - startedAt > maxDelay.unobserved || wasRunning(node, startedAt, at, run)) break;
    const fault = faults.findLast((one) => hitAt(one) <= at);
    if (fault !== undefined && at > (fault.endedAt ?? Infinity) + logResolution) first = { at, fault };
  }
  return first;
}

/** Returns the nodes that exited when they were restarted after a kill, and did not run again. */
export function findFailedRestarts(findings: readonly FindingReport[], run: RestartInput): readonly string[] {
  const exits = findings.filter(({ kind, node, at }) => {
    const restart = kind === 'exit' ? findRestartBefore(node, at, run) : undefined;
    return restart !== undefined && !wasRunning(node, restart.at ?? at, Infinity, run);
  });
  return [...new Set(exits.map(({ node }) => node))];
}
