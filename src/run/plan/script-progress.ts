/**
 * Decides whether a script lets the system make progress after its main phase. A recorded script does, but an edited
 * one can obstruct the system in ways that no claim covers. A lack of progress is then not a finding.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Fault } from '../../environments/faults.ts';
import type { Claim } from '../../protocol/claim.ts';
import { progressLimits } from './network.ts';
import type { RunPlan } from './plan.ts';
import { type LivenessPlan, type Script, byThread, routeName } from './script.ts';

/**
 * Like `allowsProgress`, but judges a script's disturbances after the main phase instead of a network profile. Each
 * route is checked separately, because a few losses on one route are enough to drop every vote. A message that is
 * slower than `allowsProgress` permits counts as lost.
 */
export function scriptAllowsProgress(
  { end, disturbances, draws }: Script,
  { nodes, concurrency, network }: Pick<RunPlan, 'nodes' | 'concurrency' | 'network'>,
  pace: number,
): boolean {
  const routes = new Map<string, { lost: number; slow: number }>();
  for (const one of disturbances) {
    if ((one.kind !== 'lost' && one.kind !== 'delayed') || one.at < end.at) continue;
    const delay = one.kind === 'lost' ? Infinity : one.delay;
    // Ignore client requests delayed by at most `network.latest`. Liveness claims tolerate any number of them.
    if (!nodes.includes(one.from as NodeId) && delay <= (network.latest ?? 0)) continue;
    const name = byThread(routeName(one), concurrency);
    const counts = routes.get(name) ?? { lost: 0, slow: 0 };
    counts[delay > pace * progressLimits.slowest ? 'lost' : 'slow']++;
    routes.set(name, counts);
  }
  return [...routes].every(([name, { lost, slow }]) => {
    const normal = (draws[name] ?? []).filter((at, index) => index % 2 === 0 && at >= end.at).length;
    const sent = normal + lost + slow;
    // The margin for slow messages is wider, because they still arrive.
    return isPlausible(lost, sent * progressLimits.loss) && isPlausible(slow, 2 * sent * progressLimits.slowShare);
  });
}

/** Whether a count exceeds its mean by no more than about three standard deviations. */
const isPlausible = (count: number, mean: number): boolean => count <= 1 + mean + 3 * Math.sqrt(mean);

/** Whether the claims guarantee the required functions with these healthy nodes and faults. */
export function isLivenessClaimed(
  { healthy, required, faults }: LivenessPlan,
  claims: readonly Claim[],
  nodes: readonly NodeId[],
): boolean {
  const up = nodes.filter((node) => healthy.includes(node));
  return (
    claims.every(({ assumes }) => nodes.length - up.length <= (assumes.maxDown ?? Infinity)) &&
    required.every(({ f }) => claims.some((claim) => claim.live(up, nodes).includes(f))) &&
    faults.every(({ fault }) => disablesOnlyOthers(fault, up))
  );
}

/**
 * Whether the fault disables only nodes outside `healthy`. A partition must meet two conditions:
 * - It cuts no link between healthy nodes.
 * - It leaves every other node either fully connected to the healthy nodes or fully cut off from them.
 */
function disablesOnlyOthers(fault: Fault, healthy: readonly NodeId[]): boolean {
  if (fault.kind === 'kill' || fault.kind === 'pause') return !fault.nodes.some((node) => healthy.includes(node));
  if (fault.kind !== 'partition') return false;
  const cut = new Set(fault.cut.map((link) => link.join('>')));
  const isCutOff = (node: NodeId): boolean =>
    !healthy.includes(node) && healthy.every((one) => cut.has(`${one}>${node}`) && cut.has(`${node}>${one}`));
  return fault.cut.every((link) => link.some(isCutOff) || !link.some((node) => healthy.includes(node)));
}
