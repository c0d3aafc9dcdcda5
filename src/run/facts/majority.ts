/**
 * Determines whether the cluster kept or lost a connected majority during an outage. Gives no answer if the evidence is
 * ambiguous. For example, a node may be shutting down, or two nodes may be connected only through a third.
 */
import { type NodeId, nodeId } from '../../core/ids.ts';
import { groupBy } from '../../core/group-by.ts';
import { type Fault, affectedNodes } from '../../environments/faults.ts';
import { largestConnectedGroup } from '../../nemesis/bounds.ts';
import { startOf } from '../../report/outages.ts';
import type { Outage } from '../../report/run-report.ts';
import { covers } from '../../report/timeline.ts';
import { type RestartInput, wasRunning } from './restarts.ts';
import type { MarkEvent } from '../history/marks.ts';
import type { GroupHistory } from './group-history.ts';

export interface MajorityInput extends RestartInput {
  readonly nodes: readonly NodeId[];
  readonly marks: readonly MarkEvent[];
  readonly shards: GroupHistory;
  /** Returns a node's fixed role, such as `router`. */
  readonly roleOf: (node: NodeId) => string | undefined;
  /** Set for a system without elections, whose outages the loss of a majority does not explain. */
  readonly neverFailsOver?: boolean;
}

/** `servedAt` is the time of the first success after the outage, or Infinity. */
export function withMajority(outage: Outage, servedAt: number, run: MajorityInput): Outage {
  // After a membership change, the plan's nodes no longer say what a majority is.
  if (run.faults.some(({ begin, begunAt }) => begin.fault.kind === 'membership' && begunAt < outage.to)) return outage;
  const majority = findMajority(outage, run);
  const majorityLoss = findLoss(outage, servedAt, run);
  return {
    ...outage,
    ...(majority && { majority }),
    ...(majorityLoss && run.neverFailsOver !== true && { majorityLoss }),
  };
}

const membersOf = (group: string | undefined, at: number, { nodes, shards }: MajorityInput): readonly NodeId[] =>
  nodes.filter((node) => group === undefined || shards.groupsOf(node, at).includes(group));

/**
 * Reports whether a connected majority existed when the outage started, and whether it included the leaders. It must be
 * a majority of all nodes, of each fixed role and of each affected group, because a store may need any of these.
 */
function findMajority(outage: Outage, run: MajorityInput): Outage['majority'] {
  const { from, group } = outage;
  const { nodes, roles, shards } = run;
  const start = startOf(outage);
  const active = run.faults.flatMap(({ begin, begunAt, endedAt }) =>
    begunAt <= start && (endedAt ?? Infinity) > from ? begin.fault : [],
  );
  if (active.some(({ kind }) => !['partition', 'kill', 'pause', 'clock'].includes(kind))) return undefined;
  // Count a restarted node as running only once it has answered. Until then, it may be starting or in a crash loop.
  const running = nodes.filter((node) => {
    const down = roles.findLast((one) => one.node === node && one.role === '' && one.at <= start);
    return down === undefined || wasRunning(node, down.at, from, run);
  });
  const connected = largestConnectedGroup(active, running);
  const cut = active.flatMap((fault) => (fault.kind === 'partition' ? fault.cut : []));
  if (cut.some((link) => link.every((node) => connected.includes(node)))) return undefined;
  const groups = group === undefined ? [...new Set(nodes.flatMap((node) => shards.groupsOf(node, from)))] : [group];
  const sets = [nodes, ...groupBy(nodes, run.roleOf).values(), ...groups.map((one) => membersOf(one, from, run))];
  if (sets.some((set) => 2 * set.filter((node) => connected.includes(node)).length <= set.length)) return undefined;
  const leaders = new Map(
    run.marks.flatMap(({ at, mark }) =>
      mark.mark === 'leader' && at <= from && (group ?? mark.group) === mark.group ? [[mark.group, mark.node]] : [],
    ),
  );
  return [...leaders.values()].every((node) => connected.includes(nodeId(node))) ? 'intact' : 'without-leader';
}

/** A period in which a fault certainly cut links, or kept one node from running. */
interface Effect {
  readonly id: number;
  readonly fault: Fault;
  readonly from: number;
  readonly to: number | null;
}

const listEffects = ({ faults, disruptions }: MajorityInput): readonly Effect[] => [
  ...faults.flatMap(({ begin: { id, fault }, begunAt, active, proof }) =>
    fault.kind === 'partition' && proof.held ? { id, fault, from: begunAt, to: active.to } : [],
  ),
  ...disruptions.flatMap(({ fault: id, node, state, from, to }): readonly Effect[] =>
    state === 'cut off' ? [] : [{ id, fault: { kind: 'kill', nodes: [nodeId(node)] }, from, to }],
  ),
];

function findLoss(outage: Outage, servedAt: number, run: MajorityInput): Outage['majorityLoss'] {
  const members = membersOf(outage.group, outage.from, run);
  const effects = listEffects(run).filter(({ from, to }) => from <= servedAt && (to ?? Infinity) > outage.from);
  const hasMajority = (some: readonly Effect[]): boolean => {
    const faults = some.map(({ fault }) => fault);
    return 2 * largestConnectedGroup(faults, members).length > members.length;
  };
  const hitsMembers = ({ fault }: Effect): boolean =>
    fault.kind === 'partition'
      ? fault.cut.some((link) => link.every((node) => members.includes(node)))
      : affectedNodes(fault).some((node) => members.includes(node));
  const activeAt = (at: number): readonly Effect[] => effects.filter((one) => covers(one, at));
  // Do not blame the outage on a lost majority if the store resumed serving while it still had no majority.
  if (outage.hasEnded && !hasMajority(activeAt(servedAt))) return undefined;
  const latest = run.shards.faultsAround(outage.group, run.faults).findLast((one) => one.begunAt <= startOf(outage));
  for (const { id, from: at } of effects.toSorted((one, other) => one.from - other.from)) {
    if (at >= outage.to) break;
    // Skip this fault if the store kept serving after it, and stopped only after a later fault.
    if (at < outage.from && id !== latest?.begin.id) continue;
    const active = activeAt(Math.max(at, outage.from));
    const own = effects.filter((one) => one.id === id);
    const others = active.filter((one) => one.id !== id);
    if (hasMajority(active) || !hasMajority(others)) continue;
    const helpers = hasMajority(own) ? others.filter(hitsMembers) : [];
    return { at, fault: id, otherFaults: [...new Set(helpers.map((one) => one.id))] };
  }
  return undefined;
}
