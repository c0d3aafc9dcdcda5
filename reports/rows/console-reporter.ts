import type { RowReporterKind } from '../../src/report/row-reporter.ts';
import { briefText } from './brief.ts';

export const consoleReporter: RowReporterKind = {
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
