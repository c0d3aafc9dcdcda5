/** Diagnoses a text that does not start like a history, and explains how to fix it. */
import { formatNames } from './catalogue.ts';
import { csvExample } from './csv.ts';
import { excerpt } from './excerpt.ts';
import { HistoryError } from '../history/history-error.ts';

/**
 * Returns the error for unrecognized input. `head` is the start of the text, including its whole first line, and
 * `isHistory` tests whether a text starts like a history.
 */
export function notAHistory(head: string, isHistory: (text: string) => boolean): HistoryError {
  const lines = head.split('\n', maxTitleLines);
  const line = lines.findIndex((text) => text.trim() !== '') + 1;
  const found = (lines[line - 1] ?? '').trim();
  return new HistoryError(
    `Line ${line}: expected a history (${formatNames.join(', ')}), found ${excerpt(found)}${fix()}`,
    {
      line,
    },
  );

  function fix(): string {
    const wrapper = findWrapperField(head.trimStart());
    if (wrapper !== undefined) return `, an object with the history in ${wrapper}; pass only that list`;
    if (/^[[({]*\s*\{\s*'/.test(found)) return ', which is Python syntax; write JSON with json.dumps';
    if (/^"[[{(]/.test(found)) return ', which was quoted by a spreadsheet; use the original file';
    if (/^[^[({]+\{.*\bprocess\b/.test(found)) return `, which has text before the event; keep only the part in {}`;
    if (isTable(found)) return table;
    const start = lines.findIndex(
      (text, at) => at >= line && text.trim() !== '' && isHistory(lines.slice(at).join('\n')),
    );
    if (start !== -1) return `; the history starts on line ${start + 1}, so delete the lines above it`;
    return hasCells(found) ? table : '';
  }
}

/** Returns the field that contains the history, if it is part of a larger object: `{"events": [{"process": ...`. */
export function findWrapperField(text: string): string | undefined {
  const [, name] =
    /^\{\s*([":][^"\s]+"?)\s*:?\s*[[(]\s*\{[^{}]*[":](?:process|client_?id|client|call|op)\b/i.exec(text) ?? [];
  return name === undefined || /^[":](value|key|error|result|input|output)\b/i.test(name) ? undefined : name;
}

/** Number of lines to search for the start of a history. */
const maxTitleLines = 50;

/** Whether a line looks like a table row: it has our field names, or an event type in one of its cells. */
const isTable = (line: string): boolean =>
  /[,;\t|]/.test(line) &&
  (/\bprocess\b/i.test(line)
    ? /\b(type|f|value)\b/i.test(line)
    : /(^|[,;\t|])\s*"?:?(invoke|ok)"?\s*[,;\t|]/i.test(line));

/** Whether a line has cells, with any column names. */
const hasCells = (line: string): boolean => /^[\w\s"-]+([,;\t|][\w\s"-]*){2,}$/.test(line);

const table = `, which looks like a table without columns for the operation and its start and end times; write one row per operation under a header such as ${csvExample}`;
