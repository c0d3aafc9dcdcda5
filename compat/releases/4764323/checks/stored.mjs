// What commit 4764323 stored, in stored/, still opens. Every check works on a copy.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { answer, binOf, check, exits, harness, json, knossos, openRelease, sameVerdicts } from '../../../lib.mjs';

const { copyOf, here, keepsFields, stored } = openRelease('4764323');
const { runs } = stored;
const explored = 'raft-register-partition/20261226T045353.902Z';
const cells = ['raft-register-kill/20261226T045449.821Z', 'quorum-register-kill/20261226T045451.258Z'];
const everyRun = [...Object.values(runs), explored, ...cells];
const resultsOf = (run) => json(here('stored/runs'), run, 'results.json');

function copy(into) {
  const folder = copyOf('stored', into);
  symlinkSync(explored, join(folder, 'runs/latest'));
  return folder;
}

check('replay: the run that explore found fails again', () => {
  const was = resultsOf(explored);
  const folder = copy();
  const replayed = harness('replay --store runs --json', folder);
  const now = JSON.parse(replayed.out);
  assert.deepEqual([now.plan.bug, now.plan.seed], [was.plan.bug, was.plan.seed]);
  if (now.trace.hash !== was.trace.hash) {
    // Changed code takes other steps, and only one seed in four shows the bug.
    const { command } = json(folder, 'runs', explored, 'test.json');
    exits(1, harness(`${command.replace(/^harness /, '')} --test-count 40 --store again`, folder));
    return 'by other steps';
  }
  exits(1, replayed);
  assert.equal(now.models.find(({ model }) => model === 'linearizable').valid, false);
  return 'by the same steps';
});

check("analyze: the run of a user's own system and workload", () => {
  const folder = copy(copyOf('project'));
  const run = join(folder, 'own/lonely-pairs-none/20261226T045832.960Z');
  writeFileSync(join(run, 'test.json'), readFileSync(join(run, 'test.json'), 'utf8').replace('@PROJECT@', folder));
  const was = json(run, 'results.json');
  sameVerdicts(answer(1, harness(['analyze', run, '--json'], folder)), was);
});

check('the command in test.json runs, with the faults of --schedule FILE', () => {
  const folder = copy();
  const { command } = json(folder, 'runs', runs.craq, 'test.json');
  const now = answer(0, harness(`${command.replace(/^harness /, '')} --schedule schedule.json --store again --json`, folder));
  const faults = (list) => list.map(({ fault, kind = fault.kind, nodes }) => `${kind} ${nodes.join()}`);
  assert.deepEqual(faults(now.faults), faults(json(folder, 'schedule.json').faults));
  assert.equal(json(folder, 'again/latest/test.json').plan.schedule.faults.length, now.faults.length);
});

check('runs: the records of test, explore and matrix', () => {
  const rows = keepsFields('runs --json', answer(0, harness('runs --store runs --json', copy())));
  assert.deepEqual(rows.map(({ folder, kind }) => `${folder} ${kind}`).sort(), everyRun.map((run) => `${run} ${resultsOf(run).outcome.kind}`).sort());
  // Only the record knows that a cell had two seeds.
  assert.equal(rows.find(({ folder }) => folder === cells[0]).seeds.count, 2);
});

check('runs: a --history folder alone, with --system, --verdict and --limit', () => {
  const folder = copy();
  const found = (flags) => answer(0, harness(`runs --store none --history nights --json ${flags}`, folder)).map((row) => row.folder);
  assert.deepEqual(found('--system quorum'), [cells[1], runs.quorum]);
  assert.deepEqual(found('--verdict failed --limit 1'), [explored]);
});

check('merge: the shards of an explore and of a matrix', () => {
  const folder = copy();
  const results = answer(0, harness('merge shard-1 shard-2 --store all --history merged --reporter junit --json', folder));
  const [matrix, explore] = [results.find((one) => 'rows' in one), results.find((one) => 'kinds' in one)];
  keepsFields('merge --json', { matrix, explore });
  assert.deepEqual([explore.kinds.valid, explore.counts.ok], [4, 592]);
  assert.deepEqual(matrix.rows.map(({ nemesis, kind }) => `${nemesis} ${kind}`), ['pause valid', 'kill valid']);
  for (const path of ['all/junit.xml', 'merged', `all/${matrix.rows[0].folder}/results.json`]) assert.ok(existsSync(join(folder, path)), `no ${path}`);
});

