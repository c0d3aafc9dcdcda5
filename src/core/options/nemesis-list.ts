/** The nemeses that a user selects, such as `all,admin` or `partition:ring,kill`. */

/** Each entry is `all`, the name of a nemesis, or that name and a variant, as in `partition:ring`. */
export type NemesisList = readonly string[];

/** The name that selects every nemesis that the environment, the cluster size and the claims allow. */
export const everything = 'all';

export const includesAll = (list: NemesisList = []): boolean => list.includes(everything);

export const withoutVariant = (entry: string): string => entry.replace(/:.*/s, '');

/** Whether the list names this nemesis or one of its variants. `all` does not count. */
export const namesNemesis = (list: NemesisList = [], { name }: { readonly name: string }): boolean =>
  list.some((entry) => withoutVariant(entry) === name);

/** Whether the list names a variant of this nemesis or, without `name`, of any nemesis. */
export const namesVariant = (list: NemesisList = [], name?: string): boolean =>
  list.some((entry) => entry.includes(':') && (name === undefined || withoutVariant(entry) === name));
