/**
 * Equivalent to `{ ...base, ...fields }`, for hot paths. In Node 20, a literal that starts with a spread and adds a
 * field gets a new hidden class each time. Such an object is slow to create, and deoptimizes every function that reads
 * it.
 */
export const merge = <Base extends object, Fields extends object>(base: Base, fields: Fields): Base & Fields =>
  Object.assign({}, base, fields);
