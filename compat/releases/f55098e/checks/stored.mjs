// Two runs that 0.1.0 stored (raft in the simulation): one that kept its promise, one with the planted bug stale-read.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { answer, check, harness, json, knossos, openRelease } from '../../../lib.mjs';

const { before, copyOf, here } = openRelease('f55098e');
const folder = copyOf('stored');

for (const [name, code, valid] of [['kept', 0, true], ['broken', 1, false]]) {
  const run = join(folder, name);
  check(`analyze: the ${name} run keeps its workload options, and names its system`, () => {
    assert.deepEqual(answer(code, harness(['analyze', run, '--json'])).plan.workloadOptions, before(name).plan.workloadOptions);
    assert.match(harness(['analyze', run]).out, /Raft/);
  });
  check(`the history of ${name} by itself`, () => {
    const history = join(run, 'history.jsonl');
    assert.equal(harness(['analyze', history, '--model', 'cas-register']).code, code);
    const { verdict } = JSON.parse(knossos(['check', history, '--model', 'cas-register', '--output', 'json']).out);
    assert.equal(verdict.valid, valid);
  });
}
check('history.edn of a run', () => {
  assert.equal(knossos(['check', join(here('stored'), 'kept/history.edn'), '--model', 'cas-register']).code, 0);
});
check('what other programs read in results.json, test.json and schedule.json', () => {
  const run = join(folder, 'kept');
  const { schema, outcome, models, plan, command } = json(join(run, 'results.json'));
  assert.deepEqual([schema, outcome.kind, outcome.exitCode, models[0].model, models[0].valid, plan.seed], [1, 'valid', 0, 'linearizable', true, 1]);
  assert.match(command, /harness test --system raft/);
  assert.equal(json(join(run, 'test.json')).plan.system, 'raft');
  assert.equal(json(join(run, 'schedule.json')).faults[0].nemesis, 'partition');
});
check('the command in test.json still repeats the run', () => {
  const { command } = json(join(here('stored'), 'kept/test.json'));
  const args = command.split(' ').slice(1);
  const ended = harness([...args, '--store', join(folder, 'again'), '--json']);
  assert.equal(ended.code, 0, ended.err);
});
