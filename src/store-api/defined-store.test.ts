import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { nodeId } from '../core/ids.ts';
import { defineConfig } from './define-config.ts';
import { defineStore } from './define-store.ts';
import type { StoreDefinition } from './definition.ts';
import { chooseOrigin } from './origin.ts';

const client: StoreDefinition = { name: 'kv', claim: 'linearizable', client: () => ({ read: async () => null }) };
const ports = { client: 1 };
const options = { bug: null, values: {} };

test.each([
  [{}, { kind: 'addresses' }],
  [
    { ports, command: () => ['kv'], packages: ['kv'] },
    { kind: 'launched', packages: ['kv'] },
  ],
  [{ ports, roles: { data: { image: 'kv' } } }, { kind: 'launched' }],
  [
    { compose: 'a.yaml', services: ['kv*'], skipServices: ['ui'] },
    { kind: 'compose', files: [resolve('a.yaml')], listed: ['kv*'], skipped: ['ui'] },
  ],
])('the fields %j give the origin %j', (fields, origin) => {
  expect(defineStore({ ...client, ...fields }).origin).toMatchObject(origin);
});

test("flags replace the definition's origin", () => {
  const { origin } = defineStore({ ...client, compose: 'a.yaml', services: ['kv*'] });
  const target = { context: 'c', namespace: 'n' };
  expect([
    chooseOrigin(origin, { kubernetes: target, hasAddresses: false }),
    chooseOrigin(origin, { kubernetes: undefined, hasAddresses: true }),
    chooseOrigin(origin, { kubernetes: undefined, hasAddresses: false }),
  ]).toEqual([{ kind: 'pods', target, listed: ['kv*'] }, { kind: 'addresses' }, origin]);
});

test('a changed copy of a store is refused, because its changes would have no effect', () => {
  const changed = { ...defineStore(client), nodeCount: 2 };
  expect(() => defineConfig({ systems: [changed] })).toThrow('the unchanged result of defineStore');
});

test('a definition that is a class keeps its methods', async () => {
  class Definition {
    readonly name = 'kv';
    readonly claim = 'linearizable';
    client() {
      return { read: async () => null };
    }
  }
  const { standalone } = defineStore(new Definition());
  const connection = await standalone.connect('127.0.0.1', 1, { node: nodeId('n1'), options, run: 'r' });
  connection.close();
  expect(standalone.operations).toEqual(['read']);
});
