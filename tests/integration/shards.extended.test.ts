/** Merging shards gives the same result as running on one machine. */
import { readdirSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type CommandResult, TempProject } from './temp-project.ts';

let project: TempProject;
beforeAll(() => {
  project = new TempProject();
});
afterAll(() => project[Symbol.dispose]());

const times = /"(?:seconds|id|startedAt|folder)": .*/g;
/** Removes the output that varies between runs: times, speed, and timestamps in folder names. */
const maskTimes = (text: string): string =>
  text
    .replaceAll(times, '')
    .replaceAll(/ {2}speed .*(?:\n {2}CPU .*)?/g, '')
    .replaceAll(/\d{8}T\d{6}\.\d{3}Z/g, 'TIME');

/** Runs a command both unsharded and in shards, and merges the shards. */
async function both(name: string, command: string, count: number, ...more: readonly string[]) {
  const words = [...command.split(' '), '--seed', '1'];
  const whole = await project.harness(...words, '--store', `${name}-whole`, ...more);
  const stores = Array.from({ length: count }, (_, index) => `${name}-${index + 1}`);
  const shards: CommandResult[] = [];
  for (const [index, store] of stores.entries())
    shards.push(await project.harness(...words, '--shard', `${index + 1}/${count}`, '--store', store));
  const joined = await project.inProcess('merge', ...stores.toReversed(), '--store', `${name}-all`, ...more);
  return { whole, shards, joined };
}

const buggy = 'explore --system raft --bug stale-read --nemesis partition --seeds 12 --no-shrink';

it.each([
  ['stops at the first failure', buggy, 1],
  ['passes', 'explore --system quorum --nemesis kill --seeds 12 --check-determinism 5', 0],
])('an exploration that %s', async (name, command, code) => {
  const { whole, joined } = await both(name.replaceAll(' ', '-'), command, 2, '--json');
  expect(maskTimes(joined.out)).toBe(maskTimes(whole.out));
  expect([whole.code, joined.code]).toEqual([code, code]);
});

it('a matrix with a planted bug in one cell', async () => {
  const command = 'matrix --env sim --system raft,quorum --nemesis partition,membership,pause --seeds 2 --no-shrink';
  const { whole, shards, joined } = await both('matrix', `${command} --bug raft:stale-read`, 2, '--json');
  expect(maskTimes(joined.out)).toBe(maskTimes(whole.out));
  expect([whole.code, joined.code]).toEqual([1, 1]);
  // Only the shard with the bug fails.
  expect(shards.map((shard) => shard.code)).toEqual([1, 0]);
  const half = await project.inProcess('merge', 'matrix-2', '--store', 'night');
  expect(half.err).toContain('Missing: shard 1 of 2 (matrix).');
  expect(half.out).toMatch(/^6 cells: 2 passed, 0 failed, 0 undecided, 4 not run\.$/m);
  expect(half.code).toBe(2);
  const text = await project.inProcess('merge', 'matrix-1', 'matrix-2', '--store', 'night');
  expect(text.out.split('\n').at(-1)).toBe('6 cells: 4 passed, 1 failed, 0 undecided, 1 skipped.');
  // The complete record replaces the partial one.
  expect(readdirSync(project.path('night/records'))).toHaveLength(1);
});

it.each([
  [['merge'], 'Name the results folders to merge, for example: harness merge one two --store all.'],
  [['merge', 'nowhere'], 'The results folder nowhere does not exist.'],
  [
    ['merge', '.', '--store', '.'],
    '. is inside the input folder ., which must not be modified. Choose another --store.',
  ],
  [['explore', '--system', 'raft', '--shard', '1/2'], '--shard needs a --seed that is the same for all shards'],
  [
    ['explore', '--system', 'raft', '--seeds', '3', '--shard', '1/4', '--seed', '1'],
    'Cannot split 3 seeds into 4 shards. Use at most 3 shards.',
  ],
])('refuses %j', async (words, message) => {
  const { code, out, err } = await project.inProcess(...words);
  expect(err).toContain(message);
  expect([code, out]).toEqual([254, '']);
});

it('--fail-on-skip fails a matrix with a skipped cell, whether the shards or merge get the flag', async () => {
  const command = 'matrix --env sim --system quorum --nemesis kill,membership --seeds 1 --seed 1 --shard 1/1';
  const run = (text: string) => project.inProcess(...text.split(' '));
  const result = [
    await run(`${command} --store lenient`),
    await run(`${command} --store strict --fail-on-skip`),
    await run('merge lenient --store lenient-all'),
    await run('merge lenient --store lenient-strict --fail-on-skip'),
    await run('merge strict --store strict-all'),
  ];
  expect(result.map(({ code }) => code)).toEqual([0, 2, 0, 2, 2]);
  const explained = result.map(({ out }) => out.includes('--fail-on-skip was given, and the matrix skipped 1 cell.'));
  expect(explained).toEqual([false, true, false, true, true]);
});
