/** Runs the programs of fixtures/asserting, which report assertions as Antithesis's SDKs do. */
import { chmodSync, cpSync, readdirSync, renameSync } from 'node:fs';
import { expect } from 'vitest';
import type { RunReport } from '../../src/report/run-report.ts';
import { TempProject } from './temp-project.ts';

/** The id of the store's `always`, after its escape character has been removed. */
export const sortedId = 'the <b>log</b> is sorted [31m';

export function assertingProject(variables: { readonly [name: string]: string } = {}): TempProject {
  const project = new TempProject(variables);
  cpSync(new URL('../fixtures/asserting', import.meta.url), project.folder, { recursive: true });
  for (const name of readdirSync(project.folder))
    renameSync(project.path(name), project.path(name.replace('.txt', '')));
  chmodSync(project.folder, 0o755);
  return project;
}

export async function testJson(project: TempProject, flags: string): Promise<RunReport> {
  return JSON.parse((await project.harness('test', '--seed', '1', '--json', ...flags.split(' '))).out) as RunReport;
}

/** Checks that an assertion of the first incarnation fails the run, although the restart has truncated the file. */
export async function expectSurvivingFailure(project: TempProject, flags: string): Promise<RunReport> {
  const faults = '--system ./store.mjs --set mode=first-life --time-limit 6 --nemesis-interval 2 --rate 20';
  const report = await testJson(project, `${faults} ${flags}`);
  expect(report.findings).toMatchObject([{ kind: 'assertion', node: 'n1', assertion: { id: sortedId } }]);
  expect(report.findings[0]?.at).toBeLessThan(report.faults[0]?.begunAt ?? 0);
  expect(report.properties?.map(({ id, seeds }) => [id, seeds])).toEqual([
    [sortedId, 1],
    ['a log is recovered', 1],
    ['the disk fails', 0],
  ]);
  expect(report.excuses).toBeUndefined();
  return report;
}
