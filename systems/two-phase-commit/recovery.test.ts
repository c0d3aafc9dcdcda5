import { expect, test } from 'vitest';
import { nodeNames } from '../../src/core/ids.ts';
import { twoPhaseCommit } from './system.ts';
import { read, write } from '../testing/bodies.ts';
import { TestCluster } from './testing/cluster.ts';

/** Recovery from a crash in each state of the protocol. */

const nodes = ['n1', 'n2', 'n3'] as const;

test('a coordinator that crashed in INIT has logged and sent nothing', () => {
  const cluster = new TestCluster();
  cluster.request('n1', write(5));
  cluster.crashBeforeSync('n1');
  cluster.start('n1');

  expect(cluster.inFlight).toEqual([]);
  expect(cluster.call('n1', write(6))).toBe('write_ok');
});

test('a coordinator that crashed in WAIT aborts', async () => {
  const cluster = new TestCluster({ traceActions: true });
  const request = cluster.request('n1', write(5));
  cluster.settle('prepare');
  cluster.restart('n1');
  cluster.settle();

  expect(cluster.result(request)).toBe(null);
  expect(cluster.held(...nodes)).toEqual([null, null, null]);
  for (const name of nodes) expect(cluster.machine(name).inspect()).toMatchObject({ ready: 0, unacknowledged: 0 });
  await expect([...cluster.takeTrace(), ''].join('\n')).toMatchFileSnapshot('testdata/coordinator-in-wait.txt');
});

test.each(['before', 'after'] as const)(
  'a coordinator that crashed in COMMIT, %s a participant received the decision, commits',
  (when) => {
    const cluster = new TestCluster();
    const request = cluster.request('n1', write(5));
    cluster.settle('prepare', 'vote-commit');
    expect(cluster.result(request)).toBe('write_ok');
    if (when === 'after') cluster.deliver('n1', 'n2', 'global-commit');
    cluster.inFlight.length = 0;
    cluster.restart('n1');
    cluster.settle();

    expect(cluster.held(...nodes)).toEqual([5, 5, 5]);
    for (const name of nodes) expect(cluster.machine(name).inspect()).toMatchObject({ ready: 0, unacknowledged: 0 });
  },
);

test('a decision that was not durable at the crash was never sent', () => {
  const cluster = new TestCluster();
  cluster.request('n1', write(5));
  cluster.settle('prepare');
  cluster.deliver('n2', 'n1', 'vote-commit');
  cluster.deliver('n3', 'n1', 'vote-commit');
  cluster.crashBeforeSync('n1');
  expect(cluster.inFlight).toEqual([]);
  cluster.start('n1');
  cluster.settle();

  expect(cluster.held(...nodes)).toEqual([null, null, null]);
});

test('a coordinator that crashed in ABORT resends its decision', () => {
  const cluster = new TestCluster();
  cluster.isolate('n3');
  cluster.request('n1', write(5));
  cluster.advance(700);
  cluster.restart('n1');
  cluster.heal();
  cluster.advance(100);

  expect(cluster.machine('n1').inspect()['unacknowledged']).toBe(0);
});

test('a fully acknowledged transaction stays forgotten after a crash', () => {
  const cluster = new TestCluster();
  cluster.call('n1', write(5));
  cluster.restart('n1');

  expect(cluster.inFlight).toEqual([]);
  expect(cluster.timers('n1')).toEqual([]);
  expect(cluster.read('n1')).toBe(5);
});

test('a participant that crashed in READY restores its locks, blocks, and requests the decision', async () => {
  const cluster = new TestCluster({ traceActions: true });
  cluster.call('n1', write(1));
  cluster.request('n1', write(2));
  cluster.settle('prepare');
  cluster.crash('n1');
  cluster.inFlight.length = 0;
  cluster.restart('n2');
  cluster.takeTrace();

  const reading = cluster.request('n2', read());
  expect(cluster.call('n2', write(3))).toBe('code 30');
  cluster.advance(800);
  expect(cluster.result(reading)).toBe('code 11');
  expect(cluster.machine('n2').inspect()['ready']).toBe(1);

  cluster.start('n1');
  cluster.settle();
  expect([cluster.read('n2'), cluster.call('n2', write(3))]).toEqual([1, 'write_ok']);
  await expect([...cluster.takeTrace(), ''].join('\n')).toMatchFileSnapshot('testdata/participant-in-ready.txt');
});

