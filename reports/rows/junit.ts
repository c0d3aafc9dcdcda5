/** Writes the rows of a command as test cases in JUnit XML, which most CI services can read. */
import type { RowReporterKind } from '../../src/report/row-reporter.ts';
import type { CommandRecord, Gap, RunSummary } from '../../src/report/run-summary.ts';
import { testedLines } from '../wording.ts';
import { briefText, formatSentence, formatNextStep } from './brief.ts';
import { gapText, listGaps } from './gaps.ts';
import { hasPassed, isExpectedFailure, knownLines, newFailuresFirst } from './known.ts';

export const junitReporter: RowReporterKind = {
  kind: 'file',
  summary: 'JUnit XML for GitLab, Jenkins, Buildkite and other CI services',
  file: 'junit.xml',
  content(record, store) {
    const { command, rows, skipped, startedAt, seconds } = record;
    const name = `harness ${command}`;
    const gaps = listGaps(record);
    const counts = {
      tests: rows.length + gaps.length + skipped.length,
      failures: rows.filter(({ exitCode }) => exitCode === 1).length,
      errors: rows.filter(({ exitCode }) => exitCode === 2).length + gaps.length,
      time: seconds.toFixed(3),
    };
    const cases = [
      ...newFailuresFirst(rows).map((row) => rowCase(row, store)),
      ...gaps.map((gap) => missingCase(gap, command)),
      ...skipped.map((part) => skippedCase(part, command)),
    ];
    const timestamp = startedAt.replace(/\.\d+Z$/, '');
    const suite = element(
      'testsuite',
      { name, ...counts, skipped: skipped.length + rows.filter(isExpectedFailure).length, timestamp },
      cases,
    );
    return `<?xml version="1.0" encoding="UTF-8"?>\n${element('testsuites', { name, ...counts }, [suite])}\n`;
  },
};

/**
 * Converts a row to a test case. CI services track a test case across builds by its class and name, so both must be
 * stable.
 */
function rowCase(row: RunSummary, store: string): string {
  const { title, system, environment, seconds, brief, exitCode } = row;
  const attributes = { classname: `${environment}.${system}`, name: title, time: seconds.toFixed(3) };
  const tag = exitCode === 1 ? 'failure' : 'error';
  return element('testcase', attributes, [
    ...(exitCode === 0 ? [] : [textElement(tag, { message: formatSentence(row), type: brief }, briefText(row, store))]),
    ...(isExpectedFailure(row) ? [textElement('skipped', { message: brief }, briefText(row, store))] : []),
    textElement(
      'system-out',
      {},
      [
        ...(exitCode === 0 && row.sentence !== null ? [formatSentence(row)] : []),
        ...(hasPassed(row) ? knownLines(row) : []),
        ...(row.notes ?? []),
        ...testedLines([row]),
        formatNextStep(row),
      ].join('\n'),
    ),
  ]);
}

const missingCase = (gap: Gap, command: string): string =>
  element('testcase', { classname: `harness.${command}`, name: gap.title, time: 0 }, [
    textElement('error', { message: gap.sentence, type: gap.brief }, gapText(gap)),
  ]);

const skippedCase = ({ title, reason }: CommandRecord['skipped'][number], command: string): string =>
  element('testcase', { classname: `harness.${command}`, name: title, time: 0 }, [textElement('skipped', {}, reason)]);

/**
 * Matches the characters that XML 1.0 forbids even when escaped: most control characters, lone surrogates, U+FFFE and
 * U+FFFF.
 */
const forbidden = /[^\t\n\r\u{20}-\u{d7ff}\u{e000}-\u{fffd}\u{10000}-\u{10ffff}]/gu;

const entities: { readonly [character: string]: string } = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' };

/** Escapes text for XML. Forbidden characters become JSON-style escapes such as `\u001b`. */
const escapeXml = (text: string): string =>
  text
    .replace(forbidden, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
    .replace(/[&<>"]/g, (character) => entities[character] ?? character)
    .replaceAll('\r', '&#13;');

type Attributes = { readonly [name: string]: string | number };

const formatAttributes = (attributes: Attributes): string =>
  Object.entries(attributes)
    .map(([name, value]) => ` ${name}="${escapeXml(String(value)).replaceAll('\n', '&#10;').replaceAll('\t', '&#9;')}"`)
    .join('');

const textElement = (name: string, attributes: Attributes, text: string): string =>
  `<${name}${formatAttributes(attributes)}>${escapeXml(text)}</${name}>`;

const element = (name: string, attributes: Attributes, children: readonly string[]): string =>
  children.length === 0
    ? `<${name}${formatAttributes(attributes)}/>`
    : `<${name}${formatAttributes(attributes)}>\n${children.map((child) => `${child}\n`).join('')}</${name}>`;
