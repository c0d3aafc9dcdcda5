import type { Test } from './plan.ts';

/**
 * The names of the faults that the user aimed at the primary, such as `kill:primary`. Empty if the run follows a
 * schedule.
 */
export const primaryTargets = ({ plan, selections }: Test): readonly string[] =>
  plan.schedule !== undefined
    ? []
    : selections
        .flatMap(({ nemesis, variants }) =>
          variants.flatMap(({ name, targetsPrimary }) => (targetsPrimary === true ? `${nemesis.name}:${name}` : [])),
        )
        .filter((name) => plan.nemeses.includes(name));

/**
 * Returns a remark that these faults hit a random node because the system is leaderless. Empty if there are no such
 * faults.
 */
export const randomPrimaryRemarks = (system: string, targets: readonly string[]): readonly string[] =>
  targets.length === 0
    ? []
    : [`The system ${system} has no leader, so a random node is chosen for ${targets.join(' and ')}.`];
