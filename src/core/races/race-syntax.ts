/** Names, formats and simplifies races. */
import { formatCommand, kindOfCommand } from '../command-syntax.ts';
import type { Json } from '../json.ts';
import type { Race, RaceSyntax } from '../race.ts';

export const nameSession = (session: number): string => String.fromCodePoint(65 + session);

export function formatRace(syntax: RaceSyntax, { setup, sessions, copies }: Race): string {
  const format = (commands: readonly Json[]): string => commands.map((one) => formatCommand(syntax, one)).join('; ');
  const lanes = sessions.map((commands, session) => `${nameSession(session)}: ${format(commands)}`);
  const race = `${lanes.join(' | ')}${copies === undefined ? '' : ` (${copies} times)`}`;
  return setup.length === 0 ? race : `${race} | setup: ${format(setup)}`;
}

/** Lists the distinct kinds of some commands. For a transaction, it lists the kinds of the commands inside it. */
export function listLeafKinds(syntax: RaceSyntax, commands: readonly Json[]): readonly string[] {
  const leaves = commands.flatMap((command) => {
    const parts = syntax.parts?.(command) ?? [];
    return parts.length === 0 ? [command] : parts;
  });
  return [...new Set(leaves.map((leaf) => kindOfCommand(syntax, leaf)))].toSorted();
}

const listShorter = (commands: readonly Json[]): readonly (readonly Json[])[] =>
  commands.map((_, index) => commands.toSpliced(index, 1));

/** Lists the candidates for shrinking a race, starting with the largest reductions. */
export function simplifyRace(syntax: RaceSyntax, race: Race, minSessions = 2): readonly Race[] {
  const { setup, sessions, copies: _, ...rest } = race;
  const listSimpler = (commands: readonly Json[]): readonly (readonly Json[])[] =>
    commands.flatMap((one, index) => (syntax.simplify?.(one) ?? []).map((simpler) => commands.with(index, simpler)));
  const editSessions = (edit: typeof listShorter): readonly Race[] =>
    sessions.flatMap((commands, index) =>
      edit(commands).flatMap((own) => (own.length === 0 ? [] : { ...race, sessions: sessions.with(index, own) })),
    );
  const withoutSession = (index: number): Race => ({
    ...(index === sessions.length - 1 ? { ...rest, setup } : race),
    sessions: sessions.toSpliced(index, 1),
  });
  return [
    ...(sessions.length > minSessions ? [...sessions.keys()].map(withoutSession) : []),
    ...editSessions(listShorter),
    ...editSessions(listSimpler),
    ...[...listShorter(setup).toReversed(), ...listSimpler(setup)].map((own) =>
      Object.assign({}, race, { setup: own }),
    ),
  ];
}
