/** Checks a history that another tool recorded, using the same analysis as for the harness's own runs. */
import { HistoryError, type WrittenFile, mayMatter } from 'knossos-ts';
import { capitalize } from '../../core/format.ts';
import type { ProgramWorkload, Property } from '../../generators/workload.ts';
import { programSystem } from '../../protocol/maelstrom/program-system.ts';
import type { RunReport } from '../../report/run-report.ts';
import { defaultCheckLimits } from '../judge/models/model-reports.ts';
import { analyze } from '../analysis/analyze.ts';
import type { Catalogue } from '../plan/catalogue.ts';
import { expand } from '../plan/expand.ts';
import type { Test } from '../plan/plan.ts';
import { type Converted, convertHistory } from './convert-history.ts';
import { excuseViolation, findDoubt, withIgnoredFields } from './ignored-fields.ts';

interface ImportedCheck {
  readonly workload: ProgramWorkload;
  /** The value of `--claim`. */
  readonly claim: string | undefined;
  readonly nemeses: Catalogue['nemeses'];
}

interface ImportOptions {
  /** The time limit, which the first check shares with those that try a meaning for an ignored field. */
  readonly milliseconds?: number | undefined;
  /** The value of `--ignore-fields`. */
  readonly ignoreFields?: readonly string[] | undefined;
}

const asRecorded = (workload: ProgramWorkload): ProgramWorkload => ({ ...workload, ...workload.recorded.overrides });

/**
 * Returns the test that the analysis needs. Only its workload and its claim describe the recorded run, because the
 * history names neither the nodes nor the options.
 * @throws UsageError if the workload cannot check the claim.
 */
export function importedTest({ workload: given, claim, nemeses }: ImportedCheck): Test {
  const workload = asRecorded(given);
  const system = programSystem(workload.recorded.subject ?? 'the program', { path: '', args: [] }, workload.api);
  const test = expand(
    { system: system.name, workload: workload.name, claim: claim, seed: 0 },
    { name: 'local', reason: '', faults: new Set() },
    { systems: { [system.name]: system }, workloads: { [workload.name]: workload }, nemeses },
  );
  return { ...test, plan: { ...test.plan, nodes: [] } };
}

/** A read that is only inferred to be final proves no loss if the last read started after it and is complete. */
const withInferredFinalReads = (property: Property): Property => ({
  ...property,
  check(operations, finalFrom) {
    const result = property.check(operations, finalFrom);
    const last = operations.findLast(({ f, type }) => f === 'read' && type === 'ok');
    if (result.valid !== false || finalFrom === null || last === undefined) return result;
    const { process, returned } = result.violation.offending;
    if (last.called < returned || property.check(operations, last.called - 1).valid !== true) return result;
    const summary = `process ${process}'s last read misses an update, but it may be stale, since it is only inferred to be final and a later read is complete; flag the final reads with :final? true`;
    return { valid: 'unknown', summary };
  },
});

/**
 * Checks an imported history. If the order of its lines contradicts its timestamps, both orders are checked.
 * @throws HistoryError if the history is malformed or not of this workload, or if only one of the two orders has a
 * violation.
 */
export async function checkImported(
  test: Test,
  workload: ProgramWorkload,
  { byLine, ...file }: WrittenFile,
  options: ImportOptions = {},
): Promise<RunReport> {
  const check = (events: WrittenFile['events']) => checkInOrder(test, workload, { ...file, events }, options);
  if (byLine === undefined) return check(file.events);
  const results = await Promise.allSettled([check(byLine), check(file.events)]);
  const reports = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  const [first, second = first] = reports;
  if (first === undefined) throw (results[0] as PromiseRejectedResult).reason;
  if ((first.outcome.exitCode === 1) === (second?.outcome.exitCode === 1)) return first;
  throw new HistoryError(
    'the lines contradict the timestamps, and only one of the two orders has a violation; sort the lines, or give each event an index',
  );
}

async function checkInOrder(
  test: Test,
  workload: ProgramWorkload,
  { events: written, torn, unclearFields = [] }: WrittenFile,
  { milliseconds = defaultCheckLimits.milliseconds, ignoreFields = [] }: ImportOptions,
): Promise<RunReport> {
  const recorded = asRecorded(workload);
  const deadline = performance.now() + milliseconds;
  const check = ({ events, hasFinalFlags }: Converted): Promise<RunReport> => {
    const property = hasFinalFlags ? undefined : test.workload.property;
    return analyze(
      {
        test: property ? { ...test, workload: { ...test.workload, property: withInferredFinalReads(property) } } : test,
        events,
        torn,
        imported: { ...workload.recorded, hasFinalFlags },
        name: '',
        startedAt: '',
        program: '',
        versions: { harness: '', node: '' },
        setup: 0,
      },
      { ...defaultCheckLimits, milliseconds: Math.max(1, deadline - performance.now()) },
    );
  };
  const converted = convertHistory(written, recorded);
  const matters = (name: string): boolean =>
    mayMatter(name, { ignoreFields }, written.find(({ fields }) => name in fields)?.fields[name]);
  const ignored = [...new Set([...converted.unusedFields.filter(matters), ...unclearFields])];
  const found = await check(converted);
  const report = { ...found, outcome: { ...found.outcome, headline: capitalize(found.outcome.headline) } };
  if (ignored.length === 0) return report;
  const doubt =
    report.outcome.exitCode === 1
      ? await findDoubt(written, ignored, { workload: recorded, check, deadline })
      : undefined;
  return withIgnoredFields(doubt === undefined ? report : excuseViolation(report, doubt), ignored);
}
