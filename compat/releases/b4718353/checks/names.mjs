// The names that users type, the options of the built-in clients and the fields of definitions. New ones may come; none of these may go.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { answer, check, emptyFolder, harness, hasAll, load, openRelease } from '../../../lib.mjs';

const { frozen } = openRelease('b4718353');
const names = frozen('names');
const kinds = (values) => Object.entries(values).map(([name, value]) => `${name} ${typeof value}`);

check('the new workloads, their options and their models', () => {
  const list = answer(0, harness('list --json'));
  const wordsOf = ({ options = [], decides = [] }) => [...options.map(({ name }) => name), ...decides];
  for (const [kind, wanted] of Object.entries(names.list)) {
    hasAll(list[kind].map(({ name }) => name), Object.keys(wanted), kind);
    for (const one of list[kind]) hasAll(wordsOf(one), wanted[one.name] ?? [], `names of ${one.name}`);
  }
});

check('the built-in clients keep their TLS options and new hooks, and verify certificates by default', async () => {
  const { clients } = await load('harness-ts');
  for (const [name, wanted] of Object.entries(names.clients)) {
    const { options = {} } = clients[name];
    hasAll(Object.keys(options), wanted.options, `options of ${name}`);
    hasAll(kinds(clients[name]), wanted.hooks.map((hook) => `${hook} function`), `hooks of ${name}`);
    assert.deepEqual([options.tls.value, options.tlsVerify.value], [false, true], `the defaults of ${name}`);
  }
});

const nothing = async () => {};
const deployment = { ports: { client: 8080 }, command: () => ['shop'] };
const own = { client: () => ({}), operations: { buy: { call: nothing } }, invariants: { holds: { atomic: true, read: nothing, check: () => true } } };

check('defineStore takes the new fields and claims, and refuses nonsense', async () => {
  const { defineStore } = await load('harness-ts');
  const define = (fields) => defineStore({ name: 'shop', client: () => ({}), ...deployment, ...fields });
  for (const claim of ['exactly-once-jobs', 'at-least-once-jobs']) define({ claim, functions: ['submit', 'listDone'], idempotent: { submit: Infinity } });
  for (const stateless of [true, false]) define({ claim: 'linearizable', stateless, idempotent: { increment: 86_400, cas: 60 } });
  define({ claim: 'linearizable', settings: () => ({}), remarks: nothing, options: { ca: { value: '', file: true, summary: 'A file.' } } });
  define({ ...own, idempotent: { buy: 60 } });
  define({ ...own, claim: 'linearizable' });
  for (const fields of [{}, { claim: 'linearizable', operations: own.operations }, { ...own, idempotent: { buy: 'zz-no-time' } }])
    assert.throws(() => define(fields), { name: 'UsageError' });
});

check('the result of defineService keeps its fields and spreads into defineStore, whose result fits into defineConfig', async () => {
  const { defineConfig, defineService, defineStore } = await load('harness-ts');
  const service = defineService({ ...own, setup: nothing, idempotent: { buy: 60 } });
  for (const field of ['client', 'operations', 'invariants']) assert.equal(service[field], own[field], field);
  const systems = [
    defineStore({ name: 'processes', ...deployment, ...service }),
    defineStore({ ...service, name: 'project', compose: 'compose.yaml', services: ['api:8080', 'db:faults'] }),
    defineStore({ ...service, name: 'running' }),
    defineStore({ name: 'whole', ...defineService({ ...own, ...deployment, stateless: true }) }),
    defineStore({ name: 'changed', ...defineService({ ...service, invariants: { ...service.invariants, other: own.invariants.holds } }) }),
  ];
  assert.deepEqual(defineConfig({ systems }).systems.map(({ name }) => name), ['processes', 'project', 'running', 'whole', 'changed']);
});

check('the new functions of the checkers', async () => {
  const k = await load('knossos-ts');
  const file = join(emptyFolder(), 'history.jsonl');
  writeFileSync(file, ['invoke', 'ok'].map((type, time) => `${JSON.stringify({ time, process: 0, type, f: 'send', value: 7 })}\n`).join(''));
  const { events, torn } = await k.readWrittenFile(file);
  assert.deepEqual([torn, events.map(({ line, type, fields }) => `${line} ${type} ${fields.f} ${fields.value}`)], [false, ['1 invoke send 7', '2 ok send 7']]);
  assert.equal((await k.readWrittenFile(file, { maxEvents: 1 })).events.length, 1);
  assert.deepEqual(['orders', '["orders",0]'].map((name) => k.parseFieldName(name)), ['orders', ['orders', 0]]);
});
