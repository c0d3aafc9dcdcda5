import { expect, test } from 'vitest';
import { write } from './testing/bodies.ts';
import { TestCluster } from './testing/cluster.ts';

const quiet = { antiEntropy: 'off', readRepair: 'off' };

test('the coordinator hands off a missed write, and drops the hint when it is acknowledged', async () => {
  const cluster = new TestCluster({ values: quiet });
  cluster.isolate('n3');
  expect(cluster.write('n1', 1)).toEqual({ type: 'write_ok' });
  cluster.advance(1_000);
  expect(cluster.machine('n1').inspect()['hints']).toBe(1);
  cluster.fire('n1', 'upkeep');
  cluster.settle();
  cluster.takeTrace();
  cluster.heal();

  cluster.fire('n1', 'upkeep');
  cluster.settle();
  expect(cluster.held('n3')).toEqual([1]);
  expect(cluster.machine('n1').inspect()['hints']).toBe(0);
  await expect([...cluster.takeTrace(), ''].join('\n')).toMatchFileSnapshot('testdata/hand-off.txt');
});

test('hints survive a crash of the coordinator', () => {
  const cluster = new TestCluster({ values: quiet });
  cluster.isolate('n3');
  cluster.write('n1', 1);
  cluster.advance(1_000);
  cluster.crash('n1');
  cluster.heal();
  cluster.start('n1');

  cluster.advance(200);
  expect(cluster.held('n3')).toEqual([1]);
  cluster.crash('n1');
  cluster.start('n1');
  expect(cluster.machine('n1').inspect()['hints']).toBe(0);
});

test('hints do not count toward W', () => {
  const cluster = new TestCluster();
  cluster.isolate('n1');

  const answer = cluster.request('n1', write(1, 1));
  cluster.advance(3_000);
  expect(cluster.machine('n1').inspect()['hints']).toBe(2);
  expect(cluster.response(answer)).toMatchObject({ type: 'error', code: 0 });
});

test('a late acknowledgment of an older version does not drop the hint for a newer one', () => {
  const cluster = new TestCluster({ values: quiet });
  cluster.isolate('n3');
  cluster.write('n1', 1);
  cluster.advance(1_000);
  cluster.heal();
  cluster.fire('n1', 'upkeep');
  cluster.deliver('n1', 'n3', 'hand-off');
  const late = cluster.intercept('n3', 'n1');
  cluster.isolate('n3');
  cluster.write('n1', 2);
  cluster.advance(1_000);
  cluster.heal();

  cluster.release(late);
  expect(cluster.machine('n1').inspect()['hints']).toBe(1);
  cluster.advance(400);
  expect([cluster.held('n3'), cluster.machine('n1').inspect()['hints']]).toEqual([[2], 0]);
});

test('hints are handed off one batch at a time', () => {
  const cluster = new TestCluster({ values: { ...quiet, batch: 2 } });
  cluster.isolate('n3');
  for (const key of ['a', 'b', 'c']) cluster.write('n1', 1, key);
  cluster.advance(1_000);
  cluster.heal();

  cluster.fire('n1', 'upkeep');
  expect(cluster.inFlight).toHaveLength(1);
  cluster.settle();
  expect(cluster.machine('n3').node.replica.keys()).toEqual(['a', 'b']);
  cluster.fire('n1', 'upkeep');
  cluster.settle();
  expect(cluster.machine('n3').node.replica.keys()).toEqual(['a', 'b', 'c']);
});

test('anti-entropy leaves both replicas with the newest version of each key', async () => {
  const cluster = new TestCluster({ nodes: 2, values: { read: 1, write: 1, handoff: 'off', readRepair: 'off' } });
  cluster.isolate('n1');
  for (const [name, key, counter] of [
    ['n1', 'a', 1],
    ['n2', 'a', 2],
    ['n1', 'b', 2],
    ['n2', 'b', 1],
    ['n1', 'c', 1],
    ['n2', 'd', 1],
  ] as const)
    cluster.ask(name, write(counter, counter, 'A', key));
  cluster.heal();
  cluster.takeTrace();

  cluster.fire('n1', 'upkeep');
  cluster.settle();
  const held = (name: string) => ['a', 'b', 'c', 'd'].map((key) => cluster.machine(name).peek(key));
  expect([held('n1'), held('n2')]).toEqual([
    [2, 2, 1, 1],
    [2, 2, 1, 1],
  ]);
  await expect([...cluster.takeTrace(), ''].join('\n')).toMatchFileSnapshot('testdata/anti-entropy.txt');
});

