/** Groups items by key, in the order of their first occurrence. Skips the items whose key is undefined. */
export function groupBy<Item, Key>(items: Iterable<Item>, keyOf: (item: Item) => Key | undefined): Map<Key, Item[]> {
  const groups = new Map<Key, Item[]>();
  for (const item of items) {
    const key = keyOf(item);
    if (key !== undefined) addToGroup(groups, key, item);
  }
  return groups;
}

export function addToGroup<Key, Item>(groups: Map<Key, Item[]>, key: Key, item: Item): void {
  const group = groups.get(key);
  if (group === undefined) groups.set(key, [item]);
  else group.push(item);
}

/**
 * Groups the indices of `groupOf` by their value, with a counting sort. The members of group `g` are at `first[g]` up to
 * `first[g + 1]`, in ascending order. Skips negative values.
 */
export function groupIndices(groupOf: ArrayLike<number>, groups: number): { first: Int32Array; members: Int32Array } {
  const first = new Int32Array(groups + 1);
  for (let index = 0; index < groupOf.length; index++) if (groupOf[index]! >= 0) first[groupOf[index]! + 1]!++;
  for (let group = 0; group < groups; group++) first[group + 1]! += first[group]!;
  const next = first.slice();
  const members = new Int32Array(first[groups]!);
  for (let index = 0; index < groupOf.length; index++)
    if (groupOf[index]! >= 0) members[next[groupOf[index]!]!++] = index;
  return { first, members };
}
