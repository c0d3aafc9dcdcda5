import { expect, test } from 'vitest';
import { nodeNames } from '../../src/core/ids.ts';
import type { Json } from '../../src/core/json.ts';
import type { Entry } from './dialect.ts';
import { read, write } from './testing/bodies.ts';
import { TestCluster } from './testing/cluster.ts';

const held = (cluster: TestCluster, ...names: string[]): Json[] => names.map((name) => cluster.machine(name).peek('a'));

/** A write that has come as far as these nodes, and no farther. */
function stuck(cluster: TestCluster, session: number, ...names: string[]): number {
  const request = cluster.request('n1', write(session, 2, 2));
  for (const [index, name] of names.entries()) cluster.deliver(names[index - 1] ?? 'n1', name, 'update');
  return request;
}

test('when the tail fails, the node before it becomes the tail, and commits what it has', () => {
  const cluster = new TestCluster();
  const session = cluster.withOne();
  const request = stuck(cluster, session, 'n2');
  cluster.crash('n3');
  expect(cluster.said(request)).toBeNull();

  cluster.until('n1', 'n1-n2');
  cluster.advance(200);

  expect([cluster.said(request), cluster.read('n1'), cluster.read('n2')]).toEqual(['write_ok', 2, 2]);
  expect(cluster.machine('n2').inspect()).toMatchObject({ role: 'tail', term: 2 });
});

test('when a middle node fails, its predecessor sends on what it had not passed on', () => {
  const cluster = new TestCluster({ nodes: 4 });
  const session = cluster.withOne();
  const request = stuck(cluster, session, 'n2');
  cluster.crash('n2');
  cluster.inFlight.length = 0;

  cluster.until('n1', 'n1-n3-n4');
  cluster.advance(200);

  expect(cluster.said(request)).toBe('write_ok');
  expect(held(cluster, 'n1', 'n3', 'n4')).toEqual([2, 2, 2]);
});

test('when the head fails, the next one leads; what it never got is lost, and was acknowledged to nobody', () => {
  const cluster = new TestCluster();
  const session = cluster.withOne();
  const lost = stuck(cluster, session);
  cluster.inFlight.length = 0;
  cluster.crash('n1');

  cluster.until('n2', 'n2-n3');

  expect(cluster.said(lost)).toBeNull();
  expect(cluster.read('n2')).toBe(1);
  expect(cluster.says('n2', write(session, 2, 2))).toBe('write_ok');
});

test('a head that returns forgets what nobody else got, joins at the end and catches up', () => {
  const cluster = new TestCluster();
  const session = cluster.withOne();
  stuck(cluster, session);
  cluster.inFlight.length = 0;
  cluster.crash('n1');
  cluster.until('n2', 'n2-n3');
  cluster.ask('n2', write(session, 3, 3));
  cluster.start('n1');

  cluster.until('n1', 'n2-n3-n1');

  expect(cluster.machine('n1').inspect()).toMatchObject({ role: 'tail', term: 3 });
  expect([cluster.read('n1'), ...held(cluster, 'n1', 'n2', 'n3')]).toEqual([3, 3, 3, 3]);
});

test('one that was away for long gets a copy of the state in parts before it joins', async () => {
  const cluster = new TestCluster({ values: { compactEvery: 4, snapshotChunk: 2 } });
  const session = cluster.withOne();
  cluster.crash('n3');
  cluster.until('n1', 'n1-n2');
  for (let count = 2; count <= 20; count++) cluster.ask('n1', write(session, count, count, `k${count % 5}`));
  cluster.start('n3');
  cluster.takeTrace();

  cluster.until('n1', 'n1-n2-n3');

  const copied = cluster
    .takeTrace()
    .filter((line) => line.startsWith('n2 > n3: cop') || line.startsWith('n3 > n2: wants'));
  await expect(`${copied.join('\n')}\n`).toMatchFileSnapshot('testdata/copy.txt');
  expect([...held(cluster, 'n3'), cluster.read('n3', 'k0'), cluster.read('n3', 'k4')]).toEqual([1, 20, 19]);
});

test('a part of the copy that comes twice or late changes nothing', () => {
  const cluster = new TestCluster({ values: { compactEvery: 4, snapshotChunk: 1 } });
  const session = cluster.withOne();
  cluster.crash('n3');
  cluster.until('n1', 'n1-n2');
  for (let count = 2; count <= 20; count++) cluster.ask('n1', write(session, count, count, `k${count % 3}`));
  cluster.start('n3');
  const early = { type: 'part', epoch: 2, seq: 99, offset: 1, items: [], isLast: true } as const;
  cluster.inject('n2', 'n3', early);

  cluster.until('n1', 'n1-n2-n3');
  cluster.inject('n2', 'n3', { ...early, epoch: 3, offset: 0 });

  expect([cluster.read('n3'), cluster.read('n3', 'k0'), cluster.read('n3', 'k1')]).toEqual([1, 18, 19]);
});

