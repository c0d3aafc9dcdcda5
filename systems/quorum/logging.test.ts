import { describe, expect, test } from 'vitest';
import { write } from './testing/bodies.ts';
import { TestCluster } from './testing/cluster.ts';

describe('the node log shows', () => {
  test('which replicas store a version, and which replicas a read compared', () => {
    const cluster = new TestCluster();
    cluster.write('n1', 1);
    cluster.write('n1', 2);
    cluster.read('n2');
    expect(cluster.takeEvents()).toMatchInlineSnapshot(`
      [
        "n1 issued stamp 1 n1.1.2 for a write of a; n1 n2 have nothing",
        "n1 stored a = 1, stamp 1 n1.1.2",
        "n2 stored a = 1, stamp 1 n1.1.2",
        "n3 stored a = 1, stamp 1 n1.1.2",
        "n1 replied: a = 1, stamp 1 n1.1.2 is stored on n1 n2; quorum is 2",
        "n1 issued stamp 2 n1.1.5 for a write of a; n1 n2 have 1 (stamp 1 n1.1.2)",
        "n1 stored a = 2, stamp 2 n1.1.5, replacing 1, stamp 1 n1.1.2",
        "n2 stored a = 2, stamp 2 n1.1.5, replacing 1, stamp 1 n1.1.2",
        "n3 stored a = 2, stamp 2 n1.1.5, replacing 1, stamp 1 n1.1.2",
        "n1 replied: a = 2, stamp 2 n1.1.5 is stored on n1 n2; quorum is 2",
        "n2 read a = 2; n2 n1 have 2 (stamp 2 n1.1.5)",
      ]
    `);
  });

  test('the write-back of a read', () => {
    const cluster = new TestCluster({ nodes: 5, values: { readRepair: 'off' } });
    cluster.isolate('n1');
    cluster.request('n1', write(2, 2));
    cluster.settle();
    cluster.heal();
    cluster.takeEvents();
    cluster.read('n1');
    expect(cluster.takeEvents()).toMatchInlineSnapshot(`
      [
        "n1 writing back a = 2, stamp 2 A, found only on n1",
        "n2 stored a = 2, stamp 2 A",
        "n3 stored a = 2, stamp 2 A",
        "n4 stored a = 2, stamp 2 A",
        "n5 stored a = 2, stamp 2 A",
        "n1 replied: a = 2, stamp 2 A is stored on n1 n2 n3; quorum is 3",
      ]
    `);
  });

  test('timeouts, hints and their delivery', () => {
    const cluster = new TestCluster();
    cluster.isolate('n1');
    cluster.request('n1', write(1, 1));
    cluster.request('n1', { type: 'read', key: 'a' });
    cluster.advance(2_000);
    cluster.heal();
    cluster.advance(1_000);
    expect(cluster.takeEvents()).toMatchInlineSnapshot(`
      [
        "n1 stored a = 1, stamp 1 A",
        "n1 timed out: a = 1, stamp 1 A is stored only on n1",
        "n1 recorded a hint that n2 may lack a, stamp 1 A",
        "n1 recorded a hint that n3 may lack a, stamp 1 A",
        "n1 timed out: only n1 replied to a query for a",
        "n3 stored a = 1, stamp 1 A",
        "n2 stored a = 1, stamp 1 A",
        "n1 dropped the hint that n2 may lack a, stamp 1 A",
        "n1 dropped the hint that n3 may lack a, stamp 1 A",
      ]
    `);
  });

  test('a compaction, with the version that triggered it', () => {
    const cluster = new TestCluster({ values: { compactEvery: 1 } });
    cluster.write('n1', 1);
    cluster.write('n1', 2);
    expect(cluster.takeEvents().filter((line) => line.startsWith('n1 compacted'))).toMatchInlineSnapshot(`
      [
        "n1 compacted the log to 1 version and 0 hints, with a = 2, stamp 2 n1.1.5",
      ]
    `);
  });

  test('the state recovered after a restart', () => {
    const cluster = new TestCluster();
    cluster.write('n1', 1);
    cluster.crash('n1');
    cluster.takeEvents();
    cluster.start('n1');
    expect(cluster.takeEvents()).toMatchInlineSnapshot(`
      [
        "n1 recovered 1 key and 0 hints",
        "n1 recovered a = 1, stamp 1 n1.1.2",
      ]
    `);
  });
});
