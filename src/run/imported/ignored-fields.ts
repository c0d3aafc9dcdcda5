/** Applies knossos-ts's account of ignored fields to an imported history: the second check, and the verdict's wording. */
import { type Rereading, type WrittenEvent, describeFields, ignoredFieldsWarning, valueKey } from 'knossos-ts';
import type { ProgramWorkload } from '../../generators/workload.ts';
import type { RunReport } from '../../report/run-report.ts';
import { type Converted, convertHistory } from './convert-history.ts';

/** A field with more values than this is not tried as a key, because each value costs a check. */
const maxKeyValues = 1_000;

/**
 * Whether the history passes if ignored fields have a meaning. Most workloads have no keys, so a part of the key splits
 * the history into one history for each of its values.
 */
export async function passesWhenReread(
  written: readonly WrittenEvent[],
  { role, follow }: Rereading,
  workload: ProgramWorkload,
  check: (history: Converted) => Promise<RunReport>,
): Promise<boolean> {
  const [read, indeterminate] = [follow(), new Set<WrittenEvent>()];
  const keys = written.map((event) => {
    const { process, type } = event;
    if (process === 'nemesis') return undefined;
    const meaning = read({ process, type });
    if (role === 'outcome' && meaning === true) indeterminate.add(event);
    return valueKey(role === 'key' ? meaning : null);
  });
  const distinct = new Set(keys.filter((key) => key !== undefined));
  if (distinct.size > maxKeyValues) return false;
  let isTested = false;
  for (const key of distinct) {
    const own = written.filter((_, index) => (keys[index] ?? key) === key);
    const history = convertHistory(own, workload, indeterminate);
    const { outcome, models, workloadFigures } = await check(history);
    const { reads, updates } = history.succeeded;
    const holds = models.some(({ judged, valid }) => judged && valid === true);
    // A check with figures has compared the reads with the updates, even if it stays undecided for lack of final reads.
    const isCompared = holds || workloadFigures !== undefined;
    if (outcome.exitCode === 1 || (reads > 0 && !isCompared)) return false;
    isTested ||= outcome.exitCode === 0 || (reads > 0 && updates > 0);
  }
  return isTested;
}

/** Makes a violation `unknown`. `doubt` says which field explains it, without a final period. */
export function excuseViolation(violated: RunReport, doubt: string): RunReport {
  const { consistency: _, ...report } = violated;
  const text = `${report.incidents?.[0]?.sentence ?? report.outcome.headline} ${doubt}.`;
  return {
    ...report,
    outcome: {
      kind: 'unknown',
      exitCode: 2,
      headline: 'Undecided: a field may explain the violation.',
      reasons: [text],
    },
    reasonData: [{ kind: 'remark', text }],
    models: report.models.map((model) =>
      model.valid === false ? { ...model, valid: 'unknown', counterexamples: [] } : model,
    ),
    incidents: [],
    findings: [],
  };
}

/** Names the ignored fields next to the verdict. */
export function withIgnoredFields(report: RunReport, ignoredFields: readonly string[]): RunReport {
  const { outcome, reasonData = [] } = report;
  const headline = `${outcome.headline} The check ignored ${describeFields(ignoredFields)}.`;
  const text = ignoredFieldsWarning(ignoredFields);
  return {
    ...report,
    outcome: { ...outcome, headline, reasons: [...outcome.reasons, text] },
    reasonData: [...reasonData, { kind: 'remark', text }],
    ignoredFields,
  };
}
