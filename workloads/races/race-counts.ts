/** Counts the races of a run, in total and by the kinds of their commands. */
import type { RaceCounts, RaceKinds } from '../../src/core/command-tally.ts';
import { type RaceSyntax, listOwners } from '../../src/core/race.ts';
import { hasOrders } from '../../src/core/races/explain.ts';
import { compareSerialRuns, isRefusal } from '../../src/core/races/orders.ts';
import { listLeafKinds } from '../../src/core/races/race-syntax.ts';
import { countEach } from '../commands/tally.ts';
import type { FaultyRace } from './faulty-races.ts';
import { type Judged, listExaminations } from './judged-calls.ts';

/**
 * Whether commands of different sessions were in flight at once in some repetition of the race. A repetition in which
 * the store rejected every command does not count.
 */
function hasOverlapped({ race, record }: Judged): boolean {
  const owners = listOwners(race);
  return record.results.some(
    ({ spans, replies }) =>
      !replies.every(isRefusal) &&
      spans.some(([sent], one) =>
        spans.some(([from, to], other) => owners[one] !== owners[other] && from < sent && sent < to),
      ),
  );
}

/**
 * Whether the result of a race depends on which session goes first. The first two serial runs show this: one runs
 * session A and then B, and the other runs B and then A.
 */
const hasOrderMattered = ({
  race,
  record: {
    model,
    serialRuns: [forward, backward],
  },
}: Judged): boolean =>
  hasOrders(race, model) &&
  forward !== undefined &&
  backward !== undefined &&
  compareSerialRuns(forward, backward) !== undefined;

/** Returns the first call of each drawn race. A race also counts as discarded if its confirmation was discarded. */
function listDrawn(judged: readonly Judged[]): {
  readonly checked: readonly Judged[];
  readonly discarded: readonly Judged[];
} {
  const { checked = [], discarded = [] } = Object.groupBy(listExaminations(judged), (calls) =>
    calls.findLast(({ stage }) => stage !== 'shrink')?.isDiscarded === true ? 'discarded' : 'checked',
  );
  return { checked: checked.map(([first]) => first!), discarded: discarded.map(([first]) => first!) };
}

const isCompared = ({ race, record }: Judged): boolean => hasOrders(race, record.model);

export function countRaces(judged: readonly Judged[], faulty: readonly FaultyRace[]): RaceCounts {
  const { checked, discarded } = listDrawn(judged);
  const duringFaults = faulty.flatMap(({ calls, ruling }) => (ruling === 'discarded' ? [] : calls));
  return {
    checked: checked.length,
    runs: judged.reduce((sum, { record }) => sum + record.runs, 0),
    overlapped: checked.filter(hasOverlapped).length,
    compared: checked.filter(isCompared).length,
    orderMattered: checked.filter(hasOrderMattered).length,
    discarded: discarded.length + faulty.filter(({ ruling }) => ruling === 'discarded').length,
    faults: duringFaults.length,
    cutOff: duringFaults.filter(({ record }) => record.interruption !== undefined).length,
  };
}

/**
 * Lists the kinds of the racing commands that the store has accepted in some run. A command without any recorded reply
 * is included, because its own effect may be what ended the first run.
 */
function listAcceptedKinds(syntax: RaceSyntax, { race, record }: Judged): readonly string[] {
  const accepted = race.sessions.flat().filter((_, command) => {
    const replies = [
      ...record.results.map((result) => result.replies[command]!),
      ...record.serialRuns.flatMap((serial) => serial.replies[serial.order.indexOf(command)] ?? []),
    ];
    return replies.length === 0 || replies.some((reply) => 'value' in reply);
  });
  return listLeafKinds(syntax, accepted);
}

export function countKinds(syntax: RaceSyntax, judged: readonly Judged[]): RaceKinds {
  const { checked, discarded } = listDrawn(judged);
  const count = (calls: readonly Judged[]) => countEach(calls.flatMap((call) => listAcceptedKinds(syntax, call)));
  return {
    compared: count(checked.filter(isCompared)),
    discarded: count(discarded.filter(isCompared)),
    exempt: count([...checked, ...discarded].filter((call) => !isCompared(call))),
  };
}
