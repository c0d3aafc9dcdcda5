import type { Reporter } from '../../src/report/reporter.ts';
import { page } from './page.ts';

export const htmlReport: Reporter = {
  name: 'html',
  summary: 'index.html: a self-contained page with the verdict, violations, faults and all operations',
  async write(run, history, files) {
    await files.write('index.html', page(run, history));
  },
};
