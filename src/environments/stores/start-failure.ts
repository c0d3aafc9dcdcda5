/** The facts about a node that did not start, their likely cause, and their wording. */
import { posix } from 'node:path';
import { HarnessError } from '../../core/errors.ts';
import { type Duration, inSeconds } from '../../core/time.ts';
import { findCrash, quoteLine, quotedLogLines } from '../crash-excerpt.ts';
import { quoteCause, withOutput } from '../program-error.ts';

/** The program has ended, or could not be launched. */
export interface EarlyExit {
  readonly kind: 'exited' | 'program-missing';
  readonly code: number | null;
  /** Completes the sentence "n2 ...": `exited with code 70`. */
  readonly how: string;
  /** The error of the operating system or the container engine, if the program could not be launched. */
  readonly launchError?: string;
  /** Set if `how` already states the cause, so that the log's last error is not quoted. */
  readonly isExplained?: true;
}

/**
 * The node was still running at the start deadline, but was not ready. `refused` means that it refused connections, and
 * `unready` that the readiness check timed out or returned an error.
 */
interface Timeout {
  readonly kind: 'refused' | 'unready';
  readonly within: Duration;
  /** The error of the last readiness check. */
  readonly clientError: string;
}

export interface StartFailure {
  /** The name of the node, or of a Compose service that is not a node. */
  readonly node: string;
  readonly problem: EarlyExit | Timeout;
  /** The end of the log. Null if the program has no log. */
  readonly log: string | null;
  /** Further lines for the message, such as the node's listening ports. */
  readonly notes?: readonly string[];
}

/** A node did not start. For a store, this error is wrapped as the `cause` of another error, which adds advice. */
export class NodeStartError extends HarnessError {
  readonly failure: StartFailure;

  constructor(failure: StartFailure) {
    super(describeProblem(`${failure.node} did not start: it`, failure));
    this.failure = failure;
  }
}

/** Distinguishes a missing program from an ordinary exit. A shell exits with 127 if it cannot find a command. */
export const classifyExit = (exit: Omit<EarlyExit, 'kind'>): EarlyExit => ({
  ...exit,
  kind: exit.code === 127 || exit.launchError?.includes('ENOENT') === true ? 'program-missing' : 'exited',
});

export const isRefusal = (clientError: string): boolean => clientError.includes('ECONNREFUSED');

export const classifyTimeout = (within: Duration, clientError: string): Timeout => ({
  kind: isRefusal(clientError) ? 'refused' : 'unready',
  within,
  clientError,
});

export const isTimeout = (problem: StartFailure['problem']): problem is Timeout =>
  problem.kind === 'refused' || problem.kind === 'unready';

/** Returns a sentence that starts with `subject`, followed by the end of the log and the notes. */
export function describeProblem(subject: string, { problem, log, notes = [] }: StartFailure): string {
  const sentence = isTimeout(problem)
    ? `${subject} did not respond within ${inSeconds(problem.within)} s (${problem.clientError})`
    : `${subject} ${problem.how}`;
  const isExplained = !isTimeout(problem) && problem.isExplained;
  return [log === null ? `${sentence}.` : withOutput(sentence, log, isExplained), ...notes].join('\n');
}

interface Context {
  readonly isCompose: boolean;
  /** The `host:port` at which the node should accept clients. */
  readonly address?: string;
  /** Whether the simulation may be the reason why the server does not listen. */
  readonly isSimulated?: boolean;
}

/** `cause` gets the matching line. Its result completes "n1 did not start, probably because ...". */
interface Rule {
  /** Matches the output of the program, the operating system or the container engine. */
  readonly pattern: RegExp;
  /** An exit code that indicates the same cause as a match of `pattern`. */
  readonly code?: number;
  readonly cause: (line: string, context: Context) => string;
}

/** Returns the last absolute path in a line. Earlier ones usually name the program that reports the error. */
const findPath = (line: string): string | undefined => line.match(/(?<![\w.:/])\/[\w.@+/-]*\w/g)?.at(-1);

