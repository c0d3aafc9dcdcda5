/**
 * Splits a migration file at its tool's directives, such as `-- +goose Down`. Like the tools, it works line by line and
 * does not parse SQL.
 */
import { type MigrationTool, migrationTools } from './tools.ts';

/** A part of a migration file: SQL to send, or a down migration. `line` starts at 1. No statement spans two sections. */
export type Section = { readonly line: number } & ({ readonly text: string } | { readonly isUndo: true });

const hasMarker = (
  { forward, undo, needsForward, separator, delimiter }: MigrationTool,
  lines: readonly string[],
): boolean =>
  (needsForward ? [forward] : [forward, undo, separator, delimiter]).some(
    (marker) => marker !== undefined && lines.some((line) => marker.test(line)),
  );

/** Returns the length of the delimiter if the line ends with it, and otherwise 0. A word such as GO must stand alone. */
function matchDelimiter(line: string, escaped: string | undefined): number {
  const delimiter = escaped?.replaceAll(/\\(.)/g, '$1').toLowerCase() ?? ';';
  if (delimiter === ';' || !line.toLowerCase().endsWith(delimiter)) return 0;
  const isInsideWord = /^\w/.test(delimiter) && line.length > delimiter.length;
  return isInsideWord || line.endsWith('*/') || line.startsWith('--') ? 0 : delimiter.length;
}

export function* listSections(text: string): Generator<Section, void> {
  const lines = text.split('\n');
  const comments = lines.map((line) => line.trim()).filter((line) => line.startsWith('#') || line.includes('--'));
  const tools = migrationTools.filter((tool) => hasMarker(tool, comments));
  if (tools.length === 0) {
    yield { line: 1, text };
    return;
  }
  const find = (field: 'forward' | 'undo' | 'separator' | 'ignored' | 'delimiter', line: string) =>
    tools.map((tool) => tool[field]?.exec(line)).find((match) => match !== null && match !== undefined);
  const doublesSemicolons = tools.some((tool) => tool.doublesSemicolons);
  let start = 0;
  let kept: string[] = [];
  let isUndo = false;
  let delimiter: string | undefined;
  for (const [index, whole] of lines.entries()) {
    const line = whole.trim();
    const startsUndo = find('undo', line) !== undefined;
    const startsForward = find('forward', line) !== undefined;
    const newDelimiter = find('delimiter', line)?.[1];
    const isDirective = startsUndo || startsForward || newDelimiter !== undefined;
    const endLength = isDirective
      ? line.length
      : (find('separator', line)?.[0].length ?? matchDelimiter(line, delimiter));
    if (!isUndo) {
      const code = endLength > 0 ? whole.trimEnd().slice(0, -endLength) : find('ignored', line) ? '' : whole;
      kept.push(doublesSemicolons ? code.replaceAll(';;', ';') : code);
    }
    if (endLength === 0 && index < lines.length - 1) continue;
    if (kept.length > 0) yield { line: start + 1, text: `${kept.join('\n')}\n` };
    if (startsUndo && !isUndo) yield { line: index + 1, isUndo: true };
    isUndo = startsUndo || (isUndo && !startsForward);
    if (isDirective) delimiter = newDelimiter;
    start = index + 1;
    kept = [];
  }
}
