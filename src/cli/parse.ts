/** Parses the arguments of a command. */
import yargs, { type Options } from 'yargs';
import { UsageError } from '../core/errors.ts';
import { unknownName } from '../core/suggest.ts';
import { currentFlagName } from '../core/aliases.ts';
import type { Command } from './commands.ts';
import { type Flag, type Flags, visibleFlags } from './flag-definitions.ts';
import type { FlagValues } from './flag-values.ts';

interface Syntax {
  /** The name of the command, for error messages. */
  readonly name: string;
  readonly flags: Flags;
  readonly positional: Command['positional'];
}

/**
 * Returns the flags under their current names, together with the positional argument.
 * @throws UsageError for an unknown flag, a missing value or an extra argument.
 */
export function parseFlags(args: readonly string[], syntax: Syntax): FlagValues {
  const { name, flags, positional } = syntax;
  const ownArgs = beforeSeparator(args);
  const words = ownArgs.map((word) => resolveAlias(expandShortFlag(word, flags), flags));
  for (const word of words) rejectSwitchValue(word, flags);
  const { _: rest, $0: _program, ...values } = parseWithYargs([...words, ...args.slice(ownArgs.length)], syntax);
  const [extra] = positional?.isVariadic === true ? [] : rest.slice(positional === undefined ? 0 : 1);
  if (extra !== undefined) throw new UsageError(`Unexpected argument "${extra}". See harness ${name} --help.`);
  if (positional === undefined) return values;
  return { ...values, [positional.name]: positional.isVariadic === true ? rest : rest[0] };
}

/** Returns the arguments before `--`. The others are never flags. */
export const beforeSeparator = (args: readonly string[]): readonly string[] =>
  args.includes('--') ? args.slice(0, args.indexOf('--')) : args;

const expandShortFlag = (word: string, flags: Flags): string => {
  const name = Object.keys(flags).find((one) => flags[one]?.short !== undefined && word === `-${flags[one].short}`);
  return name === undefined ? word : `--${name}`;
};

/** Resolves an alias only if this command has the flag, so that errors quote unknown flags as they were typed. */
const resolveAlias = (word: string, flags: Flags): string =>
  word.replace(/(?<=^--)[^=]+/, (flag) => (Object.hasOwn(flags, currentFlagName(flag)) ? currentFlagName(flag) : flag));

/** Yargs would silently read any value except `true` as false. */
function rejectSwitchValue(word: string, flags: Flags): void {
  const flag = /^--([^=]+)=(?!(?:true|false)$)/.exec(word)?.[1];
  if (flag !== undefined && Object.hasOwn(flags, flag) && flags[flag]?.value === undefined)
    throw new UsageError(`--${flag} takes no value. Write --${flag} or --no-${flag}.`);
}

function parseWithYargs(words: readonly string[], syntax: Syntax) {
  const options = Object.entries(syntax.flags).map(([name, flag]) => [name, toYargsOption(flag)] as const);
  return (
    yargs([...words])
      // `explainFailure` matches the English messages.
      .locale('en')
      .parserConfiguration({
        'camel-case-expansion': false,
        'dot-notation': false,
        'parse-numbers': false,
        'parse-positional-numbers': false,
      })
      .help(false)
      .version(false)
      .options({ ...Object.fromEntries(options), verbose: { type: 'boolean' } })
      .strictOptions()
      .exitProcess(false)
      .fail((message: string | null, error: Error | undefined) => {
        throw error instanceof UsageError ? error : explainFailure(message ?? error?.message ?? '', syntax);
      })
      .parseSync()
  );
}

function toYargsOption({ value, isRepeatable, isOnByDefault }: Flag): Options {
  if (value === undefined) return isOnByDefault === true ? { type: 'boolean', default: true } : { type: 'boolean' };
  return isRepeatable === true ? { type: 'string', array: true, nargs: 1 } : { type: 'string', requiresArg: true };
}

/** Rewords an error message from yargs. For an unknown flag, suggests the closest known one. */
function explainFailure(message: string, { name, flags }: Syntax): UsageError {
  const incomplete = /^Not enough arguments following: (.+)$/.exec(message)?.[1];
  if (incomplete !== undefined) return new UsageError(`--${incomplete} needs a value. See harness ${name} --help.`);
  const unknown = /^Unknown arguments?: ([^,]+)/.exec(message)?.[1];
  if (unknown === undefined) return new UsageError(message);
  const known = [...visibleFlags(flags).map(([spelling]) => spelling), '--verbose', '--help'];
  return unknownName(`flag of harness ${name}`, `--${unknown}`, known);
}
