// Faults at single messages of the services of project/. These need the supervisor, and so Linux and `cc`.
// The names, the number and the order of sites and cases are not pinned. Sites are selected by a path and by their sender.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { answer, check, exits, harness, hasAll, json, openRelease } from '../../../lib.mjs';

const { copyOf, keepsFields, stored: { runs } } = openRelease('b4718353');
const folder = copyOf('stored', copyOf('project'));
const canRun = process.platform === 'linux' && spawnSync('cc', ['--version']).status === 0;
const simulated = (name, body) => check(name, canRun ? body : () => 'skipped: needs Linux and cc');

const describe = ({ message, effect, outcome }) => `${message.from} to ${message.to} ${effect} ${outcome}`;

simulated('replay: the shrunk script finds its message again, and breaks the invariant', () => {
  const { outcome, incidents } = answer(1, harness(`replay runs/${runs.sweep}/script.json --store again --json`, folder));
  assert.equal(outcome.kind, 'violated');
  assert.match(JSON.stringify(incidents), /only orders are sold/);
});

simulated('explore --sweep --nemesis packets finds the retry, with the fields of --json=FILE', () => {
  const sweep = '--sweep --nemesis packets --stages 1 --hold 2 --fail-on crash,down --site /add --time-limit 2 --seed 1 --jobs 1 --no-shrink';
  const line = `explore --system shop --set flaw=retry,deadline=1 ${sweep} --json=all.json --skip-site`;
  exits(1, harness([...line.split(' '), 'api to'], folder));
  const { cases, stages } = keepsFields('cases', json(folder, 'all.json')).sweep;
  hasAll(cases.map(describe), ['db to api reset failed', 'db to api hold passed', 'db to api kill passed'], 'cases');
  assert.ok(cases.every(({ stage }) => stage === 1), '--stages 1 ran a later stage');
  assert.equal(stages.find(({ stage }) => stage === 1).status, 'complete');
  assert.ok(cases.some((one) => one.outcome === 'failed' && existsSync(join(folder, 'store', `${one.folder}`, 'results.json'))), 'no failure was saved');
});

check('merge: the two shards of a network sweep', () => {
  const folder = copyOf('stored');
  exits(1, harness('merge shard-1 shard-2 --store all --json=all.json', folder));
  const { cases } = keepsFields('merge', json(folder, 'all.json')).sweep;
  hasAll(cases.map(({ message, effect, outcome }) => `${message.to} ${effect} ${outcome}`), ['api reset failed', 'api kill passed', 'db hold passed'], 'cases');
});

check('merge: with --fail-on crash, a sweep fails although the service only exits', () => {
  const folder = copyOf('stored');
  exits(1, harness('merge crash --store all --json=all.json', folder));
  const outcomes = json(folder, 'all.json').sweep.cases.map(({ outcome }) => outcome);
  assert.deepEqual([outcomes.includes('crashed'), outcomes.includes('failed')], [true, false]);
});
