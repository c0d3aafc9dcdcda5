import { markdownTable as formatTable } from 'markdown-table';

/**
 * Formats a Markdown table. The first row is the header. Cells are at least three characters wide, as oxfmt expects.
 */
export const markdownTable = (rows: readonly (readonly string[])[]): readonly string[] =>
  formatTable(rows.map((row) => row.map((cell) => cell.padEnd(3)))).split('\n');
