import { describe, expect, test } from 'vitest';
import { nodeNames, type NodeId } from '../core/ids.ts';
import type { Link } from '../environments/faults.ts';
import { between, bridge, halves, majoritiesRing, oneWay, others } from './grudge.ts';

const three = nodeNames(3);
const five = nodeNames(5);

/** Formats links as `n1>n2`, sorted. */
const written = (links: readonly Link[]): string[] => links.map(([from, to]) => `${from}>${to}`).toSorted();

/** Returns, for each node, the nodes that it can receive from, including itself. */
const hearing = (nodes: readonly NodeId[], cut: readonly Link[]): string[] =>
  nodes.map((node) =>
    nodes.filter((from) => !cut.some(([sender, receiver]) => sender === from && receiver === node)).join(' '),
  );

test('an isolated node loses its links in both directions, and the other nodes lose no links between them', () => {
  expect(written(between([[three[1] as NodeId], others(three, [three[1] as NodeId])]))).toEqual([
    'n1>n2',
    'n2>n1',
    'n2>n3',
    'n3>n2',
  ]);
  expect(hearing(five, between([five.slice(0, 1), five.slice(1)]))).toEqual([
    'n1',
    'n2 n3 n4 n5',
    'n2 n3 n4 n5',
    'n2 n3 n4 n5',
    'n2 n3 n4 n5',
  ]);
});

test('splitting an odd number of nodes leaves a bare majority on one side', () => {
  expect(halves(three)).toEqual([['n1'], ['n2', 'n3']]);
  expect(halves(five)).toEqual([
    ['n1', 'n2'],
    ['n3', 'n4', 'n5'],
  ]);
  expect(written(between(halves(five)))).toEqual(
    ['n1>n3', 'n1>n4', 'n1>n5', 'n2>n3', 'n2>n4', 'n2>n5', 'n3>n1', 'n3>n2', 'n4>n1', 'n4>n2', 'n5>n1', 'n5>n2'], // both ways
  );
});

test('three components are cut from each other', () => {
  expect(hearing(three, between([['n1'], ['n2'], ['n3']] as NodeId[][]))).toEqual(['n1', 'n2', 'n3']);
});

test('oneWay cuts only the links from the first side to the second', () => {
  expect(written(oneWay(three.slice(0, 1), three.slice(1)))).toEqual(['n1>n2', 'n1>n3']);
  expect(written(oneWay(five.slice(2), five.slice(0, 2)))).toEqual([
    'n3>n1',
    'n3>n2',
    'n4>n1',
    'n4>n2',
    'n5>n1',
    'n5>n2',
  ]);
});

test('a bridge node sees all nodes, and the halves are connected only through it', () => {
  expect(written(bridge(three))).toEqual(['n1>n3', 'n3>n1']);
  expect(hearing(five, bridge(five))).toEqual(['n1 n2 n3', 'n1 n2 n3', 'n1 n2 n3 n4 n5', 'n3 n4 n5', 'n3 n4 n5']);
});

describe('a majorities ring', () => {
  test('of three nodes connects each node to its predecessor', () => {
    expect(written(majoritiesRing(three))).toEqual(['n1>n3', 'n2>n1', 'n3>n2']);
    expect(hearing(three, majoritiesRing(three))).toEqual(['n1 n3', 'n1 n2', 'n2 n3']);
  });

  test('of five nodes connects each node to its two neighbors', () => {
    expect(hearing(five, majoritiesRing(five))).toEqual(['n1 n2 n5', 'n1 n2 n3', 'n2 n3 n4', 'n3 n4 n5', 'n1 n4 n5']);
  });

  test.for([3, 4, 5, 6, 7, 8, 9])('of %i nodes gives each node a different bare majority', (count) => {
    const nodes = nodeNames(count);
    const heard = hearing(nodes, majoritiesRing(nodes));

    for (const names of heard) expect(names.split(' ')).toHaveLength(Math.floor(count / 2) + 1);
    expect(new Set(heard).size).toBe(count);
    for (const [index, names] of heard.entries()) expect(names.split(' ')).toContain(nodes[index]);
  });
});
