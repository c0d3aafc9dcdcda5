import { expect, test } from 'vitest';
import type { Json } from '../../src/core/json.ts';
import { TestCluster } from './testing/cluster.ts';

const write = (session: number, sequence: number, value: number, key = 'a') => ({
  type: 'write',
  key,
  value,
  session,
  sequence,
});
const cas = (session: number, sequence: number, from: number, to: number) => ({
  type: 'cas',
  key: 'a',
  from,
  to,
  session,
  sequence,
});

function setUp(values: { readonly [name: string]: number } = {}): { cluster: TestCluster; session: number } {
  const cluster = new TestCluster({ values });
  cluster.elect('n1');
  const opened = cluster.ask('n1', { type: 'open_session' });
  return { cluster, session: Number(opened?.['session']) };
}

test('cas swaps on a match, returns the value on a mismatch, and reports a missing key', () => {
  const { cluster, session } = setUp();

  expect(cluster.ask('n1', cas(session, 1, 1, 2))).toEqual({ type: 'error', code: 20, text: 'Key a does not exist' });
  expect(cluster.ask('n1', write(session, 2, 1))).toEqual({ type: 'write_ok' });
  expect(cluster.ask('n1', cas(session, 3, 1, 2))).toEqual({ type: 'cas_ok' });
  expect(cluster.ask('n1', cas(session, 4, 1, 3))).toEqual({
    type: 'error',
    code: 22,
    text: 'Key a has a different value',
    current: 2,
  });
  expect(cluster.ask('n1', { type: 'read', key: 'a' })).toEqual({ type: 'read_ok', value: 2 });
  expect(cluster.ask('n1', { type: 'read', key: 'b' })).toEqual({
    type: 'error',
    code: 20,
    text: 'Key b does not exist',
  });
});

test('a duplicate request is applied once, and both copies get the same response', () => {
  const { cluster, session } = setUp();
  cluster.ask('n1', write(session, 1, 1));

  const twice = [cluster.request('n1', cas(session, 2, 1, 2)), cluster.request('n1', cas(session, 2, 1, 2))];
  cluster.settle();

  expect(twice.map((id) => cluster.response(id))).toEqual([{ type: 'cas_ok' }, { type: 'cas_ok' }]);
  expect(cluster.node('n1').log.lastIndex).toBe(5);
});

test('a duplicate transaction is applied once, atomically', () => {
  const { cluster, session } = setUp();
  const txn = (sequence: number, ...parts: readonly Json[]) => ({ type: 'txn', txn: parts, session, sequence });
  cluster.ask('n1', txn(1, ['append', 'a', 1]));

  const twice = txn(2, ['read', 'a', null], ['append', 'a', 2], ['append', 'b', 3], ['read', 'a', null]);
  const answers = [cluster.request('n1', twice), cluster.request('n1', twice)];
  cluster.settle();

  const done = [
    ['read', 'a', [1]],
    ['append', 'a', 2],
    ['append', 'b', 3],
    ['read', 'a', [1, 2]],
  ];
  expect(answers.map((id) => cluster.response(id))).toEqual([1, 2].map(() => ({ type: 'txn_ok', txn: done })));
  expect(['a', 'b', 'c'].map((key) => cluster.machine('n1').peek(key))).toEqual([[1, 2], [3], null]);
  expect(cluster.ask('n1', txn(3, ['w', 'a', 1]))).toMatchObject({ code: 12 });
});

test('retries are deduplicated across leader changes and full restarts', () => {
  const { cluster, session } = setUp();
  cluster.ask('n1', write(session, 1, 1));
  cluster.request('n1', cas(session, 2, 1, 2));
  cluster.deliver('n1', 'n2'); // Only n2 receives the entry.
  cluster.inFlight.length = 0;
  cluster.crash('n1');
  cluster.elect('n2');
  cluster.ask('n2', { type: 'open_session' });
  cluster.ask('n2', write(6, 1, 1)); // Another client writes 1 again, so a repeated cas would succeed.

  expect(cluster.ask('n2', cas(session, 2, 1, 2))).toEqual({ type: 'cas_ok' });
  expect(cluster.machine('n2').peek('a')).toBe(1);

  for (const name of ['n1', 'n2', 'n3']) {
    cluster.crash(name);
    cluster.start(name);
  }
  cluster.elect('n3');
  expect(cluster.ask('n3', cas(session, 2, 1, 2))).toEqual({ type: 'cas_ok' });
  expect(cluster.ask('n3', { type: 'read', key: 'a' })).toEqual({ type: 'read_ok', value: 1 });
});

test('an operation with an old sequence number is not applied', () => {
  const { cluster, session } = setUp();
  cluster.ask('n1', write(session, 1, 1));
  cluster.ask('n1', write(session, 2, 2));

  expect(cluster.ask('n1', write(session, 1, 1))).toMatchObject({ type: 'error', code: 13 });
  expect(cluster.machine('n1').peek('a')).toBe(2);
});

test('the least recently used session is evicted, and every replica rejects its commands', () => {
  // Given a limit of two sessions, of which the first was used most recently.
  const { cluster, session: first } = setUp({ maxSessions: 2 });
  const second = Number(cluster.ask('n1', { type: 'open_session' })?.['session']);
  cluster.ask('n1', write(first, 1, 1));
  cluster.ask('n1', { type: 'open_session' });

  expect(cluster.ask('n1', write(second, 1, 2))).toEqual({
    type: 'error',
    code: 14,
    text: `Unknown session ${second}; open a new one`,
  });
  expect(cluster.ask('n1', write(first, 2, 3, 'b'))).toEqual({ type: 'write_ok' });
  expect(cluster.ask('n1', write(77, 1, 4))).toMatchObject({ code: 14 });

  cluster.fire('n1', 'heartbeat');
  cluster.settle();
  expect(['n1', 'n2', 'n3'].map((name) => [cluster.machine(name).peek('a'), cluster.machine(name).peek('b')])).toEqual([
    [1, 3],
    [1, 3],
    [1, 3],
  ]);
});

test('a leader that steps down returns the indefinite error 13 for its uncommitted entries', () => {
  const { cluster, session } = setUp();
  const id = cluster.request('n1', write(session, 1, 1));
  cluster.deliver('n1', 'n2');
  cluster.isolate('n1');
  cluster.advance(3_000);
  cluster.heal();
  cluster.advance(3_000);

  expect(cluster.response(id)).toMatchObject({ type: 'error', code: 13 });
  // n2 had the entry, so it won the election and committed the write.
  expect(['n1', 'n2', 'n3'].map((name) => cluster.machine(name).peek('a'))).toEqual([1, 1, 1]);
});

test('an invalid request is rejected before anything is written', () => {
  const { cluster } = setUp();
  cluster.takeTrace();

  expect(cluster.ask('n1', { type: 'rename', key: 'a' })).toMatchObject({ code: 10 });
  expect(cluster.ask('n1', { type: 'read' })).toMatchObject({ code: 12 });
  expect(cluster.ask('n1', { type: 'write', key: 'a', session: 2, sequence: 1 })).toMatchObject({ code: 12 });
  expect(cluster.ask('n1', { type: 'write', key: 'a', value: 1 })).toMatchObject({ code: 12 });
  expect(cluster.ask('n1', { type: 'cas', key: 'a', from: 1, session: 2, sequence: 1 })).toMatchObject({ code: 12 });
  expect(cluster.takeTrace().filter((line) => line.includes('saves'))).toEqual([]);
});
