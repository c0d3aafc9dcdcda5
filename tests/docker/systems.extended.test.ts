/** Runs the four main systems in containers, and checks each run and its bare history against the three main models. */
import { expect, it } from 'vitest';
import { needs } from '../../src/environments/testing/needs.ts';
import { TempProject } from '../integration/temp-project.ts';
import { whyNoEngine } from './engine.ts';

async function expectExit(project: TempProject, command: string, expected: number): Promise<void> {
  const { code, out, err } = await project.harness(...command.split(' '));
  expect(code, `${command}\n${out}\n${err}`).toBe(expected);
}

const test = 'test --env docker --node-count 3 --rate 60 --time-limit 20 --nemesis-interval 3 --seed 1';

it.each(['quorum', 'two-phase-commit', 'raft', 'craq'])(
  '%s satisfies all three models',
  needs(whyNoEngine),
  async (system) => {
    using project = new TempProject();
    // Only this claim makes the run wait for the replicas. The other two can be checked afterward.
    await expectExit(project, `${test} --system ${system} --nemesis partition,kill,clock --claim eventual`, 0);
    await expectExit(project, 'check store/latest/history.jsonl --models linearizable,sequential,eventual', 0);
  },
);

it.each([
  ['raft --bug stale-read --nemesis partition:primary', 'linearizable'],
  ['raft --bug drop-session-token --nemesis partition', 'sequential'],
  ['quorum --bug lost-hint --nemesis partition:one --set keys=100 --recovery-time 5', 'eventual'],
])('%s violates %s', needs(whyNoEngine), async (flags, claim) => {
  using project = new TempProject();
  await expectExit(project, `${test} --system ${flags} --claim ${claim}`, 1);
  await expectExit(project, `check store/latest/history.jsonl --claim ${claim}`, 1);
});
