/** Parses the arguments of a command. */
import { currentFlagName } from '../core/aliases.ts';
import { UsageError } from '../core/errors.ts';
import { unknownName } from '../core/suggest.ts';
import { type Flags, type FlagValues, toggle } from '../frontend/options/flag.ts';
import { visibleFlags } from './flag-definitions.ts';

interface Syntax {
  /** The name of the command, for error messages. */
  readonly name: string;
  readonly flags: Flags;
  readonly positional: { readonly name: string; readonly isVariadic?: true } | undefined;
}

/**
 * Returns the flags under their current names, together with the positional argument.
 * @throws UsageError for an unknown flag, a missing value or an extra argument.
 */
export function parseFlags(args: readonly string[], syntax: Syntax): FlagValues {
  const { name, flags, positional } = syntax;
  const ownArgs = beforeSeparator(args);
  const words = ownArgs.map((word) => resolveAlias(expandShortFlag(word, flags), flags));
  const accepted = { ...flags, verbose: toggle('') };
  const spelled = words.map((word) => spellFileFlag(word, flags));
  const { values, others } = readWords(spelled, { name, flags: accepted });
  const rest = [...others, ...args.slice(ownArgs.length + 1)];
  const twice = Object.keys(values).find((key) => Array.isArray(values[key]) && flags[key]?.isRepeatable !== true);
  if (twice !== undefined) throw new UsageError(`--${twice.replace(/^json-file$/, 'json')} was given twice. Keep one.`);
  // The folder in `--lab 6.5840 DIR`.
  if (values['lab'] !== undefined && rest.length > 0) values['solution'] ??= rest.shift();
  const [extra] = positional?.isVariadic === true ? [] : rest.slice(positional === undefined ? 0 : 1);
  if (extra !== undefined) {
    const before = words[words.indexOf(extra) - 1] ?? '';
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
    Object.hasOwn(flags, currentFlagName(typed))
      ? currentFlagName(typed)
      : (Object.keys(flags).find((name) => flags[name]?.alias === typed) ?? typed),
  );

/** Turns `--json=FILE` into `--json-file=FILE`, so that each flag either takes a value or is a switch. */
const spellFileFlag = (word: string, flags: Flags): string =>
  word.replace(/(?<=^--)[^=]+(?==(?!(?:true|false)$))/, (name) =>
    flags[name]?.takesFile === true ? `${name}-file` : name,
  );

/** Whether a word is a flag. A lone dash and a negative number are values, not flags. */
const isFlag = (word: string): boolean => /^-(?!$|\.?\d)/.test(word);

/**
 * Separates the flags from the other words. A flag that is given several values gets a list of them.
 * @throws UsageError if a flag is unknown, lacks its value, or has one that it does not take.
 */
function readWords(words: readonly string[], syntax: Omit<Syntax, 'positional'>) {
  const flags = new Map(Object.entries(syntax.flags).map(([name, flag]) => [`--${name}`, flag]));
  const values: { [flag: string]: unknown } = {};
  const others: string[] = [];
  const left = [...words];
  for (let word = left.shift(); word !== undefined; word = left.shift()) {
    if (!isFlag(word)) {
      // A word such as -5x counts as a value only after a flag.
      if (word !== '-' && word.startsWith('-') && Number.isNaN(Number(word)))
        throw unknownFlag(word.slice(0, 2), syntax);
      others.push(word);
      continue;
    }
    const [, typed = '', given] = /^([^=]*)(?:=(.*))?$/s.exec(word) ?? [];
    const [name, flag, next] = [typed.slice(2), flags.get(typed), left[0]];
    const negated = typed.startsWith('--no-') ? flags.get(`--${typed.slice(5)}`) : undefined;
    if (negated !== undefined && negated.value === undefined && given === undefined) values[typed.slice(5)] = false;
    else if (flag === undefined) throw unknownFlag(typed, syntax);
    else if (flag.value === undefined) {
      const text = given ?? (next === 'true' || next === 'false' ? left.shift() : 'true');
      if (text !== 'true' && text !== 'false')
        throw new UsageError(`${typed} takes no value. Write ${typed} or --no-${name}.`);
      values[name] = text === 'true';
    } else {
      if (given === undefined && (next === undefined || isFlag(next)))
        throw new UsageError(`${typed} needs a value. See harness ${syntax.name} --help-all.`);
      const all = [values[name] ?? [], given ?? left.shift()].flat();
      values[name] = flag.isRepeatable === true || all.length > 1 ? all : all[0];
    }
  }
  for (const [name, { isOnByDefault }] of Object.entries(syntax.flags))
    if (isOnByDefault === true) values[name] ??= true;
  return { values, others };
}

function unknownFlag(typed: string, { name, flags }: Omit<Syntax, 'positional'>): UsageError {
  const known = new Set([...visibleFlags(flags).map(([spelling]) => spelling), '--verbose', '--help', '--help-all']);
  return unknownName(`flag of harness ${name}`, typed, [...known]);
}
