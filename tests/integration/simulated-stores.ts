/**
 * Runs stores in simulation. To test determinism, the runs use projects that differ in everything that should not
 * matter, such as their path and environment variables.
 */
import { copyFileSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Diagnosis } from '../../src/cli/commands/doctor-system.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { TempProject } from './temp-project.ts';

/**
 * The name of a built-in store, or a language. A language stands for the store that `harness init` creates, with its
 * server written in that language.
 */
export type StoreName = 'etcd' | 'redis' | 'nats' | 'zookeeper' | 'Node' | 'Python';

/** Replaces text in a file of the project. Fails if the text is missing. */
export function replaceText(project: TempProject, file: string, from: string, to: string): void {
  const text = readFileSync(project.path(file), 'utf8');
  expect(text).toContain(from);
  writeFileSync(project.path(file), text.replaceAll(from, to));
}

/** Creates a project in which the store is the default system. */
export async function projectWith(store: StoreName, project = new TempProject()): Promise<TempProject> {
  if (store !== 'Node' && store !== 'Python') {
    writeFileSync(project.path('harness.config.mjs'), `export default { defaults: { system: '${store}' } };`);
    return project;
  }
  await project.inProcess('init');
  if (store === 'Node') return project;
  copyFileSync(join(import.meta.dirname, '../fixtures/store.py'), project.path('store.py'));
  replaceText(project, 'harness.config.mjs', 'store.mjs', 'store.py');
  replaceText(project, 'harness.config.mjs', "['node',", "['python3',");
  return project;
}

/** Returns a project with a longer path and with environment variables like those of another user's shell. */
export const otherProject = (): TempProject =>
  new TempProject(
    {
      TZ: 'Asia/Tokyo',
      LANG: 'C',
      HOME: '/nonexistent/home-of-another-user',
      XDG_CACHE_HOME: process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'),
      UNRELATED: 'x'.repeat(3000),
      GEM_HOME: '/opt/gems',
      PATH: `/opt/unrelated/bin:${process.env['PATH']}`,
    },
    'harness-cli-in-a-folder-with-a-longer-name-',
  );

export interface StoreRun {
  readonly report: RunReport;
  /**
   * The outputs that must be identical in a repeated run: the trace hash, and the contents of the history and log files
   * by path.
   */
  readonly repeatable: { readonly [name: string]: string | undefined };
}

/**
 * Runs `harness test --env sim` with these flags. The project's environment variables apply only if the CLI runs in a
 * child process (`harness`).
 */
export async function simulate(
  project: TempProject,
  flags: string,
  how: 'inProcess' | 'harness' = 'inProcess',
): Promise<StoreRun> {
  const { code, out, err } = await project[how]('test', '--env', 'sim', '--json', ...flags.split(' '));
  if (code > 2 || code < 0) throw new Error(err);
  const report = JSON.parse(out) as RunReport;
  const folder = project.path('store', report.name);
  const logs = readdirSync(join(folder, 'nodes'), { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.log'))
    .map((path) => `nodes/${path}`);
  expect(logs).not.toEqual([]);
  const files = ['history.jsonl', ...logs].map((path) => [path, readFileSync(join(folder, path), 'latin1')] as const);
  return { report, repeatable: { hash: report.trace?.hash, ...Object.fromEntries(files) } };
}

/** Runs `harness doctor` on one node of the project's own store. */
export async function doctor(project: TempProject): Promise<Diagnosis> {
  const { code, out } = await project.inProcess('doctor', '--system', 'mystore', '--node-count', '1', '--json');
  const diagnosis = JSON.parse(out) as Diagnosis;
  expect(code).toBe(diagnosis.exitCode);
  return diagnosis;
}

/**
 * Runs a store in two different projects, and checks that it is linearizable and that both runs have identical results.
 * `edit` is applied to both projects.
 */
export async function expectRepeats(
  store: StoreName,
  more: string,
  edit?: (project: TempProject) => void,
): Promise<StoreRun> {
  using one = await projectWith(store);
  using other = await projectWith(store, otherProject());
  for (const project of [one, other]) edit?.(project);
  const flags = `${more} --nemesis-interval 0.5 --concurrency 3 --rate 25 --seed 1`;
  const { report, repeatable } = await simulate(one, flags);
  expect(report.models.filter(({ judged }) => judged)).toMatchObject([{ model: 'linearizable', valid: true }]);
  expect(report.findings).toEqual([]);
  // The supervisor must not refuse any system call, because a refusal would turn the store's real failures into
  // inconclusive runs.
  expect(repeatable['history.jsonl']).not.toContain('"refusal"');
  expect(report.counts.ok).toBeGreaterThan(10);
  expect((await simulate(other, flags, 'harness')).repeatable).toEqual(repeatable);
  return { report, repeatable };
}

export const confirmedFaults = ({ report }: StoreRun): ReadonlySet<string> =>
  new Set(report.faults.filter(({ proof }) => proof.held).map(({ nemesis }) => nemesis));
