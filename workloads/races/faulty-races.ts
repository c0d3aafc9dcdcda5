/**
 * Judges the races that ran during faults. The exact timing of a fault cannot be repeated, so a race fails only if both of
 * these hold:
 *
 * - During several separate faults, the race gave a result that no serial order explains.
 * - Afterwards, its commands proved to be deterministic when they ran serially.
 */
import { formatCount, pluralize } from '../../src/core/format.ts';
import { groupBy } from '../../src/core/group-by.ts';
import { sameJson } from '../../src/core/json.ts';
import { type RaceRecord, type SerialRun, confirmation, findLastSend } from '../../src/core/race.ts';
import { compareSerialRuns } from '../../src/core/races/orders.ts';
import type { PastFault, RunContext } from '../../src/generators/workload.ts';
import type { Judged } from './judged-calls.ts';

export interface FaultyRace {
  /** The calls that ran this race during a fault and can be judged, in the order of the history. */
  readonly calls: readonly Judged[];
  /** The calls with a result that no serial order explains. */
  readonly hits: readonly Judged[];
  readonly ruling: 'explained' | 'discarded' | 'unconfirmed' | 'confirmed';
}

export const listFaultsDuring = ({ operation }: Judged, { faults }: RunContext): readonly PastFault[] =>
  faults.filter(({ begunAt, endedAt }) => begunAt < operation.completedAt && endedAt > operation.invokedAt);

/**
 * Whether a command that got no reply in an earlier race could still take effect during the race `later`. Only a restart of
 * all nodes between the two races rules that out.
 */
function mayLinger({ operation, record }: Judged, later: Judged, { nodes, faults }: RunContext): boolean {
  if (record.interruption === undefined) return false;
  const from = findLastSend(operation, record, nodes.length);
  const between = faults.filter(({ begunAt, endedAt }) => begunAt >= from && endedAt <= later.operation.invokedAt);
  return !nodes.every((node) => between.some(({ restarted }) => restarted.includes(node)));
}

/** Whether the race left anything to check: a reply to one of its commands, or the store's data afterward. */
const hasEvidence = ({ record }: Judged): boolean =>
  record.results.some(({ data, replies }) => data !== undefined || replies.some((reply) => 'value' in reply));

/**
 * The client repeats a race many times during one fault. This returns whether the recorded result was seen at the end: the
 * fault interrupted the race, or the client read the final data. That happens only once per fault, so nondeterminism has
 * few chances to cause a false positive there.
 */
const isInLastRun = ({ record }: Judged): boolean =>
  record.interruption !== undefined || record.results[0]?.data !== undefined;

const countRuns = (records: readonly RaceRecord[]): number => records.reduce((sum, { runs }) => sum + runs, 0);

/**
 * Decides whether a race's anomalies during faults are real. `controls` has the results of repeating the same commands
 * serially. If those results vary, the commands are nondeterministic, and the race is discarded.
 */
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

/**
 * Judges each race that ran during faults. `judged` must contain all calls, including those that ran the commands serially.
 *
 * A call is ignored if an earlier command got no reply and could have taken effect during that call. The result's
 * `lingering` is the number of ignored calls.
 */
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
