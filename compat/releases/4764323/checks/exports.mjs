// A small use of each new export.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { answer, check, emptyFolder, harness, hasAll, load, openRelease } from '../../../lib.mjs';

const { here } = openRelease('4764323');
const h = await load('harness-ts');
const k = await load('harness-ts/knossos');

check('recorder and Refused write a history that harness check judges', async () => {
  const folder = emptyFolder();
  const [one, two] = [h.recorder(join(folder, 'history.jsonl')), h.recorder(join(folder, 'history.jsonl'))];
  assert.equal(await one('write', 'x', 1, async () => 'done'), 'done');
  assert.equal(await two('cas', 'x', 1, 2, () => true), true);
  await assert.rejects(one('write', 'x', 3, () => Promise.reject(new h.Refused('no'))), h.Refused);
  await assert.rejects(one('write', 'x', 4, () => Promise.reject(new Error('lost'))));
  assert.equal(await two('read', 'x', () => 2), 2);
  const lines = readFileSync(join(folder, 'history.jsonl'), 'utf8').trim().split('\n').map((line) => JSON.parse(line));
  assert.deepEqual(lines.filter(({ type }) => type !== 'invoke').map(({ type }) => type), ['ok', 'ok', 'fail', 'info', 'ok']);
  assert.equal(answer(0, harness('check history.jsonl --json', folder)).verdict.valid, true);
  await two('read', 'x', () => 3);
  assert.equal(answer(1, harness('check history.jsonl --json', folder)).verdict.valid, false);
});
check('defineStore takes every field, and defineConfig too; both refuse nonsense', () => {
  const nothing = async () => {};
  const store = h.defineStore({
    name: 'mykv', title: 'MyKV', summary: 'Every field.', ports: { client: 1, peer: 2 }, command: () => ['mykv'], image: 'mykv:1',
    packages: ['mykv'], user: 'mykv', environment: () => ({}), files: () => ({}), startWithin: 5, client: () => ({}),
    functions: ['read', 'write', 'txn'], locksExpire: true, order: ['n1'], setup: nothing, ready: nothing, status: nothing,
    answeredBy: () => undefined, peek: nothing, members: nothing, setMembers: nothing, clock: nothing, likelyCause: () => undefined,
    options: { plain: 1, mode: { value: 'a', summary: 'A text.', choices: ['a', 'b'] }, size: { value: 1, summary: 'A number.', range: [1, 9] } },
    transactions: ['list-append', 'key-value'], promise: 'sequential', isolation: 'strong-snapshot-isolation',
  });
  assert.deepEqual([store.kind, store.name, store.title], ['service', 'mykv', 'MyKV']);
  assert.deepEqual(store.options.map(({ name }) => name), ['plain', 'mode', 'size']);
  const claimed = store.claims({ bug: null, values: { plain: 1, mode: 'a', size: 1 } }, h.nodeNames(3)).map(({ model }) => model);
  hasAll(claimed, ['sequential', 'strong-snapshot-isolation'], 'claims');
  assert.equal(h.defineConfig({ systems: [store], defaults: { system: 'mykv' }, matrix: { seeds: 1 } }).systems[0].name, 'mykv');
  assert.throws(() => h.defineConfig({ nonsense: [] }));
  assert.throws(() => h.defineStore({ name: 'mykv', client: () => ({}), promise: 'nonsense' }));
  assert.equal(typeof h.program(process.execPath, 'client.mjs'), 'function');
  assert.throws(() => h.program(new URL('no-such-program', import.meta.url)));
});
check('names, times and chance', () => {
  assert.deepEqual([h.nodeNames(2), h.nodeId('n1'), h.processId(3), h.keyName(4)], [['n1', 'n2'], 'n1', 3, 'k4']);
  assert.deepEqual([h.seconds(2), h.milliseconds(2), h.instant(2)], [2e9, 2e6, 2]);
  const draws = (r) => [r.below(1e6), r.unit(), r.chance(0.5), r.pick([1, 2, 3]), r.shuffle([1, 2, 3]), r.fork('a').below(1e6)];
  assert.deepEqual(draws(h.seeded(1)), draws(h.seeded(1)));
  assert.notDeepEqual(draws(h.seeded(1)), draws(h.seeded(2)));
});
check('codes, requests, answers and Attempts', () => {
  const codes = { timeout: 0, nodeNotFound: 1, notSupported: 10, temporarilyUnavailable: 11, malformedRequest: 12, crash: 13, abort: 14,
    keyDoesNotExist: 20, keyAlreadyExists: 21, preconditionFailed: 22, transactionConflict: 30 };
  for (const [name, code] of Object.entries(codes)) assert.equal(h.codes[name], code, `codes.${name}`);
  const cas = { f: 'cas', key: 'k', value: [1, 2] };
  assert.deepEqual(h.requestOf(cas), { type: 'cas', key: 'k', from: 1, to: 2 });
  assert.deepEqual(h.errorBody(10, 'no'), { type: 'error', code: 10, text: 'no' });
  const types = [{ type: 'cas_ok' }, h.errorBody(10, 'no'), h.errorBody(13, 'lost')].map((body) => h.answerOf(cas, body).type);
  assert.deepEqual(types, ['ok', 'definite', 'indefinite']);
  const attempts = new h.Attempts();
  attempts.beginOperation();
  const attempt = attempts.open('n1', 'effect');
  const error = { code: null, text: 'no' };
  assert.deepEqual([attempts.has(attempt), attempts.nodeOf(attempt), attempts.inDoubt, attempts.outcome(error).type], [true, 'n1', true, 'info']);
  attempts.settleAsDefinite(attempt);
  assert.equal(attempts.outcome(error).type, 'fail');
});
check('generators', () => {
  const thread = { index: 0, process: h.processId(0), home: h.nodeId('n1') };
  const context = { now: h.instant(0), free: [thread], threads: [thread], random: h.seeded(1) };
  const { kind, process, call } = h.calls(() => ({ f: 'read', key: 'k1', value: null })).next(context);
  assert.deepEqual([kind, process, call.key], ['call', 0, 'k1']);
  const keys = h.KeyRotation.of(1, 100, 0);
  const { key } = keys.draw(context.random, 0);
  assert.equal(keys.use(key, 5).learn(key, (state) => state + 1).draw(context.random, 0).state, 6);
  assert.equal(typeof h.finalReads({ newest: 1, sample: 0, repeats: 1 }).next, 'function');
});
check('targets of a nemesis', () => {
  const nodes = h.nodeNames(3);
  const inspections = new Map(nodes.map((node) => [node, { role: node === 'n2' ? 'leader' : 'follower', term: 1 }]));
  const active = [{ id: 1, nemesis: 'kill', fault: { kind: 'kill', nodes: ['n3'] }, nodes: ['n3'] }];
  const view = { nodes, inspections, active, random: h.seeded(1), assumes: h.noLimits };
  assert.deepEqual([h.primary(view), h.untouchedBy(['kill'], view), h.noLimits.maxDown], ['n2', ['n1', 'n2'], null]);
  assert.match(h.describeNodes(['n1'], view), /n1/);
});

