/** Detects that a search no longer reaches a property of the program, which may mean that some code is no longer tested. */
import { lacksCatalog, mustBeReached } from '../core/observed/assertions.ts';
import type { RunSummary } from './run-summary.ts';

export interface LostReach {
  readonly id: string;
  /** How many seeds of the earlier searches have reached the property, and how many they had in all. */
  readonly before: { readonly count: number; readonly total: number };
}

/** If this many seeds should have reached the property, chance explains its absence in under 1% of the searches. */
const minExpectedSeeds = 5;

/** `earlier` has the earlier rows of the same plan. */
export function findLostReach(
  { properties = [], seeds }: RunSummary,
  earlier: readonly RunSummary[],
): readonly LostReach[] {
  const reach = new Map<string, LostReach['before']>();
  for (const row of earlier)
    for (const { id, seeds: reached } of row.properties?.filter(mustBeReached) ?? []) {
      const { count = 0, total = 0 } = reach.get(id) ?? {};
      reach.set(id, { count: count + reached, total: total + row.seeds.count });
    }
  const now = new Map(properties.map((one) => [one.id, one.seeds]));
  // If a complete catalog lacks a property, it was removed from the program.
  const ifAbsent = properties.length > 0 && !lacksCatalog(properties) ? undefined : 0;
  return [...reach].flatMap(([id, before]) =>
    (now.get(id) ?? ifAbsent) === 0 && (before.count / before.total) * seeds.count >= minExpectedSeeds
      ? { id, before }
      : [],
  );
}
