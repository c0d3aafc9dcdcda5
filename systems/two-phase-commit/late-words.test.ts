import { expect, test } from 'vitest';
import { write } from './testing/bodies.ts';
import { TestCluster } from './testing/cluster.ts';

/** The network loses, doubles and delays. Messages that arrive late must do no harm. */

const nodes = ['n1', 'n2', 'n3'] as const;

/** The PREPARE of a write through n1, held back on its way to n3, which then gets the one that is sent again. */
function latePrepare(cluster: TestCluster, value: number) {
  cluster.request('n1', write(value));
  const late = cluster.intercept('n1', 'n3');
  cluster.advance(100);
  cluster.takeTrace();
  return late;
}

const openAt = (cluster: TestCluster): unknown[] =>
  nodes.map((name) => {
    const { ready, unacknowledged } = cluster.machine(name).inspect();
    return [ready, unacknowledged];
  });

const nothingOpen = nodes.map(() => [0, 0]);

test('a PREPARE that comes after the decision, while it is remembered, is rejected', () => {
  const cluster = new TestCluster();
  const late = latePrepare(cluster, 1);
  expect(cluster.held(...nodes)).toEqual([1, 1, 1]);

  cluster.release(late);
  expect(cluster.takeTrace()).toEqual(['n1 > n3: PREPARE n1.1.1 a=1(1), oldest n1.1.1']);
  expect(openAt(cluster)).toEqual(nothingOpen);
});

test('a PREPARE of a transaction that was forgotten is rejected, since a newer one has said that it is over', () => {
  const cluster = new TestCluster();
  const late = latePrepare(cluster, 1);
  cluster.says('n1', write(2));
  cluster.says('n1', write(3, 'b'));
  cluster.takeTrace();

  cluster.release(late);
  cluster.settle();
  expect(cluster.takeTrace()).toEqual(['n1 > n3: PREPARE n1.1.1 a=1(1), oldest n1.1.1']);
  expect([cluster.held(...nodes), openAt(cluster)]).toEqual([[2, 2, 2], nothingOpen]);
});

test('a PREPARE of an earlier life of the coordinator is older than all of this life', () => {
  const cluster = new TestCluster();
  // The number of the late one is higher than those of this life.
  for (let count = 0; count < 5; count++) cluster.says('n1', write(0));
  const late = latePrepare(cluster, 1);
  cluster.crash('n1');
  cluster.start('n1');
  cluster.says('n1', write(2));
  expect(cluster.says('n1', write(3))).toBe('write_ok');

  cluster.release(late);
  cluster.settle();
  expect([cluster.held(...nodes), openAt(cluster)]).toEqual([[3, 3, 3], nothingOpen]);
});

test('no worker hears that a transaction is over before every worker has acknowledged it', () => {
  const cluster = new TestCluster();
  cluster.isolate('n3');
  cluster.request('n1', write(1));
  cluster.advance(700);
  cluster.request('n1', write(2));
  cluster.takeTrace();
  cluster.deliver('n1', 'n2', 'prepare');
  expect(cluster.takeTrace()[0]).toBe('n1 > n2: PREPARE n1.1.2 a=2(1), oldest n1.1.1');

  cluster.heal();
  cluster.advance(200);
  cluster.request('n1', write(3));
  cluster.takeTrace();
  cluster.deliver('n1', 'n2', 'prepare');
  expect(cluster.takeTrace()[0]).toBe('n1 > n2: PREPARE n1.1.3 a=3(2), oldest n1.1.3');
});

test('a worker that never heard PREPARE remembers GLOBAL-ABORT, so that the PREPARE may come after it', () => {
  const cluster = new TestCluster();
  cluster.request('n1', write(1));
  const late = cluster.intercept('n1', 'n3');
  cluster.isolate('n3');
  cluster.advance(700);
  cluster.heal();
  cluster.advance(100);
  cluster.takeTrace();

  cluster.release(late);
  cluster.settle();
  expect(cluster.takeTrace()).toEqual(['n1 > n3: PREPARE n1.1.1 a=1(1), oldest n1.1.1', 'n3 > n1: VOTE-ABORT n1.1.1']);
  expect(openAt(cluster)).toEqual(nothingOpen);
});

test('what comes twice is answered twice and done once', () => {
  const cluster = new TestCluster();
  cluster.says('n2', write(1));
  cluster.request('n1', write(2));
  for (const type of ['prepare', 'vote-commit', 'global-commit', 'ack'] as const) {
    const count = cluster.inFlight.length;
    for (let place = 0; place < count; place++) cluster.deliverAt(place, true);
    cluster.settle(type);
  }

  expect(cluster.held(...nodes)).toEqual([2, 2, 2]);
  expect(openAt(cluster)).toEqual(nothingOpen);
  const logged = cluster.takeTrace().filter((line) => line.includes('n1.1.1') && line.includes('logs'));
  expect(logged.toSorted()).toMatchInlineSnapshot(`
    [
      "n1 logs COMMIT n1.1.1",
      "n1 logs PREPARE n1.1.1 a=2(2)",
      "n1 logs that all have acknowledged n1.1.1",
      "n2 logs COMMIT n1.1.1",
      "n2 logs PREPARE n1.1.1 a=2(2)",
      "n3 logs COMMIT n1.1.1",
      "n3 logs PREPARE n1.1.1 a=2(2)",
    ]
  `);
});

test('lost votes, decisions and acknowledgements are repeated', () => {
  const cluster = new TestCluster();
  for (const lost of ['vote-commit', 'global-commit', 'ack'] as const) {
    const request = cluster.request('n1', write(1));
    while (cluster.inFlight.some(({ text }) => !text.includes(lost))) {
      const place = cluster.inFlight.findIndex(({ text }) => !text.includes(lost));
      cluster.deliverAt(place);
    }
    expect(cluster.inFlight.length).toBeGreaterThan(0);
    cluster.inFlight.length = 0;
    cluster.advance(200);
    expect([lost, cluster.saidTo(request), openAt(cluster)]).toEqual([lost, 'write_ok', nothingOpen]);
  }
});

test('a vote to commit that comes after the transaction was aborted is answered with the decision', () => {
  const cluster = new TestCluster();
  cluster.request('n1', write(1));
  cluster.deliver('n1', 'n2', 'prepare');
  const vote = cluster.intercept('n2', 'n1');
  cluster.isolate('n2');
  cluster.advance(700);
  cluster.heal();
  cluster.inFlight.length = 0;
  cluster.takeTrace();

  cluster.release(vote);
  expect(cluster.inFlight.map(({ to, text }) => [to, text])).toEqual([
    ['n2', '{"type":"global-abort","ids":[{"coordinator":"n1","life":1,"number":1}]}'],
  ]);
});

test('a question about what is not decided, or forgotten, is not answered', () => {
  const cluster = new TestCluster();
  cluster.request('n1', write(1));
  cluster.inFlight.length = 0;
  const id = { coordinator: 'n1', life: 1, number: 1 } as never;
  cluster.inject('n2', 'n1', { type: 'ask', ids: [id] });
  expect(cluster.inFlight).toEqual([]);

  cluster.advance(100);
  expect(cluster.held(...nodes)).toEqual([1, 1, 1]);
  cluster.inject('n2', 'n1', { type: 'ask', ids: [id] });
  expect(cluster.inFlight).toEqual([]);
});
