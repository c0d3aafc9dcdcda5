/** Converts a store from its internal form to the form that the released API and configuration files see. */
import { launchNode, packagesOf, projectOf } from './store-accessors.ts';
import type { LaunchContext } from './store-node.ts';
import type { PublicSystem, ServiceSystem, StoreBehavior, StoreSystem, System } from './system.ts';

/** Returns the store in the form that users see. */
export function toServiceSystem(store: StoreSystem): ServiceSystem {
  const project = projectOf(store);
  return withFields(store, {
    kind: 'service',
    launch: (context: LaunchContext) => launchNode(store, context),
    packages: packagesOf(store),
    ...(project && { compose: { files: project.files }, project }),
  } as const);
}

export const toPublicSystem = (system: System): PublicSystem =>
  system.kind === 'store' ? toServiceSystem(system) : system;

/**
 * Returns a view of `store` with `fields` added or replaced. A spread would freeze the getter `operations`, whose value
 * changes once the client's functions are detected, and would lose the methods of a store that a user wrote as a class.
 */
export function withFields<Fields extends object>(store: StoreBehavior, fields: Fields): StoreBehavior & Fields {
  const view = {};
  for (
    let owner: object | null = store;
    owner !== null && owner !== Object.prototype;
    owner = Reflect.getPrototypeOf(owner)
  )
    for (const key of Object.getOwnPropertyNames(owner)) {
      const value: unknown = Reflect.get(store, key);
      const property =
        key === 'operations'
          ? { get: () => store.operations }
          : { value: typeof value === 'function' ? (value.bind(store) as unknown) : value, writable: true };
      Object.defineProperty(view, key, { ...property, enumerable: true, configurable: true });
    }
  return Object.assign(view as StoreBehavior, fields);
}
