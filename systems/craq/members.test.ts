/** What an operator asks for: `remove_node` and `add_node` (keeper.ts). */
import { expect, test } from 'vitest';
import { cas } from './testing/bodies.ts';
import { TestCluster } from './testing/cluster.ts';

function scene(): { readonly cluster: TestCluster; readonly session: number } {
  const cluster = new TestCluster({ nodes: 5 });
  return { cluster, session: cluster.withOne() };
}

test('who was taken out stays out until it is let in again', () => {
  const { cluster, session } = scene();
  const change = (type: string): number => {
    const request = cluster.request('n1', { type, node: 'n1' });
    const leader = cluster.response(request)?.['leader'];
    return typeof leader === 'string' ? cluster.request(leader, { type, node: 'n1' }) : request;
  };
  change('remove_node');
  cluster.advance(4_000);
  expect(cluster.chain('n2')).toBe('n2-n3-n4-n5');
  expect(cluster.says('n2', cas(session, 2, 1, 2))).toBe('cas_ok');

  const back = change('add_node');
  cluster.advance(1_500);

  expect(cluster.response(back)).toMatchObject({ type: 'add_node_ok' });
  expect([cluster.chain('n1'), cluster.read('n1')]).toEqual(['n2-n3-n4-n5-n1', 2]);
});

test('an operator may have a node replaced, although without it the chain would be too short', () => {
  const { cluster } = scene();
  const keeper = cluster.keeper();
  const change = (type: string, node: string): number => cluster.request(keeper, { type, node });
  for (const node of ['n4', 'n5']) change('remove_node', node);
  cluster.until('n1', 'n1-n2-n3');

  const going = change('remove_node', 'n3');
  cluster.advance(300);
  expect([cluster.said(going), cluster.chain('n1')]).toEqual([null, 'n1-n2-n3']);
  const coming = change('add_node', 'n4');
  cluster.advance(1_500);

  expect([cluster.said(going), cluster.said(coming)]).toEqual(['remove_node_ok', 'add_node_ok']);
  expect(['n1', 'n3', 'n5'].map((name) => cluster.chain(name))).toEqual(['n1-n2-n4', 'n1-n2-n4', 'n1-n2-n4']);
});

test('the latest wish about a node counts, also when an earlier one had to wait', () => {
  const { cluster } = scene();
  const keeper = cluster.keeper();
  const [gone, also] = ['n5', 'n4', 'n3'].filter((name) => name !== keeper) as [string, string];
  for (const name of [gone, also]) cluster.crash(name);
  const left = ['n1', 'n2', 'n3', 'n4', 'n5'].filter((name) => name !== gone && name !== also);
  cluster.until(keeper, left.join('-'));

  const going = cluster.request(keeper, { type: 'remove_node', node: 'n1' });
  const staying = cluster.request(keeper, { type: 'add_node', node: 'n1' });
  expect([cluster.said(going), cluster.said(staying)]).toEqual(['code 13', 'add_node_ok']);
  for (const name of [gone, also]) cluster.start(name);
  cluster.advance(3_000);

  expect(cluster.chain('n1').split('-').toSorted()).toEqual(['n1', 'n2', 'n3', 'n4', 'n5']);
});

test('nothing is said to be done while something is under way that may undo it', () => {
  const { cluster } = scene();
  const keeper = cluster.keeper();
  const going = cluster.request(keeper, { type: 'remove_node', node: 'n1' });
  const coming = cluster.request(keeper, { type: 'add_node', node: 'n1' });
  expect([cluster.said(going), cluster.said(coming)]).toEqual(['code 13', null]);

  cluster.advance(3_000);

  expect(cluster.said(coming)).toBe('add_node_ok');
  expect(cluster.chain('n1').split('-').toSorted()).toEqual(['n1', 'n2', 'n3', 'n4', 'n5']);
});
