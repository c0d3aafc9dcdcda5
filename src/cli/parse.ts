/** Parses the arguments of a command. */
import { Parser } from 'yargs/helpers';
import { currentFlagName } from '../core/options/aliases.ts';
import { UsageError } from '../core/errors.ts';
import { unknownName } from '../core/suggest.ts';
import { type Flag, type Flags, type FlagValues, toggle } from '../frontend/options/flag.ts';
import { jsonFile } from '../frontend/options/shared-flags.ts';
import { visibleFlags } from './flag-definitions.ts';

interface Syntax {
  /** The name of the command, for error messages. */
  readonly name: string;
  readonly flags: Flags;
  readonly positional: { readonly name: string; readonly isVariadic?: true } | undefined;
}

/**
 * Returns the flags, together with the positional argument.
 * @throws UsageError for an unknown flag, a missing value or an extra argument.
 */
export function parseFlags(args: readonly string[], syntax: Syntax): FlagValues {
  const { name, flags, positional } = syntax;
  const ownArgs = beforeSeparator(args);
  const words = ownArgs.map((word) => resolveAlias(expandShortFlag(word, flags), flags));
  const accepted = { ...flags, ...(flags['json'] && { 'json-file': jsonFile }), verbose: toggle('') };
  const spelled = words.map((word) => spellFileFlag(word, flags));
  for (const [index, word] of spelled.entries()) validateWord(word, spelled[index + 1], { name, flags: accepted });
  const { _: rest, ...values } = parseLeniently([...spelled, ...args.slice(ownArgs.length)], accepted);
  // A word such as -5x counts as a value only after a flag. Elsewhere, yargs parses it as a group of short flags, so
  // check for unknown flags again.
  const unknown = Object.keys(values).find((key) => !Object.hasOwn(accepted, key));
  if (unknown !== undefined) throw unknownFlag(`-${unknown}`, syntax);
  const twice = Object.keys(values).find((key) => Array.isArray(values[key]) && flags[key]?.isRepeatable !== true);
  if (twice !== undefined) throw new UsageError(`--${twice.replace(/^json-file$/, 'json')} was given twice. Keep one.`);
  // The folder in `--lab 6.5840 DIR`.
  if (values['lab'] !== undefined && rest.length > 0) values['solution'] ??= rest.shift();
  const [extra] = positional?.isVariadic === true ? [] : rest.slice(positional === undefined ? 0 : 1);
  if (extra !== undefined) {
    const before = words[words.indexOf(String(extra)) - 1] ?? '';
    const takesFile = before.startsWith('--') && flags[before.slice(2)]?.takesFile === true;
    const advice = takesFile ? `To name a file, write ${before}=${extra}` : `See harness ${name} --help`;
    throw new UsageError(`Unexpected argument "${extra}". ${advice}.`);
  }
  if (positional === undefined) return values;
  return { ...values, [positional.name]: positional.isVariadic === true ? rest : rest[0] };
}

/** Returns the arguments before `--`. Arguments after it are never flags. */
export const beforeSeparator = (args: readonly string[]): readonly string[] =>
  args.includes('--') ? args.slice(0, args.indexOf('--')) : args;

const expandShortFlag = (word: string, flags: Flags): string => {
  const name = Object.keys(flags).find((one) => flags[one]?.short !== undefined && word === `-${flags[one].short}`);
  return name === undefined ? word : `--${name}`;
};

/** Resolves an alias only if this command has the flag, so that errors quote unknown flags as they were typed. */
const resolveAlias = (word: string, flags: Flags): string =>
  word.replace(/(?<=^--)[^=]+/, (typed) =>
    Object.hasOwn(flags, currentFlagName(typed)) ? currentFlagName(typed) : typed,
  );

/** Turns `--json=FILE` into `--json-file=FILE`, because yargs has no flag with an optional value. */
const spellFileFlag = (word: string, flags: Flags): string =>
  word.replace(/(?<=^--)[^=]+(?==(?!(?:true|false)$))/, (name) =>
    flags[name]?.takesFile === true ? `${name}-file` : name,
  );

/**
 * Parses with the parser of yargs, which loads much faster than its commands and help. Its errors are ignored, because
 * they are unstructured text. `validateWord` detects the same mistakes.
 */
function parseLeniently(words: readonly string[], flags: Flags) {
  const named = (holds: (flag: Flag) => boolean): string[] => Object.keys(flags).filter((name) => holds(flags[name]!));
  const strings = named(({ value }) => value !== undefined);
  return Parser([...words], {
    configuration: {
      'camel-case-expansion': false,
      'dot-notation': false,
      'parse-numbers': false,
      'parse-positional-numbers': false,
    },
    boolean: named(({ value }) => value === undefined),
    string: strings,
    array: named(({ isRepeatable }) => isRepeatable === true),
    // NaN requires a value, without making a list of it.
    narg: Object.fromEntries(strings.map((name) => [name, flags[name]?.isRepeatable === true ? 1 : Number.NaN])),
    default: Object.fromEntries(named(({ isOnByDefault }) => isOnByDefault === true).map((name) => [name, true])),
  });
}

/** Whether a word is a flag. A lone dash and a negative number are values, not flags. */
const isFlag = (word: string): boolean => /^-(?!$|\.?\d)/.test(word);

/** @throws UsageError if `word` is an unknown flag, lacks its value, or has one that it does not take. */
function validateWord(word: string, next: string | undefined, syntax: Omit<Syntax, 'positional'>): void {
  if (!isFlag(word)) return;
  const [, typed = '', given] = /^([^=]*)(?:=(.*))?$/s.exec(word) ?? [];
  const find = (spell: (name: string) => string): Flag | undefined =>
    Object.entries(syntax.flags).find(([name]) => spell(name) === typed)?.[1];
  const negated = find((name) => `--no-${name}`);
  if (negated !== undefined && negated.value === undefined && given === undefined) return;
  const flag = find((name) => `--${name}`);
  if (flag === undefined) throw unknownFlag(typed, syntax);
  if (flag.value === undefined && !['true', 'false', undefined].includes(given))
    throw new UsageError(`${typed} takes no value. Write ${typed} or --no-${typed.slice(2)}.`);
  if (flag.value !== undefined && given === undefined && (next === undefined || isFlag(next)))
    throw new UsageError(`${typed} needs a value. See harness ${syntax.name} --help-all.`);
}

function unknownFlag(typed: string, { name, flags }: Omit<Syntax, 'positional'>): UsageError {
  const known = new Set([...visibleFlags(flags).map(([spelling]) => spelling), '--verbose', '--help', '--help-all']);
  return unknownName(`flag of harness ${name}`, typed, [...known]);
}
