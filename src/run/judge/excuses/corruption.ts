/**
 * Judges a run with `disk:corrupt`. A corrupted node is allowed to exit. Other failures count against the store if both
 * conditions hold:
 * - Only a minority of the nodes was corrupted.
 * - For each corrupted node, the cluster committed a write while that node was down.
 *
 * corruption-scheduler.ts enforces both conditions. They are checked again here, because schedules, scripts and the
 * shrinker bypass that scheduler.
 */
import { type Operation, effectsOf } from 'knossos-ts';
import { isMinorityOfEach } from '../../../nemesis/bounds.ts';
import { runLonger } from '../../../report/reasons.ts';
import type { FindingReport, RunReport } from '../../../report/run-report.ts';
import { type Test, nodesByRole, hasFixedFaults } from '../../plan/plan.ts';
import { corruptsData } from '../../schedule/selection.ts';
import { type Coverage, unmet } from '../coverage/coverage-item.ts';
import type { FaultCoverageInput } from '../coverage/fault-coverage.ts';
import { type LoggedFault, corruptedIn } from '../../facts/fault-log.ts';
import { firstLine } from '../../facts/findings.ts';
import { GroupHistory } from '../../facts/group-history.ts';
import { violatedSince } from './refusals.ts';

/** The name of a coverage item. The item is unmet if the corruption could make even a correct store lose data. */
export const toleranceItem = 'corruption tolerable';

type Run = Pick<FaultCoverageInput, 'faults' | 'operations' | 'marks'>;

export function judgeCorruption(
  test: Test,
  run: Run,
  { models, findings }: Pick<RunReport, 'models' | 'findings'>,
): Pick<RunReport, 'models' | 'findings'> & {
  readonly coverage: readonly Coverage[];
  readonly notes: readonly string[];
} {
  const corruptions = run.faults.filter(({ begin }) => begin.fault.kind === 'corrupt');
  const [first] = corruptions;
  if (first === undefined) {
    const isRequired = test.selections.some(corruptsData) && !hasFixedFaults(test.plan);
    const text =
      'No file was corrupted. That needs a node that is a minority of its role and groups, and a successful write while the node is down.';
    const advice = runLonger('raise --nemesis-interval or --node-count');
    return { models, findings, notes: [], coverage: isRequired ? [unmet('data corrupted', text, advice)] : [] };
  }
  const problem = findIntolerable(test, run, corruptions);
  if (problem !== null) {
    const violated = violatedSince(models, first.begunAt);
    return {
      models: models.map((one) => (violated.includes(one) ? { ...one, judged: false } : one)),
      findings: findings.filter(({ at }) => at < first.begunAt),
      coverage: [{ name: toleranceItem, met: false, text: `${problem}, so even a correct store may lose data.` }],
      notes: [],
    };
  }
  // A node whose files were corrupted may crash. Tolerate that even if the corruption is unconfirmed, because a file
  // may still have changed. An unconfirmed fault makes the run inconclusive, so this cannot cause a false pass.
  //
  // Do not excuse a failed assertion, or an exit that exits.ts has already attributed to the corruption. Both are
  // tolerated by default, so they reach this point only if the user wants them to fail the run (`--fail-on`).
  const isExcused = ({ kind, node, at, exit }: FindingReport): boolean =>
    kind !== 'assertion' &&
    exit?.circumstances.includes('corruption') !== true &&
    corruptedIn(corruptions.filter(({ begunAt }) => begunAt <= at)).includes(node);
  const exits = findings.filter(isExcused);
  const notes = corruptedIn(corruptions).flatMap((node) => {
    const exit = exits.find((one) => one.node === node);
    const verb = corruptedIn(corruptions.filter(({ proof }) => proof.held)).includes(node) ? 'was' : 'may have been';
    return exit === undefined
      ? []
      : `Not a finding, because the data of ${node} ${verb} corrupted: ${firstLine(exit.text)}`;
  });
  const met = corruptions.some(({ proof }) => proof.held);
  const text = `${met ? 'Corrupted' : 'No file was corrupted:'} ${[...new Set(corruptions.map(({ proof }) => proof.text))].join('; ')}.`;
  return {
    models,
    findings: findings.filter((one) => !exits.includes(one)),
    coverage: [{ name: 'data corrupted', met, text }],
    notes,
  };
}

function findIntolerable(test: Test, run: Run, corruptions: readonly LoggedFault[]): string | null {
  const corrupted = corruptedIn(corruptions);
  const history = new GroupHistory(run.marks);
  const groups = corruptions.flatMap((one) =>
    corruptedIn([one])
      .flatMap((node) => history.groupsOf(node, one.begunAt))
      .map((group) => test.plan.nodes.filter((node) => history.groupsOf(node, one.begunAt).includes(group))),
  );
  const changesMembers = run.faults.some(({ begin }) => begin.fault.kind === 'membership');
  if (!isMinorityOfEach(corrupted, [...nodesByRole(test), ...groups], changesMembers))
    return `The corrupted nodes (${corrupted.join(', ')}) were not a minority of their replicas`;
  const [early] = corruptions.flatMap((one) =>
    corruptedIn([one]).filter((node) => !hasCommittedWithout(node, one, run)),
  );
  return early === undefined ? null : `No write succeeded while ${early} was down for its corruption`;
}

/** Whether a write both started and committed while the node was down for this corruption. */
function hasCommittedWithout(node: string, corruption: LoggedFault, { faults, operations }: Run): boolean {
  const kills = faults.filter(
    ({ begin: { fault }, requested, healRequested }) =>
      fault.kind === 'kill' &&
      fault.nodes.some((one) => one === node) &&
      requested < corruption.requested &&
      healRequested > corruption.requested,
  );
  const from = Math.min(...[corruption, ...kills].map(({ confirmed }) => confirmed));
  const to = Math.max(...[corruption, ...kills].map(({ healRequested }) => healRequested));
  return operations.some((one) => one.called > from && one.returned < to && isCommittedWrite(one));
}

function isCommittedWrite(operation: Operation): boolean {
  const { readOnly, refused } = effectsOf(operation);
  return operation.type === 'ok' && !readOnly && !refused;
}
