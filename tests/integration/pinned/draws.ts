/** Draws the tests of a search as `explore --nemesis all` does, and hashes results for comparison with a release. */
import { createHash } from 'node:crypto';
import { catalogue } from '../../../src/cli/catalogue.ts';
import { createSwarm } from '../../../src/cli/execution/seed-draws.ts';
import { simulation } from '../../../src/environments/simulation/simulation.ts';
import type { Search } from '../../../src/campaigns/explore/searches.ts';
import type { Catalogue } from '../../../src/run/plan/catalogue.ts';
import { type PlanRequest, expand } from '../../../src/run/plan/expand.ts';
import type { Test } from '../../../src/run/plan/plan.ts';

export const releasedSearches: readonly Search[] = ['classic', 'bursts', 'mixed', 'focused'];

export function drawTests(given: Omit<PlanRequest, 'seed'>, search: Search, parts: Catalogue = catalogue) {
  const environment = simulation();
  const request = { nemesis: 'all', liveness: true, seed: 0, ...given };
  const draw = createSwarm(request, { environment, reason: '' }, parts, search);
  return (seed: number): Test => expand(draw(seed), { ...environment, reason: '' }, parts);
}

/** Hashes JSON data, ignoring the order of fields. */
export const digest = (data: unknown): string =>
  createHash('sha256').update(JSON.stringify(data, sortFields)).digest('hex').slice(0, 10);

const sortFields = (_name: string, value: unknown): unknown =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
    ? Object.fromEntries(Object.entries(value).toSorted(([one], [other]) => (one < other ? -1 : 1)))
    : value;
