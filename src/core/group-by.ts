/** `Map.groupBy`, with a type which says that no group is empty. */
export const groupBy = <Item, Key>(
  items: Iterable<Item>,
  keyOf: (item: Item) => Key,
): ReadonlyMap<Key, readonly [Item, ...Item[]]> => Map.groupBy(items, keyOf) as Map<Key, [Item, ...Item[]]>;
