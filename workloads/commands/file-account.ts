/**
 * Summarizes a run with `--set file`: which of the user's commands were rejected, skipped or never sent. Also decides
 * whether enough of them have run for a pass.
 */
import type { Operation } from 'knossos-ts';
import { kindOfCommand } from '../../src/core/command-syntax.ts';
import { formatCount, pluralize } from '../../src/core/format.ts';
import { groupBy } from '../../src/core/group-by.ts';
import {
  type CommandSyntax,
  type FileCommand,
  type FileSummary,
  describeCommands,
  isRejected,
  runCommand,
} from '../../src/core/store-commands.ts';
import { formatElapsed } from '../../src/core/time-format.ts';
import type { PastFault } from '../../src/generators/workload.ts';
import { shortenError } from './breach-text.ts';
import { resultOf } from './rules.ts';

export interface FileAccount {
  readonly lines: readonly string[];
  /** Why the run is inconclusive, as a clause such as `no command in the file changed the data that is compared`. */
  readonly gap: string | undefined;
}

const maxListed = 5;

const commandOf = ({ input }: Operation): FileCommand => input as unknown as FileCommand;

/**
 * Summarizes what became of the commands of `--set file`. Returns undefined if the run has sent random commands
 * instead.
 */
export function accountForFile(
  syntax: CommandSyntax,
  operations: readonly Operation[],
  hasChangedDump: boolean,
  faults: readonly PastFault[],
): FileAccount | undefined {
  const summary = operations.find(({ f }) => f === describeCommands)?.input as FileSummary | null | undefined;
  if (summary === undefined || summary === null) return undefined;
  const sent = operations.filter(({ f }) => f === runCommand);
  // A command that configures the connection, such as `SET` in SQL, is resent after each fault. Only its first result
  // counts.
  const answered = groupBy(
    sent.filter(({ type }) => type === 'ok'),
    (one) => commandOf(one).fileLine,
  );
  const rejections = [...answered].flatMap(([fileLine, [first]]) => {
    const result = resultOf(first);
    return isRejected(result)
      ? `${fileLine} (${kindOfCommand(syntax, commandOf(first))}): ${shortenError(result.rejected)}`
      : [];
  });
  const share = `${formatCount(rejections.length)} of the ${pluralize(summary.commands - (summary.resets?.length ?? 0), 'command')} in the file`;
  const unlisted = rejections.length - maxListed;
  const resets = describeResets(summary, answered);
  const lines = [
    ...(rejections.length === 0 ? [] : [`The store rejected ${share}.`]),
    ...rejections.slice(0, maxListed).map((text) => `Rejected at ${text}`),
    ...(unlisted > 0 ? [`The history has the other ${pluralize(unlisted, 'rejection')}.`] : []),
    ...resets,
    ...describeSkipped(summary.skipped),
    ...describeUntested(summary, answered, faults),
  ];
  const isTooMany = 2 * rejections.length > summary.commands || (rejections.length > 0 && !hasChangedDump);
  const idle = hasChangedDump ? undefined : 'no command in the file changed the data that is compared';
  const gap = isTooMany
    ? `the store rejected ${share}, first at ${[rejections[0], ...resets].join('. ').replace(/\.$/, '')}`
    : idle;
  return { lines, gap: findUnsent(sent.at(-1), answered.size, summary) ?? gap };
}

/**
 * Names a setting that may explain a rejection: an earlier file changed it, and the rejected command's file did not.
 */
function describeResets(
  { resets = [] }: FileSummary,
  answered: ReadonlyMap<string, readonly Operation[]>,
): readonly string[] {
  const rejected = [...answered].filter(([, [first]]) => isRejected(resultOf(first!)));
  return [...groupBy(resets, ({ setting }) => setting)].flatMap(([setting, own]) => {
    const [{ file, fileLine }] = own;
    const resetAt = answered.get(fileLine)?.[0]?.called ?? Infinity;
    const [position] =
      rejected.find(([at, [first]]) => first!.called > resetAt && !own.some((one) => at.startsWith(`${one.file}:`))) ??
      [];
    return position === undefined
      ? []
      : `The ${setting} of ${file} was reset at the end of that file. If ${position} needs it, set it in that file too.`;
  });
}

function describeSkipped(skipped: readonly string[]): readonly string[] {
  const more = skipped.length > maxListed ? `, and ${formatCount(skipped.length - maxListed)} more` : '';
  return skipped.length === 0 ? [] : [`Not sent: ${skipped.slice(0, maxListed).join(', ')}${more}.`];
}

/** Names the objects, such as tables, that the user's file created and dropped again with no fault in between. */
function describeUntested(
  { dropped = [] }: FileSummary,
  answered: ReadonlyMap<string, readonly Operation[]>,
  faults: readonly PastFault[],
): readonly string[] {
  const untested = dropped.flatMap(({ object, createdAt, droppedAt }) => {
    const from = answered.get(createdAt)?.[0]?.invokedAt ?? Infinity;
    const to = answered.get(droppedAt)?.[0]?.invokedAt;
    const isTested = to === undefined || faults.some(({ begunAt }) => begunAt > from && begunAt < to);
    return isTested ? [] : `${object} (${createdAt})`;
  });
  return untested.length === 0 || faults.length === 0
    ? []
    : [`Dropped before any fault could test them: ${untested.join(', ')}.`];
}

function findUnsent(last: Operation | undefined, answered: number, { commands }: FileSummary): string | undefined {
  if (answered === commands) return undefined;
  const progress = `only ${formatCount(answered)} of the ${pluralize(commands, 'command')} in the file ran`;
  if (last === undefined || last.type === 'ok')
    return `${progress} before the run ended. If it reached its time limit, raise --time-limit`;
  const { fileLine } = commandOf(last);
  if (last.type === 'fail') return `${progress}, because no node took the one at ${fileLine}`;
  const wait = Number.isFinite(last.completedAt) ? ` after ${formatElapsed(last.completedAt - last.invokedAt)}` : '';
  return `${progress}, because the one at ${fileLine} had no reply${wait}. If it is slow, raise --attempt-timeout and --operation-timeout`;
}
