/** Finds the lines of a program's output that explain why it has ended. */
import { stripVTControlCharacters } from 'node:util';
import { isRestartLine } from '../core/logs/log-lines.ts';
import { isErrorLine } from '../core/logs/log-message.ts';
import { maskCredentials } from '../core/published-secrets.ts';
import { redact } from '../core/secrets.ts';
import { findUserFrame, startsTraceback, takeFirstTrace } from '../core/observed/stack-trace.ts';
import { type CrashFormat, crashFormats } from './crash-formats.ts';

/** How much output is searched. Go follows the cause of a crash with the stacks of all goroutines. */
export const maxCrashLength: number = 2 ** 20;

export const quotedLogLines = 15;
const maxQuoteLength = 300;

/** Shortens a line of a program's output, and removes secrets and control characters. */
export function quoteLine(line: string): string {
  const text = maskCredentials(redact(line))
    .slice(0, maxQuoteLength)
    .replace(/\p{Cc}/gu, ' ')
    .trimEnd();
  return line.length > maxQuoteLength ? `${text}…` : text;
}

export interface CrashExcerpt {
  /** One line, such as `panic: boom`. Falls back to the program's last line, or null if it printed nothing. */
  readonly cause: string | null;
  /** The format of the crash report. Absent if the output ends without one. */
  readonly format?: CrashFormat;
  /** The first message of that report. A later line may be its `cause`, as after Java's `Caused by`. */
  readonly heading?: string;
  /** The innermost frame of user code, such as `raft.go:120`. Absent if the crash has no stack trace. */
  readonly frame?: string;
  /** The start of the crash report, or else the end of the output, without color codes. */
  readonly lines: readonly string[];
  /** The program's own last lines since it was started. */
  readonly own: readonly string[];
  /** Whether `lines` reach the end of the output. */
  readonly isEnd: boolean;
}

/** A report is unrelated to the exit if the program has logged more than this many lines after it. */
const maxLaterLines = { fatal: 20, error: 5 };

export const timeOfDay: RegExp = /\d\d:\d\d:\d\d/;

/** The lines that harness writes, which start with a time and a node, and those that Node.js adds to an error. */
const noise = /^ *-?\d+\.\d{6} \S+ |^Node\.js v\d|^Emitted 'error' event/;

export function findCrash(
  output: string,
  maxLines: number,
  formats: readonly CrashFormat[] = crashFormats,
): CrashExcerpt {
  const all = stripVTControlCharacters(output)
    .split(/[\r\n]+/)
    .filter((line) => line.trim() !== '');
  // Look only at the output since the last restart. The line that harness logs for the first start is not used as a
  // boundary, because a program that fails at once may print its error before that line is written.
  const lines = all.slice(all.findLastIndex(isRestartLine) + 1);
  const report = findFatalReport(lines, formats) ?? findLastError(lines, formats);
  const { start, format, heading } = report ?? {};
  const isFatal = format !== undefined && format.isSurvivable !== true;
  const isEnd = start === undefined || start >= lines.length - maxLines;
  const own = lines.slice(start ?? -4 * maxLines).filter((line) => !noise.test(line));
  const traceback = isFatal ? null : findLastTraceback(lines, start ?? 0);
  const trace = traceback ?? (start === undefined ? [] : lines.slice(start, start + maxTraceLines));
  const frame = findUserFrame(trace) ?? trace.map((line) => format?.position?.exec(line)?.[1]).find(Boolean);
  return {
    cause: isFatal || format?.consequence ? (heading ?? null) : (traceback?.at(-1) ?? findErrorLine(own)),
    ...(report && { format: report.format, heading: report.heading }),
    ...(frame !== undefined && { frame }),
    own,
    lines: isEnd && !isFatal ? all.slice(-maxLines) : lines.slice(start).slice(0, maxLines),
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

interface Report {
  /** The index of the first line. */
  readonly start: number;
  readonly format: CrashFormat;
  readonly heading: string;
}

/** Returns the first of the fatal reports at the end of the output. The later ones come from crash handlers. */
function findFatalReport(lines: readonly string[], formats: readonly CrashFormat[]): Report | undefined {
  const fatal = formats.filter(({ isSurvivable }) => isSurvivable !== true);
  const search = (some: readonly CrashFormat[]): readonly Report[] =>
    listReports(lines, fatal, timeOfDay, Math.max(maxLaterLines.fatal, ...some.map((one) => one.maxLogLines ?? 0)));
  // Search further back than usual only if a long report is among the candidates.
  return search(search(fatal).map(({ format }) => format))[0];
}

/** Returns the last uncaught error, or the earlier error that has caused it. */
function findLastError(lines: readonly string[], formats: readonly CrashFormat[]): Report | undefined {
  const survivable = formats.filter(({ isSurvivable }) => isSurvivable);
  const last = listReports(lines, survivable, /^\S/, maxLaterLines.error).at(-1);
  const isCause = ({ format, heading }: Report): boolean => format.consequence?.test(heading) !== true;
  if (last === undefined || isCause(last)) return last;
  return listReports(lines, [last.format], timeOfDay, maxLaterLines.fatal).findLast(isCause) ?? last;
}

/** Returns the reports that at most `max` lines follow which match `ordinary`. */
function listReports(
  lines: readonly string[],
  formats: readonly CrashFormat[],
  ordinary: RegExp,
  max: number,
): readonly Report[] {
  const first = lines.flatMap((line, index) => (ordinary.test(line) ? [index] : [])).at(-max - 1) ?? 0;
  return lines.flatMap((line, start) => {
    const format = start < first ? undefined : formats.find((one) => one.start.test(line));
    if (format === undefined) return [];
    const message = format.start.exec(line)?.groups?.['message'] ?? readMessage(lines, start);
    const rest = format.continuation?.exec(lines[start + 1] ?? '')?.[1];
    return { start, format, heading: [message, rest].filter(Boolean).join(': ') };
  });
}

/** Unindented lines take precedence, because stack frames and source excerpts are indented. */
function findErrorLine(lines: readonly string[]): string | null {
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
