import wrapAnsi from 'wrap-ansi';

/** Wraps the text at spaces and indents every line. A word that is too long for a line stays whole. */
export const wrap = (text: string, indent: number, width: number): readonly string[] =>
  wrapAnsi(text, Math.max(1, width - indent))
    .split('\n')
    .map((line) => ' '.repeat(indent) + line);
