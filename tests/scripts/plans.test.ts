/** Tests that the options and calls of a script file are validated against the system and the workload. */
import { expect, it } from 'vitest';
import { catalogue } from '../../src/catalogue/built-in.ts';
import { instant } from '../../src/core/time.ts';
import { type RunPlan, scriptIn } from '../../src/run/plan/plan.ts';
import { resolveScript } from '../../src/run/plan/script-plan.ts';
import { scriptOf } from '../../src/run/testing/scripts.ts';
import type { Call } from '../../src/protocol/client.ts';
import { observeRun, planTest, withScript } from './runs.ts';

const plan = (workload: string): RunPlan => planTest({ system: 'two-phase-commit', workload, seed: 1 }).plan;
const resolve = (given: RunPlan): RunPlan =>
  resolveScript(given, scriptIn(given) ?? scriptOf({}), catalogue, 'bug.json').plan;

// No built-in protocol has logs, watches or dumps.
it.each(
  Object.keys(catalogue.workloads).filter(
    (name) => !['log', 'watch', 'jobs', 'invariants', 'commands', 'races'].includes(name),
  ),
)('the workload %s accepts the calls that it makes', async (workload) => {
  const test = planTest({ system: 'two-phase-commit', workload, nodeCount: 3, rate: 40, timeLimit: 1, seed: 1 });
  const script = (await observeRun(test)).recorder.flatScript('stop');
  expect(resolve(withScript(test.plan, script))).toEqual(withScript(test.plan, script));
});

it.each<readonly [string, Call]>([
  ['register', { f: 'write', key: 'k1', value: null }],
  ['register', { f: 'cas', key: 'k1', value: [1, 'two'] }],
  ['append', { f: 'txn', key: '', value: [['write', 'k1', 1]] }],
  ['txn-bank', { f: 'txn', key: '', value: [['w', 'alice', 5]] }],
  ['lock', { f: 'acquire', key: 'k1', value: null }],
])('the workload %s rejects %j', (workload, call) => {
  const script = scriptOf({ actions: [{ type: 'call', at: instant(0), client: 0, ...call }] });
  expect(() => resolve(withScript(plan(workload), script))).toThrow(
    `bug.json is not a valid script. script.actions.0 calls "${call.f}" with a key or value that does not fit the ${workload} workload.`,
  );
});

it('a missing option gets its default, and an invalid one is rejected', () => {
  const full = withScript(plan('register'), scriptOf({}));
  expect(resolve({ ...full, systemOptions: {} })).toEqual(full);
  expect(() => resolve({ ...full, workloadOptions: { keys: 'many' } })).toThrow(
    /^bug\.json is not a valid script\. .*keys must be a whole/,
  );
});
