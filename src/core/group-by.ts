/** `Map.groupBy`, with a type which says that no group is empty. */
export const groupBy = Map.groupBy as unknown as <Item, Key>(
  items: Iterable<Item>,
  keyOf: (item: Item) => Key,
) => ReadonlyMap<Key, readonly [Item, ...Item[]]>;
