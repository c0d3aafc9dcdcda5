/**
 * Runs seeds of one system until a seed fails or the CPU budget is spent, and prints the result as JSON. The benchmark
 * applies a mutation while bundling this program, so the sources stay unchanged.
 */
import { simulation } from '../../src/environments/simulation/simulation.ts';
import { type Search, drawSwarm, maxNodes } from '../../src/explore/swarm.ts';
import { defaultCheckLimits } from '../../src/harness/judge/model-reports.ts';
import { expand } from '../../src/harness/plan/expand.ts';
import { faultNemesisNames } from '../../src/harness/plan/plan.ts';
import { run } from '../../src/harness/run.ts';
import { isFailing, seedResult } from '../../src/harness/seed-result.ts';
import { setAssertionsEnabled } from '../../src/protocol/assertion.ts';
import { catalogue } from '../../src/cli/catalogue.ts';

export interface CampaignPlan {
  readonly system: string;
  /** Options of the system. */
  readonly set: readonly string[];
  readonly search: Search;
  /** Whether the systems check their assertions. */
  readonly assertions: boolean;
  readonly first: number;
  /** The CPU budget in seconds. */
  readonly cpuSeconds: number;
}

export interface CampaignResult {
  readonly seeds: number;
  readonly inconclusive: number;
  readonly cpuSeconds: number;
  /** Null if no seed failed. */
  readonly found: { readonly seed: number; readonly kind: string; readonly headline: string } | null;
}

async function campaign({ system, set, search, assertions, first, cpuSeconds }: CampaignPlan): Promise<CampaignResult> {
  setAssertionsEnabled(assertions);
  const environment = simulation();
  const choice = { ...environment, reason: '' };
  const base = { system, set, nemesis: 'all', liveness: true, seed: first };
  const widest = expand({ ...base, nodeCount: maxNodes }, choice, catalogue);
  const limits = { ...defaultCheckLimits, workers: 0, onlyClaims: true } as const;
  const { signal } = new AbortController();
  const start = process.cpuUsage();
  const spent = (): number => {
    const { user, system: kernel } = process.cpuUsage(start);
    return (user + kernel) / 1e6;
  };
  let inconclusive = 0;
  for (let seed = first; ; seed++) {
    const test = expand(drawSwarm(base, widest, seed, search), choice, catalogue);
    const finished = await run({ test, environment, resultsFolder: null, version: '', program: '', limits, signal });
    const result = seedResult(finished, faultNemesisNames(test));
    const seeds = seed - first + 1;
    if (result.kind === 'inconclusive' || result.kind === 'unknown') inconclusive++;
    if (isFailing(result)) {
      const { kind, findings } = result;
      const headline = findings.length > 0 ? `${result.headline} ${findings.join(' ')}` : result.headline;
      return { seeds, inconclusive, cpuSeconds: spent(), found: { seed, kind, headline } };
    }
    if (spent() >= cpuSeconds) return { seeds, inconclusive, cpuSeconds: spent(), found: null };
  }
}

const plan = JSON.parse(process.argv[2] ?? '') as CampaignPlan;
process.stdout.write(`${JSON.stringify(await campaign(plan))}\n`);
