/** The ways in which a node program can fail, and their messages. */
import type { NodeId } from '../core/ids.ts';
import { redact } from '../core/secrets.ts';
import { findAbortedFrames, withPosition } from '../core/stack-trace.ts';
import { type CrashExcerpt, findCrash } from './crash-excerpt.ts';
import { type ProgramEnd, maxOutputBytes } from './program-process.ts';

/**
 * An error that ends a node's program. The first line of the message is a sentence, and any further lines quote the
 * program's standard error. `kind` gives the cause:
 *
 * - `protocol`: the program violated Maelstrom's protocol or exceeded a limit.
 * - `exit`: the program ended, or could not be started.
 * - `unsupported`: the simulation cannot run the program, which is not the program's fault.
 * - `spin`: the simulation has stopped the program because it never waits.
 */
export class ProgramError extends Error {
  override readonly name: string = 'ProgramError';
  readonly kind: 'protocol' | 'exit' | 'unsupported' | 'spin';
  /** Set if `kind` is `exit`. */
  readonly exit: ProgramExit | undefined;

  constructor(kind: ProgramError['kind'], message: string, exit?: ProgramExit) {
    super(message);
    this.exit = exit;
    this.kind = kind;
  }
}

/** The facts about a program that has ended by itself, or could not be started. */
export interface ProgramExit {
  readonly end: OwnEnd;
  /** Completes the sentence "n2 ...": `exited with code 70`. */
  readonly how: string;
  /** The program's last error, as `quoteCause` formats it. Null if none was found. */
  readonly cause: string | null;
  /** The start of the program's crash report, or else the end of its output. */
  readonly lines: readonly string[];
  /** The complete line of output that explains the exit. Set only for servers. */
  readonly causeLine?: string;
  /** Whether the log is empty. Set only for servers. */
  readonly isSilent?: boolean;
}

const maxQuoteLength = 300;
const quotedErrorLines = 12;
export const quotedLogLines = 15;
const quotedFrames = 4;

/** Shortens a line of a program's output, and removes secrets and control characters. */
export function quoteLine(line: string): string {
  const text = redact(line)
    .slice(0, maxQuoteLength)
    .replace(/\p{Cc}/gu, ' ')
    .trimEnd();
  return line.length > maxQuoteLength ? `${text}…` : text;
}

/** Returns a phrase such as `panic: boom (raft.go:120)`. */
export const quoteCause = ({ cause, frame }: CrashExcerpt): string =>
  withPosition(quoteLine(cause ?? ''), frame === undefined ? null : quoteLine(frame));

/**
 * Formats the end of a program's standard error as extra lines for an error message. Returns an empty string if there
 * is no such output.
 */
export function quoteErrors(stderr: string): string {
  const { lines: shown, isEnd } = findCrash(stderr, quotedErrorLines);
  return shown.length === 0
    ? ''
    : `\nIts ${isEnd ? 'standard error ends' : 'crash report starts'} with:${shown.map((line) => `\n  ${quoteLine(line)}`).join('')}`;
}

/**
 * Appends the last error and the tail of a node's log to `sentence`, which must not end with a period. The first line
 * of the result makes sense by itself, because most reports show only that line. Set `isExplained` if the sentence
 * already states the cause; the last error is then omitted.
 */
export function withOutput(sentence: string, log: string, isExplained = false): string {
  if (log.trim() === '') return `${sentence}. It printed nothing.`;
  const crash = findCrash(log, quotedLogLines);
  const { cause, lines, isEnd } = crash;
  return [
    isExplained || cause === null ? `${sentence}.` : `${sentence}: ${quoteCause(crash)}`,
    isEnd ? 'Its log ends with' : 'Its crash report starts with',
    ...lines.map((line) => `    ${quoteLine(line)}`),
  ].join('\n');
}

type OwnEnd = Extract<ProgramEnd, { kind: 'exit' | 'exec' }>;

/** Like `summarizeEnd`, but adds advice if the program could not be started. */
export const describeEnd = (end: OwnEnd): string =>
  `${summarizeEnd(end)}${end.kind === 'exec' ? '. Check that the program runs in a shell' : ''}`;

/** Completes the sentence "n2 ...". */
export function summarizeEnd(end: OwnEnd): string {
  if (end.kind === 'exec') return `could not be started (${end.code})`;
  return end.signal === null ? `exited with code ${end.code}` : `was ended by ${end.signal}`;
}

/** `alternative` is the environment that can run the program on real time. */
export function explainEnd(
  node: NodeId,
  end: ProgramEnd,
  stderr: string,
  alternative: 'local' | 'docker' = 'local',
): ProgramError {
  const mebibytes = maxOutputBytes / 2 ** 20;
  switch (end.kind) {
    case 'unsupported': {
      const stack = findAbortedFrames(stderr).slice(0, quotedFrames).map(quoteLine).join(', called from ');
      const fix = stack === '' ? 'Test' : `It spins at ${stack}. Make that loop wait, or test`;
      return new ProgramError(
        end.spins === true ? 'spin' : 'unsupported',
        `The simulation cannot run the program on ${node}, because ${end.reason}. ${fix} it on real time with harness test --env ${alternative}.`,
      );
    }
    case 'exec':
      return new ProgramError('exit', `${node} ${describeEnd(end)}.`, {
        end,
        how: summarizeEnd(end),
        cause: null,
        lines: [],
      });
    case 'flood':
      return new ProgramError(
        'protocol',
        `${node} wrote more than ${mebibytes} MiB within a second and was stopped; look for a loop that prints without waiting.`,
      );
    case 'unread':
      return new ProgramError(
        'protocol',
        `${node} left more than ${mebibytes} MiB of its standard input unread and was stopped; it is blocked or cannot keep up.`,
      );
    case 'exit':
      break;
  }
  const advice = end.code === 0 ? '; a node must keep reading standard input until it is stopped' : '';
  const crash = findCrash(stderr, quotedErrorLines);
  const cause = crash.frame === undefined ? null : quoteCause(crash);
  const how = `${describeEnd(end)}${cause === null ? advice : ''}`;
  const message = `${node} ${how}${cause === null ? '.' : `: ${cause}`}${quoteErrors(stderr)}`;
  return new ProgramError('exit', message, { end, how, cause, lines: crash.lines });
}
