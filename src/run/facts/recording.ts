/** The input of the analysis, and the facts that several of its parts read from the marks. */
import type { HistoryEvent } from 'knossos-ts';
import { capitalize } from '../../core/format.ts';
import type { ProgramWorkload } from '../../generators/workload.ts';
import type { MessageCounters } from '../../protocol/wire.ts';
import type { FindingReport, RunReport } from '../../report/run-report.ts';
import { type RunPlan, type Test, hasFixedFaults } from '../plan/plan.ts';
import type { MarkEvent, MarkOf } from '../history/marks.ts';
import { isNamedTarget } from '../schedule/named-targets.ts';
import { isDurabilityKind } from './findings.ts';

export interface Recording {
  readonly test: Test;
  /** The run's name, such as `raft-register-partition/20261120T134502.123Z`. */
  readonly name: string;
  /** The start time in ISO 8601 format. */
  readonly startedAt: string;
  readonly versions: RunReport['versions'];
  /** How the user invoked the harness, such as `./bin/harness`. Used in the command that repeats the run. */
  readonly program: string;
  readonly customResultsFolder?: string | undefined;
  /** The duration of the setup in seconds. */
  readonly setup: number;
  /**
   * The message counts of a protocol system, as collected by its hosts. For a node program, the counts are in the
   * history instead.
   */
  readonly messages?: MessageCounters | undefined;
  readonly events: readonly HistoryEvent[];
  /** Whether the last line of the history was incomplete and ignored. */
  readonly torn: boolean;
  /** Whether the run's messages show that the service does no work between the calls of its clients. */
  readonly isIdle?: boolean;
  /** Set if another tool recorded the history. The plan then describes only the workload and the claim. */
  readonly imported?: Pick<ProgramWorkload['recorded'], 'hasFinalPhase' | 'functions'> & {
    readonly hasFinalFlags: boolean;
  };
}

/**
 * Whether the run ended because a node program or a store did not recover. Advice such as "run longer" would then be
 * misleading.
 */
export const endedAtStall = ({ stallTime }: RunPlan, findings: readonly FindingReport[]): boolean =>
  findings.some(({ kind }) => (stallTime !== undefined && kind === 'liveness') || isDurabilityKind(kind));

/**
 * Returns the requested nemesis variants that target a fixed role, a node or a group, such as `kill:n2`. Returns none
 * for a schedule or a script, because these set their own targets.
 */
export function namedTargets({ plan, system, selections }: Test): readonly string[] {
  if (hasFixedFaults(plan)) return [];
  const roles = system.roleOf === undefined ? [] : (system.roles ?? []);
  return selections
    .flatMap(({ nemesis, variants }) =>
      variants.flatMap(({ name }) => (isNamedTarget(nemesis, name, roles) ? `${nemesis.name}:${name}` : [])),
    )
    .filter((name) => plan.nemeses.includes(name));
}

export const servingNodes = ({ plan, system }: Test): readonly string[] =>
  plan.nodes.filter((node) => system.servesClients?.(node) !== false);

export const findCounters = (marks: readonly MarkEvent[]): MarkOf<'counters'> | undefined =>
  marks.findLast(({ mark }) => mark.mark === 'counters')?.mark as MarkOf<'counters'> | undefined;

/** Returns the interval of the main phase, or null if it never started or never ended. */
export function mainPhase(marks: readonly MarkEvent[]): { readonly from: number; readonly to: number } | null {
  const [main, next] = marks.filter(({ mark }) => mark.mark === 'phase');
  return main === undefined || next === undefined ? null : { from: main.at, to: next.at };
}

/** Whether the main phase lasted until the time limit. Quorum churn ends it earlier once all its changes are done. */
export function reachedTimeLimit({ timeLimit }: RunPlan, marks: readonly MarkEvent[]): boolean {
  const main = mainPhase(marks);
  return main !== null && main.to - main.from >= timeLimit;
}

/** Counts the leader changes of all groups. Returns null if no leader was ever seen. */
export function countLeaderChanges(marks: readonly MarkEvent[]): number | null {
  const groups = marks.flatMap(({ mark }) => (mark.mark === 'leader' ? [mark.group] : []));
  return groups.length === 0 ? null : groups.length - new Set(groups).size;
}

export const missedDeadlines = (marks: readonly MarkEvent[]): readonly MarkOf<'note'>[] =>
  marks.flatMap(({ mark }) => (mark.mark === 'note' ? [mark] : []));

/** Returns the explanation if the run was stopped for lack of memory. */
export const findMemoryStop = (marks: readonly MarkEvent[]): string | undefined =>
  marks.flatMap(({ mark }) => (mark.mark === 'finding' && mark.kind === 'memory' ? [mark.text] : []))[0];

export const systemTitle = ({ name, title }: Test['system']): string => title ?? capitalize(name);

/**
 * How a run ended. `finalFrom` is the history index at which the final phase starts, or Infinity. `refusal` is set if a
 * node on the old version refused data in a newer format.
 */
export type Completeness = {
  readonly isComplete: boolean;
  readonly finalFrom: number;
  readonly refusal: string | null;
};
