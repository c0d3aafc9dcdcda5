/** The `knossos-ts` command. It reports every error as a message, never as a stack trace. */
import { readFileSync } from 'node:fs';
import { convertFile } from '../file/convert-file.ts';
import { withPlainFile } from '../file/plain-file.ts';
import { TemporaryFileError } from '../file/temporary-file-error.ts';
import { describeFields } from '../formats/events/ignored-fields.ts';
import { Interpretations } from '../formats/interpretations.ts';
import { formatNames } from '../formats/catalogue.ts';
import { printable, printableLines } from '../history/printable.ts';
import { tornWarning } from '../text/reading-notes.ts';
import { parseRequest, type Flags, type Request } from './arguments.ts';
import { checkCommand, parseReadFlags, withHistoryFile, type CheckContext } from './check-command.ts';
import { help } from './help.ts';
import { parseChoice, UsageError } from './usage-error.ts';

/** The program's input and output. */
export interface Terminal extends CheckContext {
  /** Writes to standard output. Adds no newline. */
  readonly print: (text: string) => void;
  /** Writes a warning or an error to standard error, as one line. */
  readonly note: (text: string) => void;
}

/** Exit codes other than verdicts (see `CheckResult`). */
const exitCodes = { success: 0, badInput: 254, internalError: 255 } as const;

/** Runs the program and resolves to its exit code. */
export async function main(argv: readonly string[], raw: Terminal): Promise<number> {
  // Messages quote names and values from the history, so escape control characters.
  const terminal: Terminal = { ...raw, note: (text) => raw.note(printable(text)) };
  try {
    return await run(parseRequest(argv), terminal);
  } catch (error) {
    return reportError(error, terminal);
  }
}

async function run(request: Request, terminal: Terminal): Promise<number> {
  if (request.kind === 'help' || request.kind === 'version') {
    terminal.print(request.kind === 'help' ? help : `${readVersion()}\n`);
    return exitCodes.success;
  }
  if (request.kind === 'convert') return convertCommand(request.path, request.flags, terminal);
  const { exitCode, output, notes } = await checkCommand(request.path, request.flags, terminal);
  for (const note of notes) terminal.note(note);
  terminal.print(`${output}\n`);
  return exitCode;
}

async function convertCommand(path: string, flags: Flags, terminal: Terminal): Promise<number> {
  const interpretations = new Interpretations();
  const options = { ...parseReadFlags(flags), onInterpretation: interpretations.add };
  const to = parseChoice('format', flags.to, formatNames);
  if (to === undefined) throw new UsageError(`Specify the output format: --to ${formatNames.join(', --to ')}.`);
  // Escape control characters only on a terminal. Redirected output must stay unchanged.
  const print = (text: string): void => terminal.print(terminal.width === undefined ? text : printableLines(text));
  const { torn, disorder } = await withHistoryFile(path, terminal.input, (file) =>
    withPlainFile(file, (plain) => convertFile(plain, options, to, print)),
  );
  for (const sentence of interpretations.sentences()) terminal.note(`Note: ${sentence}`);
  if (interpretations.fields.length > 0)
    terminal.note(`Warning: the output omits ${describeFields(interpretations.fields)}.`);
  if (torn !== undefined) terminal.note(tornWarning(torn));
  if (disorder !== undefined) terminal.note(`Warning: ${disorder}. The output is sorted by timestamp.`);
  return exitCodes.success;
}

function readVersion(): string {
  const text = readFileSync(new URL('../../package.json', import.meta.url), 'utf8');
  return (JSON.parse(text) as { readonly version: string }).version;
}

function reportError(error: unknown, { note }: Terminal): number {
  if (error instanceof UsageError || error instanceof TemporaryFileError) {
    note(error.message);
    return exitCodes.badInput;
  }
  const message = error instanceof Error ? error.message : String(error);
  if (isSystemError(error)) {
    note(`Cannot continue: ${message}.`);
    return exitCodes.badInput;
  }
  note(`knossos-ts itself failed: ${message}. Please report this and attach the history.`);
  return exitCodes.internalError;
}

/** Whether the error comes from the operating system, such as a denied permission or a full disk. */
const isSystemError = (error: unknown): boolean => error instanceof Error && 'syscall' in error;
