/**
 * Checks the fraction of calls that succeeded against `--availability`. Missing that target fails the run. The report
 * shows no `Incident` for this failure, because it concerns the whole run and no single moment.
 */
import type { Operation } from 'knossos-ts';
import { formatTime } from '../../core/time-format.ts';
import { formatCount, formatPercentFloor, pluralize } from '../../core/format.ts';
import { groupBy } from '../../core/group-by.ts';
import { nameFunction } from '../../core/store-commands.ts';
import type { FindingReport } from '../../report/run-report.ts';
import type { MarkEvent } from '../history/marks.ts';
import { type Coverage, unmet } from './coverage/coverage-item.ts';

const maxNamedCalls = 3;

/** Returns the fraction of calls that succeeded, or 1 if there were none. */
export const okFraction = (operations: readonly Operation[]): number =>
  operations.length === 0 ? 1 : operations.filter(({ type }) => type === 'ok').length / operations.length;

/** Returns a finding if fewer than the `required` fraction of the calls succeeded. The run must be complete. */
export function checkAvailability(
  operations: readonly Operation[],
  required: number | undefined,
): readonly FindingReport[] {
  if (required === undefined) return [];
  const fraction = okFraction(operations);
  if (fraction >= required) return [];
  const failed = operations.filter(({ type }) => type !== 'ok');
  const count = `${formatCount(failed.length)} of ${pluralize(operations.length, 'call')} did not succeed`;
  const shortfall =
    required === 1
      ? `${count}, but --availability total requires that all do`
      : `${count}, so availability was ${formatPercentFloor(fraction)}, below --availability ${required}`;
  const named = failed.slice(0, maxNamedCalls).map(describeCall);
  const rest = failed.slice(maxNamedCalls);
  const others = rest.length === 0 ? '' : `; and ${formatCount(rest.length)} more (${countByFunction(rest)})`;
  const text = `${shortfall}: ${named.join('; ')}${others}.`;
  const details = Array.from(
    groupBy(failed, ({ f, node, type }) => `${nameFunction(f)}${node === undefined ? '' : ` on ${node}`} (${type})`),
    ([name, calls]) => `${name}: ${pluralize(calls.length, 'call')} did not succeed, ${describeSpan(calls)}`,
  );
  return [{ kind: 'availability', node: '', at: failed[0]?.invokedAt ?? 0, text, details }];
}

const describeCall = ({ process, f, node, type, invokedAt }: Operation): string =>
  `process ${process}'s ${nameFunction(f)}${node === undefined ? '' : ` on ${node}`} at ${formatTime(invokedAt)} (${type})`;

function describeSpan(calls: readonly Operation[]): string {
  const [first, last] = [calls[0], calls.at(-1)].map((call) => formatTime(call?.invokedAt ?? 0));
  return first === last ? `at ${first}` : `from ${first} to ${last}`;
}

const countByFunction = (operations: readonly Operation[]): string =>
  Array.from(
    groupBy(operations, ({ f }) => f),
    ([f, calls]) => `${formatCount(calls.length)} ${nameFunction(f)}`,
  ).join(', ');

/**
 * Makes a run inconclusive instead of failed if it missed `--availability` and harness lost its own connection to the
 * cluster during the run. The failed calls then say nothing about the store.
 */
export function excuseRelayOutages(
  findings: readonly FindingReport[],
  marks: readonly MarkEvent[],
): { readonly findings: readonly FindingReport[]; readonly coverage: readonly Coverage[] } {
  const wasCutOff = marks.some(
    ({ mark }) => mark.mark === 'remark' && mark.observations?.some(({ kind }) => kind === 'relay-outages'),
  );
  if (findings.length === 0 || !wasCutOff) return { findings, coverage: [] };
  const text = '--availability was missed, but harness had lost its connection to the cluster. Run the test again.';
  return { findings: [], coverage: [unmet('availability measured', text)] };
}
