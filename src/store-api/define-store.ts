import { type DefinedStore, toDefinedStore } from './defined-store.ts';
import { recordDefinition } from './defining-files.ts';
import type { ExtendedStoreClient, StoreClient, StoreDefinition } from './definition.ts';
import { validateDefinition } from './validate-definition.ts';

/**
 * Creates a system that the harness can test from a store definition.
 * @throws UsageError if the definition is invalid.
 */
export function defineStore<C extends StoreClient | ExtendedStoreClient>(store: StoreDefinition<C>): DefinedStore {
  validateDefinition(store);
  // Put the fields on the prototype, where a spread does not copy them. A copy such as `{ ...store, nodeCount: 5 }` is
  // then rejected, instead of running with its change silently ignored.
  return recordDefinition(Object.create(toDefinedStore(store)) as DefinedStore, defineStore);
}
