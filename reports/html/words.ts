/** Splits text at white space. Punctuation and symbols on their own are not words. */
export const countWords = (text: string): number =>
  text.split(/\s+/).filter((part) => /[\p{L}\p{N}]/u.test(part)).length;
