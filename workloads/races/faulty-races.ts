/**
 * Judges the races that ran during faults. The exact timing of a fault cannot be repeated, so a race fails only on two
 * conditions. It gave results that no serial order explains during several faults, and its commands then proved
 * deterministic when they ran serially.
 */
import { formatCount, pluralize } from '../../src/core/format.ts';
import { groupBy } from '../../src/core/group-by.ts';
import { sameJson } from '../../src/core/json.ts';
import { type RaceRecord, confirmation, findLastSend } from '../../src/core/race.ts';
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
 * Whether an unanswered command of the first call could still take effect during the `later` call. Only a restart of all
 * nodes in between rules that out.
 */
function mayLinger({ operation, record }: Judged, later: Judged, { nodes, faults }: RunContext): boolean {
  if (record.interruption === undefined) return false;
  const from = findLastSend(operation, record, nodes.length);
  const between = faults.filter(({ begunAt, endedAt }) => begunAt >= from && endedAt <= later.operation.invokedAt);
  return !nodes.every((node) => between.some(({ restarted }) => restarted.includes(node)));
}

/**
 * Whether the race got a reply, or its data could be read. A result with neither matches every serial order, and tests
 * nothing.
 */
const hasEvidence = ({ record }: Judged): boolean =>
  record.results.some(({ data, replies }) => data !== undefined || replies.some((reply) => 'value' in reply));

/**
 * Whether the result comes from the last repetition of a race during its fault: the fault interrupted it, or the data was
 * read afterwards. That happens once per fault, whereas every repetition has a chance to give a wrong reply.
 */
const isInLastRun = ({ record }: Judged): boolean =>
  record.interruption !== undefined || record.results[0]?.data !== undefined;

/**
 * Decides whether a race's anomalies during faults are confirmed. `control` has the results of running its commands
 * serially again afterwards. If those vary, the commands are nondeterministic, and the race is discarded.
 */
function ruleOn(
  calls: readonly Judged[],
  hits: readonly Judged[],
  control: RaceRecord | undefined,
): FaultyRace['ruling'] {
  const expected = hits[0]?.record.serialRuns;
  if (expected === undefined) return 'explained';
  if (control?.variation !== undefined) return 'discarded';
  if (control === undefined || control.runs < confirmation.runs) return 'unconfirmed';
  if (control.serialRuns.some((one, index) => compareSerialRuns(one, expected[index]!) !== undefined))
    return 'discarded';
  const isBalanced = control.runs >= calls.reduce((sum, { record }) => sum + record.runs, 0);
  return hits.filter((call) => isBalanced || isInLastRun(call)).length >= confirmation.faults
    ? 'confirmed'
    : 'unconfirmed';
}

/**
 * Judges each race that ran during faults. `judged` must have all calls, including the serial runs. `lingering` counts
 * the calls that were ignored, because an earlier command without a reply could have taken effect during them.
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
    const control = judged.find(
      ({ stage, race, runs }) => stage === 'orders' && runs >= confirmation.runs && sameJson(race, calls[0].race),
    );
    return { calls, hits, ruling: ruleOn(calls, hits, control?.record) };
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
