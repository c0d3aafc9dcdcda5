/**
 * Checks that a run tested its admin calls, such as a request for a snapshot. Harness injects them like faults. Unlike
 * other faults, a single call is allowed to fail, because its node may have lost the quorum or been killed on purpose
 * during the call.
 */
import { pluralize } from '../../../core/format.ts';
import { groupBy } from '../../../core/group-by.ts';
import { type Statement, runLonger } from '../../../report/reasons.ts';
import type { CoverageItem } from '../../../report/run-report.ts';
import type { LoggedFault } from '../../facts/fault-log.ts';

export const isAdminCall = ({ begin }: LoggedFault): boolean => begin.fault.kind === 'admin';

/** Whether a kill, a power loss or a fault at a chosen disk call hit while the admin call was in progress. */
export const wasInterrupted = (call: LoggedFault, faults: readonly LoggedFault[]): boolean =>
  wasHitAtSite(call, faults) ||
  faults.some(
    ({ begin, requested }) =>
      begin.fault.kind === 'kill' &&
      requested > call.requested &&
      requested < call.confirmed &&
      begin.nodes.some((node) => call.begin.nodes.includes(node)),
  );

/**
 * Whether a fault at a chosen disk call, such as the fsync of one file, took effect while the admin call was in
 * progress.
 */
export const wasHitAtSite = (call: LoggedFault, faults: readonly LoggedFault[]): boolean =>
  faults.some(
    ({ begin: { fault }, proof, requested, confirmed }) =>
      fault.kind === 'disk' &&
      fault.trouble.type === 'call' &&
      fault.trouble.site !== undefined &&
      proof.held &&
      requested < call.confirmed &&
      confirmed > call.requested,
  );

/**
 * Requires at least one successful admin call. `named` lists the variants that were requested by name, such as
 * `admin:snapshot`. If such a variant was called, at least one of its calls must have succeeded too.
 */
export function checkAdminCoverage(faults: readonly LoggedFault[], named: readonly string[]): readonly CoverageItem[] {
  const name = 'admin calls succeeded';
  const calls = faults.filter(isAdminCall);
  if (calls.length === 0) return [];
  const succeeded = calls.filter(({ proof }) => proof.held).length;
  const required = calls.filter(({ begin }) => succeeded === 0 || named.includes(`${begin.nemesis}:${begin.variant}`));
  const failures = describeFailingFunctions(required.filter((call) => !wasHitAtSite(call, faults)));
  if (failures.length > 0) return [{ name, met: false, text: failures.join(' ') }];
  const interrupted = calls.filter((call) => wasInterrupted(call, faults)).length;
  const text = `${succeeded} of ${pluralize(calls.length, 'admin call')} succeeded. Kills and power losses hit ${pluralize(interrupted, 'call')} in progress.`;
  return [{ name, met: true, text }];
}

/**
 * Returns remarks on the admin functions that were never called or never succeeded. Returns none if the coverage check
 * of admin calls has already failed.
 */
export function adminRemarks(
  faults: readonly LoggedFault[],
  functions: readonly string[],
  named: readonly string[],
): readonly Statement[] {
  if (checkAdminCoverage(faults, named)[0]?.met !== true) return [];
  const calls = faults.filter(isAdminCall);
  const uncalled = functions.filter((name) => calls.every(({ begin }) => begin.variant !== name));
  return [
    ...describeFailingFunctions(calls).map((text) => ({ text })),
    ...(uncalled.length === 0
      ? []
      : [{ text: `No ${uncalled.join(' or ')} call was made.`, advice: [runLonger('lower --nemesis-interval')] }]),
  ];
}

const describeFailingFunctions = (calls: readonly LoggedFault[]): readonly string[] =>
  [...groupBy(calls, ({ begin }) => begin.variant)].flatMap(([name, own]) =>
    own.some(({ proof }) => proof.held)
      ? []
      : `The admin function ${name} never succeeded in ${pluralize(own.length, 'call')}, so it was not tested: ${own[0]?.proof.text}.`,
  );
