/** The registry of reporters for `--reporter`. */
import type { RowReporterKind } from '../../src/report/row-reporter.ts';
import { briefText } from './brief.ts';
import { githubReporter } from './github/reporter.ts';
import { junitReporter } from './junit.ts';

const consoleReporter: RowReporterKind = {
  kind: 'log',
  summary: 'the full summary of each run',
  make({ print, store }) {
    let hasText = false;
    return {
      name: 'console',
      text(text) {
        hasText = true;
        print(text);
      },
      row(row) {
        if (!hasText) print(briefText(row, store));
        hasText = false;
      },
      end: async () => {},
    };
  },
};

const briefReporter: RowReporterKind = {
  kind: 'log',
  summary: 'one line for a run that passed, a few lines for a run that failed',
  make: ({ print, store }) => ({
    name: 'brief',
    row: (row) => print(briefText(row, store)),
    end: async () => {},
  }),
};

export const jsonReporter: RowReporterKind = {
  kind: 'file',
  summary: "the command's results as JSON, for other programs",
  file: 'record.json',
  content: (record) => `${JSON.stringify(record, null, 2)}\n`,
};

export const rowReporters: { readonly [name: string]: RowReporterKind } = {
  console: consoleReporter,
  brief: briefReporter,
  github: githubReporter,
  junit: junitReporter,
  json: jsonReporter,
};
