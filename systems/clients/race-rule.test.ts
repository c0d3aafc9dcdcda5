/** Checks that the scripts of bug reports judge a race as harness does. */
import { expect, test } from 'vitest';
import type { Race, RaceRun, Reply, SerialRun } from '../../src/core/race.ts';
import { explain, indexRuns } from '../../src/core/races/explain.ts';
import { findPrecedence, listAllOrders, listOrders } from '../../src/core/races/orders.ts';
import { explains } from './scripts/race-rule.js';

/** A counter that starts at 0 and refuses to become negative. Each command adds its number, and returns the sum. */
const race: Race<number> = { setup: [], sessions: [[1, -1], [-1]] };

const toData = (sum: number) => ({ counter: { sum: String(sum) } });

function runSerially(order: readonly number[]): SerialRun {
  let sum = 0;
  const replies = order.map((command): Reply => {
    const next = sum + race.sessions.flat()[command]!;
    return next < 0 ? { refused: 'negative' } : { value: String((sum = next)) };
  });
  return { order, replies, data: toData(sum) };
}

const serialRuns = listAllOrders(race).map(runSerially);

const replies: readonly Reply[] = [
  { value: '0' },
  { value: '1' },
  { refused: 'no' },
  { refused: 'busy', isAborted: true },
];

/** The second session runs before, during, between or after the two commands of the first. */
const timings = (
  [
    [0, 1],
    [1, 10],
    [5, 6],
    [9, 10],
  ] as const
).map((last) => [[2, 3], [7, 8], last] as const);

const runs = replies
  .flatMap((a) => replies.flatMap((b) => replies.map((c) => [a, b, c])))
  .flatMap((own) => {
    const unexcused = own.flatMap((reply, command) => ('refused' in reply && !reply.isAborted ? command : []));
    return timings.flatMap((spans) =>
      [0, 1].map((sum): RaceRun => ({ replies: own, spans, unexcused, data: toData(sum) })),
    );
  });

const toText = (reply: Reply | undefined): string | null =>
  reply !== undefined && 'value' in reply ? reply.value : null;

function isExplained(run: RaceRun, orders: readonly (readonly number[])[], spans?: RaceRun['spans']): boolean {
  const result = { replies: run.replies.map(toText), data: JSON.stringify(run.data), spans };
  return orders.map(runSerially).some(({ order, replies: own, data }) => {
    const byCommand = run.replies.map((_, command) => toText(own[order.indexOf(command)]));
    return explains({ order, replies: byCommand, data: JSON.stringify(data) }, result);
  });
}

test.each(['linearizable', 'serializable'] as const)('the scripts and harness agree on what is %s', (model) => {
  const byHarness = runs.map((run) => explain(race, model, run, indexRuns(serialRuns)).kind !== 'unexplained');
  // The scripts of Redis and etcd try all orders. That of SQL gets the orders that the recorded run allows.
  const byAllOrders = runs.map((run) =>
    isExplained(run, listAllOrders(race), model === 'linearizable' ? run.spans : undefined),
  );
  const byAllowedOrders = runs.map((run) => isExplained(run, listOrders(run, findPrecedence(race, run, model))));
  expect(new Set(byHarness).size).toBe(2);
  expect({ byAllOrders, byAllowedOrders }).toEqual({ byAllOrders: byHarness, byAllowedOrders: byHarness });
});
