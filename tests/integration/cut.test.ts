import { expect, test } from 'vitest';
import { simulated } from '../../src/campaigns/environments.ts';
import { planTest } from '../../src/campaigns/run-test.ts';
import { catalogue } from '../../src/catalogue/built-in.ts';
import { Cut } from '../../src/run/drive/cut.ts';
import { runTrial } from '../../src/campaigns/trial.ts';

async function simulate(cutAt?: number, cut?: Cut) {
  const chosen = simulated();
  const request = { system: 'raft', seed: 1, nemesis: ['partition'], timeLimit: 60, cutAt };
  const settings = { test: planTest({ request, chosen, catalogue }, 1), cut };
  return (await runTrial({ ...settings, environment: chosen.environment, signal: new AbortController().signal }))
    .report;
}

test('the command of a run that was cut short repeats it exactly', async () => {
  let polls = 0;
  const first = await simulate(undefined, new Cut(() => ++polls > 70));
  const cutAt = Number(/--cut-at (\S+)/.exec(first.command)?.[1]);
  expect(cutAt).toBeLessThan(10);
  expect(first.durations.run).toBeLessThan(30);
  expect((await simulate(cutAt)).trace).toEqual(first.trace);
});
