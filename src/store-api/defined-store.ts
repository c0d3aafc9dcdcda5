/**
 * A store whose origin is not resolved yet, and the conversions between it and the form that users see. A run cannot be
 * planned for it: src/catalogue/resolve-store.ts first turns it into a `StoreSystem`.
 */
import type { Origin, ResolvedOrigin } from '../protocol/origin.ts';
import { type ServiceSystem, type StoreSystem, toServiceSystem, withFields } from '../protocol/system.ts';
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
   * The store without members. If harness launches the nodes, it is ready to run. For any other origin it is the client
   * alone, which is enough to list the store and to connect to an address.
   */
  readonly standalone: StoreSystem;
}

/** `Symbol.for` gives the same key in a second copy of harness, which a dependency of the user's may have loaded. */
const definedKey: unique symbol = Symbol.for('harness-ts defined store');

type Published = ServiceSystem & { readonly [definedKey]?: DefinedStore & Pick<ServiceSystem, 'launch'> };

const withoutMembers = (origin: Origin): ResolvedOrigin =>
  origin.kind === 'launched' ? origin : { kind: 'addresses' };

/** Does not validate the definition, so that a built-in client needs no claim of its own. */
export function toDefinedStore<C extends StoreClient>(given: StoreDefinition<C>): DefinedStore {
  // Each function of the definition only ever receives the client that the same definition has created.
  const definition = given as unknown as StoreDefinition;
  const origin = readOrigin(definition);
  const standalone = createStore(definition, withoutMembers(origin));
  return { kind: 'defined-store', name: definition.name, origin, definition, standalone };
}

/** Returns what `defineStore` gives to the user. It carries the definition, also through a spread. */
export function publishStore<C extends StoreClient>(definition: StoreDefinition<C>): ServiceSystem {
  const defined = toDefinedStore(definition);
  const system = toServiceSystem(defined.standalone);
  const compose = defined.origin.kind === 'compose' && { compose: { files: defined.origin.files } };
  // oxlint-disable-next-line typescript/unbound-method -- it is only compared
  return Object.assign(system, compose, { [definedKey]: { ...defined, launch: system.launch } });
}

/** Converts a store where it enters harness. The user may have replaced any of its members, or have written all of them. */
export function enterStore(system: Published): DefinedStore {
  const { name, packages, [definedKey]: defined } = system;
  const isLaunched = defined === undefined || defined.origin.kind === 'launched' || defined.launch !== system.launch;
  const origin: Origin = isLaunched
    ? { kind: 'launched', launch: (context) => system.launch(context), packages }
    : defined.origin;
  const standalone = withFields(system, { kind: 'store', origin: withoutMembers(origin) } as const);
  return {
    kind: 'defined-store',
    name,
    origin,
    definition: defined?.definition && { ...defined.definition, name },
    standalone,
  };
}
