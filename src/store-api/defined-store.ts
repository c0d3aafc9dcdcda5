/**
 * Defines `DefinedStore`, a store whose origin is not resolved yet, and converts it to and from the form that users
 * see. Before a run can be planned, src/catalogue/resolve-store.ts must turn the store into a `StoreSystem`.
 */
import type { Origin, ResolvedOrigin } from '../protocol/origin.ts';
import { toServiceSystem, withFields } from '../protocol/public-system.ts';
import type { ServiceSystem, StoreSystem } from '../protocol/system.ts';
import { createStore } from './create-store.ts';
import type { StoreClient, StoreDefinition } from './definition.ts';
import { readOrigin } from './origin.ts';

export interface DefinedStore {
  readonly kind: 'defined-store';
  readonly name: string;
  readonly origin: Origin;
  /** The client and the checks. Undefined if the user has implemented `ServiceSystem` without `defineStore`. */
  readonly definition: StoreDefinition | undefined;
  /**
   * A form of the store that is available without looking up any containers or pods. If harness launches the nodes
   * itself, this form is ready to run. Otherwise it has only the client, which is enough to list the store and to
   * connect to an address.
   */
  readonly standalone: StoreSystem;
}

/**
 * The key under which the result of `defineStore` keeps its definition. It uses `Symbol.for`, so that the key is the
 * same in a second copy of harness, which one of the user's dependencies may have loaded.
 */
const definedKey: unique symbol = Symbol.for('harness-ts defined store');

type Published = ServiceSystem & { readonly [definedKey]?: DefinedStore & Pick<ServiceSystem, 'launch'> };

const withoutMembers = (origin: Origin): ResolvedOrigin =>
  origin.kind === 'launched' ? origin : { kind: 'addresses' };

/**
 * Wraps a definition as a `DefinedStore`. It does not validate the definition, because a built-in client has no claim
 * and would be rejected.
 */
export function toDefinedStore<C extends StoreClient>(given: StoreDefinition<C>): DefinedStore {
  // Erasing the client's type is safe, because the definition's hooks only receive clients that it has created itself.
  const definition = given as unknown as StoreDefinition;
  const origin = readOrigin(definition);
  const standalone = createStore(definition, withoutMembers(origin));
  return { kind: 'defined-store', name: definition.name, origin, definition, standalone };
}

/**
 * Builds the object that `defineStore` returns to the user. The object keeps the definition under `definedKey`, which
 * survives if the user copies the object with a spread.
 */
export function publishStore<C extends StoreClient>(definition: StoreDefinition<C>): ServiceSystem {
  const defined = toDefinedStore(definition);
  const system = toServiceSystem(defined.standalone);
  const compose = defined.origin.kind === 'compose' && { compose: { files: defined.origin.files } };
  // oxlint-disable-next-line typescript/unbound-method -- it is only compared
  return Object.assign(system, compose, { [definedKey]: { ...defined, launch: system.launch } });
}

/**
 * Converts a store from the user's code to the internal form. The user may have overridden fields of the result of
 * `defineStore`, or may have written the whole object by hand.
 */
export function enterStore(system: Published): DefinedStore {
  const { name, [definedKey]: defined } = system;
  const origin = readPublishedOrigin(system);
  const standalone = withFields(system, { kind: 'store', origin: withoutMembers(origin) } as const);
  const definition = defined?.definition && { ...defined.definition, name };
  return { kind: 'defined-store', name, origin, definition, standalone };
}

function readPublishedOrigin(system: Published): Origin {
  const { packages, compose, [definedKey]: defined } = system;
  const own = defined?.origin;
  if (compose !== undefined)
    return { kind: 'compose', listed: [], skipped: [], ...(own?.kind === 'compose' && own), files: compose.files };
  if (own?.kind === 'addresses' && defined?.launch === system.launch) return own;
  return { kind: 'launched', launch: (context) => system.launch(context), packages };
}
