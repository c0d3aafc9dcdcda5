/** Counts the commands of a run by kind, and notes which kinds came just before its failure. */
import type { Operation } from 'knossos-ts';
import { kindOfCommand, listKindsIn, listPartsOf } from '../../src/core/command-syntax.ts';
import type { CommandTally } from '../../src/core/command-tally.ts';
import type { Json } from '../../src/core/json.ts';
import { type CommandSyntax, readDump, runCommand } from '../../src/core/store-commands.ts';
import { type Ruling, isAccepted } from './rules.ts';

function countEach(kinds: readonly string[]): Record<string, number> {
  const counts = new Map<string, number>();
  for (const kind of kinds) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  return Object.fromEntries(counts);
}

/** Splits the commands that reached a node at the quiet points. */
function listBursts(operations: readonly Operation[]): readonly (readonly Operation[])[] {
  const bursts: Operation[][] = [[]];
  for (const operation of operations)
    if (operation.f === readDump) bursts.push([]);
    else if (operation.f === runCommand && operation.type !== 'fail') bursts.at(-1)?.push(operation);
  return bursts.filter(({ length }) => length > 0);
}

/** Puts a space around every word, so that a search for one text in another finds only whole words. */
const joinWords = (text: string): string => ` ${text.match(/\w+/g)?.join(' ')} `;

/** Returns the kinds of the commands that name an object. Of a batch, only the parts that name it count. */
function listKindsNaming(syntax: CommandSyntax, burst: readonly Operation[], object: string): readonly string[] {
  const parts = burst.flatMap(({ input }) => listPartsOf(syntax, input as Json));
  const naming = parts.filter((part) => joinWords(JSON.stringify(part)).includes(joinWords(object)));
  return [...new Set(naming.map((part) => kindOfCommand(syntax, part)))];
}

export function tallyCommands(syntax: CommandSyntax, operations: readonly Operation[], ruling: Ruling): CommandTally {
  const commands = operations.filter(({ f }) => f === runCommand);
  const accepted = commands.filter(isAccepted);
  const kindsOf = (burst: readonly Operation[]): readonly string[] => [
    ...new Set(burst.flatMap(({ input }) => listKindsIn(syntax, input as Json))),
  ];
  // A crash is not among the breaches. It ends the run, so the last burst is suspected.
  const [breach] = ruling.breaches;
  const end = breach?.offending.called ?? Infinity;
  const bursts = listBursts(operations.filter(({ called }) => called <= end));
  const last = bursts.at(-1) ?? [];
  const unanswered = last.find(({ type }) => type === 'info');
  const naming =
    breach !== undefined && 'difference' in breach ? listKindsNaming(syntax, last, breach.difference.object) : [];
  return {
    counts: {
      commands: commands.length,
      accepted: countEach(accepted.map(({ input }) => kindOfCommand(syntax, input as Json))),
      comparisons: ruling.counts,
    },
    bursts: countEach(bursts.flatMap(kindsOf)),
    suspects: naming.length > 0 ? naming : kindsOf(unanswered === undefined ? last : [unanswered]),
  };
}
