/** Splits the command line into a command, a file and flags. */
import { parseArgs, type ParseArgsConfig } from 'node:util';
import type { CheckFlags } from './check-command.ts';
import { unknownName, UsageError } from './usage-error.ts';

export interface Flags extends CheckFlags {
  readonly to?: string;
  readonly help?: boolean;
  readonly version?: boolean;
}

export type Request =
  | { readonly kind: 'help' }
  | { readonly kind: 'version' }
  | { readonly kind: 'check' | 'convert'; readonly path: string; readonly flags: Flags };

const options = {
  model: { type: 'string', short: 'm' },
  models: { type: 'string' },
  format: { type: 'string', short: 'f' },
  to: { type: 'string' },
  init: { type: 'string' },
  for: { type: 'string' },
  memory: { type: 'string' },
  workers: { type: 'string' },
  ties: { type: 'string' },
  witness: { type: 'boolean' },
  output: { type: 'string', short: 'o' },
  independent: { type: 'boolean' },
  'nil-reads-match-anything': { type: 'boolean' },
  'allow-negative-balances': { type: 'boolean' },
  'final-reads': { type: 'boolean' },
  'ignore-fields': { type: 'string' },
  help: { type: 'boolean', short: 'h' },
  version: { type: 'boolean' },
} as const satisfies ParseArgsConfig['options'];

/** @throws UsageError if the command or a flag is unknown, or if an argument is missing. */
export function parseRequest(argv: readonly string[]): Request {
  const { values: flags, positionals } = parse(argv);
  if (flags.help === true || argv.length === 0) return { kind: 'help' };
  if (flags.version === true) return { kind: 'version' };
  const [command = '', path, ...more] = positionals;
  if (command !== 'check' && command !== 'convert') throw unknownName('command', command, ['check', 'convert']);
  if (path === undefined)
    throw new UsageError(
      `Specify the file to ${command}, for example knossos-ts ${command} history.edn, or - for standard input.`,
    );
  if (more.length > 0) throw new UsageError(`knossos-ts ${command} takes one file; got ${positionals.length - 1}.`);
  return { kind: command, path, flags };
}

function parse(argv: readonly string[]): { readonly values: Flags; readonly positionals: readonly string[] } {
  try {
    return parseArgs({ args: joinNegativeInit(argv), options, allowPositionals: true, allowNegative: true });
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    const unknown = /^Unknown option '(--?[^' =]+)/.exec(message)?.[1];
    if (unknown !== undefined)
      throw unknownName(
        'flag',
        unknown,
        Object.keys(options).map((flag) => `--${flag}`),
      );
    const ambiguous = /^Option '(?:-\w, )?(--?[\w-]+)[^']*' argument is ambiguous/.exec(message)?.[1];
    if (ambiguous !== undefined) {
      const flag = longName(ambiguous);
      throw new UsageError(`${flag} needs a value. If the value starts with -, write ${flag}=-5.`);
    }
    const missing = /^Option '(?:-\w, )?(--[\w-]+) <value>' argument missing/.exec(message)?.[1];
    throw new UsageError(
      missing === undefined
        ? `${(message.split('\n', 1)[0] ?? '').replace(/\.$/, '')}. See knossos-ts --help.`
        : `${missing} needs a value. See knossos-ts --help.`,
    );
  }
}

/**
 * Returns the long form of a flag. A value that starts with `-` requires the long form: `--model=-5` works, but `-m=-5`
 * does not.
 */
function longName(flag: string): string {
  const [name] = Object.entries(options).find(([, option]) => 'short' in option && `-${option.short}` === flag) ?? [];
  return name === undefined ? flag : `--${name}`;
}

/** Treats a negative number after `--init` as its value: `--init -5` becomes `--init=-5`. */
function joinNegativeInit(argv: readonly string[]): string[] {
  const args: string[] = [];
  for (const arg of argv) {
    if (args.at(-1) === '--init' && /^-\d/.test(arg)) args[args.length - 1] = `--init=${arg}`;
    else args.push(arg);
  }
  return args;
}
