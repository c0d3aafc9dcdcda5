import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { nodeId } from '../core/ids.ts';
import { launchNode } from '../protocol/store-accessors.ts';
import type { LaunchContext } from '../protocol/store-node.ts';
import type { ServiceSystem } from '../protocol/system.ts';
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
  const { origin } = enterStore(defineStore({ ...client, compose: 'a.yaml', services: ['kv*'] }));
  const target = { context: 'c', namespace: 'n' };
  expect([
    chooseOrigin(origin, { kubernetes: target, hasAddresses: false }),
    chooseOrigin(origin, { kubernetes: undefined, hasAddresses: true }),
    chooseOrigin(origin, { kubernetes: undefined, hasAddresses: false }),
  ]).toEqual([{ kind: 'pods', target, listed: ['kv*'] }, { kind: 'addresses' }, origin]);
});

test('the members that a user has replaced in a spread take effect', () => {
  const changed = { ...defineStore(client), name: 'other', nodeCount: 2, launch: () => ({ command: ['mine'] }) };
  const { standalone } = enterStore(changed);
  expect([standalone.kind, standalone.name, standalone.nodeCount]).toEqual(['store', 'other', 2]);
  expect(launchNode(standalone, context)).toEqual({ command: ['mine'] });
});

test('the Compose files that a user has replaced in a spread take effect', () => {
  const changed = { ...defineStore({ ...client, compose: 'a.yaml' }), compose: { files: ['/b.yaml'] } };
  expect(enterStore(changed).origin).toMatchObject({ kind: 'compose', files: ['/b.yaml'] });
});

test('a system that is a class with private fields keeps its methods', () => {
  class Own {
    readonly kind = 'service';
    readonly #program = 'own';
    launch() {
      return { command: [this.#program] };
    }
    roleOf() {
      return this.#program;
    }
  }
  const { standalone } = enterStore(new Own() as unknown as ServiceSystem);
  expect([launchNode(standalone, context), standalone.roleOf?.(context.self)]).toEqual([{ command: ['own'] }, 'own']);
});

test('a definition that is a class keeps its methods', async () => {
  class Definition {
    readonly name = 'kv';
    readonly claim = 'linearizable';
    client() {
      return { read: async () => null };
    }
  }
  const { standalone } = enterStore(defineStore(new Definition()));
  const connection = await standalone.connect('127.0.0.1', 1, { node: context.self, options, run: 'r' });
  connection.close();
  expect(standalone.operations).toEqual(['read']);
});

test('the operations that a connection detects reach the converted store', async () => {
  const { standalone } = enterStore(defineStore(client));
  (await standalone.connect('127.0.0.1', 1, { node: nodeId('n1'), options, run: 'r' })).close();
  expect(standalone.operations).toEqual(['read']);
});
