/** Turns the status and the output of a program that has ended into a `NodeExit`. */
import { withoutProgramExit } from '../core/logs/log-lines.ts';
import { type ExitKind, type NodeExit, isMemorySignal, withCircumstances } from '../core/observed/exits.ts';
import { isErrorLine, logMessage } from '../core/logs/log-message.ts';
import { maskCredentials } from '../core/published-secrets.ts';
import { redact } from '../core/secrets.ts';
import { type CrashExcerpt, findCrash, quoteLine, quotedLogLines, timeOfDay } from './crash-excerpt.ts';
import { type CrashFormat, assertionError, crashHandler, memoryError } from './crash-formats.ts';

/** The exit codes with which shells and container engines report that a program has crashed. */
const signalsByCode: { readonly [code: string]: string } = {
  132: 'SIGILL',
  134: 'SIGABRT',
  135: 'SIGBUS',
  136: 'SIGFPE',
  139: 'SIGSEGV',
};

/** `ending` is the exit code or the name of the signal. `maxLines` is the number of lines that the finding quotes. */
export function readExit(ending: NodeExit['status'], output: string, maxLines: number = quotedLogLines): NodeExit {
  const status = signalsByCode[`${ending}`] ?? ending;
  // The shell's report of an exit fits any failure, so it is the message only if the program gave none.
  const own = findCrash(withoutProgramExit(output), maxLines);
  const crash = classify(status, own)[1] === null ? findCrash(output, maxLines) : own;
  const [kind, line] = classify(status, crash);
  const message = line && toMessage(line);
  const position = crash.frame && quoteLine(crash.frame);
  const lastLine = kind === 'error' && !message && crash.own.at(-1);
  const former = readFormer(output, maxLines);
  return {
    kind,
    status,
    ...(message && { message }),
    ...(lastLine && { lastLine: toMessage(lastLine) }),
    ...(position && { position }),
    ...(former && (former.message !== (message || undefined) || former.position !== position) && { former }),
    circumstances: [],
  };
}

/** The endings of a program that has no handler for the stop signal, and of a shell or a JVM that has received it. */
const stoppedEndings: ReadonlySet<NodeExit['status']> = new Set(['SIGTERM', 143]);

/** Returns null unless a program has crashed after its stop signal. `output` starts at that signal. */
export function readShutdownCrash(ending: NodeExit['status'], output: string): NodeExit | null {
  const exit = readExit(ending, output);
  if (exit.kind !== 'memory-error' && exit.kind !== 'assertion') return null;
  // A wrapper shell hides the server's exit status, so require a crash report. A logged error is not enough.
  const { format } = findCrash(output, quotedLogLines);
  if (stoppedEndings.has(ending) && (format === undefined || format.isSurvivable === true)) return null;
  return withCircumstances(exit, 'shutdown');
}

/** A message is longer than a quoted line, because a C++ assertion starts with the signature of its function. */
const maxMessageLength = 2000;

const toMessage = (line: string): string =>
  logMessage(maskCredentials(redact(line)))
    .slice(0, maxMessageLength)
    .replace(/\p{Cc}/gu, ' ');

/** Returns the kind of an exit, and the line that explains it. */
function classify(status: NodeExit['status'], crash: CrashExcerpt): readonly [ExitKind, string | null] {
  const { format, heading = '', cause, frame, own } = crash;
  if (status === 0) return ['clean', isErrorAmong(cause, listLastEntries(own)) ? cause : null];
  if (format !== undefined && format.isSurvivable !== true) {
    const kind = memoryError.test(heading) ? 'memory-error' : format.kind;
    // The program may have survived a line that only looks fatal. If the status contradicts the report, believe the
    // report only if it ends the output, or if a crash handler has run, which may end the process in any way.
    const isDoubtful = isMemorySignal(status) ? kind !== 'memory-error' : format.isGeneric === true;
    if (isDoubtful && own.length > maxLastEntries && !own.some((line) => crashHandler.test(line)))
      return [isMemorySignal(status) ? 'memory-error' : 'error', null];
    return [kind, format.isGeneric && frame === undefined ? null : cause];
  }
  const line = format !== undefined || frame !== undefined || isErrorAmong(cause, listLastEntries(own)) ? cause : null;
  if (isMemorySignal(status)) return ['memory-error', line];
  const invalidAccess = heading === cause && memoryError.test(heading) ? heading : findLoggedMemoryError(own);
  if (invalidAccess !== undefined) return ['memory-error', invalidAccess];
  const assertion = [heading, line ?? ''].find((one) => assertionError.test(one));
  return assertion === undefined ? [format?.kind ?? 'error', line] : ['assertion', assertion];
}

