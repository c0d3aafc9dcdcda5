// The command lines of 0.1.0: every command and every flag is used once or, where it takes long, only looked for in --help.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { check, emptyFolder, exits, harness, knossos, openRelease } from '../../../lib.mjs';

const { here } = openRelease('f55098e');
const folder = emptyFolder();
const file = (name) => here(`files/${name}`);
const jsonl = file('history.jsonl');
const edn = file('history.edn');
const hasCode = (ended, wanted) => exits(wanted, ended);

check('knossos-ts --help, --version', () => {
  assert.match(hasCode(knossos(['--help']), 0), /knossos-ts check FILE/);
  assert.match(hasCode(knossos(['--version']), 0), /^\d+\.\d+\.\d+/);
});
check('knossos-ts check, all flags', () => {
  const limits = ['--time-limit', '30', '--memory', '256', '--workers', '0', '--ties', 'ordered', '--witness'];
  const out = hasCode(knossos(['check', jsonl, '--model', 'cas-register', '--format', 'jsonl', '--init', 'null', '--output', 'json', ...limits]), 1);
  const { verdict, operations, format } = JSON.parse(out);
  assert.deepEqual([verdict.valid, operations, format], [false, 5, 'jsonl']);
  assert.match(verdict.counterexample.sentence, /41/);
  assert.match(hasCode(knossos(['check', jsonl, '-m', 'cas-register', '-f', 'jsonl', '-o', 'text']), 1), /41/);
  hasCode(knossos(['check', edn, '--model', 'cas-register', '--no-independent', '--nil-reads-match-anything']), 1);
  hasCode(knossos(['check', edn, '--model', 'cas-register', '--init', '0']), 1);
  hasCode(knossos(['check', file('kv.txt'), '--model', 'append-string', '--init', '""']), 0);
  hasCode(knossos(['check', file('etcd.log'), '--model', 'cas-register']), 0);
  hasCode(knossos(['check', file('elle.json'), '--model', 'list-append', '--init', '[]']), 0);
});
check('knossos-ts check -, exit codes 2 and 254', () => {
  hasCode(knossos(['check', '-', '--model', 'cas-register'], folder, readFileSync(jsonl, 'utf8')), 1);
  hasCode(knossos(['check', '-', '--model', 'cas-register'], folder, ''), 2);
  hasCode(knossos(['check', '-', '--model', 'cas-register'], folder, 'no history\n'), 254);
  hasCode(knossos(['check', jsonl, '--model', 'nonsense']), 254);
});
check('knossos-ts check --models', () => {
  hasCode(knossos(['check', jsonl, '--models', 'all']), 1);
  hasCode(knossos(['check', jsonl, '--models', 'sequential,causal', '--output', 'json', '--time-limit', '30', '--memory', '256']), 0);
});
check('knossos-ts convert', () => {
  for (const format of ['edn', 'json']) {
    const there = hasCode(knossos(['convert', jsonl, '--to', format]), 0);
    assert.equal(hasCode(knossos(['convert', '-', '--to', 'jsonl'], folder, there), 0), readFileSync(jsonl, 'utf8'), format);
  }
  hasCode(knossos(['convert', file('kv.txt'), '--to', 'porcupine-kv']), 0);
  hasCode(knossos(['convert', file('etcd.log'), '--to', 'porcupine-jepsen']), 0);
});

const flags = {
  test: `system workload nemesis nemesis-interval node-count concurrency rate attempt-timeout operation-timeout time-limit test-count
    seed weather liveness env node-memory node-cpus bug set store json verbose help version`,
  explore: `system workload nemesis nemesis-interval node-count concurrency rate attempt-timeout operation-timeout time-limit seed
    weather bug set store json seeds keep-going check-determinism liveness`,
  bugs: 'system bug campaigns campaign-seconds twin-runs seed nemesis fresh output store json',
  images: 'base json',
  clean: 'images json',
  doctor: 'env json',
  analyze: 'store json model models format init time-limit ties witness independent nil-reads-match-anything',
  list: 'claims measured seed output json',
};
for (const [command, names] of Object.entries(flags)) {
  check(`harness ${command} --help`, () => {
    const out = hasCode(harness([command, '--help']), 0);
    // These two may be hidden aliases. The flags of 4764323 show that they are still accepted.
    const shown = names.split(/\s+/).filter((name) => name !== 'weather' && name !== 'twin-runs');
    assert.deepEqual(shown.filter((name) => !out.includes(`--${name} `)), []);
  });
}
const sim = ['--system', 'raft', '--env', 'sim', '--seed', '1', '--store', folder];
check('harness test, most flags, and the files of a run', () => {
  const rest = `--workload register --nemesis partition:ring,kill --nemesis-interval 1 --node-count 3 --concurrency 2n --rate 40
    --attempt-timeout 1 --operation-timeout 5 --time-limit 6 --test-count 1 --weather delay=1-20,loss=0.01 --liveness --set keys=3,heartbeat=100`;
  const ended = harness(['test', ...sim, ...rest.split(/\s+/), '--json']);
  assert.ok([0, 2].includes(ended.code), `exit ${ended.code}: ${ended.err}`);
  const report = JSON.parse(ended.out);
  for (const field of ['schema', 'name', 'startedAt', 'versions', 'plan', 'command', 'outcome', 'models']) assert.ok(field in report, field);
  const files = readdirSync(join(folder, 'latest'));
  const wanted = ['harness.log', 'history.edn', 'history.jsonl', 'index.html', 'results.json', 'schedule.json', 'test.json'];
  assert.deepEqual(wanted.filter((name) => !files.includes(name)), []);
});
check('harness test --bug finds it, exit code 1', () => {
  const rest = '--nemesis partition --bug stale-read --time-limit 8 --rate 20 --set keys=2'.split(' ');
  assert.match(hasCode(harness(['test', ...sim, ...rest]), 1), /stale-read/);
});
check('harness explore', () => {
  hasCode(harness(['explore', ...sim.filter((word) => word !== '--env' && word !== 'sim'), '--nemesis', 'all', '--seeds', '2', '--no-liveness', '--check-determinism', '1', '--json']), 0);
});
check('harness list', () => {
  const listed = hasCode(harness(['list', '--json']), 0);
  JSON.parse(listed);
  const names = `craq quorum raft two-phase-commit register converge insert txn-bank clock disk kill membership packets partition pause
    stale-read no-fsync`.split(/\s+/);
  assert.deepEqual(names.filter((name) => !listed.includes(`"${name}"`)), []);
  hasCode(harness(['list', '--claims']), 0);
});
check('harness doctor --env sim', () => void JSON.parse(hasCode(harness(['doctor', '--env', 'sim', '--json']), 0)));
check('harness: wrong arguments are 254', () => {
  hasCode(harness(['test', '--system', 'nonsense']), 254);
  hasCode(harness(['test', '--nonsense']), 254);
});
