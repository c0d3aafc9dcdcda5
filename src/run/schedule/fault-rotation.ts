/** Plans the short faults of fault bursts. The nemeses take turns, so that a run covers all of them. */
import type { NodeId } from '../../core/ids.ts';
import { type Duration, type Instant, nanoseconds, plus } from '../../core/time.ts';
import { explainExcess } from '../../nemesis/bounds.ts';
import type { NemesisView, PlannedFault } from '../../nemesis/nemesis.ts';
import type { NemesisSelection } from './selection.ts';
import type { ShortFaultStyle } from './short-fault-style.ts';
import { anyPrimary } from '../../nemesis/targets.ts';

export interface ShortFaultPlan {
  readonly selections: readonly NemesisSelection[];
  readonly pace: Duration;
  readonly style: ShortFaultStyle;
  readonly first: Instant;
  /** No fault is injected after this time. */
  readonly until: Instant;
}

/** Converts multiples of the pace to a duration. */
export const paces = (count: number, { pace }: Pick<ShortFaultPlan, 'pace'>): Duration =>
  nanoseconds(Math.ceil(count * pace));

export const afterPaces = (now: Instant, count: number, plan: ShortFaultPlan): Instant => plus(now, paces(count, plan));

export class FaultRotation {
  readonly #plan: ShortFaultPlan;
  #hasUsedAll = false;
  /** The nemeses that have not had their turn in the current rotation. */
  #pendingTurns: readonly NemesisSelection[] = [];

  constructor(plan: ShortFaultPlan) {
    this.#plan = plan;
  }

  /** Whether every nemesis has planned a fault. */
  get hasUsedAll(): boolean {
    return this.#hasUsedAll;
  }

  /** Plans the next fault, or returns null if none is possible now. Faults that would exceed the assumptions are skipped. */
  next(view: NemesisView, target: () => NodeId): { readonly nemesis: string; readonly planned: PlannedFault } | null {
    const { selections, pace, style } = this.#plan;
    // A nemesis that has not had its first turn may be blocked by active faults. Wait for those faults to end instead
    // of giving other nemeses another turn.
    const mustWait = !this.#hasUsedAll && view.active.some(({ fault }) => fault.kind !== 'packets');
    const rest = mustWait ? [] : selections.filter((selection) => !this.#pendingTurns.includes(selection));
    for (const selection of [...this.#pendingTurns, ...view.random.shuffle(rest)]) {
      const { nemesis, variants } = selection;
      const planned = nemesis.shortFault?.(target(), view, { pace, variants, ...style.context }) ?? null;
      if (planned === null || exceedsAssumptions(view, planned)) continue;
      const remaining = this.#pendingTurns.length === 0 ? view.random.shuffle(selections) : this.#pendingTurns;
      this.#pendingTurns = remaining.filter((one) => one !== selection);
      this.#hasUsedAll ||= this.#pendingTurns.length === 0;
      return { nemesis: nemesis.name, planned };
    }
    return null;
  }
}

const exceedsAssumptions = ({ assumes, active, nodes }: NemesisView, { fault }: PlannedFault): boolean =>
  explainExcess(assumes, [...active.map((one) => one.fault), fault], nodes) !== null;

/** Chooses the target of a fault, favoring the leader and the nodes of the previous fault. */
export function chooseTarget(view: NemesisView, relatedNodes: readonly NodeId[]): NodeId {
  const { nodes, random, inspections } = view;
  const kind = random.unit();
  if (relatedNodes.length > 0 && kind < 0.4) return random.pick(relatedNodes);
  const leader = anyPrimary(view);
  if (leader !== null && kind < 0.7) return leader;
  if (kind < 0.85) {
    const roles = [...new Set([...inspections.values()].flatMap(({ role }) => role ?? []))];
    const role = roles.length === 0 ? null : random.pick(roles);
    const candidates = nodes.filter((node) => inspections.get(node)?.role === role);
    if (candidates.length > 0) return random.pick(candidates);
  }
  return random.pick(nodes);
}
