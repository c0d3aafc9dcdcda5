/** Lays out text for the terminal: tables of a term and its description. */
import { wrap } from '../core/wrap.ts';

/**
 * Returns the width at which to wrap text. It is capped even in a wide terminal, because longer lines are hard to read.
 */
export const terminalWidth = (): number => Math.min(110, process.stdout.columns || 100);

export interface Section {
  readonly title: string;
  readonly rows: readonly (readonly [term: string, description: string])[];
}

/** Formats each section that has rows. The descriptions of all sections start in the same column. */
export function formatSections(sections: readonly Section[], width: number): readonly string[] {
  const indent = 4 + Math.max(0, ...sections.flatMap(({ rows }) => rows.map(([term]) => term.length)));
  const formatRow = ([term, description]: Section['rows'][number]): string =>
    `  ${term.padEnd(indent - 2)}${wrap(description, indent, width).join('\n').trimStart()}`.trimEnd();
  return sections
    .filter(({ rows }) => rows.length > 0)
    .map(({ title, rows }) => [title, ...rows.map(formatRow)].join('\n'));
}
