/**
 * Defines `DefinedStore`, a store whose origin is not resolved yet. Before a run can be planned,
 * src/catalogue/resolve-store.ts must turn the store into a `StoreSystem`.
 */
import type { Origin } from '../protocol/origin.ts';
import type { AnyProtocolSystem, StoreSystem } from '../protocol/system.ts';
import { createStore } from './create-store.ts';
import type { StoreClient, StoreDefinition } from './definition.ts';
import { readOrigin } from './origin.ts';

export interface DefinedStore {
  readonly kind: 'defined-store';
  readonly name: string;
  readonly origin: Origin;
  /** The object that was passed to `defineStore`, with the store's client and checks. */
  readonly definition: StoreDefinition;
  /**
   * A form of the store that is available without looking up any containers or pods. If harness launches the nodes
   * itself, this form is ready to run. Otherwise it has only the client, which is enough to list the store and to
   * connect to an address.
   */
  readonly standalone: StoreSystem;
}

/** A system as a user defines it: a protocol, or the result of `defineStore`. */
export type DefinedSystem = AnyProtocolSystem | DefinedStore;

export const isDefinedSystem = (value: unknown): value is DefinedSystem =>
  typeof value === 'object' &&
  value !== null &&
  'kind' in value &&
  (value.kind === 'defined-store' || value.kind === 'protocol');

/**
 * Wraps a definition as a `DefinedStore`. It does not validate the definition, because a built-in client has no claim
 * and would be rejected.
 */
export function toDefinedStore<C extends StoreClient>(given: StoreDefinition<C>): DefinedStore {
  // Erasing the client's type is safe, because the definition's hooks only receive clients that it has created itself.
  const definition = given as unknown as StoreDefinition;
  const origin = readOrigin(definition);
  const standalone = createStore(definition, origin.kind === 'launched' ? origin : { kind: 'addresses' });
  return { kind: 'defined-store', name: definition.name, origin, definition, standalone };
}
