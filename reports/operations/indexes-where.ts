/**
 * Returns the indexes below `length` that satisfy a predicate. It makes two passes, so that it allocates only the
 * result.
 */
export function indexesWhere(length: number, holds: (index: number) => boolean): Uint32Array {
  let count = 0;
  for (let index = 0; index < length; index++) if (holds(index)) count++;
  const found = new Uint32Array(count);
  count = 0;
  for (let index = 0; index < length; index++) if (holds(index)) found[count++] = index;
  return found;
}
