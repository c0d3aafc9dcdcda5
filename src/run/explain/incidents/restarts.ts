/** Relates the exit or crash of a node to the restart that it followed. */
import type { Operation } from 'knossos-ts';
import type { RoleChange } from '../../../report/incident.ts';
import type { FindingReport } from '../../../report/run-report.ts';
import type { LoggedFault } from '../../judge/fault-log.ts';
import { unknownRoles } from './context.ts';

export interface RestartInput {
  readonly faults: readonly LoggedFault[];
  readonly operations: readonly Operation[];
  readonly roles: readonly RoleChange[];
}

/**
 * A failure belongs to a restart for this many nanoseconds after it. A node is `silent` until it has served a call or
 * reported a role.
 */
const maxDelay = { silent: 60e9, running: 2e9 };

/** Whether the node served a call or reported a role between two times. */
const wasRunning = (node: string, from: number, to: number, { operations, roles }: RestartInput): boolean =>
  roles.some((one) => one.node === node && one.at >= from && one.at < to && !unknownRoles.has(one.role)) ||
  operations.some((one) => one.type === 'ok' && one.node === node && one.invokedAt >= from && one.completedAt < to);

/** Returns the kill or stop from which the node had just been restarted at time `at`, if any. */
export function findRestartBefore(node: string, at: number, run: RestartInput): LoggedFault | undefined {
  const kill = run.faults.findLast(
    ({ begin, begunAt }) => begin.fault.kind === 'kill' && begin.nodes.includes(node) && begunAt <= at,
  );
  if (kill === undefined || kill.active.to > at) return undefined;
  const limit = wasRunning(node, kill.active.to, at, run) ? maxDelay.running : maxDelay.silent;
  return at - (kill.endedAt ?? at) <= limit ? kill : undefined;
}

/** Returns the nodes that exited when they were restarted after a kill, and did not run again. */
export function findFailedRestarts(findings: readonly FindingReport[], run: RestartInput): readonly string[] {
  const exits = findings.filter(({ kind, node, at }) => {
    const kill = kind === 'exit' ? findRestartBefore(node, at, run) : undefined;
    return kill !== undefined && !wasRunning(node, kill.active.to, Infinity, run);
  });
  return [...new Set(exits.map(({ node }) => node))];
}
