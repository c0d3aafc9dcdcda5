/** The runs that earlier releases stored, rechecked by this version, have reports that agree with their histories. */
import { cpSync, mkdirSync, readFileSync, readdirSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import type { RunReport } from '../../src/report/run-report.ts';
import { TempProject } from '../integration/temp-project.ts';
import { findContradictions } from './contradictions.ts';
import { readRun } from './recorded-facts.ts';

const root = join(import.meta.dirname, '../..');
const releases = join(root, 'compat/releases');

/** Copies a release's stored runs and the project that defines their systems, and installs harness there. */
function copyRelease(release: string, project: TempProject): void {
  for (const part of readdirSync(join(releases, release)).filter((name) => name === 'project' || name === 'stored'))
    cpSync(join(releases, release, part), project.folder, { recursive: true });
  for (const file of readdirSync(project.folder).filter((name) => name.endsWith('.ts.txt')))
    renameSync(project.path(file), project.path(basename(file, '.txt')));
  mkdirSync(project.path('node_modules'));
  symlinkSync(root, project.path('node_modules/harness-ts'));
  symlinkSync(join(root, 'knossos-ts'), project.path('node_modules/knossos-ts'));
  writeFileSync(project.path('package.json'), '{"type":"module"}');
}

/**
 * The client of the store `copies` sends every call to the first node, and has no `answeredBy`. Its histories therefore
 * name another node as the one that answered, even while that node is down.
 */
const isExpected = (problem: string): boolean =>
  /^runs\/copies-\S+ silence: n[23] is down .* but answered /.test(problem);

it.each(readdirSync(releases))('the reports of the runs of release %s agree with their histories', async (release) => {
  using project = new TempProject();
  copyRelease(release, project);
  const files = readdirSync(join(releases, release, 'stored'), { recursive: true, encoding: 'utf8' });
  const runs = files.filter((file) => basename(file) === 'history.jsonl').map(dirname);
  const found: string[] = [];
  for (const run of runs) {
    const plan = project.path(run, 'test.json');
    writeFileSync(plan, readFileSync(plan, 'utf8').replace('@PROJECT@', project.folder));
    const { out, err } = await project.inProcess('check', run, '--json');
    const problems =
      out === '' ? [err] : findContradictions(await readRun(JSON.parse(out) as RunReport, project.path(run)));
    found.push(...problems.map((problem) => `${run}: ${problem}`));
  }
  expect(runs).not.toEqual([]);
  expect(found.filter((problem) => !isExpected(problem))).toEqual([]);
});
