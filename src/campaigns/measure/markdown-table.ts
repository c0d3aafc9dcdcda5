import { markdownTable as formatTable } from 'markdown-table';

/**
 * Formats a Markdown table whose first row is the header. Cells are padded to three characters, as the formatter
 * expects.
 */
export const markdownTable = (rows: readonly (readonly string[])[]): readonly string[] =>
  formatTable(rows.map((row) => row.map((cell) => cell.padEnd(3)))).split('\n');