test('anti-entropy eventually covers every key range with every peer', () => {
  const values = { read: 1, write: 1, handoff: 'off', readRepair: 'off', batch: 2 };
  const cluster = new TestCluster({ nodes: 3, values });
  cluster.isolate('n1');
  const keys = ['a', 'b', 'c', 'd', 'e'];
  for (const key of keys) cluster.ask('n2', write(1, 1, 'A', key));
  cluster.advance(1_500);
  for (const name of ['n2', 'n3']) expect(cluster.machine(name).node.replica.keys()).toEqual(keys);
  cluster.heal();

  cluster.advance(5 * 2 * 200);
  expect(cluster.machine('n1').node.replica.keys()).toEqual(keys);
});

test('the reply to a digest covers only its range, and each range goes to every peer before the next', () => {
  const cluster = new TestCluster({ values: { read: 1, write: 1, handoff: 'off', readRepair: 'off', batch: 1 } });
  cluster.isolate('n1');
  for (const key of ['a', 'c']) cluster.ask('n1', write(1, 1, 'A', key));
  for (const key of ['b', 'd']) cluster.ask('n2', write(1, 1, 'A', key));
  cluster.heal();
  const digests = (): string[] => {
    cluster.takeTrace();
    cluster.fire('n1', 'upkeep');
    cluster.settle();
    return cluster.takeTrace().filter((line) => !line.includes('saves'));
  };

  expect([digests(), digests(), digests(), digests()]).toMatchInlineSnapshot(`
    [
      [
        "n1 > n2: digest after the start until a: a(1 A)",
        "n2 > n1: push of nothing, wants a",
        "n1 > n2: push of a=1(1 A)",
      ],
      [
        "n1 > n3: digest after the start until a: a(1 A)",
        "n3 > n1: push of nothing, wants a",
        "n1 > n3: push of a=1(1 A)",
      ],
      [
        "n1 > n2: digest after a until the end: c(1 A)",
        "n2 > n1: push of b=1(1 A), wants c",
        "n1 > n2: push of c=1(1 A)",
      ],
      [
        "n1 > n3: digest after a until b: b(1 A)",
      ],
    ]
  `);
});

test('a digest gets no reply if the replicas are identical', () => {
  const cluster = new TestCluster();
  cluster.write('n1', 1);
  cluster.takeTrace();

  cluster.fire('n1', 'upkeep');
  cluster.settle();
  expect(cluster.takeTrace()).toMatchInlineSnapshot(`
    [
      "n1 > n2: digest after the start until the end: a(1 n1.1.2)",
    ]
  `);
});

test('read repair updates a stale replica, even if it replies after the quorum', async () => {
  const cluster = new TestCluster({ values: { antiEntropy: 'off', handoff: 'off' } });
  cluster.isolate('n3');
  cluster.write('n1', 1);
  cluster.advance(1_000);
  cluster.heal();
  cluster.takeTrace();

  expect(cluster.read('n2')).toBe(1);
  expect(cluster.held('n3')).toEqual([1]);
  await expect([...cluster.takeTrace(), ''].join('\n')).toMatchFileSnapshot('testdata/read-repair.txt');
});

test('without any repair mechanism, a replica never receives a missed write', () => {
  const cluster = new TestCluster({ values: { antiEntropy: 'off', handoff: 'off', readRepair: 'off' } });
  cluster.isolate('n3');
  cluster.write('n1', 1);
  cluster.advance(1_000);
  cluster.heal();

  cluster.read('n2');
  cluster.advance(10_000);
  expect(cluster.held('n3')).toEqual([null]);
});
