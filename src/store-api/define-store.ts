import type { ServiceSystem } from '../protocol/system.ts';
import { publishStore } from './defined-store.ts';
import { recordDefinition } from './defining-files.ts';
import type { ExtendedStoreClient, StoreClient, StoreDefinition } from './definition.ts';
import { validateDefinition } from './validate-definition.ts';

/**
 * Creates a system that the harness can test from a store definition.
 * @throws UsageError if the definition is invalid.
 */
export function defineStore<C extends StoreClient | ExtendedStoreClient>(store: StoreDefinition<C>): ServiceSystem {
  validateDefinition(store);
  return recordDefinition(publishStore(store), defineStore);
}
