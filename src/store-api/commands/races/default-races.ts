/** Derives the hooks for races from those of the workload `commands`. */
import { formatCommand, kindOfCommand } from '../../../core/command-syntax.ts';
import type { Json } from '../../../core/json.ts';
import { isRaceCommand, type RaceSyntax } from '../../../core/race.ts';
import { formatRace, simplifyRace } from '../../../core/races/race-syntax.ts';
import type { Random } from '../../../core/random.ts';
import { type CommandSyntax, mayBeSlow } from '../../../core/store-commands.ts';

/**
 * The sizes of a race: `[2, 1]` is one session with two commands and another with one. Longer sessions would have too
 * many serial orders to try.
 */
export const raceShapes: readonly (readonly number[])[] = [
  [1, 1],
  [1, 1],
  [2, 1],
  [2, 2],
  [3, 2],
  [1, 1, 1],
  [2, 1, 1],
];

const setupLengths = [0, 0, 2, 4, 8];

/**
 * The fraction of races in which all commands are of the same kind, such as two withdrawals. Such commands run the same
 * code and the same checks, so they are likely to conflict.
 */
const sameKindShare = 0.4;
const maxDraws = 20;

/** Of the races with an idempotent command, this fraction has that command in two sessions. */
const repetitionShare = 0.4;

/** Sometimes replaces a command with the repetition of an idempotent command from another session. */
function addRepetition(
  sessions: readonly (readonly Json[])[],
  isIdempotent: (command: Json) => boolean,
  random: Random,
): readonly (readonly Json[])[] {
  const candidates = sessions.flatMap((commands, session) =>
    commands.filter((command) => isIdempotent(command)).map((command) => ({ command, session })),
  );
  if (candidates.length === 0 || !random.chance(repetitionShare)) return sessions;
  const { command, session } = random.pick(candidates);
  const other = random.pick([...sessions.keys()].filter((one) => one !== session));
  return sessions.with(other, sessions[other]!.with(random.below(sessions[other]!.length), command));
}

/** Returns a generator that fills the setup and the sessions with the store's usual commands. */
export const drawRacesFrom =
  (syntax: CommandSyntax, isIdempotent: (command: Json) => boolean): RaceSyntax['generator'] =>
  (random, description) => {
    const draw = syntax.generator(random.fork('commands'), description);
    return (names) => {
      const kind = random.chance(sameKindShare) ? kindOfCommand(syntax, draw(names, null)) : undefined;
      const drawRacing = (): Json => {
        let command = draw(names, null);
        if (kind === undefined) return command;
        for (let count = 1; count < maxDraws && kindOfCommand(syntax, command) !== kind; count++)
          command = draw(names, null);
        return command;
      };
      const drawn = random.pick(raceShapes).map((length) => Array.from({ length }, drawRacing));
      const sessions = addRepetition(drawn, isIdempotent, random);
      return { setup: Array.from({ length: random.pick(setupLengths) }, () => draw(names, null)), sessions };
    };
  };

/**
 * Wraps a store's hooks, such as `format` and `simplify`, so that they also accept a whole race (a `RaceCommand`).
 * Reports, searches and shrinking can then treat a race like any other command.
 */
export const describeRaceCommands = (
  hooks: CommandSyntax,
  races: RaceSyntax,
): Pick<CommandSyntax, 'kindOf' | 'format' | 'simplify' | 'parts' | 'mayBeSlow'> => ({
  kindOf: (value) => (isRaceCommand(value) ? 'race' : isPart(value) ? value.kind : kindOfCommand(hooks, value)),
  format: (value) => (isRaceCommand(value) ? formatRace(races, value.race) : formatCommand(hooks, value)),
  simplify(value) {
    if (!isRaceCommand(value)) return hooks.simplify?.(value) ?? [];
    // A race in the stage `confirm` has already been shrunk during the run.
    return value.stage === 'confirm' ? [] : simplifyRace(races, value.race).map((race) => ({ ...value, race }));
  },
  parts(value) {
    if (!isRaceCommand(value)) return hooks.parts?.(value) ?? hooks.simplify?.(value) ?? [];
    const { setup, sessions } = value.race;
    // List only the contents of a batch in the setup, such as a Redis pipeline. The batch itself only saves time, so
    // `--set avoid` with its kind must not exclude the race.
    const prepared = setup.flatMap((command) => (races.parts?.(command).length ? races.parts(command) : [command]));
    const parts = [...prepared, ...sessions.flat().flatMap((command) => [command, ...(races.parts?.(command) ?? [])])];
    return parts.map((part): Part => ({ racing: part, kind: kindOfCommand(races, part) }));
  },
  ...(typeof hooks.mayBeSlow === 'function' && {
    mayBeSlow: (value: Json) => !isRaceCommand(value) && mayBeSlow(hooks, value),
  }),
});

/**
 * One command of a race, as `parts` returns it. Its kind is stored with it, because the store's usual `kindOf` may not
 * understand it: SQL races, for example, have their own command type.
 */
type Part = { readonly racing: Json; readonly kind: string };

const isPart = (value: Json): value is Part => typeof value === 'object' && value !== null && 'racing' in value;
