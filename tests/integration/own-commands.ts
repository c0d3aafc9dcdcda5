/** Runs the workload `commands` on the example store. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { RunReport } from '../../src/report/run-report.ts';
import type { TempProject } from './temp-project.ts';

export const lists = fileURLToPath(new URL('../../examples/commands/lists.mjs', import.meta.url));

export async function testCommands(project: TempProject, system: string, flags: string) {
  const result = await project.harness('test', '--system', system, '--workload', 'commands', ...flags.split(' '));
  const report = JSON.parse(readFileSync(project.path('store/latest/results.json'), 'utf8')) as RunReport;
  return { ...result, report, anomaly: report.incidents[0]?.anomaly };
}
