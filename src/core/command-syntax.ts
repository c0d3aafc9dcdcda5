/** Names and formats a store's commands, with the definition's hooks or their defaults. */
import type { Json } from './json.ts';
import type { CommandSyntax } from './store-commands.ts';

export function kindOfCommand(syntax: Pick<CommandSyntax, 'kindOf'>, command: Json): string {
  if (syntax.kindOf !== undefined) return syntax.kindOf(command);
  const first: unknown = Array.isArray(command)
    ? command[0]
    : ((command as { readonly type?: Json } | null)?.type ?? command);
  return typeof first === 'string' ? (/\S+/.exec(first)?.[0] ?? 'command') : 'command';
}

/** Returns a command and its parts, such as the commands in a transaction. */
export const listPartsOf = (syntax: CommandSyntax, command: Json): readonly Json[] => [
  command,
  ...(syntax.parts?.(command) ?? syntax.simplify?.(command) ?? []),
];

export const listKindsIn = (syntax: CommandSyntax, command: Json): readonly string[] =>
  listPartsOf(syntax, command).map((part) => kindOfCommand(syntax, part));

/** Puts a space around every word, so that a search for one text in another finds only whole words. */
const joinWords = (text: string): string => ` ${text.match(/\w+/g)?.join(' ')} `;

/** Whether the name of an object, such as a key or a table, occurs in a command. */
export const namesObject = (command: Json, object: string): boolean =>
  joinWords(JSON.stringify(command)).includes(joinWords(object));

export const formatCommand = (syntax: Pick<CommandSyntax, 'format'>, command: Json): string =>
  syntax.format?.(command) ?? (typeof command === 'string' ? command : JSON.stringify(command));
