/**
 * Reads the commands of systems/lessons.md. The paragraph that starts with "Exits N" describes a lesson's command, and one
 * that starts with "With `FLAGS`, it exits N" or "Without `FLAGS`, it exits N" describes a variation. Everything that
 * such a paragraph quotes must be in the text of the run's report.
 */
import { readFileSync } from 'node:fs';
import { TempProject } from '../integration/temp-project.ts';

interface Run {
  readonly command: string;
  readonly code: number;
  readonly quotes: readonly string[];
}

const page = readFileSync(new URL('../../systems/lessons.md', import.meta.url), 'utf8');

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

/** Runs a command of a lesson. Returns its exit code, and the quotes that the text of its report lacks. */
export async function runLesson({ command, quotes }: Run): Promise<{ code: number; missing: readonly string[] }> {
  using project = new TempProject();
  const { code } = await project.inProcess(...command.split(' '));
  const report = extractText(readFileSync(project.path('store', 'latest', 'index.html'), 'utf8'));
  return { code, missing: quotes.filter((quote) => !report.includes(quote)) };
}
