/** Follows one planted bug through the folder of failures. The tests run in order, and share the folder. */
import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { TempProject } from './temp-project.ts';

const project = new TempProject();
afterAll(() => project[Symbol.dispose]());

const harness = (words: string) => project.inProcess(...words.split(' '));
const json = async (words: string) => JSON.parse((await harness(`${words} --json`)).out);
const buggy = '--system raft --bug stale-read --seed 1 --failures failures';
const single = `test ${buggy} --env sim --nemesis partition --time-limit 8`;
const search = `explore ${buggy} --seeds 2 --no-shrink`;

function edit(changes: object): void {
  const path = project.path('failures/stale.json');
  writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, 'utf8')), ...changes }));
}

it('the printed command shrinks a failure and keeps it, without a path of this machine', async () => {
  const { code, out } = await harness(single);
  expect([code, (await harness(`${/harness (keep .*)/.exec(out)?.[1]} --name stale`)).code]).toEqual([1, 0]);
  for (const file of ['stale.json', 'stale.script.json'])
    expect(readFileSync(project.path('failures', file), 'utf8')).not.toContain(project.folder);
  expect(await harness('replay failures')).toMatchObject({
    code: 0,
    out: '~ stale: still fails.\n1 entry: 1 still fails.',
  });
});

it('keep takes the script of a run that was already shrunk', async () => {
  const { from } = JSON.parse(readFileSync(project.path('store/latest/results.json'), 'utf8')).shrunk;
  expect((await harness(`keep store/${from} --no-shrink --failures other --name again`)).out).toContain(
    'again.script.json',
  );
});

it('a search goes on after a failure like the entry, and still fails', async () => {
  expect((await json(search)).outcome).toMatchObject({ exitCode: 1, known: { total: 2, hasOthers: false } });
});

it('a run, a matrix and a search tolerate it if the entry says so, and shards agree', async () => {
  edit({ tolerate: true });
  expect(await harness(single)).toMatchObject({ code: 0, out: expect.stringContaining('may hide another bug') });
  const matrix = await json(`${single.replace('test', 'matrix').replace('--bug ', '--bug raft:')} --seeds 1`);
  expect(matrix).toMatchObject({ exitCode: 0, rows: [{ known: { entries: [{ name: 'stale', isTolerated: true }] } }] });
  const { outcome } = await json(search);
  expect(outcome).toMatchObject({
    exitCode: 0,
    headline: 'Tolerated 2 failures like stale in 2 seeds, which may hide another bug.',
  });
  for (const shard of [1, 2]) await harness(`${search} --shard ${shard}/2 --store shard${shard}`);
  expect((await json('merge shard1 shard2 --store merged')).outcome).toEqual(outcome);
});

it('an entry whose script no longer fails says so, and tolerates nothing', async () => {
  expect(await harness('replay failures --bug none')).toMatchObject({
    code: 0,
    out: expect.stringContaining('no longer fails. If its bug is fixed, set "state": "fixed"'),
  });
  // Local reads are stale without the planted bug, but the script does not use them.
  edit({ tested: [{ system: 'raft', workload: 'register', options: 'reads=local' }] });
  const { code, err } = await harness(single.replace('--bug stale-read', '--set reads=local --claim linearizable'));
  expect([code, err]).toEqual([1, expect.stringContaining('tolerates nothing, because its script no longer fails')]);
});

it('a fixed entry that fails is a regression', async () => {
  edit({ state: 'fixed' });
  expect(await json('replay failures')).toMatchObject({
    exitCode: 1,
    rows: [{ title: 'stale', brief: 'regression', folder: expect.any(String) }],
  });
});

it("a single script takes the API's default reporter, and no other", async () => {
  const replay = async (name: string) => (await harness(`replay failures/stale.script.json --reporter ${name}`)).code;
  expect([await replay('console'), await replay('junit')]).toEqual([1, 254]);
});

it('keep measures the scenarios of a failover, and they find the bug when the script itself misses it', async () => {
  const flags = '--env sim --nemesis partition --fault-pattern failovers --node-count 3 --time-limit 15 --seed 1';
  expect((await harness(`test --system raft --bug stale-read ${flags}`)).code).toBe(1);
  expect((await harness('keep --failures measured --name one')).out).toMatch(
    /scenarios .*; [1-9]\d* of \d+ new seeds failed/,
  );
  const file = 'measured/one.script.json';
  expect(await harness(`replay ${file} --bug none`)).toMatchObject({
    code: 0,
    out: expect.stringMatching(/\d+ seeds of its scenarios passed; the buggy build failed/),
  });
  const saved = JSON.parse(readFileSync(project.path(file), 'utf8'));
  saved.script.actions = saved.script.actions.filter(({ f }: { f?: string }) => f !== 'read');
  writeFileSync(project.path(file), JSON.stringify(saved));
  expect(await harness(`replay ${file}`)).toMatchObject({
    code: 1,
    out: expect.stringContaining('failed under a new seed'),
  });
});
