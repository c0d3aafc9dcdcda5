/** Lists the serial orders that may explain a race, and compares results. */
import {
  type Race,
  type RaceData,
  type RaceModel,
  type RaceRun,
  type Reply,
  type SerialRun,
  listOwners,
} from '../race.ts';

/** Whether the first command must take effect before the second. */
export type Precedence = (earlier: number, later: number) => boolean;

export function findPrecedence(race: Race, { spans }: RaceRun, model: RaceModel): Precedence {
  const owners = listOwners(race);
  return (earlier, later) =>
    owners[earlier] === owners[later]
      ? earlier < later
      : model === 'linearizable' && spans[earlier]![1] < spans[later]![0];
}

/** Lists the commands that may run next: those in `left` whose predecessors have all run. */
export const listNext = (left: readonly number[], precedes: Precedence): readonly number[] =>
  left.filter((one) => !left.some((other) => precedes(other, one)));

function permute(left: readonly number[], precedes: Precedence): readonly (readonly number[])[] {
  if (left.length === 0) return [[]];
  return listNext(left, precedes).flatMap((first) =>
    permute(left.toSpliced(left.indexOf(first), 1), precedes).map((rest) => [first].concat(rest)),
  );
}

/** Lists the commands in the order of their replies, which is the most likely serial order. */
export const sortByReply = ({ spans }: RaceRun): readonly number[] =>
  [...spans.keys()].toSorted((one, other) => spans[one]![1] - spans[other]![1]);

export const isRefusal = (reply: Reply): reply is Extract<Reply, { refused: string }> => 'refused' in reply;

export const isUnknown = (reply: Reply): reply is Extract<Reply, { unknown: string }> => 'unknown' in reply;

/**
 * Lists all allowed orders, the most likely first. A refused command may be absent, like the victim of a deadlock,
 * unless it is `required`. It may also be present, because a store can refuse a command after a part of it has taken
 * effect. The same holds for a command with an unknown outcome.
 */
export function listOrders(
  run: RaceRun,
  precedes: Precedence,
  required: readonly number[] = [],
): readonly (readonly number[])[] {
  let selections: (readonly number[])[] = [[]];
  for (const command of sortByReply(run)) {
    const extended = selections.map((selection) => [...selection, command]);
    const isPresent = 'value' in run.replies[command]! || required.includes(command);
    selections = isPresent ? extended : [...selections, ...extended];
  }
  return selections.flatMap((selection) => permute(selection, precedes));
}

/**
 * Whether two replies match. An unknown outcome matches anything. Any two rejections match, because the text of an error
 * may contain a process or transaction id.
 */
export function isSameReply(one: Reply, other: Reply): boolean {
  if (isUnknown(one) || isUnknown(other)) return true;
  return isRefusal(one) || isRefusal(other) ? isRefusal(one) === isRefusal(other) : one.value === other.value;
}

/** Lists each order of each subset of the commands. A fault can lose any of the commands, so every subset is possible. */
export function listAllOrders(race: Race): readonly (readonly number[])[] {
  const commands = race.sessions.flat();
  const run = { replies: commands.map(() => ({ unknown: '' })), spans: commands.map(() => [0, 1] as const) };
  return listOrders(run, findPrecedence(race, run, 'serializable'));
}

/** Lists each order of all the commands in which every session keeps its own order. */
export const listInterleavings = (race: Race): readonly (readonly number[])[] =>
  listAllOrders(race).filter(({ length }) => length === race.sessions.flat().length);

/** Returns the first command that got an error with an unknown outcome, although no fault was active. */
export const findError = ({ replies, unexcused = [] }: RaceRun): number | undefined =>
  unexcused.find((command) => isUnknown(replies[command]!));

/** An object in which two dumps differ. `facet` is missing if one of them lacks the object. */
export type DataChange = { readonly object: string; readonly facet?: string };

export function listChanges(one: RaceData, other: RaceData): readonly DataChange[] {
  return Object.keys({ ...one, ...other }).flatMap((object): readonly DataChange[] => {
    if (!Object.hasOwn(one, object) || !Object.hasOwn(other, object)) return [{ object }];
    const facets = Object.keys({ ...one[object], ...other[object] });
    return facets.filter((facet) => one[object]![facet] !== other[object]![facet]).map((facet) => ({ object, facet }));
  });
}

export type Mismatch = { readonly command: number } | DataChange;

/** Returns the first reply or value in which a serial run differs from the expected replies (`replyOf`) and data. */
export function findMismatch(
  { order, replies, data }: SerialRun,
  replyOf: (command: number) => Reply,
  expected: RaceData | null | undefined,
): Mismatch | undefined {
  const command = order.find((one, index) => !isSameReply(replies[index]!, replyOf(one)));
  if (command !== undefined) return { command };
  return expected === undefined ? undefined : listChanges(data ?? {}, expected ?? {})[0];
}

/** Returns the first difference between two serial runs of the same commands. */
export const compareSerialRuns = (one: SerialRun, other: SerialRun): Mismatch | undefined =>
  findMismatch(one, (command) => other.replies[other.order.indexOf(command)]!, other.data);