check('matrix --resume: an interrupted matrix goes on', () => {
  const { rows } = answer(0, harness('matrix --resume --env sim --jobs 1 --store interrupted --json', copy()));
  assert.deepEqual(rows.map(({ system }) => system), ['raft', 'quorum']);
  assert.equal(rows[0].folder, 'raft-register-kill/20261226T045757.152Z');
});

check('clean --runs, with and without --dry-run', () => {
  const folder = copy();
  const clean = (flags) => answer(0, harness(`clean --runs --store runs --older-than 1s --include-newest --json ${flags}`, folder));
  const left = () => everyRun.filter((run) => existsSync(join(folder, 'runs', run, 'test.json')));
  const dry = keepsFields('clean --runs --json', clean('--dry-run'));
  assert.deepEqual([dry.deleted.map(({ run }) => run).sort(), left()], [everyRun.toSorted(), everyRun]);
  assert.deepEqual([clean('').deleted.length, left()], [everyRun.length, []]);
});

check('serve: the routes, on loopback', async () => {
  const folder = copy();
  const words = 'serve --port 0 --store runs --history nights'.split(' ');
  const server = spawn(process.execPath, [binOf('harness-ts', 'harness'), ...words], { cwd: folder, timeout: 120_000 });
  const ended = once(server, 'exit');
  try {
    const origin = await new Promise((resolve, reject) => {
      let text = '';
      for (const stream of [server.stdout, server.stderr])
        stream.on('data', (chunk) => {
          const found = /http:\/\/(?:127\.0\.0\.1|localhost):\d+(?=\D)/.exec((text += chunk));
          if (found !== null) resolve(found[0]);
        });
      void ended.then(() => reject(new Error(`it ended without an address: ${text}`)));
    });
    const get = async (path, status, type, method = 'GET') => {
      const response = await fetch(`${origin}${path}`, { method });
      assert.equal(response.status, status, `${method} ${path}: ${response.status}`);
      if (type !== undefined) assert.ok(response.headers.get('content-type').startsWith(type), `${path} is no ${type}`);
      return response.text();
    };
    for (const path of ['/', '/index.html']) assert.match(await get(path, 200, 'text/html'), /two-phase-commit/);
    keepsFields('running.json', JSON.parse(await get('/running.json', 200, 'application/json')));
    assert.deepEqual(JSON.parse(await get(`/${runs.raft}/results.json`, 200, 'application/json')), resultsOf(runs.raft));
    assert.notEqual(await get(`/${runs.raft}/nodes/n1/node.log`, 200, 'text/plain'), '');
    await get('/latest/test.json', 200, 'application/json', 'HEAD');
    await get('/no-such-file', 404);
    await get('/', 405, undefined, 'POST');
  } finally {
    server.kill('SIGINT');
  }
  assert.deepEqual(await ended, [0, null]);
});

check('the history files by themselves, in both command lines', () => {
  const cwd = here('stored/runs');
  const [broken, lists] = [`${runs.raft}/history.jsonl`, `${runs['two-phase-commit']}/history.jsonl`];
  const flags = '--format jsonl --init null --time-limit 60 --ties ordered --witness';
  keepsFields('analyze FILE --json', answer(1, harness(`analyze ${broken} --model cas-register ${flags} --json`, cwd)));
  keepsFields('analyze FILE --models --json', answer(1, harness('analyze - --models all --json', cwd, readFileSync(join(cwd, broken)))));
  keepsFields('analyze FILE --json', answer(1, knossos(`check ${broken} -m cas-register ${flags} --memory 256 --workers 0 -o json`, cwd)));
  keepsFields('knossos-ts check --models, transactions', answer(0, knossos(`check ${lists} --models all --output json`, cwd)));
  exits(0, knossos(`check ${runs.craq}/history.edn --model cas-register --independent`, cwd));
});
