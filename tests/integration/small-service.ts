/** Sweeps the network of the service in tests/fixtures/small-service. */
import { copyFileSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { SweepResults } from '../../src/campaigns/sweep/results.ts';
import { TempProject } from './temp-project.ts';

export const smallService = (): TempProject => addSmallService(new TempProject());

export function addSmallService<Project extends TempProject>(project: Project): Project {
  const folder = join(import.meta.dirname, '../fixtures/small-service');
  for (const name of readdirSync(folder)) copyFileSync(join(folder, name), project.path(name.replace(/\.txt$/, '')));
  return project;
}

/** `outcomes` has the outcome of each effect at the site. */
export async function sweepService(project: TempProject, flags: string, site: string) {
  const common = 'sweep network --seed 1 --stages 1 --rare-message-wait 2 --hold 3 --json=all.json';
  const run = await project.harness(...`${common} ${flags}`.split(' '), '--site', site);
  const { sweep } = JSON.parse(readFileSync(project.path('all.json'), 'utf8')) as { sweep: SweepResults };
  const outcomes = Object.fromEntries(sweep.cases.map(({ effect, outcome }) => [effect, outcome]));
  return { ...run, results: sweep, outcomes };
}
