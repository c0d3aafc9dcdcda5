import type { RowReporterKind } from '../../src/report/row-reporter.ts';
import { briefText } from './brief.ts';

export const briefReporter: RowReporterKind = {
  kind: 'log',
  summary: 'one line for a run that passed, a few lines for a run that failed',
  make: ({ print, store }) => ({
    name: 'brief',
    row: (row) => print(briefText(row, store)),
    end: async () => {},
  }),
};
