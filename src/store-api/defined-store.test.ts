import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { nodeId } from '../core/ids.ts';
import type { LaunchContext } from '../protocol/store-node.ts';
import { type ServiceSystem, launchNode } from '../protocol/system.ts';
import { defineStore } from './define-store.ts';
import { enterStore } from './defined-store.ts';
import type { StoreDefinition } from './definition.ts';
import { chooseOrigin } from './origin.ts';

const client: StoreDefinition = { name: 'kv', claim: 'linearizable', client: () => ({ read: async () => null }) };
const ports = { client: 1 };
const options = { bug: null, values: {} };
const context = {
  self: nodeId('n1'),
  nodes: [],
  options,
  clientOf: String,
  peerOf: String,
} as unknown as LaunchContext;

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
  expect(enterStore(defineStore({ ...client, ...fields })).origin).toMatchObject(origin);
});

test("flags replace the definition's origin", () => {
  const { origin } = enterStore(defineStore({ ...client, compose: 'a.yaml' }));
  const target = { context: 'c', namespace: 'n' };
  expect([
    chooseOrigin(origin, { kubernetes: target, hasAddresses: false }),
    chooseOrigin(origin, { kubernetes: undefined, hasAddresses: true }),
    chooseOrigin(origin, { kubernetes: undefined, hasAddresses: false }),
  ]).toEqual([{ kind: 'pods', target }, { kind: 'addresses' }, origin]);
});

test('the members that a user has replaced in a spread take effect', () => {
  const changed = { ...defineStore(client), name: 'other', nodeCount: 2, launch: () => ({ command: ['mine'] }) };
  const { standalone } = enterStore(changed);
  expect([standalone.kind, standalone.name, standalone.nodeCount]).toEqual(['store', 'other', 2]);
  expect(launchNode(standalone, context)).toEqual({ command: ['mine'] });
});

test('a system that was written without defineStore is launched by its own method', () => {
  const own = {
    kind: 'service',
    name: 'own',
    launch(this: ServiceSystem) {
      return { command: [this.name] };
    },
  } as unknown as ServiceSystem;
  expect(launchNode(enterStore(own).standalone, context)).toEqual({ command: ['own'] });
});

test('the operations that a connection detects reach the converted store', async () => {
  const { standalone } = enterStore(defineStore(client));
  (await standalone.connect('127.0.0.1', 1, { node: nodeId('n1'), options, run: 'r' })).close();
  expect(standalone.operations).toEqual(['read']);
});
