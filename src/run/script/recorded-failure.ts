/**
 * The conditions under which a script failed. A passing replay proves a fix only if it ran under the same conditions,
 * because different timeouts can hide a bug.
 */
import type { RoleChange } from '../../core/inspection.ts';
import type { RunPlan } from '../plan/plan.ts';
import { type Election, type InjectAction, type Script, faultsIn } from '../plan/script.ts';

type Timing = Pick<RunPlan, 'systemOptions' | 'attemptTimeout' | 'operationTimeout'>;

/**
 * Lists the settings that affect a run's timing. This includes every numeric option of the system: a user-defined
 * timeout need not declare its unit, and options such as a batch size affect timing too.
 */
export const listTiming = ({
  systemOptions,
  attemptTimeout,
  operationTimeout,
}: Timing): NonNullable<Script['failedWith']> => [
  ...Object.entries(systemOptions).filter((option): option is [string, number] => typeof option[1] === 'number'),
  ['plan.attemptTimeout', attemptTimeout],
  ['plan.operationTimeout', operationTimeout],
];

/** Whether the plan's script comes from a failed run. */
export const hasFailedBefore = ({ pattern }: RunPlan): boolean =>
  pattern.kind === 'script' && pattern.script.failed === true;

/** Returns phrases such as `electionMin is 100 instead of 150`. */
export function findTimingChanges({ failedWith = [] }: Script, plan: Timing): readonly string[] {
  const current = new Map(listTiming(plan));
  return failedWith.flatMap(([name, value]) =>
    (current.get(name) ?? value) === value ? [] : [`${name} is ${current.get(name)} instead of ${value}`],
  );
}

/**
 * Marks a script as failed, and records the conditions of the failure. A role change counts as a needed failover only
 * if a fault disabled an earlier holder of that role. Otherwise the bug itself may have caused the change, and it would
 * not recur after a fix.
 */
export function markFailed(script: Script, plan: Timing, roles: readonly RoleChange[]): Script {
  const outages = faultsIn(script).filter(({ fault }) => ['partition', 'kill', 'pause'].includes(fault.kind));
  const replaced = new Set(nodesInRole('leader', roles).slice(0, -1));
  const takenOver = new Set(outages.flatMap((outage) => findTakeovers(outage, roles)));
  return {
    ...script,
    failed: true,
    needsFailover: outages.some(({ nodes }) => nodes.some((node) => replaced.has(node))) || undefined,
    needsTakeover: takenOver.size === 0 ? undefined : [...takenOver],
    failedWith: listTiming(plan),
    firstTarget: nameTarget(faultsIn(script)[0], roles),
    elections: listElections(script, roles),
  };
}

/** Returns the elections of the script's main phase. */
export const listElections = ({ end }: Script, roles: readonly RoleChange[]): readonly Election[] =>
  roles.flatMap(({ role, node, at }) => (role === 'leader' && at <= end.at ? { node, at } : []));

/**
 * Says whether a fault hit the latest leader. Returns undefined if no leader had been elected. A replay compares only its
 * first fault, because a fix may rightly change the later elections.
 */
export function nameTarget(
  fault: { readonly at: number; readonly nodes: readonly string[] } | undefined,
  roles: readonly RoleChange[],
): Script['firstTarget'] {
  const leader = roles.findLast(({ role, at }) => role === 'leader' && at <= (fault?.at ?? -1));
  return leader && (fault?.nodes.includes(leader.node) === true ? 'leader' : 'follower');
}

/**
 * Returns the roles that failed over because of this fault, except `leader`. A role qualifies if a node that the fault
 * disabled had been its only holder, and another node took it afterward.
 */
function findTakeovers({ at, nodes }: InjectAction, roles: readonly RoleChange[]): readonly string[] {
  const earlier = roles.filter((change) => change.at <= at);
  return nodes
    .flatMap((node) => earlier.findLast((change) => change.node === node)?.role ?? [])
    .filter((role) => role !== 'leader' && nodesInRole(role, earlier).length === 1 && hasMoved(role, roles));
}

/** Lists the roles that must fail over in a replay. */
export const neededFailovers = ({ needsFailover, needsTakeover = [] }: Script): readonly string[] => [
  ...(needsFailover === true ? ['leader'] : []),
  ...needsTakeover,
];

/** Returns the field of the end mark that says whether a run had the failovers that its script needs. */
export function checkFailovers(
  script: Script | undefined,
  roles: readonly RoleChange[],
): { readonly hadFailover?: boolean } {
  const needed = script === undefined ? [] : neededFailovers(script);
  return needed.length === 0 ? {} : { hadFailover: needed.every((role) => hasMoved(role, roles)) };
}

const hasMoved = (role: string, roles: readonly RoleChange[]): boolean => nodesInRole(role, roles).length > 1;

/** Returns the nodes that have had the role, in the order in which they first took it. */
const nodesInRole = (role: string, roles: readonly RoleChange[]): readonly string[] => [
  ...new Set(roles.filter((change) => change.role === role).map(({ node }) => node)),
];
