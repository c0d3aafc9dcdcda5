/**
 * Finds the commands that may have caused a failure. Only shrinking can prove a cause, so each suspect comes with a
 * plain fact from the history, such as `it got no reply`.
 */
import type { Operation } from 'knossos-ts';
import { kindOfCommand, namesObject } from '../../src/core/command-syntax.ts';
import { groupBy } from '../../src/core/group-by.ts';
import type { Json } from '../../src/core/json.ts';
import {
  type CommandSyntax,
  type Difference,
  isFileCommand,
  readDump,
  runCommand,
} from '../../src/core/store-commands.ts';
import type { RunContext } from '../../src/generators/workload.ts';
import { type Breach, isAccepted } from './rules.ts';

export interface Suspects {
  /** The commands that the report may list for the failure, in the order in which they were sent. */
  readonly candidates: readonly Operation[];
  /**
   * The key or table in which the dumps differ. Set only if `candidates` is limited to the commands that mention it.
   */
  readonly object?: string;
  /**
   * Maps each suspected command to the reason for the suspicion, such as `it got no reply`. The most likely cause comes
   * first.
   */
  readonly reasons: ReadonlyMap<Operation, string>;
}

const maxSuspects = 3;
/** A replay with at most this many commands counts as fully shrunk: the failure is assumed to need each of them. */
const maxShrunk = 10;

const blame = (commands: readonly Operation[], reason: string): Suspects['reasons'] =>
  new Map(commands.toReversed().map((command) => [command, reason]));

/**
 * Picks the commands that most likely caused a failure.
 *
 * - `operations`: the history up to the failure.
 * - `sent`: the commands in `operations` that reached a node.
 * - `breach`: the violation, or undefined for another failure, such as a crash.
 */
export function findSuspects(
  syntax: CommandSyntax,
  operations: readonly Operation[],
  sent: readonly Operation[],
  run: RunContext,
  breach: Breach | undefined,
): Suspects {
  const among = (suspects: readonly Operation[], reason: string): Suspects => ({
    candidates: sent,
    reasons: blame(suspects, reason),
  });
  if (breach === undefined) {
    const since = operations.findLast(({ f, type }) => f === readDump && type === 'ok')?.called ?? -1;
    const unanswered = sent.filter(({ type, called }) => type === 'info' && called > since).slice(0, 1);
    if (unanswered.length > 0) return among(unanswered, 'it got no reply');
  } else if (breach.offending.f === runCommand)
    return among([breach.offending], breach.rule === 'internal' ? 'it got the internal error' : 'it got no reply');
  else if (breach.rule === 'absent' && breach.command !== undefined)
    return among([breach.command], 'it is the best match for the error');
  else if ('difference' in breach) return findForDifference(syntax, operations, sent, run, breach);
  return among(run.isScript ? sent.slice(-1) : [], 'it was the last command');
}

/**
 * A command from `--set file` carries its source location, such as `users.sql:12`. This removes the location, so that
 * `users` is not mistaken for a table name.
 */
const commandOf = (input: unknown): Json => (isFileCommand(input) ? input.command : (input as Json));

/**
 * Returns the commands that mention an object. If none has its full name, such as `bank.sessions` or
 * `copy (database 1)`, this looks for the unqualified name: `sessions` or `copy`.
 */
function listNaming(commands: readonly Operation[], object: string): readonly Operation[] {
  const naming = (name: string): readonly Operation[] =>
    commands.filter(({ input }) => namesObject(commandOf(input), name));
  const exact = naming(object);
  return exact.length > 0 ? exact : naming(object.replace(/ \(.*\)$/, '').replace(/^[^.]*\./, ''));
}

function findForDifference(
  syntax: CommandSyntax,
  operations: readonly Operation[],
  sent: readonly Operation[],
  run: RunContext,
  breach: Extract<Breach, { readonly difference: unknown }>,
): Suspects {
  const { object } = breach.difference;
  const naming = listNaming(sent, object);
  const shown = naming.length === 0 ? { candidates: sent } : { candidates: naming, object };
  if (breach.rule === 'rejected') {
    const own = breach.commands.filter((command) => naming.includes(command));
    const suspects = (own.length > 0 ? own : breach.commands).slice(-maxSuspects);
    return { ...shown, reasons: blame(suspects, 'it must not change the data') };
  }
  const isShrunk = run.isScript && sent.length <= maxShrunk;
  // After shrinking, the last command is a suspect even if it does not mention the key or table that differs. A
  // compaction is an example. Shrinking would have removed the command if the failure did not need it.
  const last = isShrunk ? sent.slice(-1).filter((command) => !naming.includes(command)) : [];
  const keyless = blame(last, 'it was the last command');
  if (naming.length === 0) return { ...shown, reasons: keyless };
  // The replicas agreed at the previous dump, so a later command is more likely to have made them differ.
  const previous = operations.findLast((one) => one.f === readDump && one !== breach.offending);
  const later = naming.filter(({ called }) => breach.rule === 'replicas' && called > (previous?.called ?? -1));
  const ranked = rankNaming(syntax, later.length > 0 ? later : naming, breach.difference, isShrunk);
  return { ...shown, reasons: new Map([...keyless, ...ranked]) };
}

/** Chooses the suspects among the commands that mention the key or table in which the dumps differ. */
function rankNaming(
  syntax: CommandSyntax,
  naming: readonly Operation[],
  { object, facet, part }: Difference,
  isShrunk: boolean,
): Suspects['reasons'] {
  const element = part?.kind === 'elements' ? part.first : undefined;
  const writer = naming.findLast(({ input }) => element !== undefined && namesObject(commandOf(input), element));
  if (writer !== undefined) return blame([writer], `it is the last command that names ${object} and ${element}`);
  if (isShrunk || facet === undefined) return blame(naming.slice(-1), `it is the last command that names ${object}`);
  // A wrong value can survive many later commands, so the last command need not be the culprit. Suspect the last
  // command of each kind instead, such as the last `HSET` and the last `HDEL`.
  const effective = naming.some(isAccepted) ? naming.filter(isAccepted) : naming;
  const kinds = groupBy(effective.toReversed(), ({ input }) => kindOfCommand(syntax, input as Json));
  const latest = [...kinds].slice(0, maxSuspects);
  return new Map(latest.map(([kind, [command]]) => [command, `it is the last ${kind} that names ${object}`]));
}
