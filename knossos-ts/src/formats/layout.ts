/** Selects the reader for the layout of a text in a given format. */
import { formats } from './catalogue.ts';
import { areCompletions, CompletionsReader } from './completions.ts';
import type { EventReader, FormatName, ReaderOptions } from './format.ts';
import { HistoryText, historyTextKind } from './history-text.ts';
import { createMultilineReader } from './json-lines.ts';
import { readLooseJson } from './json-text.ts';
import { stripBom } from './text-lines.ts';

export function createReader(format: FormatName, head: string, options: ReaderOptions): EventReader {
  const asWritten = (): EventReader => createEventReader(format, head, { ...options, asWritten: true });
  const hasMaps = format === 'edn' || format === 'json' || format === 'jsonl';
  if (!hasMaps || !areCompletions(head, asWritten)) return createEventReader(format, head, options);
  // Transactions look the same in our format as in Jepsen's JSON.
  return new CompletionsReader(asWritten(), formats[format === 'edn' ? 'edn' : 'json'].interpret(options));
}

function createEventReader(format: FormatName, head: string, options: ReaderOptions): EventReader {
  const kind = format === 'edn' ? historyTextKind(stripBom(head).trimStart()) : undefined;
  if (kind !== undefined) return new HistoryText(kind, options);
  if (format === 'jsonl' && !isOneEventPerLine(head)) return createMultilineReader(options);
  return formats[format].read(options);
}

/** A first line without a newline counts as one event, because it may be torn. */
function isOneEventPerLine(head: string): boolean {
  const text = stripBom(head).trimStart();
  if (text.startsWith('[')) return false;
  const end = text.indexOf('\n');
  return end === -1 || !/^\{\s*"/.test(text) || readLooseJson(text.slice(0, end)) !== undefined;
}
