/** The rows of a command as test cases, in the format of JUnit that CI services read. */
import type { RowReporterKind } from '../../../src/report/row-reporter.ts';
import type { CommandRecord, Gap, RunSummary } from '../../../src/report/run-summary.ts';
import { testedLines } from '../../wording.ts';
import { briefText, sentenceOf, stepOf } from '../brief.ts';
import { gapText, gapsIn } from '../gaps.ts';
import { element, textElement } from './xml.ts';

export const junitReporter: RowReporterKind = {
  kind: 'file',
  summary: 'JUnit XML for GitLab, Jenkins, Buildkite and other CI services',
  file: 'junit.xml',
  content(record, store) {
    const { command, rows, skipped, startedAt, seconds } = record;
    const name = `harness ${command}`;
    const gaps = gapsIn(record);
    const counts = {
      tests: rows.length + gaps.length + skipped.length,
      failures: rows.filter(({ exitCode }) => exitCode === 1).length,
      errors: rows.filter(({ exitCode }) => exitCode === 2).length + gaps.length,
      time: seconds.toFixed(3),
    };
    const cases = [
      ...rows.map((row) => caseOf(row, store)),
      ...gaps.map((gap) => missingCase(gap, command)),
      ...skipped.map((part) => skippedCase(part, command)),
    ];
    const timestamp = startedAt.replace(/\.\d+Z$/, '');
    const suite = element('testsuite', { name, ...counts, skipped: skipped.length, timestamp }, cases);
    return `<?xml version="1.0" encoding="UTF-8"?>\n${element('testsuites', { name, ...counts }, [suite])}\n`;
  },
};

/** Services recognize a test case from day to day by its class and its name. */
function caseOf(row: RunSummary, store: string): string {
  const { title, system, environment, seconds, brief, exitCode } = row;
  const attributes = { classname: `${environment}.${system}`, name: title, time: seconds.toFixed(3) };
  const trouble = exitCode === 1 ? 'failure' : 'error';
  return element('testcase', attributes, [
    ...(exitCode === 0 ? [] : [textElement(trouble, { message: sentenceOf(row), type: brief }, briefText(row, store))]),
    textElement('system-out', {}, [...testedLines([row]), stepOf(row)].join('\n')),
  ]);
}

const missingCase = (gap: Gap, command: string): string =>
  element('testcase', { classname: `harness.${command}`, name: gap.title, time: 0 }, [
    textElement('error', { message: gap.sentence, type: gap.brief }, gapText(gap)),
  ]);

const skippedCase = ({ title, reason }: CommandRecord['skipped'][number], command: string): string =>
  element('testcase', { classname: `harness.${command}`, name: title, time: 0 }, [textElement('skipped', {}, reason)]);
