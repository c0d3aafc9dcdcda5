/** Removes secrets and the paths of this machine from the commands and logs that a bug report quotes. */
import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import type { NodeSetup } from '../core/command-steps.ts';
import { hideCredentials, isCredentialName } from '../core/hide-credentials.ts';
import { maskValues } from '../core/published-secrets.ts';
import { redact, redactDistinct } from '../core/secrets.ts';

const mask = '[redacted]';

/** Matches the password in a setting of Redis Sentinel, where it follows the name of the primary. */
const sentinelPassword = /\b(auth-pass \S+ +)(?:"[^"\n]*"|'[^'\n]*'|[^\s"']+)/g;

/**
 * Matches text after a word such as `password` that is not a password: a variable, a flag, a redirection, a mask, or the
 * name before a mask. A start script would stop working without them.
 */
const notSecret =
  /(?<=pass(?:word)?["']?[ =]+)(?:["']?\$\{?[a-z_]\w*\}?(?=["'\s]|$)|--(?=[a-z])|>|(?:\S+ )?\[redacted\])/gi;

/** `hideCredentials` takes no value that starts with a parenthesis, so this mark protects the text after it. */
const guard = '(\u{E000}';

/** Masks the declared secrets, and the possible secrets of `core/published-secrets.ts`. */
export const hideKnownSecrets = (text: string): string => redact(maskValues(redactDistinct(text)));

/** Masks the known secrets, and each value whose name or format reveals a credential, such as `token=abc`. */
export const hideSecrets = (text: string): string =>
  hideCredentials(
    maskValues(redactDistinct(text)).replaceAll(sentinelPassword, `$1${mask}`).replaceAll(notSecret, `${guard}$&`),
  ).replaceAll(guard, '');

/** Whether a path is in a folder that every machine has, such as `/etc`, or in a node's folder under `/tmp/data`. */
const isCommonPath = (path: string): boolean =>
  /^\/(?:usr|s?bin|lib\w*|etc|dev|proc|sys|run|var\/(?:lib|log|run)|tmp\/data)\//.test(`${path}/`);

/** A path is replaced only if its first two parts exist here, because a URL's path or a key may look the same. */
export const hidePaths = (text: string): string =>
  text.replaceAll(/(?:(?<![\w.$)}/])|(?<=file:\/\/))((?:\/[\w.@+-]+){2})(?:\/[\w.@+-]+)*/g, (path, start: string) =>
    isCommonPath(path) || !existsSync(start) ? path : `/path/to/${basename(path)}`,
  );

export const hidePrivateText = (text: string): string => hidePaths(hideSecrets(text));

/**
 * Masks the secrets and the local paths in a node's start details. It also reduces the program's path to its name, so
 * that the reader's `PATH` decides which version runs.
 */
export function hideStartDetails(start: NodeSetup): NodeSetup {
  const { command, environment, files, folder } = start;
  const isOnHost = (start.image ?? start.build) === undefined;
  const hide = isOnHost ? hidePrivateText : hideSecrets;
  // Keep a mask that names its variable, so that the reader knows which values are the same.
  const hideSetting = (name: string, value: string): string =>
    isCredentialName(name) && !/^\$\{\w+\}$/.test(hide(value)) ? mask : hide(value);
  const hideWord = (word: string, index: number): string => {
    if (index === 0) return isOnHost && !word.startsWith(folder) ? basename(word) : word;
    const previous = command[index - 1] ?? '';
    return previous.startsWith('-') && !word.startsWith('--') ? hideSetting(previous, word) : hide(word);
  };
  return {
    ...start,
    command: command.map(hideWord),
    environment: Object.fromEntries(
      Object.entries(environment).map(([name, value]) => [name, hideSetting(name, value)]),
    ),
    files: Object.fromEntries(Object.entries(files).map(([path, text]) => [path, hide(text)])),
  };
}
