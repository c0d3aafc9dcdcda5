/** Runs the four main systems in containers, and checks each run and its bare history against the three main models. */
import { expect, it } from 'vitest';
import { needs } from '../../src/environments/testing/needs.ts';
import { TempProject } from '../integration/temp-project.ts';
import { whyNoEngine } from './engine.ts';

/** Resolves to the exit code, followed by the command's output so that a failed assertion shows it. */
async function run(project: TempProject, command: string): Promise<string> {
  const { code, out, err } = await project.harness(...command.split(' '));
  return `exit ${code}:\n${out}\n${err}`;
}

const test = 'test --env docker --node-count 3 --rate 60 --time-limit 20 --nemesis-interval 3 --seed 1';

it.each(['quorum', 'two-phase-commit', 'raft', 'craq'])(
  '%s satisfies all three models',
  needs(whyNoEngine),
  async (system) => {
    using project = new TempProject();
    // Only this claim makes the run wait for the replicas. The other two can be checked afterward.
    expect(await run(project, `${test} --system ${system} --nemesis partition,kill,clock --claim eventual`)).toMatch(
      /^exit 0:/,
    );
    expect(await run(project, 'check store/latest/history.jsonl --models linearizable,sequential,eventual')).toMatch(
      /^exit 0:/,
    );
  },
);

it.each([
  ['raft --bug stale-read --nemesis partition:primary', 'linearizable'],
  ['raft --bug drop-session-token --nemesis partition', 'sequential'],
  ['quorum --bug lost-hint --nemesis partition:one --set keys=100 --recovery-time 5', 'eventual'],
])('%s violates %s', needs(whyNoEngine), async (flags, claim) => {
  using project = new TempProject();
  expect(await run(project, `${test} --system ${flags} --claim ${claim}`)).toMatch(/^exit 1:/);
  expect(await run(project, `check store/latest/history.jsonl --claim ${claim}`)).toMatch(/^exit 1:/);
});
