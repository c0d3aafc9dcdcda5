/** Closes the history of a run. */
import type { RoleChange } from '../../../core/inspection.ts';
import { type Observation, ofKind } from '../../../core/observed/observations.ts';
import { marksOf } from '../../history/marks.ts';
import { scriptIn } from '../../plan/plan.ts';
import { checkFailovers, nameTarget } from '../../script/recorded-failure.ts';
import { reviewCutAssertions } from '../cut-assertions.ts';
import type { DriveOptions, RunState } from '../run-state.ts';
import { describePending } from '../pending-difference.ts';

/** Writes the last findings and the end mark. Call it after the cluster has stopped, when all node exits are known. */
export function recordEnd(run: RunState, { signal, remarks = [] }: DriveOptions): void {
  const { test, cluster, events, watches, journal, recorder, mark } = run;
  const restarts = listAbandonedRestarts(run);
  // An interrupted simulation may stop before its next tick, so check for an interruption here too.
  if (run.phase !== 'end') run.interrupted ||= events.reportInterruption(signal);
  events.report();
  // The driver checks for a failed environment on each tick, but a replayed script may end before the next one.
  run.interrupted ||= events.environmentFailed;
  const trace = cluster.virtualTime?.trace() ?? null;
  const observed = cluster.finalObservations();
  const hasCutLine = observed.some(({ kind }) => kind === 'cut-assertion');
  const final = hasCutLine ? reviewCutAssertions(observed, marksOf(journal.events)) : observed;
  // Drop the warning about a thread that died if its whole node has failed. That finding already quotes the thread's
  // error.
  const failedNodes = listFailedNodes(run);
  const warnings = [...watches.terms.warnings, ...ofKind(final, 'node-warning').map(({ warning }) => warning)].filter(
    ({ kind, nodes }) => kind !== 'dead-thread' || !nodes.some((node) => failedNodes.includes(node)),
  );
  events.record([
    ...restarts,
    ...warnings
      .toSorted((one, other) => one.at - other.at)
      .map((warning) => ({ kind: 'node-warning', warning }) as const),
    ...remarks.map((text) => ({ kind: 'store-remark', text }) as const),
    ...final.filter(({ kind }) => kind !== 'node-warning'),
  ]);
  if (run.interrupted && run.pendingDifference !== undefined)
    mark({ mark: 'note', text: describePending(run.pendingDifference) });
  for (const member of watches.members.values()) mark(member);
  if (watches.timing !== undefined) mark(watches.timing.toMark());
  const counters = cluster.simulation?.counters() ?? watches.leaders.counters;
  if (counters !== null) mark({ mark: 'counters', counters });
  const roles = cluster.simulation?.roleChanges() ?? [];
  if (recorder !== undefined) recorder.roles = roles;
  const failover = checkFailovers(scriptIn(test.plan), roles);
  mark({
    mark: 'phase',
    phase: 'end',
    interrupted: run.interrupted,
    trace,
    rulings: run.rulings.recorded,
    ...failover,
    ...checkTarget(run, roles),
    ...events.summarize(),
  });
  journal.flush();
  if (journal.failure !== null) run.observe({ kind: 'unsaved-history', error: journal.failure });
}

/** Lists the calls of `afterRestart` that the run gave up on: they missed the deadline, or their node need not recover. */
const listAbandonedRestarts = ({ cluster, injector, recovery }: RunState): readonly Observation[] =>
  ofKind(cluster.store?.recoveringNodes() ?? [], 'pending-restart').filter(
    ({ node }) => recovery?.hasLateRestart === true || injector.exempt.has(node),
  );

function checkTarget({ test, journal }: RunState, roles: readonly RoleChange[]): { readonly missedTarget?: true } {
  const target = scriptIn(test.plan)?.firstTarget;
  if (target === undefined) return {};
  const [first] = marksOf(journal.events).flatMap(({ at, mark }) =>
    mark.mark === 'begin' ? { at, nodes: mark.nodes } : [],
  );
  return first === undefined || nameTarget(first, roles) === target ? {} : { missedTarget: true };
}

/** Lists the nodes that have crashed, or that did not start again. */
const listFailedNodes = ({ cluster, journal }: RunState): readonly (string | null)[] => [
  ...cluster.findings().map(({ node }) => node),
  ...marksOf(journal.events).flatMap(({ mark }) =>
    mark.mark === 'finding' && mark.kind === 'no-restart' ? mark.node : [],
  ),
];
