import { expect, test } from 'vitest';
import { openSession, read, remove, write } from './testing/bodies.ts';
import { TestCluster } from './testing/cluster.ts';

/** n1 leads, has session 2, and the values 1, 2, ... were written to a. */
function scene(writes: number, values: { readonly [name: string]: number } = {}): TestCluster {
  const cluster = new TestCluster({ values: { snapshotEvery: 4, ...values }, traceActions: true });
  cluster.elect('n1');
  cluster.ask('n1', openSession);
  for (let value = 1; value <= writes; value++) cluster.ask('n1', write(2, value, value));
  return cluster;
}

/** n3 has missed so much that n1 has forgotten it; it is well again, and a heartbeat is on its way to it. */
function lagging(values: { readonly [name: string]: number } = {}): TestCluster {
  const cluster = scene(1, values);
  cluster.isolate('n3');
  for (let value = 2; value <= 12; value++) cluster.ask('n1', write(2, value, value));
  cluster.heal();
  cluster.takeTrace();
  cluster.fire('n1', 'heartbeat');
  return cluster;
}

const trace = (cluster: TestCluster): string => `${cluster.takeTrace().join('\n')}\n`;

test('a node compacts its log when it has applied enough, and a restart goes on from there', async () => {
  const cluster = scene(1);
  cluster.takeTrace();

  cluster.ask('n1', write(2, 2, 2));
  cluster.ask('n1', write(2, 3, 3));
  cluster.crash('n1');
  cluster.start('n1');

  expect(cluster.machine('n1').inspect()).toMatchObject({ commit: 4, applied: 4, length: 5, snapshot: 4 });
  expect(cluster.machine('n1').peek('a')).toBe(2);
  cluster.elect('n1');
  expect(cluster.ask('n1', write(2, 3, 3))).toEqual({ type: 'write_ok' });
  expect(cluster.ask('n1', read)).toEqual({ type: 'read_ok', value: 3 });
  await expect(trace(cluster)).toMatchFileSnapshot('testdata/snapshot-and-restart.txt');
});

test('a crash during compaction leaves the old log, and nobody has heard of what was lost with the new one', async () => {
  const cluster = scene(1);
  const id = cluster.request('n1', write(2, 2, 2));
  cluster.takeTrace();
  cluster.deliver('n1', 'n2');
  cluster.deliver('n2', 'n1'); // Commits entry 4, which makes compaction due.
  const answered = cluster.response(id);

  cluster.crashBeforeSync('n1');
  cluster.start('n1');

  expect(answered).toEqual({ type: 'write_ok' }); // The host would have held it, until the disk was written.
  expect(cluster.machine('n1').inspect()).toMatchObject({ commit: 0, applied: 0, length: 4, snapshot: 0, term: 1 });
  expect(cluster.node('n1').vote).toBe('n1');
  cluster.elect('n1');
  expect(cluster.ask('n1', read)).toEqual({ type: 'read_ok', value: 2 });
  await expect(trace(cluster)).toMatchFileSnapshot('testdata/snapshot-crash.txt');
});

test('a follower that needs what is forgotten gets a snapshot in parts, with the sessions, and then entries', async () => {
  const cluster = lagging({ snapshotChunk: 1 });

  cluster.settle();

  expect(cluster.machine('n3').inspect()).toMatchObject({ commit: 14, applied: 14, length: 14, snapshot: 14 });
  cluster.elect('n3');
  // The answer to the retry comes from the session.
  expect(cluster.ask('n3', write(2, 12, 12))).toEqual({ type: 'write_ok' });
  expect(cluster.ask('n3', write(2, 11, 11))).toMatchObject({ code: 13 });
  expect(cluster.ask('n3', read)).toEqual({ type: 'read_ok', value: 12 });
  await expect(trace(cluster)).toMatchFileSnapshot('testdata/snapshot-install.txt');
});

test('a follower that lags a little gets entries only', () => {
  const cluster = scene(1);
  cluster.isolate('n3');
  for (let value = 2; value <= 5; value++) cluster.ask('n1', write(2, value, value));
  expect(cluster.node('n1').snapshotIndex).toBe(4);
  cluster.heal();
  cluster.fire('n1', 'heartbeat');
  cluster.settle();

  expect(cluster.node('n3').log.lastIndex).toBe(7);
  expect(cluster.takeTrace().filter((line) => line.startsWith('n1 > n3: snapshot'))).toEqual([]);
});

test('a part that is lost is sent again after a heartbeat, and a part that comes twice is taken once', async () => {
  const cluster = lagging({ snapshotChunk: 1 });
  cluster.settle('append', 'append-reply');
  cluster.intercept('n1', 'n3'); // The first part is lost.
  cluster.fire('n1', 'heartbeat');
  cluster.settle('append', 'append-reply');
  const twice = cluster.intercept('n1', 'n3');
  cluster.release([...twice, ...twice]);
  cluster.settle();

  expect(cluster.machine('n3').inspect()).toMatchObject({ commit: 14, length: 14 });
  await expect(trace(cluster)).toMatchFileSnapshot('testdata/snapshot-lost-part.txt');
});

