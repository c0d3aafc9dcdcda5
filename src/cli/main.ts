/**
 * The command line. Exit codes: 0 valid, 1 a claim is violated or a finding, 2 unknown, inconclusive or interrupted, 254
 * bad arguments, 255 the harness itself failed. Stack traces are shown only with --verbose.
 */
import { tmpdir } from 'node:os';
import { Interruption, UnsupportedError, UsageError, messageOf } from '../core/errors.ts';
import { MachineError, type ErrorLocation, isExhausted, machineError } from '../core/machine-error.ts';
import { handOver } from '../runtimes/real/isolation.ts';
import { inSources } from '../runtimes/source-positions.ts';
import { terminalWidth } from './columns.ts';
import { commands, findCommand } from './commands.ts';
import { noChoices } from './flag-definitions.ts';
import { parseFlags } from './parse.ts';
import { unknownName } from '../core/suggest.ts';
import { isWindows, platformNote } from './platform.ts';
import { type Terminal, terminal } from './terminal.ts';
import { harnessVersion } from './version.ts';

export const exitCodes = { interrupted: 2, badArguments: 254, failed: 255 } as const;

/** Resolves to the exit code. */
export async function main(argv: readonly string[], screen: Terminal = terminal): Promise<number> {
  let hasOutput = false;
  const print = (text: string): void => {
    hasOutput = true;
    screen.print(text);
  };
  if (isWindows()) screen.note(platformNote);
  try {
    return await dispatch(argv, { ...screen, print });
  } catch (error) {
    const refusal = refusalOf(error);
    // Standard output holds one JSON document: the result or the refusal.
    if (refusal !== null && argv.includes('--json') && !hasOutput) screen.print(refusalJson(refusal));
    return explain(error, screen, isVerbose(argv));
  }
}

/**
 * Ends the program with 255 on uncaught errors: Node would exit with 1, which means that the system broke its promise.
 * Nodes that still run are cleaned up by their supervisor.
 */
export function guardProcess(argv: readonly string[], screen: Terminal = terminal): void {
  const fail = (error: unknown): void => {
    if (!handOver(error)) process.exit(explain(error, screen, isVerbose(argv)));
  };
  process.on('uncaughtException', fail);
  process.on('unhandledRejection', fail);
}

const isVerbose = (argv: readonly string[]): boolean =>
  argv.includes('--verbose') || (process.env['DEBUG'] ?? '') !== '';

/** Prints the help or the version if the arguments ask for it, and otherwise runs the command. */
async function dispatch(argv: readonly string[], screen: Terminal): Promise<number> {
  const words = argv[0] === 'help' ? [...argv.slice(1), '--help'] : argv;
  const index = words.findIndex((word) => !word.startsWith('-'));
  const name = words[index];
  const found = findCommand(name);
  const args = words.filter((_, other) => other !== index);
  if (args.includes('--help') || args.includes('-h') || args.join(' ') === 'help') {
    const { formatCommandHelp, formatProgramHelp } = await import('./help.ts');
    const width = terminalWidth();
    screen.print(found === undefined ? formatProgramHelp(width) : await formatCommandHelp(...found, width));
    return 0;
  }
  if (args.includes('--version') || args.includes('-v')) {
    screen.print(harnessVersion());
    return 0;
  }
  if (name === undefined)
    throw new UsageError(`Choose a command: ${Object.keys(commands).join(', ')}. See harness --help.`);
  if (found === undefined) throw unknownName('command', name, Object.keys(commands));
  const [, { flags, positional, run }] = found;
  return await run(parseFlags(args, { name, flags: await flags(noChoices), positional }), screen);
}

/** The file that an unexplained error names, or the disks that every command writes to. */
const placeOf = (error: unknown): ErrorLocation => ({
  path: error instanceof Error && 'path' in error ? String(error.path) : `the disk of the store or of ${tmpdir()}`,
  alternative: 'choose other folders with --store and TMPDIR',
});

/** The error if only the user can fix it; null for a failure of the harness itself. */
function refusalOf(error: unknown): Error | null {
  if (error instanceof UsageError || error instanceof MachineError) return error;
  if (error instanceof Error && 'syscall' in error && error.syscall === 'uv_cwd')
    return new MachineError('The current folder was deleted. Change to another one.', { cause: error });
  return isExhausted(error) ? machineError(error, placeOf(error)) : null;
}

const refusalJson = (refusal: Error): string => {
  const kind =
    refusal instanceof UnsupportedError ? 'unsupported' : refusal instanceof MachineError ? 'machine' : 'usage';
  return JSON.stringify({ error: { kind, message: refusal.message } }, null, 2);
};

function explain(error: unknown, { note }: Terminal, verbose: boolean): number {
  if (error instanceof Interruption) {
    note(error.message);
    return exitCodes.interrupted;
  }
  const refusal = refusalOf(error);
  if (refusal !== null) {
    note(refusal.message);
    return exitCodes.badArguments;
  }
  note(`The harness itself failed: ${messageOf(error)}`);
  if (verbose && error instanceof Error) note(inSources(error.stack ?? ''));
  else note('Run it again with --verbose for the stack trace.');
  return exitCodes.failed;
}
