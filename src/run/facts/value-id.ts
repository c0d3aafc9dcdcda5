import type { Value } from 'knossos-ts';

/** Returns a string that is equal for equal values, for use as a map key. */
export const valueId = (value: Value): string =>
  JSON.stringify(value, (_, part: unknown) => (typeof part === 'bigint' ? `${part}n` : part));
