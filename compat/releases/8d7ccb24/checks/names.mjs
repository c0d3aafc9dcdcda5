// The names that users type, and the fields of definitions. New ones may come; none of these may go.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { answer, check, exits, harness, hasAll, knossos, load, openRelease } from '../../../lib.mjs';

const { copyOf, frozen, keepsFields } = openRelease('8d7ccb24');
const names = frozen('names');

check('the new variants of faults', () => {
  const { nemeses } = answer(0, harness('list --json'));
  for (const [nemesis, wanted] of Object.entries(names.variants))
    hasAll(nemeses.find(({ name }) => name === nemesis).variants.map(({ name }) => name), wanted, `variants of ${nemesis}`);
});

check('the new fault patterns', () => {
  const run = (pattern) => harness(`test --system raft --env sim --nemesis partition --fault-pattern ${pattern} --time-limit 5 --rate 10 --seed 1`);
  exits(254, run('zz-no-such-pattern'));
  for (const pattern of names.faultPatterns) exits(0, run(`${pattern},timeout=0.5s`));
});

const nothing = async () => null;

check('defineStore takes converges and anyMajorityServes, and refuses them without their hooks', async () => {
  const { defineStore } = await load('harness-ts');
  const define = (fields) => defineStore({ name: 'kv', claim: 'linearizable', client: () => ({}), ports: { client: 8080 }, command: () => ['kv'], ...fields });
  for (const value of [true, false]) define({ converges: value, peek: nothing, anyMajorityServes: value, status: nothing });
  for (const fields of [{ converges: true }, { anyMajorityServes: true }, { converges: 'zz-no-answer', peek: nothing }])
    assert.throws(() => define(fields), { name: 'UsageError' });
});

check('sweep refuses an unknown kind, and an option of the other kind', async () => {
  const { sweep } = await load('harness-ts');
  await assert.rejects(sweep('zz-no-such-kind'), { name: 'UsageError' });
  await assert.rejects(sweep('disk', { hold: 1 }), { name: 'UsageError', message: /hold/ });
});

check('the new functions of the checkers', async () => {
  const k = await load('knossos-ts');
  assert.deepEqual([k.mayMatter('table', {}), k.mayMatter('table', { ignoreFields: ['table'] })], [true, false]);
  assert.deepEqual([k.errorIn({ error: 'timeout' }), k.errorIn({ value: 1 })], ['timeout', undefined]);
  for (const words of [k.describeFields, k.ignoredFieldsWarning]) assert.match(words(['table']), /table/);
  const { events } = await k.readWrittenFile(join(copyOf('stored'), 'tables.csv'));
  assert.match(await k.findFieldDoubt(events, ['table'], async ({ fields, role }) => role === 'key' && fields.includes('table')), /table/);
  assert.equal(await k.findFieldDoubt(events, ['table'], async () => false), undefined);
});

check('a field that may be part of the key leaves a history undecided, unless it is declared irrelevant', async () => {
  const folder = copyOf('stored');
  exits(2, harness('check tables.csv', folder));
  exits(1, harness('check tables.csv --ignore-fields table', folder));
  exits(1, knossos('check tables.csv --ignore-fields table', folder));
  process.chdir(folder);
  assert.equal((await (await load('harness-ts')).check('tables.csv', { ignoreFields: ['table'] })).exitCode, 1);
});

check('results.json has the timeline of the nodes', () => {
  const report = answer(0, harness('test --system raft --env sim --nemesis kill:one --nemesis-interval 1 --time-limit 5 --rate 10 --seed 1 --json'));
  hasAll(keepsFields('timeline', report).disruptions.map(({ state }) => state), ['down'], 'states');
});
