/** Terminal output and signal handling. */
import { WriteStream } from 'node:tty';
import { printableLines } from 'knossos-ts';
import { withoutCommands } from '../../reports/index.ts';
import { Interruption } from '../core/errors.ts';
import { listWaits } from '../core/waits.ts';
import { breakSilence } from './silence.ts';

export interface Terminal {
  /** Writes the result to standard output. */
  readonly print: (text: string) => void;
  /** Writes progress, warnings and errors to standard error. */
  readonly note: (text: string) => void;
  readonly colour: boolean;
  /** Whether the summary of a run includes all statistics. */
  readonly verbose?: boolean;
  /** Interrupts the command. An API call sets it, because its thread receives no signals from the process. */
  readonly signal?: AbortSignal;
}

/** Whether to use colors, by Node's rules. Output that is not a terminal has them only if FORCE_COLOR asks for them. */
export const wantsColor = (variables: NodeJS.ProcessEnv, isTerminal: boolean): boolean =>
  (isTerminal || Boolean(variables['FORCE_COLOR'])) &&
  // Drop empty variables, which count as unset here. Node would enable colors for an empty FORCE_COLOR.
  WriteStream.prototype.hasColors(Object.fromEntries(Object.entries(variables).filter(([, value]) => value !== '')));

const escapeCiCommands = process.env['GITHUB_ACTIONS'] === 'true' ? withoutCommands : (text: string): string => text;

export interface Output {
  readonly write: (text: string) => void;
  readonly isTTY?: boolean;
}

function writeLine(stream: Output, text: string): void {
  breakSilence();
  stream.write(`${escapeCiCommands(text)}\n`);
}

/**
 * Creates the real terminal. It escapes control characters and GitHub workflow commands, because text from systems, Docker or
 * files could otherwise control the terminal or the CI job.
 */
export function createTerminal(stdout: Output, stderr: Output): Terminal {
  const colour = wantsColor(process.env, stdout.isTTY === true);
  return {
    print: (text) => writeLine(stdout, colour ? escapeExceptColors(text) : printableLines(text)),
    note: (text) => writeLine(stderr, printableLines(text)),
    colour,
  };
}

// eslint-disable-next-line no-control-regex -- matches color codes
const colorCodes = /(\u001b\[\d+m)/;

const escapeExceptColors = (text: string): string =>
  text
    .split(colorCodes)
    .map((part, index) => (index % 2 === 1 ? part : printableLines(part)))
    .join('');

const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/**
 * Signals within this many milliseconds count as one. Under npx, a single Ctrl-C arrives twice: once directly, and once
 * forwarded by npx.
 */
const debounceMs = 500;

/**
 * Runs `work`. The first signal aborts it and prints `message` (nothing if `message` is null). A second signal exits
 * the process immediately. A repeated SIGHUP is ignored, because a closing terminal sends two. Rejects with an
 * Interruption if `work` fails because of the abort.
 */
export async function interruptible<T>(
  { note, signal: callerSignal }: Pick<Terminal, 'note' | 'signal'>,
  work: (signal: AbortSignal) => Promise<T>,
  message?: string | null,
): Promise<T> {
  const controller = new AbortController();
  let receivedAt = 0;
  const interrupt = (signal: NodeJS.Signals): void => {
    if (controller.signal.aborted) {
      if (signal === 'SIGHUP' || performance.now() - receivedAt < debounceMs) return;
      note('Exiting immediately. Any remaining nodes are cleaned up in the background.');
      process.exit(130);
    }
    receivedAt = performance.now();
    const event = signal === 'SIGINT' ? null : `The harness received ${signal}.`;
    const text = message === undefined ? describeInterruption() : message;
    if (text !== null) note(`${event === null ? '' : `${event} `}${text} Interrupt again to exit immediately.`);
    controller.abort(event === null ? undefined : new Interruption(event));
  };
  const abort = callerSignal ?? controller.signal;
  if (callerSignal === undefined) for (const signal of signals) process.on(signal, interrupt);
  try {
    return await work(abort);
  } catch (error) {
    if (!isAbort(error, abort)) throw error;
    throw new Interruption('Interrupted before there was a result.', { cause: error });
  } finally {
    for (const signal of signals) process.off(signal, interrupt);
  }
}

function describeInterruption(): string {
  const stages = new Set(listWaits().map(({ kind }) => kind));
  return stages.has('start') && !stages.has('run')
    ? 'Interrupted during the start: stopping the nodes.'
    : 'Interrupted: healing the faults, stopping the nodes, then checking the history so far.';
}

const isAbort = (error: unknown, { aborted, reason }: AbortSignal): boolean =>
  aborted && (error === reason || (error instanceof Error && error.name === 'AbortError'));