/** In an ordinary log, only an error at the very end can explain the exit. */
const maxLastEntries = 3;

const listLastEntries = (lines: readonly string[]): readonly string[] =>
  lines.filter((line) => /^\S/.test(line)).slice(-maxLastEntries);

const isErrorAmong = (cause: string | null, lines: readonly string[]): boolean =>
  cause !== null &&
  (isErrorLine(cause) || /assert|is not true|guru meditation/i.test(cause)) &&
  lines.some((line) => cause.startsWith(line.trim()));

/**
 * Returns a memory error that the program has caught and logged before it exited. The program may also have survived
 * such an error, so the timestamps must show that all later log lines followed within a second.
 */
function findLoggedMemoryError(lines: readonly string[]): string | undefined {
  const index = lines.findLastIndex((line) => memoryError.test(line));
  const loggedAt = readTimeMs(lines.slice(0, index + 1).findLast((line) => timeOfDay.test(line)) ?? '');
  const later = lines.slice(index + 1).filter((line) => /^(?!Caused by)\S/.test(line));
  return later.every((line) => Math.abs(readTimeMs(line) - loggedAt) <= 1000) ? lines[index] : undefined;
}

/** Returns the time of day in a log line, or NaN. */
const readTimeMs = (line: string): number => Date.parse(`1970-01-01T${timeOfDay.exec(line)?.[0]}Z`);

/** The formats of crash output that version 1.0 recognized. Never change them. The field `kind` is unused here. */
const formerFormats: readonly CrashFormat[] = [
  {
    start:
      /^(?:panic|fatal error|SIG[A-Z]+|Fatal Python error|FATAL ERROR): |Assertion .*failed|ERROR: \w+Sanitizer|^(?:terminate called|Segmentation fault|\*\*\* .* \*\*\*: terminated|# A fatal error has been detected|Error occurred during initialization of|Kernel pid terminated|init terminating in do_boot|Runtime terminating during boot)| # (?:==> \S+:\d+ '.*' is not true|Guru Meditation: |\w+ \S+ crashed by signal: )/,
    kind: 'error',
  },
  {
    start: /^Exception in thread "|^thread '.*panicked at|^[\w.]*Error(?: \[\w+\])?: /,
    kind: 'error',
    isSurvivable: true,
  },
];

/**
 * Extracts the crash message as version 1.0 did: it cut an excerpt from the output, and then searched only that excerpt.
 */
function readFormer(output: string, maxLines: number): NodeExit['former'] {
  const excerpt = findCrash(output, maxLines, formerFormats);
  const quoted = excerpt.lines.map(quoteLine);
  const indent = Math.min(...quoted.map((line) => Math.max(0, line.search(/\S/))));
  const lines = quoted.map((line) => line.slice(indent));
  const { cause, frame } = findCrash(lines.join('\n'), lines.length, formerFormats);
  if (
    cause === null ||
    (frame === undefined && !isErrorAmong(cause, [...lines.slice(0, 1), ...listLastEntries(lines)]))
  )
    return undefined;
  return { message: logMessage(cause), ...(excerpt.frame !== undefined && { position: quoteLine(excerpt.frame) }) };
}
