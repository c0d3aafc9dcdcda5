/**
 * The coverage check of a script. A script is small on purpose, so the usual requirements do not apply. It only has to
 * be performed.
 */
import type { Operation } from 'knossos-ts';
import { pluralize } from '../../core/format.ts';
import type { CoverageItem } from '../../report/run-report.ts';
import { recoveryGuarantee } from '../drive/recovery.ts';
import type { Test } from '../plan/plan.ts';
import type { MarkOf } from '../results/marks.ts';
import { type Script, callsIn, faultsIn } from '../script/script.ts';
import type { LoggedFault } from './fault-log.ts';

/** The name of the coverage item that a replay misses if it lacks the failover of the recorded run. */
export const failoverItem = 'failover repeated';

const missedFailover =
  "The recorded failure followed a failover, but the leader did not change in this run, so it does not show a fix. If the system's timing has changed, find the failure again with harness explore.";

export function checkScriptCoverage(
  script: Script,
  operations: readonly Operation[],
  faults: readonly LoggedFault[],
  end: Pick<MarkOf<'phase'>, 'interrupted' | 'hadFailover'> | undefined,
): readonly CoverageItem[] {
  const name = 'script performed';
  const unmet = (text: string): readonly CoverageItem[] => [{ name, met: false, text }];
  if (end === undefined || end.interrupted === true) return unmet('The run ended before the script did. Run it again.');
  // A liveness phase ends at the first success, so its later calls are optional.
  const calls = callsIn(script).filter(({ at }) => at <= script.end.at).length;
  if (operations.length < calls)
    return unmet(`Only ${operations.length} of the script's ${pluralize(calls, 'call')} could be made.`);
  if (script.needsSuccess === true && !operations.some(({ type }) => type === 'ok'))
    return unmet('No call of the script succeeded, so consistency was not tested. Check the node logs.');
  const failed = faults.find(({ proof }) => !proof.held);
  if (failed !== undefined) {
    const { fault, targets } = failed.begin;
    return unmet(`The script's ${fault.kind} fault (${targets}) did not take effect: ${failed.proof.text}`);
  }
  if (end.hadFailover === false) return [{ name: failoverItem, met: false, text: missedFailover }];
  const performed = `${pluralize(faultsIn(script).length, 'fault')} and ${pluralize(calls, 'call')}`;
  return [{ name, met: true, text: `The script was performed: ${performed}.` }];
}

/** Missed deadlines do not make a script inconclusive, so they are shown as remarks. */
export function scriptRemarks(test: Test, missedDeadlines: readonly string[]): readonly string[] {
  const recovery = recoveryGuarantee(test);
  if (missedDeadlines.length === 0 || recovery.kind === 'guaranteed') return missedDeadlines;
  return [...missedDeadlines, `A lack of progress is no finding in this run, because ${recovery.why}.`];
}