test('what is committed while a snapshot is on its way follows it as entries, and not as another snapshot', () => {
  const cluster = lagging({ snapshotChunk: 1 });
  cluster.settle('append', 'append-reply');
  const begun = cluster.node('n1').applied;
  for (let value = 13; value <= 30; value++) {
    cluster.request('n1', write(2, value, value));
    cluster.deliver('n1', 'n2', 'append');
    cluster.deliver('n2', 'n1');
  }
  cluster.settle();

  expect(cluster.node('n1').snapshotIndex).toBeGreaterThan(begun + 8);
  expect(cluster.machine('n3').peek('a')).toBe(30);
  const sent = cluster.takeTrace().filter((line) => line.startsWith('n1 > n3: snapshot'));
  expect(sent.length).toBeGreaterThan(1);
  expect(sent.filter((line) => !line.includes(`${begun}`))).toEqual([]);
});

test('a follower that restarts between two parts gets them from the beginning', async () => {
  const cluster = lagging({ snapshotChunk: 1 });
  cluster.settle('append', 'append-reply');
  cluster.deliver('n1', 'n3', 'snapshot');
  cluster.deliver('n3', 'n1', 'snapshot-reply');
  cluster.crash('n3');
  cluster.start('n3');
  cluster.settle();

  expect(cluster.machine('n3').inspect()).toMatchObject({ commit: 14, length: 14 });
  await expect(trace(cluster)).toMatchFileSnapshot('testdata/snapshot-restart-between.txt');
});

test('when the acknowledgement of the last part is lost, the leader goes on as soon as it hears of the end', () => {
  const cluster = lagging();
  cluster.settle('append', 'append-reply');
  cluster.deliver('n1', 'n3', 'snapshot');
  cluster.intercept('n3', 'n1');
  for (let value = 13; value <= 30; value++) cluster.ask('n1', write(2, value, value));

  for (let beats = 0; beats < 3; beats++) {
    cluster.fire('n1', 'heartbeat');
    cluster.settle();
  }

  expect(cluster.node('n3').log.lastIndex).toBe(cluster.node('n1').log.lastIndex);
  expect(cluster.machine('n3').peek('a')).toBe(30);
});

test('a snapshot holds the members of its index, not those of a change behind it that may be taken back', () => {
  // Given n1, which commits entry 4, and compacts its log, while the removal of n3 stands behind it.
  const cluster = scene(1);
  cluster.request('n1', write(2, 2, 2));
  cluster.request('n1', remove('n3'));
  cluster.deliver('n1', 'n2');
  cluster.deliver('n2', 'n1');
  cluster.inFlight.length = 0;
  cluster.crash('n1');
  cluster.start('n1');
  expect(cluster.machine('n1').inspect()).toMatchObject({ snapshot: 4, length: 5, members: ['n1', 'n2'] });

  // When n2, which has not got the removal, leads and replaces it.
  cluster.crash('n1');
  cluster.elect('n2');
  cluster.start('n1');
  cluster.fire('n2', 'heartbeat');
  cluster.settle();

  expect(cluster.machine('n1').inspect()).toMatchObject({ length: 5, members: ['n1', 'n2', 'n3'] });
});

test('a snapshot of a leader whose term is over changes nothing', () => {
  const cluster = lagging();
  cluster.settle('append', 'append-reply');
  const late = cluster.intercept('n1', 'n3');
  cluster.elect('n2');
  const before = cluster.machine('n3').inspect();
  cluster.takeTrace();

  cluster.release(late);
  cluster.settle();

  expect(cluster.machine('n3').inspect()).toEqual(before);
  expect(cluster.takeTrace().at(-1)).toMatchInlineSnapshot(`"n3 > n1: outdated, my term is 2"`);
});

test('sessions keep their order in a snapshot, so that every replica forgets the same one', () => {
  // Given room for two sessions, 2 and 3, of which 2 was used last.
  const cluster = new TestCluster({ values: { snapshotEvery: 4, maxSessions: 2 } });
  cluster.elect('n1');
  cluster.ask('n1', openSession);
  cluster.ask('n1', openSession);
  cluster.ask('n1', write(2, 1, 1));
  for (const name of ['n1', 'n2', 'n3']) {
    cluster.crash(name);
    cluster.start(name);
  }

  // When a third one is opened after all have read their snapshots back.
  cluster.elect('n1');
  cluster.ask('n1', openSession);

  // Then it is 3 that is forgotten.
  expect(cluster.ask('n1', write(3, 1, 3))).toMatchObject({ code: 14 });
  expect(cluster.ask('n1', write(2, 2, 2))).toEqual({ type: 'write_ok' });
});
