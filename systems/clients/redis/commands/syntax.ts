/** The commands of the workload `commands` for Redis, as JSON, and how reports show them. */

/**
 * A command's name and arguments. Each character stands for one byte. Three placeholders keep the history small:
 * `<x*N>` is N times the letter x, `<digits*N>` is the first N digits of 123456789101112..., which compress poorly, and
 * `<dump:KEY>` is the reply to `DUMP KEY`.
 */
export type Words = readonly string[];

export type Batch = { readonly batch: 'MULTI' | 'EVAL' | 'pipeline'; readonly commands: readonly Words[] };

/** The settings go to every node, and into its configuration file. Each has a name and a value. */
export type Settings = { readonly settings: readonly Words[] };

export type RedisCommand = Words | Batch | Settings;

export const isWords = (command: RedisCommand): command is Words => Array.isArray(command);

export const largeValue: RegExp = /^<(x|digits)\*(\d+)>$/;
export const serializedValue: RegExp = /^<dump:(.*)>$/s;

/** Runs its arguments as commands, each preceded by the number of its words. */
const script = 'local i=1 while i<=#ARGV do local n=tonumber(ARGV[i]) redis.pcall(unpack(ARGV,i+1,i+n)) i=i+n+1 end';

/** Returns the commands that a client sends. */
export function toWire(command: RedisCommand): readonly Words[] {
  if (isWords(command)) return [command];
  if ('settings' in command) return command.settings.map((words) => ['CONFIG', 'SET', ...words]);
  const { batch, commands } = command;
  if (batch === 'MULTI') return [['MULTI'], ...commands, ['EXEC']];
  return batch === 'EVAL'
    ? [['EVAL', script, '0', ...commands.flatMap((words) => [String(words.length), ...words])]]
    : commands;
}

/** Quotes a word as redis-cli reads it. */
export const quoteWord = (word: string): string =>
  /^[!#-&(-[\]-~]+$/.test(word)
    ? word
    : `"${word.replaceAll(/[^ !#-&(-[\]-~]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`)}"`;

const formatWords = (words: Words): string => words.map(quoteWord).join(' ');

export function format(command: RedisCommand): string {
  if (isWords(command) || 'settings' in command || command.batch === 'MULTI')
    return toWire(command).map(formatWords).join('; ');
  return `${command.batch === 'EVAL' ? 'in a script' : 'in a pipeline'}: ${command.commands.map(formatWords).join('; ')}`;
}

export const kindOf = (command: RedisCommand): string =>
  isWords(command) ? (command[0] ?? '') : 'settings' in command ? 'CONFIG' : command.batch;

/** Returns the halves of a long list, and then the list without each of its items. */
function shorten(items: readonly Words[]): readonly (readonly Words[])[] {
  const half = items.length >> 1;
  const halves = half > 2 ? [items.slice(0, half), items.slice(half)] : [];
  return half === 0 ? [] : [...halves, ...items.map((_, index) => items.toSpliced(index, 1))];
}

/** A batch can be replaced by one of its commands or by a shorter batch, and the settings by fewer. */
export function simplify(command: RedisCommand): readonly RedisCommand[] {
  if (isWords(command)) return [];
  if ('settings' in command) return shorten(command.settings).map((settings) => ({ settings }));
  return [...command.commands, ...shorten(command.commands).map((commands) => ({ ...command, commands }))];
}
