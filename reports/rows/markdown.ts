/** Escapes text that comes from users and their programs, so that Markdown shows it literally. */
import { printable } from 'knossos-ts';

/** Matches Markdown and HTML syntax, and characters that GitHub turns into links, mentions or emoji. */
const special = /[\\`*_{}[\]<>&|~!$]|[@#:](?=[\w/+-])|(?<=\bwww)\./gi;

/** Escapes text so that GitHub shows it literally, on one line. */
export const escapeMarkdown = (text: string): string =>
  printable(text).replace(special, (mark) => `&#${mark.charCodeAt(0)};${/[@#:]/.test(mark) ? wordJoiner : ''}`);

/**
 * An invisible character that keeps GitHub from turning text into a link. Backslash escapes are not enough, because
 * GitHub looks for links again after it has rendered the Markdown.
 */
const wordJoiner = '&#8288;';

/** Wraps a line or several lines in a code block whose fence is longer than any run of backticks in the text. */
export function codeBlock(text: string | readonly string[], language = 'sh'): string {
  const body = [text].flat().map(printable).join('\n');
  const longest = Math.max(2, ...[...body.matchAll(/`+/g)].map(([marks]) => marks.length));
  const fence = '`'.repeat(longest + 1);
  return `${fence}${language}\n${body}\n${fence}`;
}

/** Wraps text in a code span. Unlike escaped text, it is also readable in the Markdown source. */
export function codeSpan(text: string): string {
  const marks = '`'.repeat(1 + Math.max(0, ...[...text.matchAll(/`+/g)].map(([run]) => run.length)));
  return [marks, printable(text), marks].join(marks.length > 1 ? ' ' : '');
}

/** Like `escapeMarkdown`, but puts each URL in a code span, so that a copy of it has no invisible character. */
export const escapeWithUrls = (text: string): string =>
  text
    .split(/((?<= )https?:\/\/[\w./?=&%#:-]+)/)
    .map((part, index) => (index % 2 === 0 ? escapeMarkdown(part) : codeSpan(part)))
    .join('');
