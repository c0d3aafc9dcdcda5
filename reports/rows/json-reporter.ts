import type { RowReporterKind } from '../../src/report/row-reporter.ts';

export const jsonReporter: RowReporterKind = {
  kind: 'file',
  summary: "the command's results as JSON, for other programs",
  file: 'record.json',
  content: (record) => `${JSON.stringify(record, null, 2)}\n`,
};
