import { expect, test } from 'vitest';
import { isCrashEffect } from '../../core/observed/disk-calls.ts';
import { milliseconds } from '../../core/time.ts';
import type { ListedCall } from '../cases/listing.ts';
import { type StagedCase, assignStages } from '../cases/case-order.ts';
import { type PlannedCase, planStages } from './stages.ts';
import { call, name, plan } from '../cases/testing/listed-calls.ts';

const named = (one: ListedCall, stack = one.site.stack): ListedCall => ({
  ...one,
  site: { ...one.site, stack, functions: [stack] },
});

const kills = (cases: readonly StagedCase[]): readonly StagedCase[] =>
  cases.filter(({ problem }) => problem.effect === 'kill');

test('the first stage has one node for its sites, and all nodes for the other sites', () => {
  const onAll = (file: string): readonly ListedCall[] => ['n1', 'n2', 'n3'].map((n) => call(n, 900, 'remove', file));
  const alone = plan(1, [call('n1', -5, 'remove', 'snapshot'), call('n1', 900, 'remove', 'log')]);
  const all = [...alone, ...plan(3, [...onAll('log'), ...onAll('snapshot')])];
  const staged = assignStages(all);
  expect(staged).toHaveLength(all.length);
  expect(kills(staged).map(({ stage, scope, problem }) => `${stage} ${scope} ${problem.site.file}`)).toEqual([
    '1 alone log',
    '1 all snapshot',
    '2 all log',
    '2 one snapshot',
    '2 one log',
    '2 majority snapshot',
    '2 majority log',
    '3 alone snapshot',
  ]);
});

test('other previous calls wait for the second stage, unless the site has no symbols', () => {
  const calls = [call('n1', 500, 'remove', 'a', 'sync a'), call('n1', 900, 'remove', 'a', 'write a')];
  const stages = [calls, calls.map((one) => named(one))].map((own) =>
    kills(assignStages(plan(1, own))).map(({ stage }) => stage),
  );
  expect(stages).toEqual([
    [1, 1],
    [1, 2],
  ]);
});

test('the first stage has one crash per state of the disk and of the acknowledged writes', () => {
  const calls = [call('n1', 100, 'create'), call('n1', 200, 'write'), call('n1', 300, 'sync')];
  const crashes = (acknowledgedAt: readonly number[]): readonly string[] =>
    assignStages(plan(1, calls, true, acknowledgedAt))
      .filter(({ stage, problem }) => stage === 1 && isCrashEffect(problem.effect))
      .map(name)
      .toSorted();
  // The states are: no file, an empty file, and a file with its data.
  expect(crashes([])).toEqual(['kill create', 'kill write', 'power write', 'power-torn write']);
  expect(crashes([milliseconds(150)])).toEqual([
    'kill create',
    'kill write',
    'power create',
    'power write',
    'power-data write',
    'power-torn write',
  ]);
});

test('temporary files with one stack do not run in a row', () => {
  const temporary = ['a', 'b', 'c'].map((file, index) => named(call('n1', 100 + index, 'remove', file), 'cleanUp'));
  const cases = assignStages(plan(1, [...temporary, named(call('n1', 900, 'remove', 'log'), 'compact')]));
  expect(cases.slice(0, 4).map(({ problem }) => problem.site.file)).toEqual(['a', 'log', 'b', 'c']);
});

const sweep = plan(1, [call('n1', -5, 'create', 'id'), call('n1', 9, 'write'), call('n1', 10, 'sync')]);

test('shards divide every stage, in the same way with and without --stages', () => {
  const shards = (stages?: number): readonly (readonly PlannedCase[])[] =>
    [1, 2].map((index) =>
      planStages(sweep, { shard: { index, count: 2 }, stages }).plans.flatMap(({ cases }) => cases),
    );
  expect(shards().map((own) => [...new Set(own.map(({ stage }) => stage))].join())).toEqual(['1,2,3', '1,2,3']);
  expect(new Set(shards().flat())).toEqual(new Set(assignStages(sweep)));
  expect(shards(1)).toEqual(shards());
});

test('--site finds a site of a later stage, and says so if --stages leaves it out', () => {
  expect(planStages(sweep, { site: ['create id'] }).plans.map(({ stage }) => stage)).toEqual([3]);
  expect(() => planStages(sweep, { site: ['create id'], stages: 1 })).toThrow('in stage 3');
});

test('a selected site keeps its crashes in the first stage, even if another site has the same', () => {
  const [first] = planStages(sweep, { site: ['sync log'] }).plans;
  expect(((first?.cases ?? []) as readonly StagedCase[]).map(name)).toContain('power sync');
});

test('a case from empty folders waits for the last stage if it has a copy from prepared ones', () => {
  const cases = plan(1, [call('n1', 9, 'remove')]).slice(0, 1);
  const staged = assignStages([...cases.map((one) => ({ ...one, hasPreparedCopy: true })), ...cases]);
  expect(staged.map(({ stage, hasPreparedCopy }) => [stage, hasPreparedCopy])).toEqual([
    [1, undefined],
    [3, true],
  ]);
});
