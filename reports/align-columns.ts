import { getBorderCharacters, table } from 'table';

/**
 * Formats one line for each row, with two spaces between the columns. A column without an entry in `alignments` is
 * aligned left. Cells must not contain control characters.
 */
export function alignColumns(
  rows: readonly (readonly string[])[],
  alignments: readonly ('left' | 'right')[] = [],
): readonly string[] {
  if (rows.length === 0) return [];
  const text = table(rows, {
    border: getBorderCharacters('void'),
    columnDefault: { paddingLeft: 0, paddingRight: 2 },
    columns: alignments.map((alignment) => ({ alignment })),
    drawHorizontalLine: () => false,
  });
  return text.split('\n', rows.length).map((line) => line.trimEnd());
}
