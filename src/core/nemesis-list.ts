/** Reads the names in a value of `--nemesis`, such as `all,admin` or `partition:ring,kill`. */

/** The name that selects every nemesis that the environment, the cluster size and the claims allow. */
export const everything = 'all';

export const splitNames = (text: string): readonly string[] => text.split(',').map((part) => part.trim());

export const includesAll = (text = ''): boolean => splitNames(text).includes(everything);

/** Whether the list names this nemesis or one of its variants. `all` does not count. */
export const namesNemesis = (text: string | undefined, { name }: { readonly name: string }): boolean =>
  splitNames(text ?? '').some((one) => one.split(':')[0] === name);
