/**
 * Runs the jobs of the workflows, and the examples for users, on machines that resemble GitHub's hosted runner. The
 * steps come from the YAML files in the working tree, and run on the last commit.
 */
import { cpSync, existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { needs } from '../../../src/environments/testing/needs.ts';
import { readGitlabTemplate } from './gitlab.ts';
import { type JobCase, jobCases, templateBudgets } from './jobs.ts';
import { runJob } from './run-job.ts';
import { Runner, formatExports, maxStepMs, runnerFolder, whyNoRunner } from './runner.ts';
import { type Strings, checkout, readWorkflow } from './workflow.ts';

const config = `import { defineConfig, defineStore } from 'harness-ts';
import client from './client.mjs';

const store = defineStore({ name: 'kv', compose: 'compose.yaml', ...client });
export default defineConfig({ systems: [store], defaults: { system: store.name } });
`;

/** Creates a user's repository, as docs/guides/your-own-store.md describes it, and returns its folder. */
async function createProject(): Promise<string> {
  const folder = join(runnerFolder, 'project');
  rmSync(folder, { recursive: true, force: true });
  cpSync(join(checkout, 'examples/compose/kv'), folder, { recursive: true });
  mkdirSync(join(folder, 'vendor'));
  writeFileSync(join(folder, 'harness.config.mjs'), config);
  writeFileSync(join(folder, '.gitignore'), 'node_modules\n');
  writeFileSync(join(folder, '.dockerignore'), 'store\nharness-history\nnode_modules\n');
  await execa('npm', ['pack', '--silent', '--pack-destination', join(folder, 'vendor')], { cwd: checkout });
  const commands = `npm init -y && npm install ./vendor/*.tgz
    git init && git add . && git -c user.name=user -c user.email=user@localhost commit --message 'Add harness'`;
  await execa('bash', ['-ec', commands], { cwd: folder });
  return folder;
}

let project: Promise<string> | undefined;
const getProject = (): Promise<string> => (project ??= createProject());

/** The outputs of the jobs that have started, so that a job runs once however many others need it. */
const started = new Map<JobCase, Promise<Strings>>();

/** Runs a job on a new machine, after the job that it needs. */
async function start(jobCase: JobCase): Promise<Strings> {
  const { file, job } = jobCase;
  const needed = jobCases.find((other) => other.file === file && other.job === readWorkflow(file).jobs[job]?.needs);
  const results = needed === undefined ? {} : { [needed.job]: { outputs: await runOnce(needed) } };
  const repository = file.startsWith('examples/') ? await getProject() : checkout;
  return await Runner.use(job, (runner) => runJob(runner, jobCase, repository, results));
}

function runOnce(jobCase: JobCase): Promise<Strings> {
  const outputs = started.get(jobCase) ?? start(jobCase);
  started.set(jobCase, outputs);
  return outputs;
}

describe('on a stand-in for a runner', { ...needs(whyNoRunner), timeout: 2 * maxStepMs }, () => {
  test('actionlint and ShellCheck accept every workflow', async () => {
    const own = readdirSync(join(checkout, '.github/workflows')).map((name) => `.github/workflows/${name}`);
    const examples = readdirSync(join(checkout, 'examples'))
      .map((name) => `examples/${name}/github.yml`)
      .filter((file) => existsSync(join(checkout, file)));
    const tools = join(runnerFolder, 'lint/bin');
    const args = ['-shellcheck', join(tools, 'shellcheck'), ...own, ...examples];
    const { exitCode, all } = await execa(join(tools, 'actionlint'), args, { cwd: checkout, all: true, reject: false });
    expect({ exitCode, all }).toEqual({ exitCode: 0, all: '' });
  });

  test("the scripts of examples/ci/gitlab.yml pass in a user's project", async () => {
    const { '.harness': shared, 'harness-replay': replay, 'harness-nightly': nightly } = readGitlabTemplate();
    const repository = await getProject();
    const folder = '/builds/owner/repository';
    await Runner.use('gitlab', async (runner) => {
      await execa('git', ['clone', '--quiet', '--no-local', repository, runner.path(folder)]);
      await runner.run('dind');
      runner.note('The script');
      const predefined = { CI: 'true', GITLAB_CI: 'true', CI_BUILDS_DIR: '/builds', CI_PROJECT_DIR: folder };
      const exports = formatExports({ ...predefined, ...shared.variables, ...templateBudgets });
      const setup = ['set -o pipefail', exports, 'PATH=/opt/hostedtoolcache/node/24/bin:$PATH', `cd ${folder}`];
      await runner.run('gitlab', [...setup, ...shared.before_script, ...replay.script, ...nightly.script].join('\n'));
      const reports = ['explore', 'matrix'].map((command) => shared.artifacts.reports.junit.replace('*', command));
      const kept = [...nightly.cache.paths, ...shared.artifacts.paths, ...reports];
      expect(kept.filter((path) => !existsSync(runner.path(join(folder, path))))).toEqual([]);
    });
  });

  test.for(jobCases)('the job $job of $file passes', async (jobCase) => {
    await expect(runOnce(jobCase)).resolves.toBeDefined();
  });
});
