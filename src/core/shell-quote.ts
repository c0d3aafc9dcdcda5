/** Quotes a word for the shell if necessary, so that the shell expands nothing in it. */
export const quoteLiteral = (value: string): string =>
  /^[\w@%+=:,./-]+$/.test(value) ? value : `'${value.replaceAll("'", String.raw`'\''`)}'`;
