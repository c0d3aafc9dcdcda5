import { expect, test } from 'vitest';
import { openSession, read, remove, transfer, write } from './testing/bodies.ts';
import { TestCluster } from './testing/cluster.ts';

/** n1 leads, and the key holds 1. */
function scene(values: { readonly [name: string]: number | string } = {}): TestCluster {
  const cluster = new TestCluster({ values, traceActions: true });
  cluster.elect('n1');
  cluster.ask('n1', openSession);
  cluster.ask('n1', write(2, 1, 1));
  cluster.fire('n1', 'heartbeat');
  cluster.settle();
  cluster.takeTrace();
  return cluster;
}

const trace = (cluster: TestCluster): string => `${cluster.takeTrace().join('\n')}\n`;

test('a leader hands over at once, although everybody has just heard from it', async () => {
  const cluster = scene();

  expect(cluster.ask('n1', transfer('n2'))).toEqual({ type: 'transfer_ok' });

  expect(cluster.machine('n2').inspect()).toMatchObject({ role: 'leader', term: 2 });
  expect(cluster.machine('n1').inspect()).toMatchObject({ role: 'follower', leader: 'n2' });
  expect(cluster.ask('n2', read)).toEqual({ type: 'read_ok', value: 1 });
  await expect(trace(cluster)).toMatchFileSnapshot('testdata/transfer.txt');
});

test('an heir that lags is brought to the end of the log first, and commands are refused meanwhile', async () => {
  const cluster = scene();
  const appended = cluster.request('n1', write(2, 2, 2));
  const late = cluster.intercept('n1', 'n2');

  const id = cluster.request('n1', transfer('n2'));
  const refused = cluster.request('n1', write(2, 3, 3));
  const asked = cluster.request('n1', read);
  expect(cluster.inFlight.some(({ text }) => text.includes('timeout-now'))).toBe(false);
  cluster.release(late);
  cluster.settle();

  expect(cluster.response(appended)).toEqual({ type: 'write_ok' });
  expect(cluster.response(refused)).toMatchInlineSnapshot(`
    {
      "code": 11,
      "text": "n1 is handing over to n2",
      "type": "error",
    }
  `);
  expect(cluster.response(asked)).toEqual({ type: 'read_ok', value: 2 });
  expect(cluster.response(id)).toEqual({ type: 'transfer_ok' });
  expect(cluster.machine('n2').inspect()).toMatchObject({ role: 'leader', term: 2, length: 5 });
  await expect(trace(cluster)).toMatchFileSnapshot('testdata/transfer-to-one-that-lags.txt');
});

test('a transfer that comes to nothing ends after an election timeout, and commands are taken again', () => {
  const cluster = scene();
  const late = cluster.request('n1', transfer('n2'));
  cluster.intercept('n1', 'n2');
  cluster.advance(450);
  expect(cluster.ask('n1', write(2, 2, 2))).toMatchObject({ code: 11 });

  cluster.advance(150);
  expect(cluster.response(late)).toMatchInlineSnapshot(`
    {
      "code": 13,
      "text": "n2 did not take over in time",
      "type": "error",
    }
  `);
  expect(cluster.ask('n1', write(2, 2, 2))).toEqual({ type: 'write_ok' });

  // An heir that cannot be reached is never asked to campaign, and that is a definite no.
  cluster.isolate('n3');
  cluster.request('n1', write(2, 3, 3));
  const lost = cluster.request('n1', transfer('n3'));
  cluster.advance(700);
  expect(cluster.response(lost)).toMatchObject({ code: 11 });
});

test('a leader that loses its office before it asked its heir to campaign answers that nothing was begun', () => {
  const cluster = scene();
  cluster.isolate('n1');
  cluster.request('n1', write(2, 2, 2));
  const id = cluster.request('n1', transfer('n3')); // Which lags by this write.
  cluster.settle();
  expect(cluster.response(id)).toBeNull();
  cluster.elect('n2');
  cluster.heal();
  cluster.fire('n2', 'heartbeat');
  cluster.settle();

  expect(cluster.response(id)).toMatchObject({ type: 'error', code: 11, leader: 'n2' });
});

test('only another member can be the heir, only the leader hands over, and one thing is done at a time', () => {
  const cluster = scene();

  expect(cluster.ask('n1', transfer('n1'))).toMatchInlineSnapshot(`
    {
      "code": 12,
      "text": "n1 is no other member",
      "type": "error",
    }
  `);
  expect(cluster.ask('n1', transfer('n9'))).toMatchObject({ code: 12 });
  expect(cluster.ask('n2', transfer('n3'))).toMatchObject({ code: 11, leader: 'n1' });
  const first = cluster.request('n1', transfer('n2'));
  cluster.intercept('n1', 'n2');
  expect(cluster.ask('n1', transfer('n3'))).toMatchObject({ code: 11 });
  expect(cluster.ask('n1', remove('n3'))).toMatchObject({ code: 11, text: 'n1 is handing over to n2' });
  expect(cluster.response(first)).toBeNull();
});

test('a request to campaign from a leader of a former term is ignored', () => {
  const cluster = scene();
  cluster.request('n1', transfer('n2'));
  const late = cluster.intercept('n1', 'n2');
  cluster.elect('n3');
  cluster.takeTrace();

  cluster.release(late);
  cluster.settle();

  expect(cluster.takeTrace()).toEqual(['n1 > n2: campaign now, term 1']);
  expect(cluster.machine('n3').inspect()).toMatchObject({ role: 'leader', term: 2 });
});
