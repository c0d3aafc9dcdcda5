/**
 * A network sweep tests many faults (cases) in one run of the system (a boot). This module finds the cases that may
 * have done harm, the suspects. A run's verdict names only one violation, so each case's operations are checked
 * separately. Each suspect must still be confirmed in a run of its own.
 */
import { type HistoryEvent, type Operation, operationsIn } from 'knossos-ts';
import { keysOfCall } from '../../../generators/final-reads.ts';
import type { Property } from '../../../generators/workload.ts';
import type { Call } from '../../../protocol/client.ts';
import type { ModelReport } from '../../../report/run-report.ts';
import { claimedProperty, modelReports } from '../../../run/judge/models/model-reports.ts';
import { checkProperty, checkSettlement } from '../../../run/judge/models/property.ts';
import type { Test } from '../../../run/plan/plan.ts';
import { marksOf } from '../../../run/history/marks.ts';
import { trialLimits } from '../../trials/candidate.ts';
import type { CaseRecord } from './boot-program.ts';
import type { Boot } from './boot.ts';

export interface Suspects {
  readonly records: readonly CaseRecord[];
  /** The names of the violations that a case's own operations show. */
  readonly violations: ReadonlyMap<CaseRecord, string>;
  /** The cases in which a node has crashed. */
  readonly crashed: readonly CaseRecord[];
  /** Whether the cases that are not suspects passed a separate check. If so, they pass even if the whole run failed. */
  readonly areOthersChecked: boolean;
}

export async function findSuspects({ test, run, records }: Boot): Promise<Suspects> {
  const { history, report } = run;
  const property = claimedProperty(test);
  const finalFrom = marksOf(history).find(({ mark }) => mark.mark === 'phase' && mark.phase === 'final')?.index;
  const parts = finalFrom === undefined ? null : separateCases(test, history, records, finalFrom);
  const sharesState = test.workload.sharesState === true && property !== undefined;
  const masked = sharesState ? findMaskedViolations(test, property, operationsIn(history), records) : [];
  const violations = new Map<CaseRecord, string>();
  for (const [record, events] of parts ?? []) {
    const name = await nameViolations(test, events);
    if (name !== '') violations.set(record, name);
  }
  // The run stops at the first case that breaks an invariant, so blame the run's violation on its last case.
  const last = records.at(-1);
  const verdict = nameViolated(report.models);
  if (sharesState && last?.hasSettled === false && verdict !== '') violations.set(last, verdict);
  const crashed = records.filter(({ faults }) =>
    report.faults.slice(...faults).some(({ effects = [] }) => effects.some(({ kind }) => kind === 'crashed')),
  );
  return {
    records: records.filter(
      (one) => violations.has(one) || masked.includes(one) || !one.hasSettled || crashed.includes(one),
    ),
    violations,
    crashed,
    areOthersChecked: violations.size > 0 && report.findings.length === 0 && last?.hasSettled === true,
  };
}

const keysOf = ({ f, key, value }: HistoryEvent): readonly string[] => keysOfCall({ f, key: key ?? '', value } as Call);

/**
 * Returns a history for each case, with its calls and the final reads that concern them. Returns null if the cases
 * cannot be separated, because they share state or keys.
 */
function separateCases(
  { workload }: Test,
  history: readonly HistoryEvent[],
  records: readonly CaseRecord[],
  finalFrom: number,
): ReadonlyMap<CaseRecord, readonly HistoryEvent[]> | null {
  if (workload.sharesState === true) return null;
  const parts = new Map<CaseRecord, readonly HistoryEvent[]>();
  const usedKeys = new Set<string>();
  const hasKeys = workload.finalWait === undefined;
  for (const record of records) {
    const own = history.slice(record.from, record.to).filter(({ process }) => process !== 'nemesis');
    const keys = new Set(own.filter(({ type }) => type === 'invoke').flatMap(keysOf));
    if (hasKeys && [...keys].some((key) => usedKeys.has(key))) return null;
    for (const key of keys) usedKeys.add(key);
    const isKept = new Map<HistoryEvent['process'], boolean>();
    const final = history.slice(finalFrom + 1).filter((event) => {
      if (event.type === 'invoke') isKept.set(event.process, !hasKeys || keysOf(event).some((key) => keys.has(key)));
      return isKept.get(event.process) === true;
    });
    const events = [...own, history[finalFrom] as HistoryEvent, ...final];
    parts.set(
      record,
      events.map((event, index) => ({ ...event, index })),
    );
  }
  return parts;
}

/**
 * Checks the events, and returns the names of the violations, or an empty string if there are none. The events must
 * include exactly one event of the nemesis: the mark that starts the final phase.
 */
async function nameViolations(test: Test, events: readonly HistoryEvent[]): Promise<string> {
  const operations = operationsIn(events);
  const finalFrom = events.findIndex(({ process }) => process === 'nemesis');
  const { property } = checkProperty({ property: claimedProperty(test) }, operations, finalFrom, false);
  const eventual = checkSettlement(test.workload, operations, true, finalFrom);
  return nameViolated(await modelReports({ test, events, faults: [], limits: trialLimits, property, ...eventual }));
}

const nameViolated = (models: readonly ModelReport[]): string =>
  models
    .flatMap(({ model, judged, valid, refutation }) =>
      judged && valid === false ? `${model} ${refutation?.name}` : [],
    )
    .join();

/**
 * Returns the cases whose violations are hidden by earlier indeterminate operations. For example, if a deposit timed
 * out and had no effect, the invariant still allows for it, so a later deposit could be applied twice unnoticed.
 *
 * This function assumes for each indeterminate operation an outcome (`ok` or `fail`) that satisfies the invariants at
 * the end of its case, and checks the later cases under that assumption. If both outcomes fit, either may hide a
 * violation, so one pass prefers `fail` and another prefers `ok`.
 */
function findMaskedViolations(
  { workload }: Test,
  property: Property,
  operations: readonly Operation[],
  records: readonly CaseRecord[],
): readonly CaseRecord[] {
  const updates = operations.filter(({ f }) => workload.updates?.includes(f) === true);
  const passes = [
    ['fail', 'ok'],
    ['ok', 'fail'],
  ] as const;
  return passes.flatMap((outcomes) => {
    const resolved = new Map<Operation, Operation>();
    return records.filter(({ to, checkedFrom }) => {
      const calls = updates.filter(({ called }) => called < checkedFrom);
      const reads = operations.filter(({ called }) => called > checkedFrom && called < to);
      const holds = (): boolean | null => {
        try {
          return (
            property.check([...calls.map((one) => resolved.get(one) ?? one), ...reads], checkedFrom).valid !== false
          );
        } catch {
          // The user's check may need the result of an operation that was only assumed to have succeeded.
          return null;
        }
      };
      const isViolated = holds() === false;
      if (isViolated) resolved.clear();
      for (const call of calls.filter((one) => one.type === 'info' && !resolved.has(one))) {
        const fits = (type: Operation['type']): boolean =>
          resolved.set(call, { ...call, type, returned: call.called }) && holds() === true;
        if (!outcomes.some(fits)) resolved.delete(call);
      }
      return isViolated;
    });
  });
}
