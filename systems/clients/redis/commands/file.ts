/** Reads a user's file of Redis commands. It has one command on each line, quoted as for redis-cli. */
import type { FileEntry } from '../../../../src/store-api/commands/command-fields.ts';
import { type RedisCommand, type Words, largeValue, serializedValue } from './syntax.ts';

/** The commands that must not be sent, with the reason. */
const refusals: readonly (readonly [RegExp, string])[] = [
  [
    /^(?:migrate|replicaof|slaveof|failover|cluster|sentinel|module|debug|config|shutdown|acl|p?sync|replconf)$/,
    'can reach another host, load code, or reconfigure the server',
  ],
  [/^(?:select|swapdb|move)$/, 'uses another database, but all commands share a connection to database 0'],
  [
    /^(?:[ps]?subscribe|monitor|hello|auth|client|quit|exit|reset|connect|watch)$/,
    'changes the connection, which harness also needs for the dumps',
  ],
];

const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', b: '\b', a: '\u0007' };

/** Splits a line into words, in which each character stands for one byte. Returns undefined for unbalanced quotes. */
function splitWords(line: string): Words | undefined {
  const bytes = Buffer.from(line).toString('latin1');
  const word = /([^ \t"']*)(?:"((?:[^"\\]|\\.)*)"|'((?:\\'|[^'])*)')?(?:[ \t]+|$)/sy;
  const words: string[] = [];
  while (word.lastIndex < bytes.length) {
    const match = word.exec(bytes);
    if (match === null) return undefined;
    const [, plain = '', doubleQuoted = '', singleQuoted = ''] = match;
    const unescaped = doubleQuoted.replaceAll(/\\(?:x([\da-fA-F]{2})|(.))/gs, (_, hex?: string, other: string = '') =>
      hex === undefined ? (escapes[other] ?? other) : String.fromCharCode(parseInt(hex, 16)),
    );
    words.push(plain + unescaped + singleQuoted.replaceAll("\\'", "'"));
  }
  return words;
}

function findProblem(words: Words): string | undefined {
  const [name = ''] = words;
  if (/^\*\d+$/.test(name))
    return 'this looks like the wire protocol. Write one command on each line, as for redis-cli';
  const reason = refusals.find(([names]) => names.test(name.toLowerCase()))?.[1];
  if (reason !== undefined) return `${name} ${reason}. Remove the line`;
  const placeholder = words.find((word) => largeValue.test(word) || serializedValue.test(word));
  return placeholder && `harness uses the word ${placeholder} as a placeholder. Change it`;
}

export function* parse(text: string): Generator<FileEntry<RedisCommand>, void> {
  let transaction: { readonly line: number; readonly commands: Words[] } | undefined;
  for (const [index, content] of text.split('\n').entries()) {
    const line = index + 1;
    if (/^\s*(?:#|$|select\s+0\s*$)/i.test(content)) continue;
    const words = splitWords(content.trim());
    const problem = words === undefined ? 'the quotes are unbalanced. Close them on the same line' : findProblem(words);
    if (problem !== undefined) {
      yield { line, problem };
      return;
    }
    const [first = '', ...rest] = words ?? [];
    const name = first.toUpperCase();
    if (transaction === undefined && name === 'MULTI') transaction = { line, commands: [] };
    else if (transaction === undefined) yield { line, command: [name, ...rest] };
    else if (name !== 'EXEC' && name !== 'DISCARD') transaction.commands.push([name, ...rest]);
    else {
      const { commands } = transaction;
      const entry =
        name === 'EXEC' ? { command: { batch: 'MULTI', commands } as const } : { skipped: 'MULTI ... DISCARD' };
      yield { line: transaction.line, ...entry };
      transaction = undefined;
    }
  }
  if (transaction !== undefined) yield { line: transaction.line, problem: 'this transaction never ends. Add EXEC' };
}
