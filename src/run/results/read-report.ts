/** Reads the report of a saved run. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';
import { ignoreErrors } from '../../core/errors.ts';
import type { RunReport } from '../../report/run-report.ts';
import { type Fields, isFields, refuseNewer, upgraded } from '../../stored/format.ts';
import { upgradeFigures } from '../../stored/report-figures.ts';
import { upgradeReport } from '../../stored/report.ts';

/** The fields of results.json that identify a failure. */
const verdicts = v.object({
  outcome: v.object({ headline: v.string() }),
  models: v.array(v.object({ model: v.string() })),
  findings: v.array(v.object({ kind: v.string(), at: v.number(), text: v.string() })),
});

/** Returns null if results.json is missing or damaged. Throws a UsageError if it has a newer format. */
export function readReport(folder: string): RunReport | null {
  const path = join(folder, 'results.json');
  const content = ignoreErrors((): unknown => JSON.parse(readFileSync(path, 'utf8')));
  if (isFields(content)) refuseNewer(content['schema'], path);
  if (!v.is(verdicts, content)) return null;
  return ignoreErrors(() => upgradeFigures(upgraded(content, path, upgradeReport) as Fields));
}
