/**
 * Checks that the run of a script tested enough. A script is a fixed list of calls and faults, such as a shrunk
 * failure. It is small on purpose, so the usual requirements do not apply. The run only has to perform the script's
 * calls and faults, and repeat the conditions of the recorded failure.
 */
import type { HistoryEvent, Operation } from 'knossos-ts';
import { pluralize } from '../../../core/format.ts';
import { runCommand } from '../../../core/store-commands.ts';
import { exemptions } from '../../../report/checks.ts';
import type { CoverageItem } from '../../../report/run-report.ts';
import { recoveryGuarantee } from '../../plan/recovery.ts';
import type { Test } from '../../plan/plan.ts';
import type { MarkOf } from '../../history/marks.ts';
import { findTimingChanges, hasFailedBefore, neededFailovers } from '../../script/recorded-failure.ts';
import { type Script, callsIn, faultsIn } from '../../plan/script.ts';
import { isAdminCall, wasInterrupted } from './admin-coverage.ts';
import { type Coverage, scriptItem } from './coverage-item.ts';
import type { LoggedFault } from '../../facts/fault-log.ts';
import { quoteCommonError } from '../../facts/operation-errors.ts';

/** The name of the coverage item that requires a replay to repeat the recorded run's failover. */
export const failoverItem = 'failover repeated';

/** The name of the coverage item that requires a replay to keep the options of the recorded run. */
export const fixItem = 'fix tested';

export function checkScriptCoverage(
  script: Script,
  operations: readonly Operation[],
  faults: readonly LoggedFault[],
  end: Pick<MarkOf<'phase'>, 'interrupted'> | undefined,
  events: readonly HistoryEvent[],
): readonly Coverage[] {
  const name = scriptItem;
  const unmet = (text: string): readonly CoverageItem[] => [{ name, met: false, text }];
  if (end === undefined || end.interrupted === true) return unmet('The run ended before the script did. Run it again.');
  // Require only the calls up to the end of the main phase. The script's later calls test whether the cluster has
  // recovered. That test ends at the first success, so some of them may never be made.
  const calls = callsIn(script).filter(({ at }) => at <= script.end.at).length;
  if (operations.length < calls)
    return unmet(`Only ${operations.length} of the script's ${pluralize(calls, 'call')} could be made.`);
  if (script.needsSuccess === true && !operations.some(({ type }) => type === 'ok'))
    return [
      {
        name,
        met: false,
        text: 'No call of the script succeeded, so consistency was not tested.',
        advice: quoteCommonError(operations, events),
      },
    ];
  const commands = script.isSequential === true ? operations.filter(({ f }) => f === runCommand) : [];
  // An error reply counts as an answer (its type is `ok`), because a store may fix a bug by rejecting the command.
  if (
    commands.some(({ type }) => type === 'fail') ||
    (commands.length > 0 && commands.every(({ type }) => type !== 'ok'))
  )
    return [
      {
        name,
        met: false,
        text: "The store did not answer all of the script's commands.",
        advice: quoteCommonError(operations, events),
      },
    ];
  const hasTestedAdmin = faults.some((one) => isAdminCall(one) && (one.proof.held || wasInterrupted(one, faults)));
  const failed = faults.find((one) => !one.proof.held && !(isAdminCall(one) && hasTestedAdmin));
  if (failed !== undefined) {
    const { fault, targets } = failed.begin;
    return unmet(`The script's ${fault.kind} fault (${targets}) did not take effect: ${failed.proof.text}`);
  }
  const performed = `${pluralize(faultsIn(script).length, 'fault')} and ${pluralize(calls, 'call')}`;
  return [{ name, met: true, text: `The script was performed: ${performed}.` }];
}

/** For a script that no longer fails, explains why the run does not prove that the bug was fixed. */
export function checkFixCoverage(
  script: Script,
  plan: Test['plan'],
  { hadFailover, missedTarget }: Pick<MarkOf<'phase'>, 'hadFailover' | 'missedTarget'>,
): readonly CoverageItem[] {
  const name = fixItem;
  if (plan.bug !== null && hasFailedBefore(plan)) {
    const text = `The script no longer fails although the planted bug ${plan.bug} is still on, so the run did not reach the recorded failure. Find it again with harness explore, or test without the bug: --bug none.`;
    return [{ name, met: false, text }];
  }
  const changes = findTimingChanges(script, plan);
  if (changes.length > 0) {
    const text = `The script failed with other options, so a pass does not show a fix: ${changes.join(', ')}. Restore them, or test the new ones with harness explore.`;
    return [{ name, met: false, text }];
  }
  if (missedTarget === true) {
    const text = `The first fault hit a ${script.firstTarget} in the recorded failure, but not in this run, so it does not show a fix. Test this build with harness explore.`;
    return [{ name: failoverItem, met: false, text }];
  }
  if (hadFailover !== false) return [];
  const text = `The recorded failure followed a failover, but the ${neededFailovers(script).join(' or the ')} did not change in this run, so it does not show a fix. Test this build with harness explore.`;
  return [{ name: failoverItem, met: false, text }];
}

/**
 * Requires a replayed seed to produce the same trace as the saved run. After a code change, the seed may produce
 * different faults and calls, and a pass then does not show that the failure was fixed.
 */
export function checkSeedRepeated({ expectedTrace }: Test['plan'], trace: string | undefined): readonly CoverageItem[] {
  if (expectedTrace === undefined || expectedTrace === trace) return [];
  const text = `The seed took other steps than in the saved run, so this replay does not show a fix. Search again with harness explore. A script outlasts such changes: to get one, run harness shrink on a build that still fails.`;
  return [{ name: fixItem, met: false, text }];
}

/** Returns a script's missed deadlines as remarks. Unlike in other runs, they do not make the run inconclusive. */
export function scriptRemarks(test: Test, missedDeadlines: readonly string[]): readonly string[] {
  const recovery = recoveryGuarantee(test);
  if (missedDeadlines.length === 0 || recovery.kind === 'guaranteed') return missedDeadlines;
  return [...missedDeadlines, `A lack of progress is no finding in this run, because ${exemptions[recovery.why]}.`];
}
