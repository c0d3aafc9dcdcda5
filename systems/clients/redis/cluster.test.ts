import { expect, test } from 'vitest';
import { parseStatus } from './cluster.ts';

/** Returns the output of CLUSTER NODES on the node `id`, after `d` replaced `a`. */
const viewOf = (id: string): string =>
  [
    'c 127.0.0.1:3@13 master - 0 0 3 connected 10923-16383',
    'a 127.0.0.1:1@11 slave d 0 0 1 connected',
    'b 127.0.0.1:2@12 master - 0 0 2 connected 5461-10922',
    'd 127.0.0.1:4@14 master - 0 0 7 connected 0-5460',
    'e 127.0.0.1:5@15 master - 0 0 5 connected',
  ]
    .map((line) => `${line.startsWith(id) ? line.replace(/master|slave/, 'myself,$&') : line}\n`)
    .join('');

test("shards are numbered by their slots, and their term is the primary's epoch", () => {
  expect(['a', 'b', 'c', 'd'].map((id) => parseStatus(viewOf(id)))).toEqual([
    { group: 'shard1', leader: false, term: 7 },
    { group: 'shard2', leader: true, term: 2 },
    { group: 'shard3', leader: true, term: 3 },
    { group: 'shard1', leader: true, term: 7 },
  ]);
});

test('a primary without slots is in no shard', () => {
  expect(parseStatus(viewOf('e'))).toEqual([]);
});

test('a node names no shard while it knows no owner of lower slots, because it would miscount', () => {
  expect(parseStatus(viewOf('c').replace(' 0-5460', ''))).toEqual([]);
  expect(parseStatus(viewOf('c').replace(' 0-5460', ' 0 1-5460 [7->-b]'))).toMatchObject({ group: 'shard3' });
});