/** One operation after the other: `[process, f, key, input, output]`. */
const historyOf = (operations) =>
  operations
    .flatMap(([process, f, key, input, output]) => [{ process, type: 'invoke', f, key, value: input }, { process, type: 'ok', f, key, value: output }])
    .map((event, index) => ({ index, time: index * 1e6, ...event }));
const stale = historyOf([[0, 'write', 'x', 1, null], [0, 'write', 'x', 2, null], [1, 'read', 'x', null, 1], [1, 'read', 'y', null, null]]);

check('checkers: operations by key, impossible operations and stale reads', () => {
  const operations = k.operationsIn(stale);
  assert.deepEqual([...k.operationsByKey(operations)].map(({ length }) => length), [3, 1]);
  const ofX = k.keyedOperations(operations)('x');
  assert.deepEqual(k.impossibleOperations(ofX, { model: 'register', initial: null, most: 5, milliseconds: 60_000 }), [ofX[2].id]);
  assert.deepEqual(k.staleReads(operations, null).map((read) => [read.operation.id, read.k]), [[ofX[2].id, 1]]);
});
check('checkers: recorded histories', () => {
  const { events, torn } = k.readRecordedFile(here('stored/runs/craq-register-kill/20261226T045316.520Z/history.jsonl'));
  assert.deepEqual([k.operationsIn(events).length, torn, k.nemesisEventsIn(events)[0].process], [36, false, 'nemesis']);
  const recorded = new k.RecordedHistory(2);
  for (const event of stale) recorded.add(event);
  assert.deepEqual([recorded.length, recorded.events[5].value], [8, 1]);
  assert.equal(k.overlappingCalls, 'overlapping-calls');
});
check('checkers: data types, under their names and their former ones', () => {
  const names = 'register cas-register put-if-absent key-value set fifo-queue unordered-queue counter mutex owned-lock append-string list-append';
  for (const found of [k.dataTypeNames, k.modelNames, Object.keys(k.dataTypes), Object.keys(k.models)]) hasAll(found, names.split(' '), 'data types');
  const greatest = {
    name: 'greatest', init: 0, key: (state) => state, describe: String,
    step: (state, { f, input, output }) => (f === 'write' ? Math.max(state, input) : output === state ? state : new k.Rejection(() => 'not the greatest')),
  };
  for (const judge of [k.checkDataType, k.checkModel])
    assert.deepEqual([stale.slice(0, 4), stale.slice(0, 6)].map((events) => judge(events, greatest).verdict.valid), [true, false]);
});
check('checkers: isolation levels', () => {
  const part = (process, read, changed) => ({ process, f: 'txn', key: null, value: [['read', read, []], ['append', changed, 1]] });
  const [one, two] = [part(0, 'x', 'y'), part(1, 'y', 'x')];
  const asked = (event) => ({ ...event, type: 'invoke', value: event.value.map(([f, key, value]) => [f, key, f === 'read' ? null : value]) });
  const skew = [asked(one), asked(two), { ...one, type: 'ok' }, { ...two, type: 'ok' }].map((event, index) => ({ index, time: index, ...event }));
  const { levels, breaks, anomalies } = k.checkTransactions(skew).isolation;
  assert.deepEqual([levels.get('snapshot-isolation'), levels.get('serializable'), breaks, anomalies[0].level], [true, false, ['serializable'], 'serializable']);
  hasAll(k.isolationLevels, [...levels.keys(), 'strict-serializable', 'read-uncommitted'], 'levels');
  assert.deepEqual([k.impliesLevel('serializable', 'read-committed'), k.impliesLevel('read-committed', 'serializable')], [true, false]);
  assert.equal(k.levelOf['session-serializable'], 'strong-session-serializable');
});
check('checkers: texts and errors', () => {
  assert.deepEqual([k.printable('a\u001b\n').includes('\n'), k.printableLines('a\u001b\nb')], [false, 'a\\u001b\nb']);
  assert.deepEqual([true, false].map((observed) => k.readingNotes({ operations: 1, observed }, true).length), [0, 1]);
  const error = new k.TemporaryFileError('ENOSPC', 'full');
  assert.deepEqual([error instanceof Error, error.code], [true, 'ENOSPC']);
});
