/** Divides a log line into words, and reduces it to a template that is the same for each of its repeats. */

export const wordsOf = (text: string): readonly string[] => text.split(/[^\w-]+/);

/** Returns the text without its numbers and values, so that lines about the same kind of event are equal. */
export const templateOf = (text: string): string =>
  text
    .replaceAll(/\([^)]*\)|\[[^\]]*[,\d]\]/g, '')
    .replaceAll(/[\w.-]*\d[\w.-]*/g, '#')
    .replaceAll(/#(?: #)+/g, '#');
