/**
 * Judges the races that ran during faults. One such run cannot be repeated at will, so a race fails once it has had an
 * unexplained result under several faults, and its serial runs have then been shown not to vary.
 */
import { formatCount, pluralize } from '../../src/core/format.ts';
import { groupBy } from '../../src/core/group-by.ts';
import { sameJson } from '../../src/core/json.ts';
import { type RaceRecord, type SerialRun, confirmation, findLastSend } from '../../src/core/race.ts';
import { compareSerialRuns } from '../../src/core/races/orders.ts';
import type { PastFault, RunContext } from '../../src/generators/workload.ts';
import type { Judged } from './judged-calls.ts';

export interface FaultyRace {
  /** The calls that count, in order. */
  readonly calls: readonly Judged[];
  /** Those with an unexplained result. */
  readonly hits: readonly Judged[];
  readonly ruling: 'explained' | 'discarded' | 'unconfirmed' | 'confirmed';
}

export const listFaultsDuring = ({ operation }: Judged, { faults }: RunContext): readonly PastFault[] =>
  faults.filter(({ begunAt, endedAt }) => begunAt < operation.completedAt && endedAt > operation.invokedAt);

/** Whether a command of the earlier call could still arrive during the later one. Only a restart of all nodes rules that out. */
function mayLinger({ operation, record }: Judged, later: Judged, { nodes, faults }: RunContext): boolean {
  if (record.interruption === undefined) return false;
  const from = findLastSend(operation, record, nodes.length);
  const between = faults.filter(({ begunAt, endedAt }) => begunAt >= from && endedAt <= later.operation.invokedAt);
  return !nodes.every((node) => between.some(({ restarted }) => restarted.includes(node)));
}

/** A run without data and without any reply is explained by every order. */
const hasEvidence = ({ record }: Judged): boolean =>
  record.results.some(({ data, replies }) => data !== undefined || replies.some((reply) => 'value' in reply));

/** Whether the result was cut off or has data. That happens once per call, whereas any run can give a wrong reply. */
const isInLastRun = ({ record }: Judged): boolean =>
  record.interruption !== undefined || record.results[0]?.data !== undefined;

const countRuns = (records: readonly RaceRecord[]): number => records.reduce((sum, { runs }) => sum + runs, 0);

/** `controls` are the records of the serial runs that were repeated after the unexplained results. */
function ruleOn(
  calls: readonly Judged[],
  hits: readonly Judged[],
  controls: readonly RaceRecord[],
): FaultyRace['ruling'] {
  const expected = hits[0]?.record.serialRuns;
  if (expected === undefined) return 'explained';
  if (controls.some(({ variation }) => variation !== undefined)) return 'discarded';
  const controlRuns = countRuns(controls);
  if (controlRuns < confirmation.runs) return 'unconfirmed';
  const differs = (one: SerialRun, index: number): boolean => compareSerialRuns(one, expected[index]!) !== undefined;
  if (controls.some(({ serialRuns }) => serialRuns.some(differs))) return 'discarded';
  const isBalanced = controlRuns >= countRuns(calls.map(({ record }) => record));
  return hits.filter((call) => isBalanced || isInLastRun(call)).length >= confirmation.faults
    ? 'confirmed'
    : 'unconfirmed';
}

/** `judged` has the calls of all stages. `lingering` counts the calls that an earlier unknown outcome has spoiled. */
export function judgeFaultyRaces(
  judged: readonly Judged[],
  run: RunContext,
): { readonly races: readonly FaultyRace[]; readonly lingering: number } {
  const all = judged.filter(({ stage }) => stage === 'fault');
  const trusted = all.filter((call, index) => !all.slice(0, index).some((earlier) => mayLinger(earlier, call, run)));
  const counted = trusted.filter((call) => hasEvidence(call) && listFaultsDuring(call, run).length > 0);
  const races = [...groupBy(counted, ({ race }) => JSON.stringify(race)).values()].map((calls): FaultyRace => {
    const hits = calls.filter((call) => call.hits > 0);
    const controls = judged
      .filter(
        ({ stage, race, runs }) => stage === 'orders' && runs >= confirmation.runs && sameJson(race, calls[0].race),
      )
      .map(({ record }) => record);
    return { calls, hits, ruling: ruleOn(calls, hits, controls) };
  });
  return { races, lingering: all.length - trusted.length };
}

export const describeLingering = (count: number): readonly string[] =>
  count === 0
    ? []
    : [
        `The races during ${pluralize(count, 'fault')} were not judged, because an earlier command without a reply could still have taken effect. Add stop to --nemesis, so that all nodes restart after such a command.`,
      ];

export const describeRecurrence = ({ calls, hits }: FaultyRace): string =>
  `${formatCount(hits.length)} of ${pluralize(calls.length, 'fault')}`;
