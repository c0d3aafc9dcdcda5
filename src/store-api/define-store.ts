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
  // A changed copy, as in `{ ...store, nodeCount: 5 }`, would run without its changes. A spread leaves out inherited
  // fields, so such a copy is refused instead.
  return recordDefinition(Object.create(toDefinedStore(store)) as DefinedStore, defineStore);
}
