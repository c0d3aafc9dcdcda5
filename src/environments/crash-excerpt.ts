/** Finds the lines of a program's output that explain why it has ended. */
import { stripVTControlCharacters } from 'node:util';
import { isRestartLine } from '../core/log-lines.ts';
import { isErrorLine } from '../core/log-message.ts';
import { findUserFrame, startsTraceback, takeFirstTrace } from '../core/stack-trace.ts';

/** How much output is searched. Go follows the cause of a crash with the stacks of all goroutines. */
export const maxCrashLength: number = 2 ** 20;

export interface CrashExcerpt {
  /** One line, such as `panic: boom`. Falls back to the program's last line, or null if it printed nothing. */
  readonly cause: string | null;
  /** The first line of the crash report, if a later line is its `cause`, as after Java's `Caused by`. */
  readonly heading?: string;
  /** The innermost frame of user code, such as `raft.go:120`. Absent if the crash has no stack trace. */
  readonly frame?: string;
  /** The start of the crash report, or else the end of the output, without color codes. */
  readonly lines: readonly string[];
  /** Whether `lines` reach the end of the output. */
  readonly isEnd: boolean;
}

/** The first lines of reports after which a process ends. */
const fatalStarts = [
  /^(?:panic|fatal error|SIG[A-Z]+): /, // Go
  /Assertion .*failed|^terminate called|^Segmentation fault|ERROR: \w+Sanitizer|^\*\*\* .* \*\*\*: terminated/, // C, C++
  /^# A fatal error has been detected|^Error occurred during initialization of/, // Java
  /^Fatal Python error: |^FATAL ERROR: /, // Python, Node.js
  /^Kernel pid terminated|^init terminating in do_boot|^Runtime terminating during boot/, // Erlang
  / # (?:==> \S+:\d+ '.*' is not true|Guru Meditation: |\w+ \S+ crashed by signal: )/, // Redis, Valkey
];

/** The first lines of uncaught errors in Java, Rust, and Node.js or Python. A process may survive them. */
const errorStarts = [/^Exception in thread "/, /^thread '.*panicked at/, /^[\w.]*Error(?: \[\w+\])?: /];

/** A report is unrelated to the exit if the program has logged more than this many lines after it. */
const maxLaterLines = { fatal: 20, error: 5 };

const timeOfDay = /\d\d:\d\d:\d\d/;

/** The lines that harness writes, which start with a time and a node, and those that Node.js adds to an error. */
const noise = /^ *-?\d+\.\d{6} \S+ |^Node\.js v\d|^Emitted 'error' event/;

export function findCrash(output: string, maxLines: number): CrashExcerpt {
  const all = stripVTControlCharacters(output)
    .split(/[\r\n]+/)
    .filter((line) => line.trim() !== '');
  // Look only at the output since the last restart. The line that harness logs for the first start is not used as a
  // boundary, because a program that fails at once may print its error before that line is written.
  const lines = all.slice(all.findLastIndex(isRestartLine) + 1);
  const [fatal] = findStarts(lines, fatalStarts, (line) => timeOfDay.test(line), maxLaterLines.fatal);
  const start = fatal ?? findStarts(lines, errorStarts, (line) => /^\S/.test(line), maxLaterLines.error).at(-1);
  const isEnd = start === undefined || start >= lines.length - maxLines;
  const shown = isEnd && fatal === undefined ? all.slice(-maxLines) : lines.slice(start).slice(0, maxLines);
  const recent = lines.slice(start ?? -4 * maxLines).filter((line) => !noise.test(line));
  const traceback = fatal === undefined ? findLastTraceback(lines, start ?? 0) : null;
  const cause = fatal === undefined ? (traceback?.at(-1) ?? findLastError(recent)) : readMessage(lines, fatal);
  const frame = findUserFrame(traceback ?? (start === undefined ? [] : lines.slice(start, start + maxTraceLines)));
  const heading = start === undefined ? null : readMessage(lines, start);
  return {
    cause,
    ...(heading !== null && heading !== cause && { heading }),
    ...(frame === null ? {} : { frame }),
    lines: shown,
    isEnd,
  };
}

const maxTraceLines = 100;

/** Returns the Python traceback at the end of the output, unless it ends before the index `start`. */
function findLastTraceback(lines: readonly string[], start: number): readonly string[] | null {
  const first = lines.findLastIndex(startsTraceback);
  if (first < 0) return null;
  const trace = takeFirstTrace(lines.slice(first));
  return first + trace.length > Math.max(start, lines.length - maxLaterLines.error) ? trace : null;
}

/** Returns the indexes of the matching lines that at most `max` ordinary log lines follow. */
function findStarts(
  lines: readonly string[],
  patterns: readonly RegExp[],
  isOrdinary: (line: string) => boolean,
  max: number,
): readonly number[] {
  const first = lines.flatMap((line, index) => (isOrdinary(line) ? [index] : [])).at(-max - 1) ?? 0;
  return lines.flatMap((line, index) => (index >= first && patterns.some((one) => one.test(line)) ? [index] : []));
}

/** Unindented lines take precedence, because stack frames and source excerpts are indented. */
function findLastError(lines: readonly string[]): string | null {
  const unindented = lines.findLastIndex((line) => /^\S/.test(line) && isErrorLine(line));
  const index = unindented >= 0 ? unindented : lines.findLastIndex((line) => isErrorLine(line));
  return readMessage(lines, index >= 0 ? index : lines.length - 1);
}

/** Rust and the JVM continue a message on a later line. */
function readMessage(lines: readonly string[], index: number): string | null {
  const line = lines[index]?.trim() ?? null;
  const next = line?.endsWith(':') === true ? lines.slice(index + 1).find((one) => /\w/.test(one)) : undefined;
  return next === undefined ? line : `${line} ${next.trim()}`;
}
