/**
 * Finds a refusal or an error that only a race gives. harness cannot tell whether that is a bug, such as a 404 for an
 * account that exists, or an abort that the client has not marked. The run is inconclusive until the user decides.
 */
import type { RaceEvidence } from '../../src/core/command-evidence.ts';
import { formatCommand } from '../../src/core/command-syntax.ts';
import type { Race, RaceSyntax } from '../../src/core/race.ts';
import { countRuns } from '../../src/core/races/explain.ts';
import { findError, isRefusal, isUnknown } from '../../src/core/races/orders.ts';
import { formatRace } from '../../src/core/races/race-syntax.ts';
import { shorten } from '../commands/breach-text.ts';
import { collectRaceEvidence } from './evidence.ts';
import { type Judged, hasError } from './judged-calls.ts';

export interface Refusal {
  /** Why the run is inconclusive, and what to do, without a final period. */
  readonly reason: string;
  readonly evidence: RaceEvidence;
  /** All races with such a refusal. `reason` and `evidence` describe one of them. */
  readonly races: readonly Race[];
}

const listRefused = (call: Judged): Judged['refused'] =>
  call.refused.length > 0 ? call.refused : call.record.results.filter((result) => findError(result) !== undefined);

/**
 * Returns the last call of an examination that shows a refusal. A refusal does not count if the serial runs have varied
 * afterward. An error counts even then, because it has ended the run.
 */
function findShown(calls: readonly Judged[]): Judged | undefined {
  if (calls.at(-1)?.isDiscarded === true && !calls.some(hasError)) return undefined;
  return calls.findLast((call) => listRefused(call).length > 0);
}

export function findRefusal(syntax: RaceSyntax, examinations: readonly (readonly Judged[])[]): Refusal | undefined {
  const shown = examinations.flatMap((calls) => findShown(calls) ?? []);
  const recurring = shown.find(({ stage, refused }) => stage === 'confirm' && refused.length > 0);
  const call = recurring ?? shown[0];
  if (call === undefined) return undefined;
  const { race, record } = call;
  const results = listRefused(call);
  const result = results[0]!;
  const { unexcused = [] } = result;
  const isRefusedSerially = (command: number): boolean =>
    record.serialRuns.some(({ order, replies }) => replies.some((one, at) => order[at] === command && isRefusal(one)));
  const command = findError(result) ?? unexcused.find((one) => !isRefusedSerially(one)) ?? unexcused[0]!;
  const reply = result.replies[command]!;
  const outcome = isUnknown(reply)
    ? `failed with “${shorten(reply.unknown)}”`
    : `was refused with “${shorten(isRefusal(reply) ? reply.refused : '')}”`;
  const subject = shorten(formatCommand(syntax, race.sessions.flat()[command]!));
  return {
    reason: [
      `in the race “${shorten(formatRace(syntax, race))}”, the command ${subject} ${outcome}, which no serial order explains.`,
      'If the store may abort a command because of a concurrent one, throw Aborted from the client for that error.',
      'If it must not, return the error as the reply, so that such a race fails the run',
    ].join(' '),
    evidence: collectRaceEvidence(
      syntax,
      race,
      record,
      result,
      { hits: countRuns(results), runs: record.runs },
      unexcused,
    ),
    races: shown.map((one) => one.race),
  };
}
