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

/** Node's strict mode is off, because its errors do not name the flag as data, and it refuses `--init -5`. */
function parse(args: readonly string[]): { readonly values: Flags; readonly positionals: readonly string[] } {
  const config = { args: [...args], options, strict: false, allowNegative: true, tokens: true } as const;
  const { values, positionals, tokens } = parseArgs(config);
  for (const token of tokens) if (token.kind === 'option') validateFlag(token);
  return { values: values as Flags, positionals };
}

interface FlagToken {
  readonly name: string;
  readonly rawName: string;
  readonly value: string | undefined;
  readonly inlineValue: boolean | undefined;
}

function validateFlag({ name, rawName, value, inlineValue }: FlagToken): void {
  const type = Object.entries(options).find(([known]) => known === name)?.[1].type;
  if (type === undefined || (type === 'string' && rawName.startsWith('--no-')))
    throw unknownName(
      'flag',
      rawName,
      Object.keys(options).map((flag) => `--${flag}`),
    );
  if (type === 'boolean') {
    if (value !== undefined) throw new UsageError(`--${name} takes no value. See knossos-ts --help.`);
  } else if (value === undefined) throw new UsageError(`--${name} needs a value. See knossos-ts --help.`);
  else if (inlineValue !== true && /^-./.test(value) && !(name === 'init' && /^-\d/.test(value)))
    throw new UsageError(`--${name} needs a value. If the value starts with -, write --${name}=-5.`);
}
