/**
 * Decides which exits of a node's process fail the run. That depends on what happened before the exit. For example, a
 * node may exit after harness has corrupted its files.
 */
import { type ExitMeaning, judgeExit, mainCircumstance, withCircumstances } from '../../../core/observed/exits.ts';
import { pluralize } from '../../../core/format.ts';
import { groupBy } from '../../../core/group-by.ts';
import { describeObservation } from '../../../core/observed/observation-text.ts';
import { type ObservationOf, ofKind } from '../../../core/observed/observations.ts';
import { adviseOn } from '../../../report/notices.ts';
import type { FindingReport } from '../../../report/run-report.ts';
import { identifyFinding } from '../../facts/failure-identity.ts';
import { corruptedIn, listLastingFaults } from '../../facts/fault-log.ts';
import { observationsIn } from '../../history/marks.ts';
import type { Test } from '../../plan/plan.ts';
import { listStartFaults } from '../../plan/scheduled-faults.ts';
import { whyMayStayDown } from '../../plan/survival.ts';
import type { FaultCoverageInput } from '../coverage/fault-coverage.ts';
import { loadOf } from '../../plan/load.ts';
import { matches } from '../../../report/failure-id.ts';

type Run = Pick<FaultCoverageInput, 'faults' | 'operations' | 'marks'>;
type ExitEvent = ObservationOf<'exit'>;

export interface JudgedExits {
  /** The exits that fail the run, and all findings of other kinds. */
  readonly findings: readonly FindingReport[];
  readonly excusedExits: readonly ExitEvent[];
  readonly exitNotes: readonly string[];
}

/**
 * Sorts the exits of a run's nodes into those that fail the run and those that are only reported. The exits come from
 * `findings` and, for nodes that were restarted after their exit, from the history.
 *
 * - `down`: the failures of nodes that were allowed to stay down, for example after a disk error.
 * - `unstarted`: the failures of nodes that never started again. Their failed starts are not reported a second time.
 */
export function judgeExits(
  test: Test,
  run: Run,
  { findings, down }: Record<'findings' | 'down', readonly FindingReport[]>,
  unstarted: readonly FindingReport[],
): JudgedExits {
  const restarted = ofKind(observationsIn(run.marks), 'exit')
    .filter((one) => !unstarted.some((finding) => isAttemptOf(finding, one)))
    .map((one) => withLostData(test, run, withoutShutdown(test, one)));
  // A node that is allowed to stay down, for example after a disk error, should refuse to start in an orderly way. If
  // it dies of a memory error or a failed assertion instead, report that as an exit that is tolerated by default.
  const crashed = down.flatMap(({ node, at, text, exit }): readonly ExitEvent[] =>
    exit?.kind === 'memory-error' || exit?.kind === 'assertion'
      ? [{ kind: 'exit', node, at, text, exit: withCircumstances(exit, 'lost-data') }]
      : [],
  );
  const exits = [...findings.filter(isExit), ...restarted, ...crashed].map((one) => withCorruption(run, one));
  const select = (meaning: ExitMeaning): readonly ExitEvent[] =>
    exits.filter(({ exit }) => judgeExit(exit, test.plan.failOn) === meaning);
  const all = [...select('fails'), ...findings.filter((one) => !isExit(one))];
  return {
    findings: all.toSorted((one, other) => one.at - other.at),
    excusedExits: select('excused'),
    exitNotes: [
      // Skip an exit that followed the pause of one of the node's threads, because a separate warning reports it.
      ...summarize(select('excused').filter(({ exit }) => !exit.circumstances.includes('thread-stall'))).map(
        (text) => `${text} ${adviseOn('crash')}`,
      ),
      ...summarize(select('noted')),
    ],
  };
}

const isExit = (finding: FindingReport): finding is ExitEvent => finding.kind === 'exit' && finding.exit !== undefined;

/** Whether the exit is one of the failed starts that the finding already reports. */
const isAttemptOf = (finding: FindingReport, one: ExitEvent): boolean =>
  finding.node === one.node &&
  one.exit.circumstances.includes('restart') &&
  matches(identifyFinding(one), identifyFinding(finding), 'kind');

function withoutShutdown(test: Test, one: ExitEvent): ExitEvent {
  if (!loadOf(test).requiresCleanStop) return one;
  return { ...one, exit: { ...one.exit, circumstances: one.exit.circumstances.filter((name) => name !== 'shutdown') } };
}

/**
 * Tags an exit with `corruption` if harness had tried to corrupt the node's files before. An unconfirmed attempt counts
 * too, because a file may still have changed.
 */
const withCorruption = ({ faults }: Run, one: ExitEvent): ExitEvent =>
  corruptedIn(faults.filter(({ begunAt }) => begunAt <= one.at)).includes(one.node)
    ? { ...one, exit: withCircumstances(one.exit, 'corruption') }
    : one;

/**
 * Tags an exit with `lost-data`, which excuses it, if the node had not recovered from a fault that may damage its data.
 * An example is a power loss in a store that only guarantees to survive a kill. A node that is rejoining the cluster
 * gets no such tag, because it starts without data.
 */
function withLostData(test: Test, { faults, operations }: Run, one: ExitEvent): ExitEvent {
  const { node, at, exit } = one;
  if (judgeExit(exit) !== 'fails' || exit.circumstances.includes('rejoin')) return one;
  const served = operations.findLast((call) => call.type === 'ok' && call.node === node && call.completedAt <= at);
  // A restarting node reads its files again, so any earlier fault may have damaged them.
  const since = exit.circumstances.includes('restart') ? 0 : (served?.invokedAt ?? 0);
  const earlier = listLastingFaults(
    faults.filter(({ begunAt, active }) => begunAt <= at && active.to >= since),
    at,
  );
  const why = whyMayStayDown(test, [...(since === 0 ? listStartFaults(test.plan) : []), ...earlier], node);
  return why === null ? one : { ...one, exit: withCircumstances(exit, 'lost-data') };
}

/**
 * Groups similar exits, such as all memory errors after a disk error. Describes the first exit of each group, and
 * counts the others.
 */
const summarize = (exits: readonly ExitEvent[]): readonly string[] =>
  Array.from(groupBy(exits, ({ exit }) => `${exit.kind} ${mainCircumstance(exit)}`).values(), ([first, ...others]) => {
    const nodes = [...new Set(others.map(({ node }) => node))].join(', ');
    return (
      describeObservation(first) +
      (nodes === '' ? '' : ` ${pluralize(others.length, 'more exit')} followed, on ${nodes}.`)
    );
  });
