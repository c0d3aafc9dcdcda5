/**
 * The entry point of the command line. Stack traces are shown only with `--verbose`.
 *
 * Exit codes: 0 passed; 1 a violation or another failure of the system; 2 unknown, inconclusive or interrupted; 254 bad
 * arguments; 255 the harness itself failed.
 */
import { isWindows, platformNote, harnessVersion } from '../campaigns/installation.ts';
import { Interruption, UsageError, messageOf } from '../core/errors.ts';
import { unknownName } from '../core/suggest.ts';
import { mapStackToSources } from '../environments/source-positions.ts';
import { configureImages } from '../environments/unpacked-images/image-provider.ts';
import { loadChoices, noChoices } from '../frontend/options/flag.ts';
import { reportWaits } from '../frontend/silence.ts';
import { type Terminal, terminal } from '../frontend/terminal.ts';
import { describeUserError, toUserError } from '../frontend/user-error.ts';
import { onUnownedError } from '../store-api/isolation.ts';
import { terminalWidth } from './columns.ts';
import { commands, findCommand } from './commands.ts';
import { readString } from './flag-values.ts';
import { beforeSeparator, parseFlags } from './parse.ts';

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
    const userError = toUserError(error);
    // Standard output holds exactly one JSON document: either the result or the error.
    if (userError !== null && argv.includes('--json') && !hasOutput) screen.print(formatErrorJson(userError));
    return reportError(error, screen, isVerbose(argv));
  }
}

/**
 * Makes uncaught errors exit with code 255. Node's default, 1, would mean that the system violated its claim. The
 * janitor process cleans up any nodes that are still running.
 */
export function guardProcess(argv: readonly string[], screen: Terminal = terminal): void {
  onUnownedError((error) => process.exit(reportError(error, screen, isVerbose(argv))));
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
  const ownArgs = beforeSeparator(args);
  const showsAll = ownArgs.includes('--help-all');
  if (showsAll || ownArgs.includes('--help') || ownArgs.includes('-h') || args.join(' ') === 'help') {
    const { formatCommandHelp, formatProgramHelp } = await import('./help.ts');
    const width = terminalWidth();
    screen.print(
      found === undefined
        ? formatProgramHelp(width)
        : await formatCommandHelp(...found, { width, choices: await loadChoices(), showsAll }),
    );
    return 0;
  }
  if (ownArgs.includes('--version') || ownArgs.includes('-v')) {
    screen.print(harnessVersion());
    return 0;
  }
  if (name === undefined)
    throw new UsageError(`Choose a command: ${Object.keys(commands).join(', ')}. See harness --help.`);
  if (found === undefined) throw unknownName('command', name, Object.keys(commands));
  const [, { flags, positional, run }] = found;
  const values = parseFlags(args, { name, flags: await flags(noChoices), positional });
  configureImages({ pull: readString(values, 'pull'), progress: screen.note });
  using _ = reportWaits(screen.note);
  return await run(values, { ...screen, verbose: values['verbose'] === true });
}

const formatErrorJson = (error: Error): string => JSON.stringify({ error: describeUserError(error) }, null, 2);

function reportError(error: unknown, { note }: Terminal, verbose: boolean): number {
  if (error instanceof Interruption) {
    note(error.message);
    return exitCodes.interrupted;
  }
  const userError = toUserError(error);
  if (userError !== null) {
    note(userError.message);
    return exitCodes.badArguments;
  }
  note(`The harness itself failed: ${messageOf(error)}`);
  if (verbose && error instanceof Error) note(mapStackToSources(error.stack ?? ''));
  else note('Run it again with --verbose for the stack trace.');
  return exitCodes.failed;
}
