/** Picks random option values for `explore` and `sweep`, so that a short run reaches more of a system's code. */
import type { Settings } from '../core/options/settings.ts';
import type { Random } from '../core/random.ts';
import { type Test, claimsOf } from '../run/plan/plan.ts';

/** Whether a system option must keep its value, because the user set it or a planted bug needs it. */
export const isPinned = (set: Test['plan']['systemOptions'], { bug }: Pick<Test, 'bug'>, name: string): boolean =>
  Object.hasOwn(set, name) || Object.hasOwn(bug?.options ?? {}, name);

/**
 * Picks random values for a system's options. Each option keeps its default with the probability `keepsDefault`.
 * Otherwise it gets one of the values that the system declares safe to try (`explored`). Other values could change the
 * system's guarantees. Options that the user has set, or that a planted bug needs, never change.
 */
export const drawSystem = (
  set: Test['plan']['systemOptions'],
  test: Pick<Test, 'system' | 'bug'>,
  random: Random,
  keepsDefault = 0.5,
): Settings =>
  Object.fromEntries(
    test.system.options.flatMap(({ name, explored }) => {
      const own = random.fork(name);
      if (explored === undefined || isPinned(set, test, name) || own.chance(keepsDefault)) return [];
      return [[`system.${name}`, own.pick(explored)]];
    }),
  );

/**
 * Returns the workload option that mixes some deletes into the operations. Returns no option if the user has set
 * `delete` or turned writes off, if the workload or the client has no deletes, or if deletes would change which claims
 * are checked.
 */
export function addDeletes(set: Test['plan']['workloadOptions'], test: Test): { readonly delete?: number } {
  const { system, workload, plan } = test;
  const isOpen = workload.options.some(({ shareOf }) => shareOf === 'delete') && !Object.hasOwn(set, 'delete');
  if (!isOpen || set['write'] === 0 || !system.operations.includes('delete')) return {};
  const deletes = { delete: 10 };
  const withDeletes = { ...test, plan: { ...plan, workloadOptions: { ...plan.workloadOptions, ...deletes } } };
  return claimsOf(withDeletes).length === claimsOf(test).length ? deletes : {};
}
