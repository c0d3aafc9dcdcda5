// Stored scripts, new runs and new sweeps of the servers of project/. These need the supervisor, and so Linux and `cc`.
// The names, the number and the order of sites and cases are not pinned. Sites are selected by their text.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { answer, check, exits, harness, hasAll, json, load, openRelease } from '../../../lib.mjs';

const { copyOf, keepsFields, stored: { runs } } = openRelease('8d7ccb24');
const canRun = process.platform === 'linux' && spawnSync('cc', ['--version']).status === 0;

/** The script of the sweep's case before it was shrunk. The rest of that run was left out. */
const unshrunk = 'shop-invariants-packets/20270101T123327.764Z/script.json';

/** A check that simulates real programs. It gets a copy of project/ and stored/, in which files.c is compiled. */
const simulated = (name, body) =>
  check(name, () => {
    if (!canRun) return 'skipped: needs Linux and cc';
    const folder = copyOf('stored', copyOf('project'));
    const { status, stderr } = spawnSync('cc', ['-pthread', '-o', 'files', 'files.c'], { cwd: folder, encoding: 'utf8' });
    assert.ok(status === 0, stderr);
    return body(folder);
  });

const replay = (script, folder) => answer(1, harness(`replay runs/${script} --store again --json`, folder));

simulated('replay: the script with pause:thread finds its log line again, and undoes a write', (folder) => {
  const { outcome, faults } = replay(`${runs.thread}/script.json`, folder);
  assert.equal(outcome.kind, 'violated');
  hasAll(faults.map(({ variant, proof }) => `${variant} ${proof.held}`), ['thread true'], 'confirmed faults');
});

for (const [name, script] of [['confirmed case', unshrunk], ['shrunk case', `${runs.sweep}/script.json`]])
  simulated(`replay: the ${name} of a network sweep finds its message again, and breaks the invariant`, (folder) => {
    const { outcome, incidents } = replay(script, folder);
    assert.equal(outcome.kind, 'violated');
    assert.match(JSON.stringify(incidents), /only orders are sold/);
  });

simulated('replicas that differ fail a run only with converges, and are listed either way', async (folder) => {
  const { test } = await load('harness-ts');
  process.chdir(folder);
  const options = { env: 'sim', seed: 1, timeLimit: 2, rate: 20, recoveryTime: 3, set: { keys: 1 } };
  for (const [system, wanted] of [['uncopied', 1], ['lenient', 0]]) {
    assert.equal((await test({ ...options, system })).exitCode, wanted);
    assert.ok(json('store/latest/results.json').differingReplicas.keys.length > 0, 'no key differs');
  }
});

simulated('harness sweep disk finds the unchecked rename, with the fields of --json=FILE', (folder) => {
  exits(1, harness('sweep disk --system single --set flaw=unchecked,keys=1 --node-count 1 --rate 10 --site rename --stages 1 --seed 1 --jobs 1 --no-shrink --json=all.json', folder));
  const { cases, stages } = keepsFields('disk', json(folder, 'all.json')).sweep;
  hasAll(cases.map(({ site, effect, outcome }) => `${site.call} ${effect} ${outcome}`), ['rename eio failed', 'rename kill passed'], 'cases');
  assert.ok(cases.every(({ stage }) => stage === 1), '--stages 1 ran a later stage');
  assert.equal(stages.find(({ stage }) => stage === 1).status, 'complete');
  assert.ok(cases.some((one) => one.outcome === 'failed' && existsSync(join(folder, 'store', `${one.folder}`, 'results.json'))), 'no failure was saved');
});

simulated("sweep('network') finds the retry, and assertPassed throws", async (folder) => {
  const { assertPassed, sweep } = await load('harness-ts');
  process.chdir(folder);
  const options = { system: 'shop', set: { flaw: 'retry', deadline: 1 }, stages: 1, hold: 2, site: '/add', skipSite: ['api to'], timeLimit: 2, seed: 1, jobs: 1, shrink: false };
  const result = await sweep('network', options);
  assert.equal(result.exitCode, 1);
  assert.throws(() => assertPassed(result), { message: /only orders are sold/ });
});
