/** Picks the nodes that stay healthy in a liveness phase, and the faults that disable the others. */
import type { NodeId } from '../../../core/ids.ts';
import type { Random } from '../../../core/random.ts';
import type { Fault, FaultKind, Link } from '../../../environments/faults.ts';
import { between, others } from '../../../nemesis/grudge.ts';
import type { Claim } from '../../../protocol/claim.ts';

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
  /** Byzantine nodes never count as healthy. Default: none. */
  readonly byzantine?: readonly NodeId[];
  /** The nodes to keep down, if the claims allow it. Default: random nodes. */
  readonly sidelined?: readonly NodeId[] | undefined;
  /** The kinds of faults that the nemeses of the run inject. */
  readonly kinds: ReadonlySet<FaultKind>;
}

/** The kinds of faults that can last for the whole phase. */
export const faultKinds = ['kill', 'pause', 'partition'] as const;

/**
 * Picks the nodes that stay healthy. Usually this is the smallest set for which a claim guarantees progress, because
 * the system then depends on every one of them. Sometimes it is a larger set, for which more functions may be
 * guaranteed. Picks all nodes if the run has no suitable faults. Returns null if no claim guarantees progress.
 */
export function pickHealthySet(candidates: Candidates, random: Random): HealthySet | null {
  const { claims, functions, nodes, kinds, byzantine = [], sidelined } = candidates;
  const honest = others([...others(random.shuffle(nodes), sidelined ?? []), ...(sidelined ?? [])], byzantine);
  const spared = honest.filter((node) => claims.some(({ assumes }) => assumes.neverDown?.includes(node) === true));
  const order = [...spared, ...others(honest, spared)];
  const mayBreak = faultKinds.some((kind) => kinds.has(kind));
  const down = claims.map(({ assumes }) => assumes.maxDown ?? nodes.length);
  const minSize = mayBreak ? Math.max(1, spared.length, nodes.length - Math.min(nodes.length, ...down)) : order.length;
  const sets: HealthySet[] = [];
  for (let size = minSize; size <= order.length; size++) {
    const chosen = order.slice(0, size);
    const healthy = nodes.filter((node) => chosen.includes(node));
    const required = functions.filter((f) => claims.some((claim) => claim.live(healthy, nodes).includes(f)));
    if (required.length > 0) sets.push({ nodes: healthy, required });
  }
  const [smallest] = sets;
  if (smallest === undefined) return null;
  if (sidelined !== undefined)
    return sets.find((set) => set.nodes.length + sidelined.length >= nodes.length) ?? smallest;
  return random.chance(0.75) ? smallest : random.pick(sets);
}

export interface LivenessFault {
  readonly fault: Fault;
  /** The affected nodes. */
  readonly nodes: readonly NodeId[];
}

/**
 * Picks a fault for every node outside the healthy set: kill, pause or partition. The partitioned nodes either form one
 * group or are all isolated. Byzantine nodes usually keep running, so that they can obstruct the healthy nodes.
 */
export function pickFaults(
  { nodes, kinds, byzantine = [] }: Candidates,
  healthy: readonly NodeId[],
  random: Random,
): readonly LivenessFault[] {
  const possible = faultKinds.filter((kind) => kinds.has(kind));
  if (possible.length === 0) return [];
  const running = byzantine.filter(() => random.chance(0.75));
  const drawn = others(nodes, [...healthy, ...running]).map((node) => ({ node, kind: random.pick(possible) }));
  const together = random.chance(0.5);
  return possible.flatMap((kind): LivenessFault[] => {
    const targets = drawn.filter((one) => one.kind === kind).map(({ node }) => node);
    if (targets.length === 0) return [];
    if (kind !== 'partition') return [{ fault: { kind, nodes: targets }, nodes: targets }];
    return [{ fault: { kind, cut: cutOff(nodes, targets, together) }, nodes: targets }];
  });
}

export const cutOff = (nodes: readonly NodeId[], targets: readonly NodeId[], together: boolean): readonly Link[] =>
  between([...(together ? [targets] : targets.map((node) => [node])), others(nodes, targets)]);
