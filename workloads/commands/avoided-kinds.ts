/** Implements `--set avoid`, which names kinds of command that must not be sent, such as `HSET`. */
import { listKindsIn } from '../../src/core/command-syntax.ts';
import { pluralize } from '../../src/core/format.ts';
import type { Json } from '../../src/core/json.ts';
import type { CommandFile, CommandSyntax } from '../../src/core/store-commands.ts';
import { unknownName } from '../../src/core/suggest.ts';

export const parseAvoided = (option: string): readonly string[] =>
  option.split('+').filter((kind) => kind !== '' && kind !== 'none');

export const isAvoided = (syntax: CommandSyntax, avoided: readonly string[], command: Json): boolean =>
  avoided.length > 0 && listKindsIn(syntax, command).some((kind) => avoided.includes(kind));

/**
 * Returns an error if a name in `--set avoid` is not in `kinds`, for example because it is misspelled. If `kinds` is
 * empty, every name is accepted. `kinds` may be a slow generator, which draws random commands to learn their kinds.
 * The loop therefore stops once it has found all names.
 */
export function checkAvoided(avoided: readonly string[], kinds: Iterable<string>): Error | undefined {
  if (avoided.length === 0) return undefined;
  const known = new Set<string>();
  for (const kind of kinds) if (known.add(kind) && avoided.every((one) => known.has(one))) return undefined;
  const unknown = avoided.find((kind) => !known.has(kind)) ?? '';
  return known.size === 0 ? undefined : unknownName('kind of command in --set avoid', unknown, [...known]);
}

/**
 * Removes the kinds of command in `--set avoid` from the user's file.
 * @throws UsageError if one of those kinds does not occur in the file.
 */
export function withoutAvoided(syntax: CommandSyntax, avoided: readonly string[], file: CommandFile): CommandFile {
  if (avoided.length === 0) return file;
  const error = checkAvoided(
    avoided,
    file.commands.flatMap(({ value }) => listKindsIn(syntax, value)),
  );
  if (error !== undefined) throw error;
  const commands = file.commands.filter(({ value }) => !isAvoided(syntax, avoided, value));
  return { commands, skipped: [pluralize(file.commands.length - commands.length, 'avoided command'), ...file.skipped] };
}
