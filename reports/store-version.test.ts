import { expect, it } from 'vitest';
import type { RunReport } from '../src/report/run-report.ts';
import type { CommandRecord } from '../src/report/run-summary.ts';
import { summaryText } from './console.ts';
import { facts } from './html/facts.ts';
import { page } from './html/page.ts';
import { briefText } from './rows/brief.ts';
import { buildAnnotations } from './rows/github/annotations.ts';
import { jobSummary } from './rows/github/job-summary.ts';
import { summarizeRun } from './rows/summary.ts';
import { violated } from './testing/runs.ts';

function renderReports(store: string | null): readonly string[] {
  const { run: given } = violated();
  const run: RunReport = { ...given, versions: { ...given.versions, store } };
  const row = summarizeRun(run);
  const record = { command: 'test', rows: [row], skipped: [] } as unknown as CommandRecord;
  return [
    summaryText(run, { folder: null, colour: false, verbose: true }),
    String(facts(run, [])),
    /<header[^]*?<\/header>/.exec(page(run, []))?.[0] ?? '',
    briefText(row, 'store'),
    briefText({ ...row, exitCode: 0 }, 'store'),
    jobSummary(record, new Map(), { artifact: null, maxBytes: 1e6 }),
    buildAnnotations(record).join('\n'),
  ];
}

it.each([
  ['7-beta', '7-beta'],
  [null, 'version unknown'],
])('every report names the version %j of a store', (version, text) => {
  expect(renderReports(version).filter((report) => !report.includes(text))).toEqual([]);
});
