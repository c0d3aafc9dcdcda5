/** `explore --resume`, on a protocol. tests/docker/export.extended.test.ts resumes a store. */
import { existsSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { deserialize, serialize } from 'node:v8';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { TempProject, program } from './temp-project.ts';

const search =
  'explore --system raft --nemesis partition --node-count 3 --time-limit 5 --seed 1 --jobs 1 --no-shrink --json';
const words = (flags: string): readonly string[] => `${search} ${flags}`.split(' ');
const checkpoint = 'store/checkpoints/shard-1-of-1.v8';

/** Returns the JSON result without the times, which differ between runs. */
const withoutTimes = (json: string): unknown =>
  JSON.parse(json, (key, value: unknown) => (/seconds|PerSecond/i.test(key) ? undefined : value));

it('a killed shard continues, and ends with the result of an uninterrupted one', async () => {
  using project = new TempProject();
  using whole = new TempProject();
  const flags = '--bug stale-read --seeds 6 --keep-going --shard 1/1';
  const killed = execa(process.execPath, [program, ...words(flags)], { cwd: project.folder, reject: false });
  await expect.poll(() => existsSync(project.path(checkpoint)), { interval: 5, timeout: 120_000 }).toBe(true);
  killed.kill('SIGKILL');
  await killed;

  const resumed = await project.inProcess(...words(`${flags} --resume`));

  const expected = await whole.inProcess(...words(flags));
  expect(resumed).toMatchObject({ code: 1, err: expect.stringMatching(/^Resuming after \d+ seeds?,/m) as string });
  expect(withoutTimes(resumed.out)).toEqual(withoutTimes(expected.out));
});

it('runs and merge show the failure of a shard that was killed while it kept going', async () => {
  using project = new TempProject();
  const flags = words('--bug stale-read --for 1h --keep-going --shard 1/1 --store shard');
  const killed = execa(process.execPath, [program, ...flags], { cwd: project.folder, reject: false });
  const listRows = async (): Promise<unknown> => (await project.inProcess('runs', '--json', '--store', 'shard')).out;
  await expect
    .poll(listRows, { interval: 200, timeout: 120_000 })
    .toContain('"violated"')
    .finally(() => killed.kill('SIGKILL'));
  await killed;

  expect(await project.inProcess('merge', 'shard')).toMatchObject({
    code: 1,
    out: expect.stringMatching(/Seed \d+: Raft with the bug stale-read violated/) as string,
    err: expect.stringContaining('Unfinished: shard 1/1') as string,
  });
});

it('a search that has stopped at a failure runs no further seed, and saves that failure again', async () => {
  using project = new TempProject();
  const first = await project.inProcess(...words('--bug stale-read --seeds 40 --resume'));
  const second = await project.inProcess(...words('--bug stale-read --seeds 40 --resume'));
  expect(second).toMatchObject({ code: 1, err: expect.stringMatching(/Resuming after[^]*Saved seed/) as string });
  expect(withoutTimes(second.out)).toEqual(withoutTimes(first.out));
});

it('merge counts each seed once, and lists the runs of both attempts under the search', async () => {
  using project = new TempProject();
  for (let attempt = 0; attempt < 2; attempt++)
    await project.inProcess(...words('--bug stale-read --seeds 3 --keep-going --shard 1/1 --resume --store shard'));
  await project.inProcess('merge', 'shard');
  expect(JSON.parse((await project.inProcess('runs', '--json')).out)).toMatchObject([{ seeds: { count: 3 } }]);
});

it('merge ignores the pass of a shard that has started again and was then killed', async () => {
  using project = new TempProject();
  const shard = words('--seeds 3 --shard 1/1 --store shard');
  expect(await project.inProcess(...shard)).toMatchObject({ code: 0 });
  // The records of the second attempt are removed, as if it had been killed before it could write them.
  const first = readdirSync(project.path('shard/records'));
  await project.inProcess(...shard);
  for (const name of readdirSync(project.path('shard/records')))
    if (!first.includes(name)) rmSync(project.path('shard/records', name));
  expect(await project.inProcess('merge', 'shard')).toMatchObject({ code: 2 });
});

it('merge warns if the shards have tested different builds', async () => {
  using project = new TempProject();
  for (const index of [1, 2]) {
    writeFileSync(project.path('harness.config.mjs'), `export default {}; // ${index}`);
    await project.inProcess(...words(`--seeds 2 --shard ${index}/2 --store shard-${index}`));
  }
  expect((await project.inProcess('merge', 'shard-1', 'shard-2')).err).toContain('different builds');
});

it('--for counts the time of the earlier attempts', async () => {
  using project = new TempProject();
  await project.inProcess(...words('--for 1h --seeds 2 --resume'));
  const saved = deserialize(readFileSync(project.path(checkpoint)));
  const flags = saved.identity.flags.replace('"seeds","2"', '"seeds","9"');
  const work = { ...saved.work, spentSeconds: 3600 };
  writeFileSync(project.path(checkpoint), serialize({ ...saved, work, identity: { ...saved.identity, flags } }));

  const { code, err, out } = await project.inProcess(...words('--for 1h --seeds 9 --resume'));

  expect({ code, err }).toEqual({ code: 0, err: expect.stringContaining('Resuming after 2 seeds') as string });
  expect(out).toContain('All 2 seeds passed');
});

it('a search starts again without the flag, with other flags, another configuration or a damaged checkpoint', async () => {
  using project = new TempProject();
  const start = async (flags: string): Promise<string | undefined> =>
    /^(?:Resuming|The search starts).*/m.exec((await project.inProcess(...words(`--shard 1/1 ${flags}`))).err)?.[0];
  expect(await start('--seeds 1 --resume')).toContain('no checkpoint yet');
  expect(await start('--seeds 1')).toBeUndefined();
  expect(await start('--resume --seeds 1')).toContain('Resuming after 1 seed,');
  expect(await start('--seeds 2 --resume')).toContain('other flags');
  writeFileSync(project.path('harness.config.mjs'), 'export default {};');
  expect(await start('--seeds 2 --resume')).toContain('definition of the system');
  writeFileSync(project.path('package-lock.json'), '{}');
  expect(await start('--seeds 2 --resume')).toContain('an npm package or a shared library has changed');
  writeFileSync(project.path(checkpoint), 'damaged');
  expect(await start('--seeds 2 --resume')).toContain('checkpoint is damaged');
});

it('--resume needs a seed', async () => {
  using project = new TempProject();
  expect(await project.inProcess('explore', '--system', 'raft', '--resume')).toMatchObject({
    code: 254,
    err: expect.stringContaining('--resume needs a --seed') as string,
  });
});