/** n3 was away while the others wrote and forgot the entries, and has just heard that it is out of the chain. */
function left(): {
  readonly cluster: TestCluster;
  /** Writes once more, with nothing else delivered. */
  readonly writeOne: () => void;
  /** What n3 has missed. */
  readonly missed: Entry[];
} {
  const cluster = new TestCluster({ values: { compactEvery: 2, snapshotChunk: 1 } });
  const session = cluster.withOne();
  cluster.crash('n3');
  cluster.until('n1', 'n1-n2');
  const missed: Entry[] = [];
  let count = 1;
  const writeOne = (): void => {
    count++;
    cluster.request('n1', write(session, count, count, `k${count % 5}`));
    const { store } = cluster.node('n1');
    missed.push(store.entryAt(store.last) as Entry);
    cluster.release(cluster.intercept('n1', 'n2'));
    cluster.release(cluster.intercept('n2', 'n1'));
  };
  for (let round = 0; round < 10; round++) writeOne();
  cluster.start('n3');
  cluster.inject('n1', 'n3', { type: 'announce', configuration: cluster.node('n1').configuration });
  cluster.inFlight.length = 0;
  return { cluster, writeOne, missed };
}

test('one that asks twice for a copy gets one, although much is written between question and answer', () => {
  const { cluster, writeOne } = left();
  const before = cluster.node('n3').store.last;
  // The first answer takes longer than a beat, so that it asks again.
  cluster.fire('n3', 'tick');
  cluster.fire('n3', 'tick');
  expect(cluster.inFlight.filter(({ text }) => text.includes('"fetch"'))).toHaveLength(2);

  for (let round = 0; round < 40 && cluster.node('n3').store.last === before; round++) {
    for (const letter of cluster.intercept('n3', 'n2')) {
      cluster.release([letter]);
      writeOne();
    }
    cluster.release(cluster.intercept('n2', 'n3'));
  }

  expect(cluster.node('n3').store.last).toBeGreaterThan(before);
});

test('one that has come beyond a copy, by entries that were late, does not go on with it', () => {
  const { cluster, writeOne, missed } = left();
  cluster.fire('n3', 'tick');
  cluster.release(cluster.intercept('n3', 'n2'));
  cluster.release(cluster.intercept('n2', 'n3'));
  const { seq = 0 } = cluster.node('n3').fetching?.copy ?? {};
  expect(seq).toBe(missed.at(-1)?.seq);
  cluster.inject('n2', 'n3', { type: 'copy', epoch: 2, from: seq - 9, entries: missed, committed: seq + 1 });
  cluster.inFlight.length = 0;

  writeOne();
  cluster.fire('n3', 'tick');
  cluster.release(cluster.intercept('n3', 'n2'));
  cluster.release(cluster.intercept('n2', 'n3'));

  expect(cluster.node('n3').store.last).toBe(seq + 1);
});

test('a member that restarts serves only when it knows that it is still in the chain', () => {
  const cluster = new TestCluster();
  cluster.withOne();
  cluster.crash('n2');
  cluster.start('n2');

  expect(cluster.says('n2', read())).toBe('code 11');
  cluster.advance(300);
  expect(cluster.says('n2', read())).toBe(1);
  expect(cluster.chain('n1')).toBe('n1-n2-n3');
});

test('after all have crashed, what was committed is there, and so is what the tail had', () => {
  const cluster = new TestCluster({ values: { compactEvery: 3 } });
  const session = cluster.withOne();
  stuck(cluster, session, 'n2', 'n3');
  for (const name of nodeNames(3)) cluster.crash(name);
  cluster.inFlight.length = 0;
  for (const name of nodeNames(3)) cluster.start(name);

  cluster.begin();

  expect(nodeNames(3).map((name) => cluster.read(name))).toEqual([2, 2, 2]);
});

test.each([
  ['n1', 'n2'],
  ['n2', 'n1'],
])(
  'a node that its predecessor misses is taken out, although others hear it: from %s to %s nothing comes',
  (from, to) => {
    const cluster = new TestCluster({ nodes: 5 });
    const session = cluster.withOne();
    // Whom the keeper itself misses goes first.
    expect(['n1', 'n2']).not.toContain(cluster.keeper());
    cluster.cut(from, to);

    cluster.until('n1', 'n1-n3-n4-n5');

    expect(cluster.says('n1', write(session, 2, 2))).toBe('write_ok');
    cluster.heal();
    cluster.until('n1', 'n1-n3-n4-n5-n2');
  },
);

test('no chain is shorter than what every majority has a part in', () => {
  const cluster = new TestCluster({ nodes: 5 });
  cluster.withOne();
  cluster.crash('n1');
  cluster.until('n2', 'n2-n3-n4-n5');
  cluster.crash('n2');
  cluster.until('n3', 'n3-n4-n5');
  cluster.start('n1');
  cluster.crash('n5');

  // n1 takes the place of n5 in one change: n3-n4 alone would be too few.
  cluster.until('n3', 'n3-n4-n1');

  expect(cluster.read('n1')).toBe(1);
});
