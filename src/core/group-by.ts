/** `Map.groupBy`, with groups typed as non-empty arrays. */
export const groupBy = <Item, Key>(
  items: Iterable<Item>,
  keyOf: (item: Item) => Key,
): ReadonlyMap<Key, readonly [Item, ...Item[]]> => Map.groupBy(items, keyOf) as Map<Key, [Item, ...Item[]]>;
