/** Plans the cases of a sweep from invented disk calls. */
import type { CallSite } from '../../../core/observed/disk-calls.ts';
import { type NodeId, nodeNames } from '../../../core/ids.ts';
import { milliseconds, seconds } from '../../../core/time.ts';
import { type Baseline, schedule, withFaults } from '../baseline.ts';
import { type SweepCase, planCases } from '../disk-cases.ts';
import type { ListedCall } from '../listing.ts';

export function call(node: string, ms: number, kind: CallSite['call'], file = 'log', previous = ''): ListedCall {
  const site = { call: kind, file, stack: kind, code: '', functions: [], previous };
  return { node: node as NodeId, at: milliseconds(ms), site, path: file, target: '', size: 0, start: 0, end: 5000 };
}

/**
 * Plans a sweep's cases for these disk calls, sorted by rank. The calls come from a run that kills all nodes at 2 s.
 */
export function plan(
  nodeCount: number,
  calls: readonly ListedCall[],
  keepsUnsynced = true,
  acknowledgedAt: readonly number[] = [],
): readonly SweepCase[] {
  const nodes = nodeNames(nodeCount);
  const killedAt = seconds(2);
  const request = withFaults({ system: 's', seed: 1 }, [schedule({ kind: 'kill', nodes }, killedAt, killedAt)], 4e9);
  const pace = { admin: milliseconds(500), recovery: seconds(1) };
  const baseline = {
    request,
    nodes,
    calls,
    acknowledgedAt,
    killedAt,
    pace,
    seconds: 1,
    adminCalls: [],
  } as unknown as Baseline;
  return planCases(baseline, keepsUnsynced).toSorted((one, other) => one.rank - other.rank);
}

export const name = ({ problem: { effect, persists, failsRetry, site } }: SweepCase): string =>
  `${persists === true ? 'persistent ' : ''}${effect} ${site.call}${failsRetry === true ? ', then enospc' : ''}`;
