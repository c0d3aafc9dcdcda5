import { expect, test } from 'vitest';
import { openSession, read, write } from './testing/bodies.ts';
import { TestCluster } from './testing/cluster.ts';

/** n1 leads; a holds 1 by entry 3, and n2 and n3 know it. */
function scene(): TestCluster {
  const cluster = new TestCluster({ traceActions: true, values: { reads: 'local' } });
  cluster.elect('n1');
  cluster.ask('n1', openSession);
  cluster.ask('n1', write(2, 1, 1));
  cluster.fire('n1', 'heartbeat');
  cluster.settle();
  cluster.takeTrace();
  return cluster;
}

const trace = (cluster: TestCluster): string => `${cluster.takeTrace().join('\n')}\n`;

test('any node answers at once from what it has applied, be it old, and says how far that is', async () => {
  const cluster = scene();
  cluster.isolate('n3');
  cluster.ask('n1', write(2, 2, 2));

  expect(cluster.ask('n1', read)).toEqual({ type: 'read_ok', value: 2, index: 4 });
  expect(cluster.ask('n3', read)).toEqual({ type: 'read_ok', value: 1, index: 3 });
  expect(cluster.ask('n3', { type: 'read', key: 'b' })).toMatchObject({ code: 20, index: 3 });
  await expect(trace(cluster)).toMatchFileSnapshot('testdata/local-reads.txt');
});

test('a node that has not applied what the client has seen waits for it', async () => {
  const cluster = scene();
  cluster.isolate('n3');
  cluster.ask('n1', write(2, 2, 2));
  const id = cluster.request('n3', { ...read, after: 4 });
  expect(cluster.response(id)).toBeNull();

  cluster.heal();
  cluster.fire('n1', 'heartbeat');
  cluster.settle();

  expect(cluster.response(id)).toEqual({ type: 'read_ok', value: 2, index: 4 });
  await expect(trace(cluster)).toMatchFileSnapshot('testdata/local-reads-wait.txt');
});

test('it waits for an election timeout at most, counted for each read separately', () => {
  const cluster = scene();
  cluster.isolate('n3');
  cluster.ask('n1', write(2, 2, 2));
  const first = cluster.request('n3', { ...read, after: 4 });
  cluster.advance(300);
  const second = cluster.request('n3', { ...read, after: 4 });

  cluster.advance(200);
  expect(cluster.response(first)).toEqual({ type: 'error', code: 11, text: 'n3 has applied 3 and not yet 4' });
  expect(cluster.response(second)).toBeNull();
  cluster.advance(300);
  expect(cluster.response(second)).toMatchObject({ code: 11 });
});

test('a snapshot serves those who wait, too', () => {
  const cluster = new TestCluster({ values: { reads: 'local', snapshotEvery: 3 } });
  cluster.elect('n1');
  cluster.ask('n1', openSession);
  cluster.isolate('n3');
  for (let value = 1; value <= 12; value++) cluster.ask('n1', write(2, value, value));
  const id = cluster.request('n3', { ...read, after: 14 });
  cluster.heal();
  cluster.fire('n1', 'heartbeat');
  cluster.settle();

  expect(cluster.response(id)).toEqual({ type: 'read_ok', value: 12, index: 14 });
});
