// One small program for each value that knossos-ts 0.1.0 exports.
import assert from 'node:assert/strict';
import { createReadStream, readFileSync } from 'node:fs';
import { check, load, openRelease } from '../../../lib.mjs';

const { here } = openRelease('f55098e');
const file = (name) => here(`files/${name}`);
const k = await load('knossos-ts');
const jsonl = readFileSync(file('history.jsonl'), 'utf8');
const { events } = k.parseJsonLines(jsonl);
const good = events.slice(0, 5);
const model = 'cas-register';
const stale = /41/;

check('check', async () => {
  const analysis = await k.check(events, { model, budget: { milliseconds: 10_000, bytes: 2 ** 28 }, workers: 0 });
  assert.equal(analysis.verdict.valid, false);
  assert.match(analysis.verdict.counterexample.sentence, stale);
  assert.equal(analysis.verdict.counterexample.verified, true);
  for (const field of ['operations', 'impossible', 'order', 'rejected', 'forced', 'alternatives'])
    assert.ok(field in analysis.verdict.counterexample, field);
  assert.equal(typeof analysis.summary, 'string');
  assert.deepEqual([...analysis.keys].map((one) => one.engine ?? one[1]?.engine), ['chain-zone', 'chain-zone']);
  assert.equal(typeof analysis.milliseconds, 'number');
  assert.equal(analysis.tied, 0);
  const witness = await k.check(good, { model, initial: null, witness: true, ties: 'ordered', signal: new AbortController().signal });
  assert.equal(witness.verdict.valid, true);
  assert.equal(witness.verdict.witness.length, 2);
});
check('check, models', async () => {
  const analysis = await k.check(events, { models: 'all' });
  assert.equal(analysis.verdicts.get('linearizable').valid, false);
  assert.equal(analysis.verdicts.get('sequential').valid, true);
  assert.deepEqual([...analysis.breaks], ['linearizable']);
  assert.deepEqual([...analysis.holds], ['sequential']);
});
check('checkSync', () => {
  assert.equal(k.checkSync(events, { model }).verdict.valid, false);
  assert.equal(k.checkSync(good, { models: ['linearizable'] }).verdicts.get('linearizable').valid, true);
});
check('checkFile', async () => {
  for (const [name, format, of, valid, initial] of [
    ['history.jsonl', 'jsonl', model, false, null],
    ['history.edn', 'edn', model, false, null],
    ['elle.json', 'json', 'list-append', true, []],
    ['kv.txt', 'porcupine-kv', 'append-string', true, ''],
    ['etcd.log', 'porcupine-jepsen', model, true, null],
  ]) {
    const analysis = await k.checkFile(file(name), { model: of, initial });
    assert.equal(analysis.format, format, name);
    assert.equal(analysis.verdict.valid, valid, name);
    for (const field of ['independent', 'events', 'operations', 'parts', 'readMilliseconds']) assert.ok(field in analysis, field);
  }
});
check('checkStream', async () => {
  const analysis = await k.checkStream(createReadStream(file('history.jsonl')), { model, workers: 0 });
  assert.equal(analysis.verdict.valid, false);
});
check('checkModelsFile, modelsText', async () => {
  const analysis = await k.checkModelsFile(file('history.jsonl'), { models: ['linearizable', 'pram'] });
  assert.deepEqual([...analysis.verdicts].map(([name, { valid }]) => [name, valid]), [['linearizable', false], ['pram', true]]);
  assert.match(k.modelsText(analysis), /linearizable/);
});
check('checkModelsStream', async () => {
  const analysis = await k.checkModelsStream(createReadStream(file('history.jsonl')), { models: 'all' });
  assert.equal(analysis.operations, 5);
});
check('checkModel, Rejection', () => {
  const mine = {
    name: 'mine',
    init: null,
    step: (state, { f, input, output }) =>
      f === 'write' ? input : output === state ? state : new k.Rejection(() => `it holds ${state}`),
    key: (state) => JSON.stringify(state),
    describe: String,
  };
  assert.equal(k.checkModel(good, mine).verdict.valid, true);
  assert.equal(k.checkModel(events.slice(0, 7), mine).verdict.valid, false);
});
check('models, modelNames', () => {
  const names = `register cas-register put-if-absent key-value set fifo-queue unordered-queue counter mutex append-string list-append`.split(' ');
  assert.deepEqual(names.filter((name) => !k.modelNames.includes(name) || !(name in k.models)), []);
});
check('consistencyModels, implies, weakerThan, maximal', () => {
  const names = `linearizable sequential causal-memory causal-convergence pram causal read-your-writes monotonic-reads monotonic-writes writes-follow-reads`.split(' ');
  assert.deepEqual(names.filter((name) => !k.consistencyModels.includes(name) || k.implies[name] === undefined), []);
  assert.equal([...k.weakerThan('linearizable')].length >= 9, true);
  assert.deepEqual([...k.maximal(['sequential', 'pram'])], ['sequential']);
});
check('formatNames', () =>
  assert.deepEqual(['jsonl', 'edn', 'json', 'porcupine-kv', 'porcupine-jepsen'].filter((name) => !k.formatNames.includes(name)), []));
