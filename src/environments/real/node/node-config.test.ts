import { describe, expect, test } from 'vitest';
import { parseNodeConfig } from './node-config.ts';

const config = {
  system: 'raft',
  options: { bug: null, values: { heartbeat: 100, eager: true } },
  sync: 'always',
  self: 'n1',
  nodes: ['n1', 'n2'],
  members: ['n1', 'n2'],
  life: 1,
  seed: 7,
  epoch: 1_000,
  listen: { peers: 'unix:/tmp/n1.peers', clients: 'tcp:127.0.0.1:9000' },
  peers: { n2: 'unix:/tmp/n1-n2' },
  directory: '/tmp/n1',
  logLevel: 'events',
  exitWithStdin: true,
};

describe('the configuration of a node', () => {
  test('round-trips through JSON', () => {
    expect(parseNodeConfig(JSON.stringify(config))).toEqual(config);
  });

  test.each([
    ['not JSON', 'nonsense', 'is not JSON'],
    ['incarnation 0', { ...config, life: 0 }, 'at life'],
    ['no address for a peer', { ...config, peers: {} }, 'peer n2 has no address'],
    ['self is not in nodes', { ...config, self: 'n3' }, 'self n3 is not among the nodes'],
    ['a member is not in nodes', { ...config, members: ['n4'] }, 'member n4 is not among the nodes'],
    ['a malformed address', { ...config, peers: { n2: 'somewhere' } }, 'Invalid address "somewhere"'],
    ['an unknown field', { ...config, extra: 1 }, 'is not a known field\n  → at extra'],
    ['an invalid name', { ...config, self: 'n 1' }, 'is not a valid node name\n  → at self'],
    ['no seed', { ...config, seed: undefined }, 'Expected "seed" but received undefined'],
    ['peers in a list', { ...config, peers: [] }, 'must be an object, not a list\n  → at peers'],
  ])('is rejected with the reason: %s', (_what, given, reason) => {
    expect(() => parseNodeConfig(typeof given === 'string' ? given : JSON.stringify(given))).toThrow(reason);
  });

  test('is rejected with all problems and their paths', () => {
    const given = { ...config, life: 0, listen: { ...config.listen, peers: 5 }, more: 1, evenMore: 2 };
    expect(() => parseNodeConfig(JSON.stringify(given))).toThrow(
      [
        'The configuration of the node is invalid:',
        '× Invalid value: Expected >=1 but received 0\n  → at life',
        '× Invalid type: Expected string but received 5\n  → at listen.peers',
        '× is not a known field\n  → at more',
        '× is not a known field\n  → at evenMore',
      ].join('\n'),
    );
  });
});
