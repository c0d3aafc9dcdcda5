/** The ways in which a node program can fail, and their messages. */
import type { NodeExit } from '../core/observed/exits.ts';
import type { NodeId } from '../core/ids.ts';
import type { ObservationOf } from '../core/observed/observations.ts';
import { findAbortedFrames, withPosition } from '../core/observed/stack-trace.ts';
import { type CrashExcerpt, findCrash, quoteLine, quotedLogLines } from './crash-excerpt.ts';
import { type ProgramEnd, maxOutputBytes } from './program-process.ts';
import { readExit, readShutdownCrash } from './read-exit.ts';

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
  readonly exit: NodeExit | undefined;

  constructor(kind: ProgramError['kind'], message: string, exit?: NodeExit) {
    super(message);
    this.exit = exit;
    this.kind = kind;
  }
}

const quotedErrorLines = 12;
const quotedFrames = 4;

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

/** Returns what to record if a node has crashed after its stop signal. `output` starts at that signal. */
export function observeShutdown(
  node: NodeId,
  at: number,
  ending: NodeExit['status'],
  output: string,
): ObservationOf<'exit'> | null {
  const exit = readShutdownCrash(ending, output);
  return exit && { kind: 'exit', node, at, text: withOutput(`${node} crashed after its stop signal`, output), exit };
}

type OwnEnd = Extract<ProgramEnd, { kind: 'exit' | 'exec' }>;

/** Completes the sentence "n2 ...". */
export function describeEnd(end: OwnEnd): string {
  if (end.kind === 'exec') return `could not be started (${end.code}). Check that the program runs in a shell`;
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
      return new ProgramError('exit', `${node} ${describeEnd(end)}.`, readExit(null, ''));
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
  const cause = (crash.frame ?? crash.format) === undefined ? null : quoteCause(crash);
  const how = `${describeEnd(end)}${cause === null ? advice : ''}`;
  const message = `${node} ${how}${cause === null ? '.' : `: ${cause}`}${quoteErrors(stderr)}`;
  return new ProgramError('exit', message, readExit(end.signal ?? end.code, stderr, quotedErrorLines));
}
