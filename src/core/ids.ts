declare const brand: unique symbol;

/** A `T` with a compile-time brand, so that it cannot be confused with other values of the same type. */
export type Brand<T, Name extends string> = T & { readonly [brand]: Name };

/** The name of a cluster member or a spare node: `n1`, `n2`, ... */
export type NodeId = Brand<string, 'NodeId'>;

/** A logical single-threaded client. After an indeterminate operation it is retired, and its number is never reused. */
export type ProcessId = Brand<number, 'ProcessId'>;

export const nodeId = (name: string): NodeId => name as NodeId;

export const processId = (number: number): ProcessId => number as ProcessId;

/** The names of a cluster of `count` nodes: n1, n2 and so on, or starting from another number. */
export const nodeNames = (count: number, first: number = 1): readonly NodeId[] =>
  Array.from({ length: count }, (_, index) => nodeId(`n${index + first}`));

/**
 * Returns the label of a Compose service for messages that also name nodes. A service whose name looks like a node's,
 * such as `n1`, is labeled `service n1`.
 */
export const serviceLabel = (service: string): string => (/^n\d+$/.test(service) ? `service ${service}` : service);

/** The key of a call that has no single key, such as a transaction. It is recorded as null in a history. */
export const noKey = '';
