/**
 * Judges the races that ran during faults. One such run cannot be repeated at will, so a race fails once it has had an
 * unexplained result under several faults, and its serial runs have then been shown not to vary.
 */
import { formatCount, pluralize } from '../../src/core/format.ts';
import { groupBy } from '../../src/core/group-by.ts';
import { sameJson } from '../../src/core/json.ts';
import { confirmation } from '../../src/core/race.ts';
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

/**
 * Whether a command of the earlier call, whose outcome is unknown, could still arrive during the later one. Only a restart of
 * all nodes rules that out. On a single node, the restart that has broken the connection is enough.
 */
function mayLinger({ operation, record }: Judged, later: Judged, { nodes, faults }: RunContext): boolean {
  if (record.interruption === undefined) return false;
  const from = record.interruption === 'error' && nodes.length === 1 ? operation.invokedAt : operation.completedAt;
  const between = faults.filter(({ begunAt, endedAt }) => begunAt >= from && endedAt <= later.operation.invokedAt);
  return !nodes.every((node) => between.some(({ restarted }) => restarted.includes(node)));
}

/** `judged` has the calls of all stages. `lingering` counts the calls that an earlier unknown outcome has spoiled. */
export function judgeFaultyRaces(
  judged: readonly Judged[],
  run: RunContext,
): { readonly races: readonly FaultyRace[]; readonly lingering: number } {
  const all = judged.filter(({ stage }) => stage === 'fault');
  const trusted = all.filter((call, index) => !all.slice(0, index).some((earlier) => mayLinger(earlier, call, run)));
  const counted = trusted.filter((call) => call.record.results.length > 0 && listFaultsDuring(call, run).length > 0);
  const races = [...groupBy(counted, ({ race }) => JSON.stringify(race)).values()].map((calls): FaultyRace => {
    const hits = calls.filter((call) => call.hits > 0);
    const [first] = hits;
    if (first === undefined) return { calls, hits, ruling: 'explained' };
    const control = judged.find(
      ({ stage, race, runs }) => stage === 'orders' && runs >= confirmation.runs && sameJson(race, first.race),
    )?.record;
    if (control === undefined || control.isCutShort === true) return { calls, hits, ruling: 'unconfirmed' };
    if (control.variation !== undefined || !sameJson(control.serialRuns, first.record.serialRuns))
      return { calls, hits, ruling: 'discarded' };
    return { calls, hits, ruling: hits.length >= confirmation.faults ? 'confirmed' : 'unconfirmed' };
  });
  return { races, lingering: all.length - trusted.length };
}

export const describeLingering = (count: number): readonly string[] =>
  count === 0
    ? []
    : [
        `Not judged: ${pluralize(count, 'race')} during faults, because a command without a reply could still have arrived. Add stop to --nemesis, so that all nodes restart after such a command.`,
      ];

export const describeRecurrence = ({ calls, hits }: FaultyRace): string =>
  `${formatCount(hits.length)} of ${pluralize(calls.length, 'fault')}`;
