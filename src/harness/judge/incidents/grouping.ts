/**
 * Finds the fewest moments that explain all failures. Each failure has a window in which its cause lies. Windows that
 * overlap can have the same cause, so those that contain the end of the earliest one are a single incident (the greedy
 * algorithm for stabbing intervals).
 */
import type { Sighting } from './sighting.ts';

/** Its first sighting is the one that came to light first. */
export type Group = readonly [Sighting, ...Sighting[]];

export function groupByMoment(sightings: readonly Sighting[]): readonly Group[] {
  const groups: [Sighting, ...Sighting[]][] = [];
  for (const sighting of sightings.toSorted((one, other) => one.window.to - other.window.to)) {
    const group = groups.find(([first]) => sighting.window.from <= first.window.to);
    if (group === undefined) groups.push([sighting]);
    else group.push(sighting);
  }
  return groups;
}

/** The time that all of them have in common: from the last correct state to the first wrong one. */
export function commonWindow([first, ...others]: Group): Sighting['window'] {
  return { from: Math.max(first.window.from, ...others.map(({ window }) => window.from)), to: first.window.to };
}
