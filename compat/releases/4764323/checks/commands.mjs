// New simulated runs: exit codes, the files that they leave, and the fields of their JSON.
import assert from 'node:assert/strict';
import { existsSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { answer, check, emptyFolder, exits, harness, hasAll, json, knossos, openRelease } from '../../../lib.mjs';

const { frozen, keepsFields } = openRelease('4764323');
const small = '--env sim --seed 1 --node-count 3';
const lines = (...path) => readFileSync(join(...path), 'utf8').trim().split('\n').map((line) => JSON.parse(line));

check('test: exit code 0, what the flags set, the files of a run, --history and --reporter junit,json', () => {
  const folder = emptyFolder();
  const flags = `--system raft --workload register --nemesis partition:one --nemesis-interval 2s --concurrency 2n --rate 30 --time-limit 8
    --attempt-timeout 500ms --operation-timeout 4 --weather delay=1-10 --liveness --stop-early
    --set workload.keys=2 --set heartbeat=90 --store out --history nights --reporter junit,json --json`;
  const report = keepsFields('test --json', answer(0, harness(`test ${small} ${flags}`, folder)));
  const { plan } = keepsFields('test.json', json(folder, 'out/latest/test.json'));
  const { nodes, concurrency, rate, timeLimit, nemesisInterval, seed, workloadOptions, systemOptions } = report.plan;
  assert.deepEqual(
    [nodes.length, concurrency, rate, timeLimit, nemesisInterval, seed, workloadOptions.keys, systemOptions.heartbeat],
    [3, 6, 30, 8, 2, 1, 2, 90],
  );
  assert.deepEqual([plan.attemptTimeout, plan.operationTimeout, plan.weather.delay, plan.liveness, plan.stopsEarly], [5e8, 4e9, [1e6, 1e7], true, true]);
  const files = 'harness.log history.edn history.jsonl index.html latency-quantiles.png latency-raw.png rate.png nodes/n1/node.log';
  hasAll(readdirSync(join(folder, 'out', report.name), { recursive: true }), files.split(' '), 'files');
  keepsFields('test --json', json(folder, 'out/latest/results.json'));
  keepsFields('schedule.json', json(folder, 'out/latest/schedule.json'));
  keepsFields('history.jsonl', lines(folder, 'out/latest/history.jsonl'));
  keepsFields('record.json', json(folder, 'out/record.json'));
  keepsFields('record.json', json(folder, 'nights', readdirSync(join(folder, 'nights'))[0]));
  assert.match(readFileSync(join(folder, 'out/junit.xml'), 'utf8'), /<testsuite [^>]*failures="0"[^]*<testcase /);
  assert.ok(existsSync(join(folder, 'out/index.html')), 'no index.html in the store');
});

check('test --test-count, with --strikes and --shifts', () => {
  const folder = emptyFolder();
  const flags = '--system raft --nemesis partition,kill --strikes 1 --shifts 4 --time-limit 60 --rate 20 --test-count 2 --json';
  const batch = keepsFields('test --test-count --json', answer(0, harness(`test ${small} ${flags}`, folder)));
  const { plan } = json(folder, 'store/latest/test.json');
  assert.deepEqual([batch.first, batch.last, plan.strikes, plan.shifts], [1, 2, 1e9, 4]);
});

check('test: exit code 2 for a run that proves too little, with --promise and a schedule written by hand', () => {
  const folder = emptyFolder();
  writeFileSync(join(folder, 'down.json'), '{"faults": [{"fault": {"kind": "kill", "nodes": ["n1", "n2", "n3"]}, "begunAt": 0}]}');
  const flags = '--system quorum --time-limit 2 --rate 5 --schedule down.json --promise sequential --json';
  const { outcome, faults, plan } = answer(2, harness(`test ${small} ${flags}`, folder));
  assert.deepEqual([outcome.kind, faults[0].kind, faults[0].nodes, plan.promise], ['inconclusive', 'kill', ['n1', 'n2', 'n3'], 'sequential']);
});

check('exit code 254, and its JSON', () => {
  assert.equal(keepsFields('refusal', answer(254, harness('test --env sim --system nonsense --json'))).error.kind, 'usage');
  assert.equal(answer(254, harness('test --env sim --system raft --nemesis power --json')).error.kind, 'unsupported');
  exits(254, knossos('check no-such-file --model register'));
});

check('explore: exit code 1 for a planted bug, --reporter github and files by name', () => {
  const folder = emptyFolder();
  const flags = '--system raft --bug stale-read --nemesis partition,kill --seeds 200 --seed 1 --node-count 3 --time-limit 5';
  const ended = harness(`explore ${flags} --reporter github,junit=out.xml,json=out.json --json`, folder);
  const { failing } = keepsFields('explore --json', answer(1, ended));
  assert.deepEqual([failing.kind, json(folder, 'store/latest/results.json').plan.seed], ['violated', failing.seed]);
  assert.match(ended.err, /^::error/m);
  assert.match(readFileSync(join(folder, 'out.xml'), 'utf8'), /<failure/);
  assert.equal(json(folder, 'out.json').exitCode, 1);
});

check('explore --shard, --search and --check-determinism', () => {
  const flags = `--system quorum --nemesis kill --seeds 2 --seed 1 --node-count 3 --time-limit 6 --rate 30 --search classic --no-liveness
    --keep-going --check-determinism 2 --reporter brief --shard 2/2 --json`;
  const { first, last, kinds, compared } = answer(0, harness(`explore ${flags}`, emptyFolder()));
  assert.deepEqual([first, last, kinds.valid, compared], [2, 2, 1, 1]);
});

check('matrix: every workload runs', () => {
  const workloads = 'register converge insert txn-bank append wr set counter queue lock'.split(' ');
  const flags = `--systems two-phase-commit --workloads ${workloads} --nemeses none --time-limit 3 --rate 40 --seeds 1 --jobs 1 --json`;
  const { rows } = keepsFields('matrix --json', answer(0, harness(`matrix ${small} ${flags}`, emptyFolder())));
  assert.deepEqual(rows.map(({ workload, kind }) => `${workload} ${kind}`), workloads.map((name) => `${name} valid`));
});

check('bugs', () => {
  const folder = emptyFolder();
  const flags = '--system raft --bug stale-read --campaigns 1 --campaign-seconds 150 --twin-runs 1 --seed 1 --fresh --output table.md --json';
  assert.equal(keepsFields('bugs --json', answer(0, harness(`bugs ${flags}`, folder))).standings[0].found, 1);
  assert.match(readFileSync(join(folder, 'table.md'), 'utf8'), /stale-read/);
});

/** What flags can name, each as the flags of `harness test` that name it. */
const namesIn = ({ systems, workloads, nemeses, reports }) => {
  const options = (start, list) =>
    list.flatMap(({ name, fallback, choices = [] }) => [[`${start} --set ${name}`, `=${fallback}`], ...choices.map((one) => [`${start} --set ${name}=${one}`, ''])]);
  return [
    ...systems.flatMap(({ name, bugs, roles, options: list }) => [
      [`--system ${name}`, ''],
      ...bugs.map((bug) => [`--system ${name} --bug ${bug.name}`, '']),
      ...roles.map((role) => [`--system ${name} --nemesis kill:${role}`, '']),
      ...options(`--system ${name}`, list),
    ]),
    ...workloads.flatMap(({ name, options: list }) => {
      const start = `--system two-phase-commit --workload ${name}`;
      return [[start, ''], ...options(start, list)];
    }),
    ...nemeses.flatMap(({ name, variants }) => [name, ...variants.map((one) => `${name}:${one.name}`)].map((one) => [`--system raft --nemesis ${one}`, ''])),
    ...reports.map(({ name }) => [`report ${name}`, '']),
  ];
};

check('list --json, and the names of systems, bugs, options, workloads, nemeses and reports', () => {
  const listed = new Map(namesIn(keepsFields('list --json', answer(0, harness('list --json')))));
  // A name that is no longer listed may live on as an alias, so it is tried.
  const isRefused = ([name, value]) => {
    if (name.startsWith('report ')) return harness(`list ${name.slice(7)}`).code !== 0;
    const { code, out } = harness(`test --env sim --seed 1 --time-limit 1 --rate 5 --json ${name}${value}`, emptyFolder());
    return code === 254 ? JSON.parse(out).error.kind !== 'unsupported' : ![0, 1, 2].includes(code);
  };
  const gone = Object.entries(frozen('names')).filter(([name]) => !listed.has(name)).find(isRefused);
  assert.ok(gone === undefined, `no longer accepted: ${gone?.[0]}`);
});

check('list NAME, list --claims and doctor', () => {
  assert.deepEqual(answer(0, harness('list raft --json')).systems.map(({ name }) => name), ['raft']);
  keepsFields('list --claims --json', answer(0, harness('list --claims --json')));
  assert.equal(keepsFields('doctor --json', answer(0, harness('doctor --env sim --json')))[0].usable, true);
});

check('init writes a configuration, and never overwrites one', () => {
  const folder = emptyFolder();
  exits(0, harness('init', folder));
  hasAll(readdirSync(folder), ['harness.config.mjs', 'store.mjs'], 'files');
  exits(254, harness('init', folder));
});

check('completion, and the call that its saved script makes', () => {
  assert.match(exits(0, harness('completion')), /complete .*harness/);
  assert.match(exits(0, harness(['--complete', 'harness test --sys'])), /^--system$/m);
});
