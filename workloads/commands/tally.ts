/** Counts the commands of a run by kind, and notes which kinds came just before its failure. */
import type { Operation } from 'knossos-ts';
import { kindOfCommand, listKindsIn, listPartsOf, namesObject } from '../../src/core/command-syntax.ts';
import type { CommandTally } from '../../src/core/command-tally.ts';
import type { Json } from '../../src/core/json.ts';
import {
  type CommandSyntax,
  type DumpRequest,
  readDump,
  runCommand,
  withoutRepeats,
} from '../../src/core/store-commands.ts';
import { type Breach, type Ruling, isAccepted, pointOf } from './rules.ts';

export function countEach(kinds: readonly string[]): Record<string, number> {
  const counts = new Map<string, number>();
  for (const kind of kinds) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  return Object.fromEntries(counts);
}

/**
 * Splits the commands that reached a node into one list per round. A round sends commands and injects a fault, and it
 * ends with the first dump after that fault.
 */
function listBursts(operations: readonly Operation[]): readonly (readonly Operation[])[] {
  const bursts: Operation[][] = [[]];
  let followsFault = false;
  for (const operation of operations)
    if (operation.f === readDump) {
      if (followsFault) bursts.push([]);
      followsFault = (operation.input as unknown as DumpRequest | null)?.event !== undefined;
    } else if (operation.f === runCommand && operation.type !== 'fail') bursts.at(-1)?.push(operation);
  return bursts.filter(({ length }) => length > 0);
}

/**
 * Returns the commands that obviously caused a failure, such as the command that got an internal error. If the failure
 * is a crash, `breach` is undefined. The cause is then taken to be the last command that got no reply.
 */
function listEvident(breach: Breach | undefined, burst: readonly Operation[]): readonly Operation[] {
  if (breach === undefined) return burst.filter(({ type }) => type === 'info').slice(-1);
  if (breach.rule === 'rejected') return breach.commands;
  if (breach.rule === 'absent' && breach.command !== undefined) return [breach.command];
  return breach.offending.f === runCommand ? [breach.offending] : [];
}

/**
 * Returns the kinds of the commands, such as `HSET`, that mention this key or table. In a transaction or another batch,
 * only the inner commands that mention it count.
 */
function listKindsNaming(syntax: CommandSyntax, burst: readonly Operation[], object: string): readonly string[] {
  const parts = burst.flatMap(({ input }) => listPartsOf(syntax, input as Json));
  const naming = parts.filter((part) => namesObject(part, object));
  return [...new Set(naming.map((part) => kindOfCommand(syntax, part)))];
}

export function tallyCommands(syntax: CommandSyntax, operations: readonly Operation[], ruling: Ruling): CommandTally {
  const commands = withoutRepeats(operations.filter(({ f }) => f === runCommand));
  const accepted = commands.filter(isAccepted);
  const kindsOf = (burst: readonly Operation[]): readonly string[] => [
    ...new Set(burst.flatMap(({ input }) => listKindsIn(syntax, input as Json))),
  ];
  const [breach] = ruling.breaches;
  const end = breach?.offending.called ?? Infinity;
  const bursts = listBursts(operations.filter(({ called }) => called <= end));
  const last = bursts.at(-1) ?? [];
  const evident = listEvident(breach, last);
  const object = breach !== undefined && 'difference' in breach ? breach.difference.object : undefined;
  const naming = object === undefined ? [] : listKindsNaming(syntax, last, object);
  const absent = ruling.unsettled === undefined ? [] : pointOf(ruling.unsettled).absent;
  const hasSilentNode = breach?.rule === 'unanswered' || absent.some(({ isRefused }) => !isRefused);
  const silence = ruling.silences.find(({ kind, command }) => kind !== 'slow' && command.called <= end);
  return {
    counts: {
      commands: commands.length,
      accepted: countEach(accepted.map(({ input }) => kindOfCommand(syntax, input as Json))),
      comparisons: ruling.counts,
    },
    bursts: countEach(bursts.flatMap(kindsOf)),
    suspects: evident.length === 0 && naming.length > 0 ? naming : kindsOf(evident.length > 0 ? evident : last),
    ...(object !== undefined && { object }),
    ...(hasSilentNode && { hasSilentNode }),
    ...(silence && {
      unanswered: {
        sentAt: silence.command.invokedAt,
        minWait: silence.minWait,
        growsWithData: silence.kind !== 'overdue',
      },
    }),
  };
}
