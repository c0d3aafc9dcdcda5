/** The reports that programs print when they crash. testdata/crashes/ has the real output of each language. */
import type { ExitKind } from '../core/observed/exits.ts';

export interface CrashFormat {
  /** Matches the first line of the report. A group named `message` selects the part that says what went wrong. */
  readonly start: RegExp;
  readonly kind: ExitKind;
  /** Set if a process may survive the report, as it survives an exception in one thread. */
  readonly isSurvivable?: true;
  /** Set if the first line is the same for unrelated bugs. */
  readonly isGeneric?: true;
  /** Captures the rest of the message from the second line. */
  readonly continuation?: RegExp;
  /** Captures a source position from a line of the report. It is used if the report has no frame of user code. */
  readonly position?: RegExp;
  /** Matches the message of a report that only results from an earlier one. */
  readonly consequence?: RegExp;
  /** The number of log lines that the report may contain, if that is more than usual. */
  readonly maxLogLines?: number;
}

const inFirstLine = /([\w+-]+\.(?:c|cc|cpp|cxx|h|hh|hpp|go):\d+)/;
const goModule = /^\t.*@v\d.*\/([^/]+\.go:\d+)/;
const sanitizerFrame =
  /^ +#\d+ 0x\w+ in (?!.*(?:libsanitizer|compiler-rt|\/usr\/include|\/sysdeps)\/).*[ /]([^ /:]+:\d+)/;
/** A frame that cpptrace prints, other than the signal handler's or a library's. */
const cpptraceFrame = /^#\d+ +0x\w+ in (?!\w*Handler at|.*\/(?:_deps|include)\/).* at \S*\/([^\s/:]+:\d+)/;
/** Redis logs its registers and its stack memory line by line. */
const redis = { maxLogLines: 80 };

/** The first format that matches a line applies. */
export const crashFormats: readonly CrashFormat[] = [
  // Go
  {
    start: /^panic: (?:runtime error: |assignment to entry in nil map)|^fatal error: (?:fault|unexpected signal)/,
    kind: 'memory-error',
    position: goModule,
  },
  { start: /^(?:panic|fatal error): /, kind: 'assertion', position: goModule },
  { start: /^SIG(?:SEGV|BUS|ILL|FPE): /, kind: 'memory-error' },
  { start: /^SIG(?:ABRT|QUIT|SYS|TRAP): /, kind: 'error' },
  // C and C++
  { start: /Assertion .*failed/, kind: 'assertion', position: inFirstLine },
  { start: /^terminate called|^libc\+\+abi: terminating/, kind: 'assertion', continuation: /^ +what\(\): +(.*)/ },
  { start: /ERROR: LeakSanitizer/, kind: 'error' },
  { start: /ERROR: \w+Sanitizer|WARNING: MemorySanitizer/, kind: 'memory-error', position: sanitizerFrame },
  { start: /^Segmentation fault|^\*\*\* SIG(?:SEGV|BUS|ILL|FPE) /, kind: 'memory-error', isGeneric: true },
  // The checks of glibc
  {
    start: /^\*\*\* .* \*\*\*: terminated|^double free or corruption|^corrupted (?:size vs|double-linked)/,
    kind: 'memory-error',
  },
  {
    start:
      /^(?:free|\w*mall\w+|realloc|m\w+map_chunk|tcache_\w+)\(\): .*(?:invalid|corrupt|double free|unaligned|mismatching|too many chunks)/,
    kind: 'memory-error',
  },
  { start: /^invalid fastbin entry|^Fatal glibc error: malloc/, kind: 'memory-error' },
  // glog and Abseil
  { start: /^F\d{4,8} [\d:. ]+\S+\] (?<message>Check failed: .*)/, kind: 'assertion', position: inFirstLine },
  { start: /^F\d{4,8} [\d:. ]+\S+\] (?<message>.+)/, kind: 'error', position: inFirstLine },
  // Rust
  {
    start: /^thread '.*panicked at/,
    kind: 'assertion',
    isSurvivable: true,
    consequence:
      /Any \{ \.\. \}|\b(?:Poison|Join|Recv|Send)Error\b|a scoped thread panicked|panic in a (?:destructor|function)/,
  },
  { start: /^thread '.* has overflowed its stack/, kind: 'memory-error' },
  // Java
  { start: /^# A fatal error has been detected|^Error occurred during initialization of/, kind: 'error' },
  { start: /^Exception in thread "/, kind: 'error', isSurvivable: true },
  // Python and Node.js
  { start: /^Fatal Python error: (?:Segmentation fault|Bus error)/, kind: 'memory-error' },
  { start: /^Fatal Python error: |^FATAL ERROR: /, kind: 'error' },
  { start: /^[\w.]*Error(?: \[\w+\])?: /, kind: 'error', isSurvivable: true },
  // Erlang
  { start: /^Kernel pid terminated|^init terminating in do_boot|^Runtime terminating during boot/, kind: 'error' },
  // MySQL and MariaDB. InnoDB stops on purpose with a FATAL line, which MySQL follows with a failed assertion.
  { start: /(?<message>(?:\[FATAL\] InnoDB:|\[InnoDB\] \[FATAL\]) .*)/, kind: 'error' },
  {
    start: /InnoDB[:\]] (?<message>Assertion failure\b.*?)(?: thread \d+)?$/i,
    kind: 'assertion',
    continuation: /^InnoDB: Failing assertion: (.*)/,
    position: inFirstLine,
  },
  { start: /\b(?:mysqld|mariadbd) got signal (?:4|7|8|11) ?;/, kind: 'memory-error', isGeneric: true },
  // PostgreSQL
  { start: /^(?<message>TRAP: (?:failed Assert|FailedAssertion)\(.*, Line: \d+)/, kind: 'assertion' },
  // Kvrocks
  {
    start: /\b(?<message>got signal: (?:Segmentation fault|Bus error|Illegal instruction|Floating point exception))/,
    kind: 'memory-error',
    isGeneric: true,
    position: cpptraceFrame,
  },
  // Redis and Valkey
  {
    start: / # (?:==> \S+:\d+ '.*' is not true|Guru Meditation: )/,
    kind: 'assertion',
    position: inFirstLine,
    ...redis,
  },
  { start: / # \w+ \S+ crashed by signal: (?:4|7|8|11)\b/, kind: 'memory-error', isGeneric: true, ...redis },
  { start: / # \w+ \S+ crashed by signal: /, kind: 'error', isGeneric: true, ...redis },
];

/** Matches a memory error inside another report, or in a log line of a program that has caught the error. */
export const memoryError: RegExp =
  /runtime error: (?:invalid memory|index out|slice bounds)|NullPointerException|# +SIG(?:SEGV|BUS|ILL|FPE) \(|\b(?:caught|received|terminated by) (?:(?:signal:? )?SIGSEGV|signal:? 11\b)/i;

/** Matches a line of a crash handler: one that names the signal, or introduces a stack trace. */
export const crashHandler: RegExp = /\bSIG(?:ABRT|SEGV)\b|\bsignal:? \d|stack ?trace|backtrace|^goroutine \d/i;

/** Matches the failed assertions of Java, Python and Node.js, which are exceptions. */
export const assertionError: RegExp = /\bAssertionError\b/;
