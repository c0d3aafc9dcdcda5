import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { addUp } from '../testing/add-up.ts';
import { fakeSeedResult } from '../testing/seed-results.ts';
import { judgeExploration } from '../explore/exploration.ts';
import { type ShardResult, mergeShardResults, countRemainingSeeds, readShardResult } from './shard-result.ts';

/** Returns the result of shard `index` of 3. Each shard has ten seeds. */
function part(index: number, failing: readonly number[], more: Partial<ShardResult> = {}): ShardResult {
  const seeds = Array.from({ length: 10 }, (_, offset) => 10 * (index - 1) + offset + 1);
  const results = seeds.map((seed) => fakeSeedResult(seed, failing.includes(seed) ? { kind: 'violated' } : {}));
  return {
    asked: {},
    wanted: 30,
    keepGoing: true,
    checksDeterminism: false,
    seconds: 2,
    totals: addUp(results),
    commands: Object.fromEntries(failing.map((seed) => [seed, `repeat ${seed}`])),
    ...more,
  };
}

it('merges the totals and the commands of failed seeds', () => {
  const { totals, seconds, commands } = mergeShardResults([part(1, [4]), part(2, []), part(3, [21, 29])]);
  expect(totals).toMatchObject({ count: 30, first: 1, last: 30, kinds: { valid: 27, violated: 3 } });
  expect(commands).toEqual({ 4: 'repeat 4', 21: 'repeat 21', 29: 'repeat 29' });
  expect(seconds).toBe(6);
});

it('stops at the first failure, as a single machine would', () => {
  const parts = [part(1, []), part(2, [20]), part(3, [30])].map((one) => ({ ...one, keepGoing: false }));
  expect(mergeShardResults(parts).totals).toMatchObject({ count: 20, last: 20, kinds: { violated: 1 } });
});

it('counts the remaining seeds of an interrupted shard', () => {
  const shard = { index: 2, count: 3 };
  const some = { totals: addUp([fakeSeedResult(11), fakeSeedResult(12, { kind: 'violated' })]) };
  expect(countRemainingSeeds(part(2, []), shard)).toBe(0);
  expect(countRemainingSeeds(part(2, [], some), shard)).toBe(8);
  expect(countRemainingSeeds(part(2, [], { ...some, keepGoing: false }), shard)).toBe(0);
});

it.each([
  [
    'The environment failed: The simulation cannot run the program on n1, because it made 9 system calls without ever waiting.',
    '1 of 10 seeds showed something that may be a failure.',
  ],
  [
    'The failure may be due to the simulation, which does not support splice. Test on real time with --env local.',
    '1 of 10 seeds showed something that may be a failure.',
  ],
  ['No cas swapped a value.', '9 of 10 seeds passed; the rest were inconclusive.'],
])('judges a shard of an older version by the wording "%s"', (reason, headline) => {
  const store = mkdtempSync(join(tmpdir(), 'shards-'));
  onTestFinished(() => rmSync(store, { recursive: true }));
  mkdirSync(join(store, 'parts'));
  const results = Array.from({ length: 10 }, (_, seed) =>
    fakeSeedResult(seed, seed === 3 ? { kind: 'inconclusive', reasons: [reason] } : {}),
  );
  writeFileSync(
    join(store, 'parts/old.json'),
    JSON.stringify({ schema: 1, ...part(1, []), totals: { ...addUp(results), unexplained: undefined, undecided: [] } }),
  );
  expect(judgeExploration(readShardResult(store, 'old')!.totals, 10).outcome.headline).toBe(headline);
});

it('does not pass a shard of format 2 in which only a race was refused', () => {
  const store = mkdtempSync(join(tmpdir(), 'shards-'));
  onTestFinished(() => rmSync(store, { recursive: true }));
  mkdirSync(join(store, 'parts'));
  const results = Array.from({ length: 10 }, (_, seed) => fakeSeedResult(seed));
  const raceRefusal = { seed: 3, reason: 'Refused.' };
  const totals = { ...addUp(results), unexplained: undefined, undecided: [], raceRefusal };
  writeFileSync(join(store, 'parts/old.json'), JSON.stringify({ schema: 2, ...part(1, []), totals }));
  expect(judgeExploration(readShardResult(store, 'old')!.totals, 10).outcome).toMatchObject({
    exitCode: 2,
    reasons: ['Seed 3: Refused.'],
  });
});

it.each(['{"schema":2,', '{"schema":1}'])('names the damaged result %s', (text) => {
  const store = mkdtempSync(join(tmpdir(), 'shards-'));
  onTestFinished(() => rmSync(store, { recursive: true }));
  mkdirSync(join(store, 'parts'));
  writeFileSync(join(store, 'parts/a.json'), text);
  expect(() => readShardResult(store, 'a')).toThrow('a.json is damaged');
});