test('a READY participant blocks for as long as the coordinator is down', () => {
  const cluster = new TestCluster();
  cluster.request('n1', write(2));
  cluster.settle('prepare', 'vote-commit');
  cluster.crash('n1');
  cluster.inFlight.length = 0;
  cluster.advance(600_000);

  expect(cluster.machine('n2').inspect()['ready']).toBe(1);
  cluster.start('n1');
  cluster.settle();
  expect(cluster.held(...nodes)).toEqual([2, 2, 2]);
});

test.each([1, 3, 100])('100 locked keys are released within the claimed recovery time, with batches of %i', (batch) => {
  const values = { batch };
  const cluster = new TestCluster({ values });
  const keys = Array.from({ length: 100 }, (_, index) => `k${index}`);
  for (const key of keys) cluster.request('n1', write(5, key));
  cluster.settle('prepare');
  cluster.restart('n1');
  // Drop the first messages after the restart.
  cluster.inFlight.length = 0;
  const [claim] = twoPhaseCommit.claims({ bug: null, values }, nodeNames(3));
  cluster.advance((claim?.recoversWithin ?? Number.NaN) / 1e6);

  for (const name of nodes) expect(cluster.machine(name).inspect()).toMatchObject({ ready: 0, unacknowledged: 0 });
});

test('a participant that voted abort votes abort again after a crash', () => {
  const cluster = new TestCluster();
  cluster.request('n2', write(2));
  cluster.request('n1', write(1));
  const prepare = cluster.intercept('n1', 'n2');
  cluster.release(prepare);
  cluster.inFlight.length = 0;
  cluster.restart('n2');
  cluster.settle();
  cluster.takeTrace();

  // n2's own transaction has aborted and released the lock, but n2 must not change its vote.
  cluster.release(prepare);
  cluster.settle();
  expect(cluster.takeTrace()).toContain('n2 > n1: VOTE-ABORT n1.1.1');
});

test('a vote that was not durable at the crash was never sent', () => {
  const cluster = new TestCluster();
  cluster.request('n1', write(5));
  cluster.deliver('n1', 'n2', 'prepare');
  cluster.crashBeforeSync('n2');
  cluster.start('n2');

  expect(cluster.inFlight.some(({ from }) => from === 'n2')).toBe(false);
  expect(cluster.machine('n2').inspect()['ready']).toBe(0);
  cluster.advance(100);
  expect(cluster.held(...nodes)).toEqual([5, 5, 5]);
});

test('a participant that crashed in COMMIT acknowledges the resent decision', () => {
  const cluster = new TestCluster();
  cluster.request('n1', write(5));
  cluster.settle('prepare', 'vote-commit', 'global-commit');
  cluster.inFlight.length = 0;
  cluster.restart('n2');

  expect(cluster.held('n2')).toEqual([5]);
  cluster.advance(100);
  expect(cluster.machine('n1').inspect()['unacknowledged']).toBe(0);
});

test('compaction keeps unfinished transactions and the state needed to reject a late PREPARE', async () => {
  const cluster = new TestCluster({ values: { compactEvery: 1 } });
  cluster.call('n1', write(1));
  cluster.request('n2', write(7, 'b'));
  const late = cluster.intercept('n2', 'n3');
  cluster.advance(700);
  cluster.call('n2', write(8, 'b'));
  cluster.request('n1', write(2));
  cluster.settle('prepare');
  cluster.inFlight.length = 0;
  for (const name of nodes) cluster.restart(name);
  cluster.takeTrace();

  cluster.release(late);
  expect(cluster.machine('n3').inspect()['ready']).toBe(1);
  cluster.settle();
  expect(nodes.map((name) => [cluster.read(name), cluster.read(name, 'b')])).toEqual([
    [1, 8],
    [1, 8],
    [1, 8],
  ]);
  for (const name of nodes) expect(cluster.machine(name).inspect()).toMatchObject({ ready: 0, unacknowledged: 0 });
});

test('a single node ends a decision whose END record was lost in a crash', () => {
  const cluster = new TestCluster({ nodes: 1, values: { maxOpen: 1 } });
  cluster.delaySync('n1');
  cluster.request('n1', write(5));
  cluster.crash('n1', cluster.unsyncedWrites('n1') - 1);
  cluster.start('n1');

  expect(cluster.held('n1')).toEqual([5]);
  expect(cluster.call('n1', write(6))).toBe('write_ok');
});
