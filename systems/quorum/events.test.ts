import { describe, expect, test } from 'vitest';
import { write } from './testing/bodies.ts';
import { Stage } from './testing/stage.ts';

describe('the log of the nodes tells', () => {
  test('who has a version, and whose versions a read has compared', () => {
    const stage = new Stage();
    stage.write('n1', 1);
    stage.write('n1', 2);
    stage.read('n2');
    expect(stage.takeEvents()).toMatchInlineSnapshot(`
      [
        "n1 gives a write of a the stamp 1 n1.1.2",
        "n1 stores a = 1, stamp 1 n1.1.2",
        "n2 stores a = 1, stamp 1 n1.1.2",
        "n3 stores a = 1, stamp 1 n1.1.2",
        "n1 answers: a = 1, stamp 1 n1.1.2 is on n1 n2",
        "n1 gives a write of a the stamp 2 n1.1.5",
        "n1 stores a = 2, stamp 2 n1.1.5, instead of 1, stamp 1 n1.1.2",
        "n2 stores a = 2, stamp 2 n1.1.5, instead of 1, stamp 1 n1.1.2",
        "n3 stores a = 2, stamp 2 n1.1.5, instead of 1, stamp 1 n1.1.2",
        "n1 answers: a = 2, stamp 2 n1.1.5 is on n1 n2",
        "n2 answers a read of a with 2, stamp 2 n1.1.5, the newest of n2 n1",
      ]
    `);
  });

  test('what a read brings to others before it is answered', () => {
    const stage = new Stage({ nodes: 5, values: { readRepair: 'off' } });
    stage.isolate('n1');
    stage.request('n1', write(2, 2));
    stage.settle();
    stage.heal();
    stage.takeEvents();
    stage.read('n1');
    expect(stage.takeEvents()).toMatchInlineSnapshot(`
      [
        "n1 reads a = 2, stamp 2 A, which is on n1 only, and stores it on others first",
        "n2 stores a = 2, stamp 2 A",
        "n3 stores a = 2, stamp 2 A",
        "n4 stores a = 2, stamp 2 A",
        "n5 stores a = 2, stamp 2 A",
        "n1 answers: a = 2, stamp 2 A is on n1 n2 n3",
      ]
    `);
  });

  test('which replicas a coordinator has given up on, and when these get what they missed', () => {
    const stage = new Stage();
    stage.isolate('n1');
    stage.request('n1', write(1, 1));
    stage.request('n1', { type: 'read', key: 'a' });
    stage.pass(2_000);
    stage.heal();
    stage.pass(1_000);
    expect(stage.takeEvents()).toMatchInlineSnapshot(`
      [
        "n1 stores a = 1, stamp 1 A",
        "n1 gives up: a = 1, stamp 1 A is on n1 only",
        "n1 keeps a hint that n2 may lack a, stamp 1 A",
        "n1 keeps a hint that n3 may lack a, stamp 1 A",
        "n1 gives up: only n1 answered about a",
        "n3 stores a = 1, stamp 1 A",
        "n2 stores a = 1, stamp 1 A",
        "n1 drops the hint that n2 may lack a, stamp 1 A",
        "n1 drops the hint that n3 may lack a, stamp 1 A",
      ]
    `);
  });

  test('what a node still has when it starts again', () => {
    const stage = new Stage();
    stage.write('n1', 1);
    stage.crash('n1');
    stage.takeEvents();
    stage.start('n1');
    expect(stage.takeEvents()).toMatchInlineSnapshot(`
      [
        "n1 goes on with a version of 1 key and 0 hints for others",
      ]
    `);
  });
});
