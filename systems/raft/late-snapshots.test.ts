/** Snapshots that come late, in pieces of two, or to a node whose log says something else. */
import { expect, test } from 'vitest';
import type { InstallSnapshot, SnapshotReply } from './dialect.ts';
import { openSession, write } from './testing/bodies.ts';
import { TestCluster } from './testing/cluster.ts';

/** n1 leads; n3 has missed so much that n1 has forgotten it, is well again, and n1 is about to send it a snapshot. */
function lagging(values: { readonly [name: string]: number } = {}): TestCluster {
  const cluster = new TestCluster({ values: { snapshotEvery: 4, ...values }, traceActions: true });
  cluster.elect('n1');
  cluster.ask('n1', openSession);
  cluster.isolate('n3');
  for (let value = 1; value <= 12; value++) cluster.ask('n1', write(2, value, value));
  cluster.heal();
  cluster.fire('n1', 'heartbeat');
  cluster.settle('append', 'append-reply');
  cluster.takeTrace();
  return cluster;
}

test('a snapshot in one part that comes once more, when its follower has gone on, takes nothing back', () => {
  const cluster = lagging();
  const snapshot = cluster.intercept('n1', 'n3');
  cluster.release(snapshot);
  cluster.settle();
  for (let value = 13; value <= 15; value++) cluster.ask('n1', write(2, value, value));
  cluster.fire('n1', 'heartbeat');
  cluster.settle();
  const before = cluster.machine('n3').inspect();
  expect(before).toMatchObject({ commit: 17, applied: 17 });

  cluster.release(snapshot);

  expect(snapshot.map(({ text }) => (JSON.parse(text) as InstallSnapshot).isLast)).toEqual([true]);
  expect(cluster.machine('n3').inspect()).toEqual(before);
  expect(cluster.machine('n3').peek('a')).toBe(15);
});

test('a snapshot replaces a longer log that says something else, on disk, too', async () => {
  // Given n1, which has appended much that nobody else has; and n2, which leads after it and has forgotten the beginning.
  const cluster = new TestCluster({ values: { snapshotEvery: 4 }, traceActions: true });
  cluster.elect('n1');
  cluster.ask('n1', openSession);
  cluster.isolate('n1');
  for (let value = 1; value <= 20; value++) cluster.request('n1', write(2, value, value));
  cluster.settle();
  cluster.elect('n2');
  for (let value = 1; value <= 9; value++) cluster.ask('n2', write(2, value, 100 + value));
  expect(cluster.node('n2').log.base).toBeGreaterThan(2);
  cluster.takeTrace();

  cluster.heal();
  cluster.fire('n2', 'heartbeat');
  cluster.settle();

  const after = { commit: 12, applied: 12, length: 12, snapshot: 12 };
  expect(cluster.machine('n1').inspect()).toMatchObject(after);
  cluster.crash('n1');
  cluster.start('n1');
  expect(cluster.machine('n1').inspect()).toMatchObject(after);
  expect(cluster.machine('n1').peek('a')).toBe(109);
  await expect(`${cluster.takeTrace().join('\n')}\n`).toMatchFileSnapshot('testdata/snapshot-over-a-longer-log.txt');
});

test('parts of two snapshots of one term are not put together', () => {
  // Given n3, which has the first part of one snapshot.
  const cluster = lagging({ snapshotChunk: 1 });
  const [letter] = cluster.intercept('n1', 'n3');
  const first = JSON.parse(letter?.text ?? '') as InstallSnapshot;
  cluster.inject('n1', 'n3', first);
  cluster.inFlight.length = 0;

  // When the second and last part of a later one comes.
  cluster.inject('n1', 'n3', { ...first, index: first.index + 1, offset: 1, isLast: true });

  // Then it asks for that one from its beginning.
  expect(cluster.machine('n3').inspect()).toMatchObject({ snapshot: 0 });
  expect(cluster.inFlight.map(({ text }) => JSON.parse(text) as SnapshotReply)).toMatchObject([
    { type: 'snapshot-reply', index: first.index + 1, received: 0 },
  ]);
});

test('an answer to a part of another snapshot moves nothing on', () => {
  const cluster = lagging({ snapshotChunk: 1 });
  const [letter] = cluster.intercept('n1', 'n3');
  const { term, round, index } = JSON.parse(letter?.text ?? '') as InstallSnapshot;
  const reply = { type: 'snapshot-reply', term, round, offset: 0, received: 1 } as const;

  cluster.inject('n3', 'n1', { ...reply, index: index - 1 });
  expect(cluster.inFlight).toEqual([]);

  cluster.inject('n3', 'n1', { ...reply, index });
  expect(cluster.inFlight.map(({ text }) => JSON.parse(text) as InstallSnapshot)).toMatchObject([
    { type: 'snapshot', index, offset: 1 },
  ]);
});
