/**
 * Handles the fields of an imported history that the workload ignores. Ignoring a field can cause a false violation,
 * for example if the field is part of the key. knossos-ts suggests what such a field may mean. This file checks the
 * history again with that meaning, and writes the text of the verdict.
 */
import {
  type Rereading,
  type WrittenEvent,
  describeFields,
  findFieldDoubt,
  ignoredFieldsWarning,
  valueKey,
} from 'knossos-ts';
import type { ProgramWorkload } from '../../generators/workload.ts';
import type { RunReport } from '../../report/run-report.ts';
import { type Converted, convertHistory } from './convert-history.ts';

/** A field with more values than this is not tried as a key, because each value costs a check. */
const maxKeyValues = 1_000;

interface Recheck {
  readonly workload: ProgramWorkload;
  readonly check: (history: Converted) => Promise<RunReport>;
  /** No check starts after this time of `performance.now`. */
  readonly deadline: number;
}

/** Returns why a violation is uncertain: an ignored field explains it, or there was no time to rule that out. */
export async function findDoubt(
  written: readonly WrittenEvent[],
  ignored: readonly string[],
  recheck: Recheck,
): Promise<string | undefined> {
  let lateness: string | undefined;
  const doubt = await findFieldDoubt(written, ignored, async (rereading) => {
    const passes = await passesWhenReread(written, rereading, recheck);
    if (performance.now() >= recheck.deadline)
      lateness = `The time limit was reached before the check could rule out ${describeFields(ignored)} as the cause. Raise --for, or use --ignore-fields`;
    return passes;
  });
  return doubt ?? lateness;
}

/**
 * Whether the history passes once the ignored fields are given a meaning: they are either part of the key, or a sign
 * that the outcome is unknown. Most workloads have no keys. To treat the fields as a key, this function therefore
 * splits the history by their value, and checks each part separately.
 */
async function passesWhenReread(
  written: readonly WrittenEvent[],
  { role, follow }: Rereading,
  { workload, check, deadline }: Recheck,
): Promise<boolean> {
  const read = follow();
  const indeterminate = new Set<WrittenEvent>();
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
    if (performance.now() >= deadline) return false;
    const own = written.filter((_, index) => (keys[index] ?? key) === key);
    const history = convertHistory(own, workload, indeterminate);
    const { outcome, models, workloadFigures } = await check(history);
    const { reads, updates } = history.succeeded;
    const holds = models.some(({ judged, valid }) => judged && valid === true);
    // If the report has workload figures, the check has compared the reads with the updates, even if it stays undecided
    // for lack of final reads.
    const isCompared = holds || workloadFigures !== undefined;
    if (outcome.exitCode === 1 || (reads > 0 && !isCompared)) return false;
    isTested ||= outcome.exitCode === 0 || (reads > 0 && updates > 0);
  }
  return isTested;
}

/**
 * Changes the verdict from a violation to `unknown`. `doubt` is a sentence without its final period, and says which
 * field may explain the violation.
 */
export function excuseViolation(violated: RunReport, doubt: string): RunReport {
  const { consistency: _, ...report } = violated;
  const text = `${report.incidents[0]?.sentence ?? report.outcome.headline} ${doubt}.`;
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
