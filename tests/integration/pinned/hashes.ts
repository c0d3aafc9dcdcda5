/**
 * Hashes the plans and traces of `explore --nemesis all`, for comparison with released.json. Users repeat a search by its
 * seeds, so the plans of reference systems must never change. Update the traces' hashes only with a deliberate change of
 * a protocol or of the simulation.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { Search } from '../../../src/campaigns/searches.ts';
import { catalogue } from '../../../src/catalogue/built-in.ts';
import { createSwarm } from '../../../src/campaigns/explore/seed-draws.ts';
import { simulation } from '../../../src/environments/simulation/simulation.ts';
import { defaultCheckLimits } from '../../../src/run/judge/models/model-reports.ts';
import type { Catalogue } from '../../../src/run/plan/catalogue.ts';
import { type PlanRequest, expand } from '../../../src/run/plan/expand.ts';
import type { Test } from '../../../src/run/plan/plan.ts';
import { formatStoredPlan } from '../../../src/run/results/stored-plan.ts';
import { run } from '../../../src/run/run.ts';

/** The hashes by subject: a system, optionally followed by a workload. */
export const released: { readonly [Kind in 'plans' | 'traces']: { readonly [subject: string]: string } } = JSON.parse(
  readFileSync(new URL('./released.json', import.meta.url), 'utf8'),
);

const searches: readonly Search[] = ['classic', 'bursts', 'mixed', 'focused', 'deep'];

/** Hashes 200 plans of each search. `workloads` replaces the built-in workloads. */
export function hashPlans(subject: string, workloads: Catalogue['workloads'] = catalogue.workloads): string {
  const [system = '', workload] = subject.split(' ');
  const parts = { ...catalogue, workloads };
  const hashes = searches.map((search) => {
    const draw = drawTests({ system, workload }, search, parts);
    return `${search} ${digest(Array.from({ length: 200 }, (_, seed) => toStored(draw(seed))))}`;
  });
  return hashes.join(', ');
}

/** Hashes the traces and outcomes of five seeds of each search. */
export async function hashTraces(system: string): Promise<string> {
  const limits = { ...defaultCheckLimits, workers: 0, onlyClaims: true } as const;
  const hashes = [];
  for (const [index, search] of searches.entries()) {
    // Runs with long faults are shortened, because they would take most of the time.
    const draw = drawTests(search === 'classic' ? { system, timeLimit: 3, rate: 30 } : { system }, search, catalogue);
    const runs = [];
    for (let seed = 5 * index; seed < 5 * index + 5; seed++) {
      const settings = { environment: simulation(), resultsFolder: null, version: '', program: '', limits };
      const { report } = await run({ ...settings, test: draw(seed), signal: new AbortController().signal });
      runs.push([report.trace, report.counts.ok, report.outcome.kind]);
    }
    hashes.push(`${search} ${digest(runs)}`);
  }
  return hashes.join(', ');
}

function drawTests(given: Omit<PlanRequest, 'seed'>, search: Search, parts: Catalogue) {
  const environment = simulation();
  const request = { nemesis: ['all'], liveness: true, seed: 0, ...given };
  const draw = createSwarm(request, { environment, reason: '' }, parts, search);
  return (seed: number): Test => expand(draw(seed), { ...environment, reason: '' }, parts);
}

/** Hashes JSON data, ignoring the order of fields. */
const digest = (data: unknown): string =>
  createHash('sha256').update(JSON.stringify(data, sortFields)).digest('hex').slice(0, 10);

const sortFields = (_name: string, value: unknown): unknown =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
    ? Object.fromEntries(Object.entries(value).toSorted(([one], [other]) => (one < other ? -1 : 1)))
    : value;

/** Returns the plan as stored in test.json. Options with default values are omitted, so that new ones may be added. */
function toStored({ plan, system, workload }: Test): unknown {
  const changed = (values: Test['plan']['systemOptions'], options: Test['workload']['options']) =>
    Object.fromEntries(
      Object.entries(values).filter(([name, value]) => options.find((one) => one.name === name)?.fallback !== value),
    );
  const systemOptions = changed(plan.systemOptions, system.options);
  const workloadOptions = changed(plan.workloadOptions, workload.options);
  const stored = { schema: 1, startedAt: '', versions: { harness: '', node: '' }, command: '' } as const;
  // `derived` only names the times that the seed has not drawn.
  const drawn = { ...plan, systemOptions, workloadOptions, derived: undefined };
  return JSON.parse(formatStoredPlan({ ...stored, plan: drawn }, '.'));
}
