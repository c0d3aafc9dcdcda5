import { expect, test } from 'vitest';
import { defineStore } from '../store-api/define-store.ts';
import type { StoreDefinition } from '../store-api/definition.ts';
import { defineClientStore } from './client-store.ts';

const source = { files: ['/compose.yaml'], client: 'kv.mjs', name: 'folder' };
const fields: StoreDefinition = { name: 'kv', claim: 'linearizable', client: () => ({}) };

test('--client accepts the result of defineStore, and gives it the origin of the flags', () => {
  const { name, origin } = defineClientStore(source, defineStore(fields));
  expect({ name, origin }).toEqual({
    name: 'kv',
    origin: { kind: 'compose', files: ['/compose.yaml'], listed: [], skipped: [] },
  });
});

test('--client rejects a result of defineStore that has an origin of its own', () => {
  const launched = defineStore({ ...fields, image: 'kv', ports: { client: 1 } });
  expect(() => defineClientStore(source, launched)).toThrowErrorMatchingInlineSnapshot(
    `[UsageError: --client needs a definition that does not say where its nodes come from, but kv.mjs has a command or an image. Remove that from the definition, or test it as it is with --system ./kv.mjs.]`,
  );
});
