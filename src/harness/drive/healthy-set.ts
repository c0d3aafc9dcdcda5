import type { NodeId } from '../../core/ids.ts';
import type { Random } from '../../core/random.ts';
import type { Fault, FaultKind, Link } from '../../environments/faults.ts';
import { between, others } from '../../nemesis/grudge.ts';
import type { Claim } from '../../protocol/system.ts';

export interface HealthySet {
  readonly nodes: readonly NodeId[];
  /** The functions that must succeed on every healthy node. */
  readonly required: readonly string[];
}

export interface Candidates {
  readonly claims: readonly Claim[];
  /** The functions that the workload generates. */
  readonly functions: readonly string[];
  readonly nodes: readonly NodeId[];
  /** The kinds of faults that the nemeses of the run inject. */
  readonly kinds: ReadonlySet<FaultKind>;
}

/** The kinds of faults that can last for the whole phase. */
const faultKinds = ['kill', 'pause', 'partition'] as const;

/**
 * Picks the nodes that stay healthy. Usually this is the smallest set for which a claim guarantees progress, because it
 * leaves no spare node. Sometimes it is a larger set, for which more functions may be guaranteed. Picks all nodes if
 * the run has no suitable faults. Returns null if no claim guarantees progress.
 */
export function pickHealthySet({ claims, functions, nodes, kinds }: Candidates, random: Random): HealthySet | null {
  const order = random.shuffle(nodes);
  const mayBreak = faultKinds.some((kind) => kinds.has(kind));
  const down = claims.map(({ assumes }) => assumes.maxDown ?? nodes.length);
  const minSize = mayBreak ? Math.max(1, nodes.length - Math.min(nodes.length, ...down)) : nodes.length;
  const sets: HealthySet[] = [];
  for (let size = minSize; size <= nodes.length; size++) {
    const chosen = order.slice(0, size);
    const healthy = nodes.filter((node) => chosen.includes(node));
    const required = functions.filter((f) => claims.some((claim) => claim.live(healthy, nodes).includes(f)));
    if (required.length > 0) sets.push({ nodes: healthy, required });
  }
  const [smallest] = sets;
  if (smallest === undefined) return null;
  return random.chance(0.75) ? smallest : random.pick(sets);
}

export interface LivenessFault {
  readonly fault: Fault;
  /** The affected nodes. */
  readonly nodes: readonly NodeId[];
}

/**
 * Picks a fault for every node outside the healthy set: kill, pause or partition. The partitioned nodes either form one
 * group or are all isolated.
 */
export function pickFaults(
  { nodes, kinds }: Candidates,
  healthy: readonly NodeId[],
  random: Random,
): readonly LivenessFault[] {
  const possible = faultKinds.filter((kind) => kinds.has(kind));
  if (possible.length === 0) return [];
  const drawn = others(nodes, healthy).map((node) => ({ node, way: random.pick(possible) }));
  const together = random.chance(0.5);
  return possible.flatMap((kind): LivenessFault[] => {
    const targets = drawn.filter((one) => one.way === kind).map(({ node }) => node);
    if (targets.length === 0) return [];
    if (kind !== 'partition') return [{ fault: { kind: kind, nodes: targets }, nodes: targets }];
    return [{ fault: { kind: kind, cut: cutOff(nodes, targets, together) }, nodes: targets }];
  });
}

const cutOff = (nodes: readonly NodeId[], targets: readonly NodeId[], together: boolean): readonly Link[] =>
  between([...(together ? [targets] : targets.map((node) => [node])), others(nodes, targets)]);
