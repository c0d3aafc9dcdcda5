/**
 * Decides whether some serial order of a race's commands gives the same replies and data as the race. The client calls
 * this to learn which order to run next. The checker calls it again on the serial runs in the history.
 */
import { findError, findMismatch, findPrecedence, listInterleavings, listOrders } from './orders.ts';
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
  if (findError(run) !== undefined) {
    // An error in a serial run ends the call, so every recorded serial run was free of errors.
    const order = listInterleavings(race).find((one) => findRun({ order: one }) === undefined);
    return order === undefined ? { kind: 'refused' } : { kind: 'needs', serial: { order } };
  }
  if (run.problem !== undefined) return { kind: 'unexplained' };
  if (!hasOrders(race, model)) return { kind: 'explained' };
  const { unexcused = [] } = run;
  const strict = findOrder(race, model, run, findRun, unexcused);
  if (strict.kind !== 'unexplained' || unexcused.length === 0) return strict;
  // The refusals may be aborts that the client has not marked. The result is therefore a violation only if no order
  // explains it even without the refused commands.
  const lenient = findOrder(race, model, run, findRun, []);
  return lenient.kind === 'explained' ? { kind: 'refused' } : lenient;
}

/** Looks for an order that gives the result of `run`, and in which the `required` commands are refused too. */
function findOrder(
  race: Race,
  model: RaceModel,
  run: RaceRun,
  findRun: FindRun,
  required: readonly number[],
): Explanation {
  const precedes = findPrecedence(race, run, model);
  let missing: Serial | undefined;
  for (const order of listOrders(run, precedes, required)) {
    const serial = findRun({ order });
    if (serial === undefined) missing ??= { order };
    else if (findMismatch(serial, (command) => run.replies[command]!, run.data) === undefined)
      return { kind: 'explained' };
  }
  if (missing !== undefined) return { kind: 'needs', serial: missing };
  if (model !== 'snapshot-isolation') return { kind: 'unexplained' };
  return explainBySnapshots(run, precedes, findRun, required);
}

/** Whether only the data of an unexplained result is wrong, and not its replies. Background work may yet correct it. */
export const restsOnData = (race: Race, model: RaceModel, { replies, spans }: RaceRun, findRun: FindRun): boolean =>
  explain(race, model, { replies, spans }, findRun).kind !== 'unexplained';

export interface RaceRuling {
  /** The results that no serial run gives, the most frequent first. Empty if the serial runs were nondeterministic. */
  readonly unexplained: RaceRecord['results'];
  /** The number of runs that had such a result. */
  readonly hits: number;
  /** Whether the unexplained results have recurred often enough to rule out chance. See `confirmation`. */
  readonly isConfirmed: boolean;
  /**
   * The results that are allowed except for a refusal or an error that only the race gives, the most frequent first.
   */
  readonly refused: RaceRecord['results'];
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
  const select = (kind: Explanation['kind']): RaceRecord['results'] =>
    results.filter((_, index) => kinds[index] === kind).toSorted((one, other) => other.count - one.count);
  const unexplained = select('unexplained');
  const hits = countRuns(unexplained);
  return {
    unexplained,
    hits,
    isConfirmed: hits >= confirmation.hits && runs >= confirmation.runs && isCutShort !== true,
    refused: select('refused'),
    isDiscarded:
      hits === 0 && (variation !== undefined || kinds.some((kind) => kind === 'needs' || kind === 'undecidable')),
  };
}

export const countRuns = (results: RaceRecord['results']): number => results.reduce((sum, { count }) => sum + count, 0);
