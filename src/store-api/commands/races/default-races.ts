/** Derives the hooks for races from those of the workload `commands`. */
import { formatCommand, kindOfCommand } from '../../../core/command-syntax.ts';
import type { Json } from '../../../core/json.ts';
import { isRaceCommand, type RaceSyntax } from '../../../core/race.ts';
import { formatRace, simplifyRace } from '../../../core/races/race-syntax.ts';
import { type CommandSyntax, mayBeSlow } from '../../../core/store-commands.ts';

/** The number of commands in each session. Longer sessions would have too many orders. */
export const raceShapes: readonly (readonly number[])[] = [
  [1, 1],
  [1, 1],
  [2, 1],
  [2, 2],
  [3, 2],
  [1, 1, 1],
  [2, 1, 1],
];

const setupLengths = [0, 2, 4, 8];

/** Returns a generator that fills the setup and the sessions with the store's usual commands. */
export const drawRacesFrom =
  (syntax: CommandSyntax): RaceSyntax['generator'] =>
  (random, description) => {
    const draw = syntax.generator(random.fork('commands'), description);
    return (names) => {
      const drawSome = (length: number): readonly Json[] => Array.from({ length }, () => draw(names, null));
      return { setup: drawSome(random.pick(setupLengths)), sessions: random.pick(raceShapes).map(drawSome) };
    };
  };

/** Extends the store's hooks to a `RaceCommand`. Reports, searches and shrinking then treat a race like any other command. */
export const describeRaceCommands = (
  hooks: CommandSyntax,
  races: RaceSyntax,
): Pick<CommandSyntax, 'kindOf' | 'format' | 'simplify' | 'parts' | 'mayBeSlow'> => ({
  kindOf: (value) => (isRaceCommand(value) ? 'race' : isPart(value) ? value.kind : kindOfCommand(hooks, value)),
  format: (value) => (isRaceCommand(value) ? formatRace(races, value.race) : formatCommand(hooks, value)),
  simplify(value) {
    if (!isRaceCommand(value)) return hooks.simplify?.(value) ?? [];
    // The run has already shrunk a race that it confirms.
    return value.stage === 'confirm' ? [] : simplifyRace(races, value.race).map((race) => ({ ...value, race }));
  },
  parts(value) {
    if (!isRaceCommand(value)) return hooks.parts?.(value) ?? hooks.simplify?.(value) ?? [];
    const commands = [...value.race.setup, ...value.race.sessions.flat()];
    const parts = commands.flatMap((command) => [command, ...(races.parts?.(command) ?? [])]);
    return parts.map((part): Part => ({ racing: part, kind: kindOfCommand(races, part) }));
  },
  ...(typeof hooks.mayBeSlow === 'function' && {
    mayBeSlow: (value: Json) => !isRaceCommand(value) && mayBeSlow(hooks, value),
  }),
});

/** A command inside a race. It carries its kind, because it may have another form than the store's usual commands. */
type Part = { readonly racing: Json; readonly kind: string };

const isPart = (value: Json): value is Part => typeof value === 'object' && value !== null && 'racing' in value;
