/**
 * Equivalent to `{ ...base, ...fields }`, but faster on hot paths. In Node 20, an object literal that starts with a
 * spread and adds a field gets a new hidden class each time it is evaluated. Such an object is slow to create, and
 * deoptimizes every function that reads it.
 */
export const merge = <Base extends object, Fields extends object>(base: Base, fields: Fields): Base & Fields =>
  Object.assign({}, base, fields);
