/** Runs the steps of a job on a machine, with the variables and files that GitHub's runner gives them. */
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { execa } from 'execa';
import { expect } from 'vitest';
import { artifacts, origin, resolveStep } from './actions.ts';
import type { JobCase } from './jobs.ts';
import { type Runner, formatExports, quote } from './runner.ts';
import type { Contexts, Strings } from './workflow.ts';
import { expand, expandAll, expandMatrix, formatStep, isEnabled, readWorkflow } from './workflow.ts';

const temp = '/home/runner/work/_temp';

/** The `github` context of a run on the main branch. */
const github = {
  actions: 'true',
  ref: 'refs/heads/main',
  ref_name: 'main',
  repository: 'owner/repository',
  run_attempt: '1',
  run_id: '1000',
  run_number: '1',
  server_url: 'https://github.com',
  workspace: '/home/runner/work/repository/repository',
};
const runnerContext = { arch: 'X64', environment: 'github-hosted', os: 'Linux', temp };

/** The files through which a step passes values on. Each step gets empty ones. */
const files = { env: `${temp}/env`, output: `${temp}/output`, path: `${temp}/path`, step_summary: `${temp}/summary` };

/** The summaries of all steps, joined as on the page of a workflow run. */
const jobSummary = '/home/runner/summary.md';

const toVariables = (prefix: string, values: Strings): Strings =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [`${prefix}_${name.toUpperCase()}`, value]));

const readLines = (path: string): string[] => readFileSync(path, 'utf8').split('\n').filter(Boolean);

function readAssignments(path: string): Strings {
  const assignments = readLines(path).map((line) => {
    const [, name, value] = /^([\w-]+)=(.*)$/.exec(line) ?? [];
    if (name === undefined) throw new Error(`The stand-in reads only lines of the form NAME=VALUE, but got: ${line}`);
    return [name, value];
  });
  return Object.fromEntries(assignments);
}

/** Runs a script with the default shell of a step, which is `bash -e` without pipefail. */
async function runScript(runner: Runner, script: string, variables: Strings, path: readonly string[]): Promise<void> {
  writeFileSync(runner.path(`${temp}/step.sh`), script);
  await runner.run(
    'step',
    `set -e; truncate --size=0 ${Object.values(files).join(' ')}
    ${formatExports(variables)}
    PATH=${[...path.map(quote), '$PATH'].join(':')}
    cd "$GITHUB_WORKSPACE"
    exec bash -e ${temp}/step.sh`,
  );
}

/**
 * Runs the job on the last commit of the repository, and returns the job's outputs. `needs` has the outputs of the job
 * that it needs. If a step fails, the later steps run as their conditions say, and then its error is thrown.
 */
export async function runJob(runner: Runner, jobCase: JobCase, repository: string, needs: Contexts): Promise<Strings> {
  const { file, trigger = 'workflow_dispatch', matrix = {}, budgets = {}, uploads = {} } = jobCase;
  const workflow = readWorkflow(file);
  const job = workflow.jobs[jobCase.job];
  if (job === undefined) throw new Error(`${file} has no job ${jobCase.job}.`);
  await execa('git', ['clone', '--quiet', '--bare', '--no-local', repository, runner.path(origin)]);
  const { stdout: sha } = await execa('git', ['rev-parse', 'HEAD'], { cwd: runner.path(origin) });
  runner.note(`${file} ${jobCase.job} on ${sha}`);
  await runner.run('step', `mkdir -p ${temp} ${github.workspace}`);

  const event = { repository: { visibility: 'private' } };
  const steps: { [id: string]: { outputs: Strings; outcome: string } } = {};
  const fixed = {
    github: { ...github, sha, event, event_name: trigger },
    runner: runnerContext,
    inputs: {},
    needs,
    matrix,
    steps,
  };
  expect(isEnabled(job, fixed), 'the condition of the job').toBe(true);
  expect(expandMatrix(job, fixed), 'the matrix of the job').toEqual(
    Object.fromEntries(Object.entries(matrix).map(([axis, value]) => [axis, expect.arrayContaining([value])])),
  );
  const defaults = {
    CI: 'true',
    ...toVariables('GITHUB', {
      ...github,
      ...files,
      sha,
      event_name: trigger,
      job: jobCase.job,
      workflow: workflow.name,
    }),
    ...toVariables('RUNNER', runnerContext),
  };
  const env = { ...expandAll({ ...workflow.env, ...job.env }, fixed), ...budgets };
  const contexts = { ...fixed, env };
  const path: string[] = [];
  const errors: unknown[] = [];
  for (const step of job.steps) {
    const title = formatStep(step);
    if (!isEnabled(step, contexts, errors.length > 0)) {
      if (errors.length > 0 || step.if === 'failure()') continue;
      throw new Error(`The condition of the step "${title}" is false.`);
    }
    const { script, inputs } = resolveStep(step);
    const variables = { ...env, ...expandAll({ ...step.env, ...inputs }, contexts), ...defaults };
    runner.note(title.replace(/\n.*/s, ''));
    let outcome = 'success';
    try {
      await runScript(runner, expand(script, contexts), variables, path);
    } catch (error) {
      errors.push(error);
      outcome = 'failure';
      runner.note('The step failed.');
    }
    appendFileSync(runner.path(jobSummary), readFileSync(runner.path(files.step_summary)));
    Object.assign(env, readAssignments(runner.path(files.env)));
    path.unshift(...readLines(runner.path(files.path)).toReversed());
    if (step.id !== undefined) steps[step.id] = { outputs: readAssignments(runner.path(files.output)), outcome };
  }
  if (errors.length > 0) throw errors[0];
  for (const [name, uploaded] of Object.entries(uploads))
    expect(readLines(runner.path(`${artifacts}/${name}`))).toContainEqual(expect.stringContaining(uploaded));
  runner.note('The job passed.');
  return expandAll(job.outputs, contexts);
}
