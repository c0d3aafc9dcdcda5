/** Guesses why a store's node did not start, from its exit code and the end of its log. */
import { posix } from 'node:path';

interface Context {
  readonly isCompose: boolean;
  /** The `host:port` at which the node should accept clients. */
  readonly address?: string;
  /** Whether the simulation may be the reason why the server does not listen. */
  readonly isSimulated?: boolean;
}

/** `cause` gets the matching line. Its result completes "n1 did not start, probably because ...". */
interface Rule {
  readonly pattern: RegExp;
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
    pattern: /code 126\b|exec\b.*permission denied/i,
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
  {
    pattern: /^\S+ (?:did not start: it )?exited with code 0\b(?!.*(?:error|fail|terminat))/i,
    cause: (_, { isCompose }) =>
      `its command ends at once. A server must stay in the foreground${isCompose ? '. If this service is not a node, list the nodes in services' : ''}`,
  },
  {
    pattern: /did not respond within .*ECONNREFUSED/,
    cause: (_, { address, isCompose, isSimulated }) =>
      isSimulated === true
        ? `nothing accepts connections at ${address}`
        : `nothing accepts connections at ${address}. Check ports.client, and that the server listens on ${isCompose ? '0.0.0.0' : 'that address'}`,
  },
];

/** Whether the node of a failed start was running, but never passed the readiness check. */
export const answersWithErrors = (message: string): boolean =>
  /^.*did not respond within (?!.*ECONNREFUSED)/.test(message);

const missingKey: Rule = {
  pattern: /\bread\b[^)]*(?:\b404\b|not found|no such key|end of JSON input)/i,
  cause: () => "the client's read throws for a missing key. It must return null",
};

/** Puts the likely cause before the message of a failed start. Returns null if no cause is recognized. */
export function withLikelyCause(title: string, message: string, context: Context): string | null {
  const [summary = '', ...log] = message.split('\n');
  // A node that answered with an error is running, so the errors in its log were not fatal.
  const isRunning = answersWithErrors(summary);
  for (const line of isRunning ? [summary] : [summary, ...log.toReversed()]) {
    const rule = (isRunning ? [missingKey] : rules).find(({ pattern }) => pattern.test(line));
    if (rule !== undefined)
      return `${title} did not start, probably because ${rule.cause(line, context)}.\n${message.replace(/^\S+ did not start: it/, 'It')}`;
  }
  return null;
}
