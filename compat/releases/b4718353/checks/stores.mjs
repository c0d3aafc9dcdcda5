// The services of project/ are tested anew, through the API. On a busy machine, a run this short may test too little,
// so a correct service must only not fail.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { check, exits, harness, hasAll, json, load, openRelease } from '../../../lib.mjs';

const { copyOf } = openRelease('b4718353');
const h = await load('harness-ts');

/** Returns results.json of a run of this workload, in which these functions have succeeded. */
async function run(options, workload, functions, fails = false) {
  const result = await h.test({ timeLimit: 2, rate: 15, seed: 1, ...options });
  assert.ok((result.verdict === 'failed') === fails && result.folder !== null, `${result.headline} ${result.reasons}`);
  const results = json(result.folder, 'results.json');
  assert.equal(results.plan.workload, workload);
  hasAll(results.functions.filter(({ ok }) => ok > 0).map(({ f }) => f), functions, 'successful calls');
  return results;
}

/** Starts the store, and a correct service in front of it. */
async function withServers(body) {
  const folder = copyOf('project');
  process.chdir(folder);
  const servers = [];
  const start = async (...words) => {
    servers.push(spawn(process.execPath, ['server.mjs', '127.0.0.1:0', ...words], { stdio: ['ignore', 'pipe', 'inherit'] }));
    return `127.0.0.1:${/\d+/.exec(await once(servers.at(-1).stdout, 'data'))[0]}`;
  };
  try {
    const store = await start();
    await body({ folder, store, service: await start(store, 'none') });
  } finally {
    for (const server of servers) server.kill('SIGKILL');
  }
}

check('a result of defineStore from a configuration, as `system`: a job that runs twice, in local processes with roles', async () => {
  process.chdir(copyOf('project'));
  const { systems } = (await import(pathToFileURL('harness.config.mjs').href)).default;
  const { models } = await run({ system: systems[1], env: 'local', set: { flaw: 'twice', deadline: 1 } }, 'jobs', ['submit'], true);
  hasAll(models.map(({ model, valid }) => `${model} ${valid}`), ['exactly-once-jobs false'], 'verdicts');
});

check('a result of defineService as the file of --client, with --nodes: inputs, ids, repeats and past operations', () =>
  withServers(async ({ service }) => {
    writeFileSync('logged.mjs', `import { defineService } from 'harness-ts';
import shop from './shop.mjs';
const { buy } = shop.operations;
const log = (_value, past) => void console.log('past', JSON.stringify(past));
export default defineService({
  ...shop,
  idempotent: { buy: 3600 },
  operations: { buy: { ...buy, call: async (client, input, id) => (console.log('call', id), await buy.call(client, input, id), 'bought') } },
  invariants: { ...shop.invariants, logged: { read: async () => null, check: log } },
});`);
    const lines = [];
    await run({ client: './logged.mjs', nodes: service, rate: 30, set: { deadline: 1 }, log: (line) => lines.push(line) }, 'invariants', ['buy']);
    const after = (word) => lines.filter((line) => line.startsWith(`${word} `)).map((line) => line.slice(5));
    const [ids, past] = [after('call'), JSON.parse(after('past').at(-1))];
    for (const id of ids) assert.match(id, /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/);
    assert.ok(new Set(ids).size < ids.length, 'no call was repeated with its id');
    hasAll(Object.keys(past), ['ok', 'failed', 'indeterminate'], 'lists');
    const [{ name, id, input, result }] = past.ok;
    assert.deepEqual([name, ids.includes(id), typeof input.count, result], ['buy', true, 'number', 'bought']);
  }));

check('a plain object as the file of --client: settings, remarks, and an option that is a file', () =>
  withServers(async ({ folder, store }) => {
    const results = await run({ client: './kv.mjs', nodes: store, timeLimit: 1, rate: 30, set: { level: 'weak' } }, 'register', ['write']);
    if (results.outcome.exitCode === 0) assert.deepEqual(results.settings, { level: 'weak', claims: 'linearizable', writes: true });
    assert.match(JSON.stringify(results.reasonData), /The cache of this store is not tested/);
    const ended = harness(['test', '--client', './kv.mjs', '--nodes', store, '--set', 'ca=-----BEGIN CERTIFICATE-----zz-contents'], folder);
    exits(254, ended);
    assert.doesNotMatch(ended.err, /zz-contents/);
  }));

// What --env kubernetes does before it needs a cluster. project/kubectl.sh is first on the PATH, under the name kubectl.
// The calls of kubectl are free, except that each names the context and none changes anything.
function runWithStandIn(line) {
  const folder = copyOf('project');
  const [kubectl, path] = [join(folder, 'kubectl'), process.env.PATH];
  renameSync(`${kubectl}.sh`, kubectl);
  chmodSync(kubectl, 0o755);
  process.env.PATH = `${folder}${delimiter}${path}`;
  try {
    const ended = harness(line, folder);
    const read = (file) => (existsSync(file) ? readFileSync(file, 'utf8') : '');
    const calls = read(`${kubectl}.calls`).split('\n').filter(Boolean);
    assert.doesNotMatch(calls.join('\n'), /(^| )(apply|delete|exec|label|patch|run)( |$)/m, 'kubectl was to change something');
    assert.doesNotMatch(read(`${kubectl}.input`), /"kind": ?"(Pod|Namespace|ConfigMap)"/, 'kubectl was to create something');
    return { ...ended, calls };
  } finally {
    process.env.PATH = path;
  }
}

const pods = '--selector app=db --secret login --agent-image agent:1 --relay-image relay:1 --allow-data-loss';
for (const [command, code] of [[`test --client ./shop.mjs ${pods}`, 254], ['doctor', 2], ['clean', 254]])
  check(`${command.split(' ')[0]} uses the context, and refuses a namespace without the label`, () => {
    const ended = runWithStandIn(`${command} --env kubernetes --context zz-context --namespace zz-space`);
    exits(code, ended);
    assert.ok(ended.calls.length > 0 && ended.calls.every((call) => /--context[= ]zz-context/.test(call)), `calls of kubectl: ${ended.calls}`);
    assert.match(`${ended.out}${ended.err}`, /harness-ts\/faults=allowed/);
  });

check('the current context is never assumed', () => {
  const ended = runWithStandIn('test --client redis --claim eventual --env kubernetes --namespace zz-space');
  exits(254, ended);
  assert.match(ended.err, /--context/);
});
