/**
 * The conditions under which a script failed. A replay that passes shows a fix only if they hold again, because other
 * timeouts can hide a bug.
 */
import type { RoleChange } from '../../core/inspection.ts';
import type { RunPlan } from '../plan/plan.ts';
import { type InjectAction, type Script, faultsIn } from './script.ts';

type Timing = Pick<RunPlan, 'systemOptions' | 'attemptTimeout' | 'operationTimeout'>;

/** Includes every numeric option, because a user's timeout need not declare its unit, and a batch size affects timing too. */
export const listTiming = ({
  systemOptions,
  attemptTimeout,
  operationTimeout,
}: Timing): NonNullable<Script['failedWith']> => [
  ...Object.entries(systemOptions).filter((option): option is [string, number] => typeof option[1] === 'number'),
  ['plan.attemptTimeout', attemptTimeout],
  ['plan.operationTimeout', operationTimeout],
];

/** The shrunk scripts of older versions lack `failed`. */
export const hasFailedBefore = ({ script, shrunk }: RunPlan): boolean =>
  script !== undefined && (script.failed === true || shrunk !== undefined);

/** Returns phrases such as `electionMin is 100 instead of 150`. */
export function findTimingChanges({ failedWith = [] }: Script, plan: Timing): readonly string[] {
  const current = new Map(listTiming(plan));
  return failedWith.flatMap(([name, value]) =>
    (current.get(name) ?? value) === value ? [] : [`${name} is ${current.get(name)} instead of ${value}`],
  );
}

/**
 * Marks the script of a failed run. A role counts as failed over only if a fault disabled an earlier node in that role.
 * Otherwise the bug may have caused the change, and a fix would remove it.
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
  };
}

/** Returns the roles other than `leader` that only a disabled node had held, and that another node took afterward. */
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

/** In the order in which they first took the role. */
const nodesInRole = (role: string, roles: readonly RoleChange[]): readonly string[] => [
  ...new Set(roles.filter((change) => change.role === role).map(({ node }) => node)),
];
