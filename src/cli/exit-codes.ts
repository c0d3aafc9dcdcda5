/**
 * Turns errors into messages and exit codes. Stack traces are shown only with `--verbose`.
 *
 * Exit codes: 0 passed; 1 a violation or another failure of the system; 2 unknown, inconclusive or interrupted; 254 bad
 * arguments; 255 the harness itself failed.
 */
import { isWindows, platformNote } from '../campaigns/installation.ts';
import { BlockedError, Interruption, messageOf } from '../core/errors.ts';
import { mapStackToSources } from '../environments/source-positions.ts';
import type { Terminal } from '../frontend/terminal.ts';
import { describeUserError, toUserError } from '../frontend/user-error.ts';
import { onUnownedError } from '../environments/client-isolation.ts';

export const exitCodes = { interrupted: 2, badArguments: 254, failed: 255 } as const;

/** Runs a command, and resolves to its exit code even if it throws. */
export async function reportErrors(
  argv: readonly string[],
  screen: Terminal,
  run: (screen: Terminal) => Promise<number>,
): Promise<number> {
  let hasOutput = false;
  const print = (text: string): void => {
    hasOutput = true;
    screen.print(text);
  };
  if (isWindows()) screen.note(platformNote);
  try {
    return await run({ ...screen, print });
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
export function reportUncaughtErrors(argv: readonly string[], screen: Terminal): void {
  onUnownedError((error) => {
    if (error instanceof BlockedError && argv.includes('--json')) screen.print(formatErrorJson(error));
    process.exit(reportError(error, screen, isVerbose(argv)));
  });
}

export const isVerbose = (argv: readonly string[]): boolean =>
  argv.includes('--verbose') || (process.env['DEBUG'] ?? '') !== '';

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
