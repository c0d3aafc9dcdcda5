/** Collects the operations of a run for its page, together with the faults and leaders. */
import { type HistoryEvent, type Operation, operationsIn, printable, staleReads } from 'knossos-ts';
import { type RoleChange, rolesByGroup, nameRole } from '../../src/report/incident.ts';
import type { FaultReport, RunReport } from '../../src/report/run-report.ts';
import { visibleRoles } from '../../src/report/timeline.ts';
import { groupName, groupSuffix } from '../groups.ts';
import { withObservedEnds } from '../incidents.ts';
import { clip, faultName } from '../wording.ts';
import { type OperationColumns, toColumns, plainName, type Marks } from './columns.ts';

export interface RunOperations {
  readonly operations: OperationColumns;
  /** The number of clients. After an indeterminate operation, a client continues as process + concurrency. */
  readonly concurrency: number;
  /** The faults, sorted by start time. */
  readonly faults: readonly FaultSpan[];
  /** The leaders, sorted by start time. Empty if the system reports none. */
  readonly leaders: readonly LeaderSpan[];
  /** Set for a history without usable timestamps. Its times are then positions in the order of events, not seconds. */
  readonly isUntimed?: true;
  /** The start of the final reads in seconds, if the run had any. */
  readonly finalReadsAt?: number | undefined;
}

export interface WholeRun extends RunOperations {
  /** Returns the columns of a subset of the operations. `indexes` must be sorted. */
  readonly pick: (indexes: Uint32Array) => OperationColumns;
}

/** An interval in seconds since the start of the run. `to` is null if it lasted until the end. */
interface Span {
  readonly from: number;
  readonly to: number | null;
}

export interface FaultSpan extends Span {
  readonly kind: string;
  /** The fault's name in a chart's legend, if `kind` is too general: `stop`, `upgrade` or `power`. */
  readonly legend?: string;
  /** A label such as `partition n1 | n2 n3`. */
  readonly name: string;
}

/** An interval in which a node considered itself the leader. The intervals of different nodes may overlap. */
export interface LeaderSpan extends Span {
  readonly node: string;
  /** The system's name for the role, such as `leader`, `leader of shard1` or `head`. */
  readonly role: string;
  readonly term: number | null;
  readonly termName?: string;
  readonly group?: string;
}

export function runOperations(run: RunReport, history: readonly HistoryEvent[]): WholeRun {
  const operations = operationsIn(history);
  const final = history.findLast(startsFinalPhase);
  return {
    finalReadsAt: final && toSeconds(final.time),
    ...historyColumns(history, operations, findMarks(run, operations), run.commandTexts),
    concurrency: run.plan.concurrency,
    faults: withObservedEnds(run.faults, run)
      .map(faultSpan)
      .toSorted((one, other) => one.from - other.from),
    leaders: [...rolesByGroup(visibleRoles(run))]
      .flatMap(([group, roles]) => leaderSpans(roles, group))
      .toSorted((one, other) => one.from - other.from),
  };
}

export const startsFinalPhase = ({ f, value }: HistoryEvent): boolean =>
  f === 'phase' && (value as { readonly phase?: string } | null)?.phase === 'final';

/** Converts `operations`, which must be all operations of `history`, to columns. */
export function historyColumns(
  history: readonly HistoryEvent[],
  operations: readonly Operation[],
  marks: Marks,
  commandTexts?: RunReport['commandTexts'],
): Pick<WholeRun, 'operations' | 'pick'> {
  const errors = collectErrors(history);
  return {
    operations: toColumns(operations, marks, errors, commandTexts),
    pick: (indexes) => toColumns(chosen(operations, indexes), marks, errors, commandTexts),
  };
}

const chosen = (operations: readonly Operation[], indexes: Uint32Array): readonly Operation[] =>
  Array.from(indexes, (index) => operations[index] as Operation);

/** Returns the error messages by operation id. */
function collectErrors(history: readonly HistoryEvent[]): ReadonlyMap<number, string> {
  const errors = new Map<number, string>();
  const invocations = new Map<HistoryEvent['process'], number>();
  for (const { process, type, index, error } of history) {
    if (process === 'nemesis') continue;
    if (type === 'invoke') invocations.set(process, index);
    else if (error !== undefined) errors.set(invocations.get(process) ?? index, error.text);
  }
  return errors;
}

const toSeconds = (nanoseconds: number): number => nanoseconds / 1e9;

const faultSpan = (fault: FaultReport): FaultSpan => ({
  from: toSeconds(fault.begunAt),
  to: fault.endedAt === null ? null : toSeconds(fault.endedAt),
  kind: fault.kind,
  ...(['stop', 'upgrade', 'power'].includes(fault.nemesis) && { legend: fault.nemesis }),
  name: clip(printable(faultName(fault)), 120),
});

function leaderSpans(roles: readonly RoleChange[], group: string | undefined): readonly LeaderSpan[] {
  const named = group === undefined ? {} : { group: groupName(group) };
  const leaders: LeaderSpan[] = [];
  const open = new Map<string, RoleChange>();
  const end = (node: string, to: number | null): void => {
    const since = open.get(node);
    if (since === undefined) return;
    const { at, term, termName } = since;
    leaders.push({
      from: toSeconds(at),
      to,
      node: plainName(node),
      role: plainName(nameRole(since)) + groupSuffix(since),
      term,
      ...(termName === undefined ? {} : { termName: plainName(termName) }),
      ...named,
    });
    open.delete(node);
  };
  for (const change of roles) {
    end(change.node, toSeconds(change.at));
    if (change.leads) open.set(change.node, change);
  }
  for (const node of open.keys()) end(node, null);
  return leaders;
}

/**
 * Finds the impossible and stale operations. `operations` must be all operations of the run, in invocation order. If
 * the run violated a claim of linearizability, every stale read is impossible too.
 */
export function findMarks(run: RunReport, operations: readonly Operation[]): Marks {
  const stale = staleReads(operations).map(({ operation }) => operation.id);
  const ofIncidents = run.incidents.flatMap(({ evidence }) =>
    'impossible' in evidence ? [evidence.impossible, ...evidence.alsoImpossible.map(({ id }) => id)] : [],
  );
  const violated = run.models.find(
    ({ model, claimed, valid }) => model === 'linearizable' && claimed && valid === false,
  );
  const ofClaim = violated === undefined ? [] : [...stale, ...violated.counterexamples.map((one) => one.impossible)];
  return { impossible: new Set([...ofIncidents, ...ofClaim]), stale: new Set(stale) };
}