check('readHistory', () => {
  const reading = k.readHistory([jsonl.slice(0, 300), jsonl.slice(300)]);
  assert.equal(reading.format, 'jsonl');
  assert.deepEqual([...reading], events);
  assert.equal(reading.torn, undefined);
  const torn = k.readHistory(jsonl.slice(0, -20), { format: 'jsonl' });
  assert.equal([...torn].length, events.length - 1);
  assert.equal(typeof torn.torn, 'string');
});
check('formatHistory', () => {
  for (const format of ['jsonl', 'edn', 'json'])
    assert.deepEqual([...k.readHistory([...k.formatHistory(events, format)].join('\n'))], events, format);
});
check('formatJsonLine, parseJsonLines', () => {
  assert.deepEqual(k.parseJsonLines(`${k.formatJsonLine(events[9])}\n`), { events: [events[9]], torn: false });
  assert.equal(events[9].value, 9007199254740993n);
  assert.equal(k.parseJsonLines(jsonl.slice(0, -9)).torn, true);
});
check('formatEdn, formatEdnLines, parseEdn', () => {
  assert.match(k.formatEdn(events[1]), /:f :write/);
  assert.match(k.formatEdn(events[2], events[1]), /:type :ok/);
  assert.deepEqual(k.parseEdn([...k.formatEdnLines(events)].join('\n')), events);
  assert.equal(k.parseEdn(readFileSync(file('history.edn'), 'utf8'), { independent: false, nilReadsMatchAnything: false }).length, 6);
});
check('HistoryError', () => {
  assert.throws(() => k.parseJsonLines('{"index":0}\n'), (error) => error instanceof k.HistoryError && error.line === 1);
  assert.throws(() => k.checkSync([events[2]], { model }), (error) => error instanceof k.HistoryError && 'index' in error);
});
check('pairOperations', () => {
  const [first, ...rest] = k.pairOperations(events);
  assert.equal(rest.length, 4);
  for (const [name, value] of Object.entries({ process: 1, f: 'write', key: '17', input: 41, type: 'ok', invokedAt: 1e6, completedAt: 2e6 }))
    assert.equal(first[name], value, name);
});
check('analysisText, analysisJson', () => {
  const analysis = k.checkSync(events, { model });
  assert.match(k.analysisText(analysis, { model, width: 100 }), stale);
  const json = JSON.parse(k.analysisJson(analysis));
  assert.equal(json.verdict.valid, false);
  assert.match(json.verdict.counterexample.sentence, stale);
});
check('tieWarning', () => {
  assert.equal(k.tieWarning({ tied: 0, events: 1000 }), undefined);
  assert.match(k.tieWarning({ tied: 900, events: 1000 }, 'concurrent'), /900/);
});
check('judgeConvergence, CatchingUp', () => {
  const peeks = ['n1', 'n2'].map((replica) => ({ replica, key: '17', value: 42, time: 8e8 }));
  const operations = k.pairOperations(events.slice(0, 5));
  assert.equal(k.judgeConvergence(operations, peeks, { since: 7e8, replicas: ['n1', 'n2'] }).verdict.valid, true);
  const apart = [peeks[0], { ...peeks[1], value: 41 }];
  assert.equal(k.judgeConvergence(operations, apart, { since: 7e8 }).verdict.valid, false);
  const catching = new k.CatchingUp();
  for (const peek of peeks) catching.note(peek);
  assert.equal(typeof catching.includes('n1'), 'boolean');
  assert.equal(typeof catching.goesOn(), 'boolean');
});
check('stalenessOf, deltaAtomicity, linearizability', () => {
  const operations = k.pairOperations(events.slice(0, 7));
  const { reads, worst } = k.stalenessOf(operations, null);
  assert.deepEqual([reads.count, reads.stale, worst.k], [1, 1, 1]);
  const delta = k.deltaAtomicity(operations, k.linearizability({ milliseconds: 5_000 }), null);
  assert.equal(delta.kind, 'delta');
  assert.ok(Math.abs(delta.delta - 431e6) < 2e6, String(delta.delta));
});
check('checkTransactions, transactionModels', () => {
  assert.deepEqual([...k.transactionModels], ['strict-serializable', 'session-serializable', 'serializable']);
  const at = (index, type, value) => ({ index, time: index * 10, process: 0, type, f: 'txn', key: null, value });
  const history = [
    at(0, 'invoke', [['c', 'a', 0], ['w', 'a', 1]]),
    at(1, 'ok', { committed: true, parts: [['c', 'a', 0], ['w', 'a', 1]] }),
    at(2, 'invoke', [['r', 'a', null]]),
    at(3, 'ok', { committed: true, parts: [['r', 'a', null]] }),
  ];
  const { verdicts, transactions } = k.checkTransactions(history, { initial: null, milliseconds: 5_000 });
  assert.equal(transactions, 2);
  assert.equal(verdicts.get('strict-serializable').valid, false);
  assert.equal(verdicts.get('serializable').valid, true);
});
