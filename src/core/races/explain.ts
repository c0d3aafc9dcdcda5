/**
 * Decides whether some serial order of a race's commands gives the same replies and data as the race. The client calls
 * this to learn which order to run next. The checker calls it again on the serial runs in the history.
 */
import { findMismatch, findPrecedence, listOrders } from './orders.ts';
import {
  type Race,
  type RaceModel,
  type RaceRecord,
  type RaceRun,
  type Serial,
  type SerialRun,
  confirmation,
} from '../race.ts';
import { type Explanation, type FindRun, explainBySnapshots } from './snapshots.ts';

export const identifySerial = ({ order, start }: Serial): string => JSON.stringify([order, start]);

export function indexRuns(runs: readonly SerialRun[]): FindRun {
  const byId = new Map(runs.map((run) => [identifySerial(run), run]));
  return (serial) => byId.get(identifySerial(serial));
}

export const hasOrders = ({ skipsOrders }: Race, model: RaceModel): boolean =>
  model !== 'constraints' && skipsOrders !== true;

export function explain(race: Race, model: RaceModel, run: RaceRun, findRun: FindRun): Explanation {
  if (run.problem !== undefined) return { kind: 'unexplained' };
  if (!hasOrders(race, model)) return { kind: 'explained' };
  const precedes = findPrecedence(race, run, model);
  let missing: Serial | undefined;
  for (const order of listOrders(run, precedes)) {
    const serial = findRun({ order });
    if (serial === undefined) missing ??= { order };
    else if (findMismatch(serial, (command) => run.replies[command]!, run.data) === undefined)
      return { kind: 'explained' };
  }
  if (missing !== undefined) return { kind: 'needs', serial: missing };
  return model === 'snapshot-isolation' ? explainBySnapshots(run, precedes, findRun) : { kind: 'unexplained' };
}

export interface RaceRuling {
  /** The results that no serial run gives, the most frequent first. Empty if the serial runs were nondeterministic. */
  readonly unexplained: RaceRecord['results'];
  /** The number of runs that had such a result. */
  readonly hits: number;
  /** Whether the unexplained results have recurred often enough to rule out chance. See `confirmation`. */
  readonly isConfirmed: boolean;
  /** Whether the race has no verdict, for example because the serial runs were nondeterministic or incomplete. */
  readonly isDiscarded: boolean;
}

export function ruleOnRace(
  race: Race,
  { model, runs, results, serialRuns, variation, isCutShort }: RaceRecord,
): RaceRuling {
  const findRun = indexRuns(serialRuns);
  const kinds = results.map((run) =>
    variation === undefined ? explain(race, model, run, findRun).kind : 'undecidable',
  );
  const unexplained = results
    .filter((_, index) => kinds[index] === 'unexplained')
    .toSorted((one, other) => other.count - one.count);
  const hits = unexplained.reduce((sum, { count }) => sum + count, 0);
  return {
    unexplained,
    hits,
    isConfirmed: hits >= confirmation.hits && runs >= confirmation.runs && isCutShort !== true,
    isDiscarded: hits === 0 && (variation !== undefined || kinds.some((kind) => kind !== 'explained')),
  };
}
