/** Reads the stack traces of Go, Python, Node.js, Rust and the JVM. */

/** Each pattern captures a file and a line. */
const framePatterns = [
  /^\t(.+\.go):(\d+)(?: |$)/,
  /^ +File "(.+)", line (\d+)/,
  /panicked at (?:'.*', )?(\S+\.rs):(\d+)/,
  /^\s+at (?:.*\()?([^()]+?):(\d+)(?::\d+)?\)?(?: \{)?$/,
];

const libraryFrame =
  /\/(?:pkg\/mod|harness-adapter|labrpc|labgob)\/|@v\d+\.\d|\/lib\/python\d|"<|\bnode:|\/node_modules\/|\/rustc\/|\blibrary\/(?:core|std|alloc)\/|\/\.cargo\/|\bat (?:java|javax|jdk|sun|kotlin|scala|clojure)\./;
/** Go's paths depend on the build, so its standard library is recognized by the function above the path. */
const goLibraryCall =
  /^(?:panic\(|(?:runtime|internal|sync|log|reflect|sort|slices|strings|bytes|time|math|encoding|container|fmt|bufio|io|os|net|syscall|context|crypto|database)[./])/;

/** Whether a frame is in a runtime or a library. `call` starts with the function's name, which only Go needs. */
export const isLibraryFrame = (frame: string, call: string): boolean =>
  libraryFrame.test(frame) || goLibraryCall.test(call);

/** Longer lines are data. */
const maxLineLength = 1000;

const listUserFrames = (trace: readonly string[]): readonly string[] =>
  trace.flatMap((line, index) => {
    if (line.length > maxLineLength || isLibraryFrame(line, trace[index - 1] ?? '')) return [];
    const [, file, number] = framePatterns.map((one) => one.exec(line)).find((match) => match !== null) ?? [];
    return file === undefined ? [] : `${file.slice(file.lastIndexOf('/') + 1)}:${number}`;
  });

/** Returns the innermost frame outside the runtime and libraries, such as `raft.go:120`, or null. */
export const findUserFrame = (trace: readonly string[]): string | null =>
  listUserFrames(trace).at(trace.some(startsTraceback) ? -1 : 0) ?? null;

/**
 * Parses the dump that Go or Python prints on SIGABRT. Returns the running thread's frames in the user's code,
 * innermost first.
 */
export function findAbortedFrames(output: string): readonly string[] {
  const [, ...dumps] = output.split(/SIGABRT: abort|Fatal Python error: Aborted/);
  const running = (dumps.at(-1) ?? '')
    .split('\n\n')
    .filter((text) => /^(?:Current thread|goroutine .*\[runn)/.test(text));
  // Remove duplicates: Go wraps a `go` statement in a function, whose frame has the same line as the statement.
  return running.map((text) => [...new Set(listUserFrames(text.split('\n')))]).find(({ length }) => length > 0) ?? [];
}

/** Whether the line starts a Python traceback, in which the innermost frame and the message come last. */
export const startsTraceback = (line: string): boolean => line.endsWith('Traceback (most recent call last):');

/** Matches the start of the report of a thread or an asyncio task that an error has ended. */
export const threadDeath: RegExp =
  /^(?:Exception in thread |thread '.*panicked at|Task exception was never retrieved)/m;

/** Cuts the lines after the first stack trace. `lines` must start with the report. */
export function takeFirstTrace(lines: readonly string[]): readonly string[] {
  const traceback = lines.slice(0, 3).findIndex(startsTraceback);
  const end = lines.findIndex((line, index) => index > Math.max(0, traceback) && /^\S/.test(line));
  const endsWithMessage = traceback >= 0 || lines[0]?.endsWith(':') === true;
  return end < 0 ? lines : lines.slice(0, end + Number(endsWithMessage));
}

/**
 * Appends a source position to the summary of a crash, as in `panic: boom (raft.go:120)`. Node logs and stored runs
 * keep the position only in this format, which `splitPosition` reads.
 */
export const withPosition = (summary: string, position: string | null): string =>
  position === null ? summary : `${summary} (${position})`;

/** Reverses `withPosition` for the first line of a text. */
export function splitPosition(text: string): { readonly summary: string; readonly position: string | null } {
  const [line = ''] = text.split('\n', 1);
  const match = / \(([^()]+:\d+)\)$/.exec(line);
  return { summary: line.slice(0, match?.index), position: match?.[1] ?? null };
}
