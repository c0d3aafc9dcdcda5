/** Checks which commands the templates in examples/ci run. Shell functions replace the programs, so no machine is needed. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { readGitlabTemplate } from './gitlab.ts';
import { isEnabled, readWorkflow } from './workflow.ts';

type Trigger = 'pull_request' | 'schedule';
/** Runs a script, and returns whether it passed. */
type Shell = (script: string) => boolean;

function runGithub(trigger: Trigger, shell: Shell): boolean {
  const steps: { [id: string]: { outcome: string } } = {};
  const contexts = { github: { event_name: trigger }, steps };
  const jobs = Object.values(readWorkflow('examples/ci/github.yml').jobs).filter((job) => isEnabled(job, contexts));
  let hasFailed = false;
  for (const step of jobs.flatMap((job) => job.steps)) {
    if (!('run' in step) || !isEnabled(step, contexts, hasFailed)) continue;
    const passed = shell(step.run);
    if (step.id !== undefined) steps[step.id] = { outcome: passed ? 'success' : 'failure' };
    hasFailed ||= !passed;
  }
  return !hasFailed;
}

function runGitlab(trigger: Trigger, shell: Shell): boolean {
  const template = readGitlabTemplate();
  const { script } = template[trigger === 'schedule' ? 'harness-nightly' : 'harness-replay'];
  return shell(['set -o pipefail', 'CI_BUILDS_DIR=.', ...template['.harness'].before_script, ...script].join('\n'));
}

describe.for([
  ['GitHub', runGithub],
  ['GitLab', runGitlab],
] as const)('the template for %s', ([, runJobs]) => {
  /** Runs the template in a repository that has only `file`. The command `failing` exits with 1. */
  function run(trigger: Trigger, file: string, failing = ''): { passed: boolean; commands: string[] } {
    const cwd = mkdtempSync(join(tmpdir(), 'template-'));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    mkdirSync(dirname(join(cwd, file)), { recursive: true });
    writeFileSync(join(cwd, file), '');
    const stubs = `sudo() { :; }; apt-get() { :; }
      npm() { [ "$1" != '${failing}' ]; }
      npx() { [ "$1" = --no ] && echo "$4" && [ "$4" != '${failing}' ]; }`;
    const commands: string[] = [];
    const passed = runJobs(trigger, (script) => {
      const { status, stdout } = spawnSync('bash', ['-ec', `${stubs}\n${script}`], { cwd, encoding: 'utf8' });
      commands.push(...stdout.split('\n').filter(Boolean));
      return status === 0;
    });
    return { passed, commands };
  }

  const all = ['explore', 'matrix', 'replay'];

  test.for(['failures/bug.json', 'failures/bug/script.json'])('replays %s for a pull request and at night', (file) => {
    expect(run('pull_request', file)).toEqual({ passed: true, commands: ['replay'] });
    expect(run('pull_request', file, 'replay')).toEqual({ passed: false, commands: ['replay'] });
    expect(run('schedule', file)).toEqual({ passed: true, commands: all });
  });

  test.for(['package.json', 'failures/.gitkeep'])('replays nothing if there is only %s', (file) => {
    expect(run('pull_request', file)).toEqual({ passed: true, commands: [] });
    expect(run('schedule', file)).toEqual({ passed: true, commands: ['explore', 'matrix'] });
  });

  test.for(all)('fails the night if %s fails, and still runs the other commands', (failing) => {
    expect(run('schedule', 'failures/bug.json', failing)).toEqual({ passed: false, commands: all });
  });

  test('stops if the installation fails', () => {
    expect(run('schedule', 'failures/bug.json', 'ci')).toEqual({ passed: false, commands: [] });
  });
});