function explainReadOnly(line: string, { isCompose }: Context): string {
  const path = findPath(line);
  const folder = path === undefined || /mkdir|directory/i.test(line) ? path : posix.dirname(path);
  const example = folder === undefined || folder === '/' ? '/var/lib/kv' : folder;
  const advice = isCompose
    ? 'Mount a writable volume there'
    : `Add its data folder to the store, as in data: ['${example}']`;
  return `it writes to ${path ?? 'a folder'}, which is read-only. ${advice}`;
}

/** The most specific rule comes first. */
const rules: readonly Rule[] = [
  { pattern: /read-only file system/i, cause: explainReadOnly },
  {
    pattern: /exec format error/i,
    cause: () => 'its program was built for another CPU, or is a script without a #! line',
  },
  {
    pattern: /error (?:while )?loading shared librar|GLIBC_\S+ not found/i,
    cause: () => 'a shared library is missing or too old',
  },
  {
    pattern: /cannot find (?:module|package)|no module named|ClassNotFoundException/i,
    cause: () => 'one of its files or packages is missing',
  },
  {
    pattern: /executable file not found|exec\b.*no such file or directory/i,
    cause: () => 'its program or interpreter is not in the image. A script with CRLF line ends fails like this too',
  },
  {
    pattern: /exec\b.*permission denied/i,
    code: 126,
    cause: () => 'its program is not executable. Run chmod +x on it',
  },
  {
    pattern: /permission denied/i,
    cause: (line) => `its user has no permission for ${findPath(line) ?? 'a file or port'}`,
  },
  {
    pattern: /address already in use/i,
    cause: (_, { address }) =>
      `one of its ports is already in use${address === undefined ? '' : `. It must accept clients at ${address}`}`,
  },
  {
    pattern: /cannot assign requested address|EADDRNOTAVAIL/i,
    cause: () => 'it listens on an address that is not its own',
  },
  { pattern: /no space left on device/i, cause: () => 'its disk is full' },
  { pattern: /out of memory|OutOfMemoryError/i, cause: () => 'it ran out of memory' },
  {
    pattern:
      /no such host|ENOTFOUND|EAI_AGAIN|name or service not known|UnknownHostException|(?:can't|failed to) resolve/i,
    cause: () => 'a host name does not resolve',
  },
  {
    pattern: /(?:unknown|unrecognized|invalid|bad) (?:flag|option|argument|directive)|flag provided but not defined/i,
    cause: () => 'it rejects one of its arguments or settings',
  },
];

const missingKey = /\bread\b[^)]*(?:\b404\b|not found|no such key|end of JSON input)/i;

function findCause({ problem, log }: StartFailure, context: Context): string | null {
  // A node that answered with an error is running, so the errors in its log were not fatal.
  if (problem.kind === 'unready')
    return missingKey.test(problem.clientError)
      ? "the client's read throws for a missing key. It must return null"
      : null;
  const { address, isCompose, isSimulated } = context;
  const applyRules = (line: string, code: number | null = null): string | undefined =>
    rules.find((rule) => rule.pattern.test(line) || rule.code === code)?.cause(line, context);
  const crash = findCrash(log ?? '', quotedLogLines);
  const lastError = quoteCause(crash);
  if (isTimeout(problem)) {
    const advice = `. Check ports.client, and that the server listens on ${isCompose ? '0.0.0.0' : 'that address'}`;
    return applyRules(lastError) ?? `nothing accepts connections at ${address}${isSimulated === true ? '' : advice}`;
  }
  const cause = applyRules(problem.launchError ?? lastError, problem.code);
  if (cause !== undefined) return cause;
  if (problem.code === 0 && !/error|fail|terminat/i.test(lastError))
    return `its command ends at once. A server must stay in the foreground${isCompose ? '. If this service is not a node, list the nodes in services' : ''}`;
  return crash.lines.flatMap((line) => applyRules(quoteLine(line)) ?? []).at(-1) ?? null;
}

/** Returns the first line of the message for a failed start, or null if no cause is recognized. */
export function describeLikelyCause(title: string, failure: StartFailure, context: Context): string | null {
  const cause = findCause(failure, context);
  return cause === null ? null : `${title} did not start, probably because ${cause}.`;
}
