/**
 * Reads the commands of docs/lessons.md. The paragraph that starts with "Exits N" describes a lesson's command, and one
 * that starts with "With `FLAGS`, it exits N" or "Without `FLAGS`, it exits N" describes a variation. Everything that
 * such a paragraph quotes must be in the text of the run's report.
 */
import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { TempProject } from '../integration/temp-project.ts';

interface Run {
  readonly command: string;
  readonly code: number;
  readonly quotes: readonly string[];
}

const page = readFileSync(new URL('../../docs/lessons.md', import.meta.url), 'utf8');

export const lessons = page
  .split(/^### /m)
  .slice(1)
  .map((text) => ({ title: text.slice(0, text.indexOf('\n')), text, runs: parseRuns(text) }));

function parseRuns(lesson: string): readonly Run[] {
  const base = /^ {4}\.\/bin\/harness (.+)$/m.exec(lesson)?.[1] ?? '';
  const paragraphs = lesson.matchAll(/^(?:Exits|(With|Without) `(.+?)`, it exits) (\d+)(.*)$/gm);
  return Array.from(paragraphs, ([, change, flags, code, rest = '']) => ({
    command: change === undefined ? base : change === 'With' ? `${base} ${flags}` : base.replace(` ${flags}`, ''),
    code: Number(code),
    quotes: Array.from(rest.matchAll(/"(.+?)"/g), ([, quote = '']) => quote),
  }));
}

/** Returns the text of a report, without its embedded data. */
const extractText = (html: string): string =>
  html
    .replaceAll(/<(script|style)\b.*?<\/\1>|<[^>]+>/gs, '')
    .replaceAll('&#39;', "'")
    .replaceAll(/\s+/g, ' ');

/** Runs a command of a lesson, and checks its exit code and the text of its report. */
export async function expectRun({ command, code, quotes }: Run): Promise<void> {
  using project = new TempProject();
  const result = await project.inProcess(...command.split(' '));
  expect(result).toMatchObject({ code });

  const report = extractText(readFileSync(project.path('store', 'latest', 'index.html'), 'utf8'));
  expect(quotes.filter((quote) => !report.includes(quote))).toEqual([]);
}
