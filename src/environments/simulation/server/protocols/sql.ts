/** Names and classifies the SQL statements of PostgreSQL and MySQL. */
import type { MessageRole } from '../../../../core/observed/messages.ts';
import { type Message, type Rules, Transaction } from './protocol.ts';
import { maxPieceBytes } from './reader.ts';

/**
 * Each pattern matches a comment (group 1), a quoted identifier (group 2) or a literal. An unterminated one extends to
 * the end of the text, so that a truncated statement shows no data either.
 */
const tokens = {
  postgres:
    /(--[^\n]*|\/\*.*?(?:\*\/|$))|"([^"]*)"?|\bE(?:'[^'\\]*(?:\\.?[^'\\]*)*'?)+|(?:\b[BNX])?(?:'[^']*'?)+|\$([a-z_]\w*|)\$.*?(?:\$\3\$|$)|(?<![\w$])(?:\$|\.)?\d(?:e[+-]|[\w.])*/gis,
  mysql:
    /((?:--\s|#)[^\n]*|\/\*M?!\d*|\*\/|\/\*.*?(?:\*\/|$))|`([^`]*)`?|(?:\b[BNX]|\b_\w{1,12} ?)?(?:'[^'\\]*(?:\\.?[^'\\]*)*'?|"[^"\\]*(?:\\.?[^"\\]*)*"?)+|(?<![\w$])\.?\d(?:e[+-]|[\w.])*/gis,
};

/** The replacements that make a statement independent of its data, once its literals are question marks. */
const rewrites: readonly (readonly [RegExp, string])[] = [
  [/\s+/g, ' '],
  [/ ?, ?/g, ', '],
  [/(?<=[([]) | (?=[)\]])/g, ''],
  [/(?<!\b(?:is|not) )\b(?:null|true|false)\b|\bdefault(?=[,)])/gi, '?'],
  // A minus sign belongs to the number unless it follows an operand.
  [/(?<=(?:[-+*/=<>(,[]|\b(?:select|then|else|and|between)) ?)-\?/gi, '?'],
  [/\?::\w+(?:\[\])?/g, '?'],
  // Lists, rows and conditions are repeated once for each item of a batch.
  [/\?(?:, \?)+/g, '?'],
  [/\barray\[\??\](?:::\w+\[\])?/gi, '?'],
  [/(\([^()]*(?:\([^()]*\)[^()]*)*\))(?:(?:, | or )\1)+/gi, '$1'],
  [/( when [^?]{0,200}\?\)? then [^?]{0,20}\?(?: as \w+\))?)\1+/gi, '$1'],
  [/(?: union (?:all )?select \?(?![^ ;)]| (?!union )))+/gi, ''],
  // Query builders write a list of one item as an equality.
  [/(?<!\bnot) in \(\?\)/gi, ' = ?'],
  [/(?<![\w.])([\w.]+ ?= ?\?)(?: or \1)+/gi, '$1'],
  // ORMs number their savepoints, cursors, prepared statements and temporary tables.
  [/\b(savepoint|rollback to(?! savepoint)|current of) [^ ;]+/gi, '$1 ?'],
  [
    /((?:^|;) ?(?:declare|close|(?:deallocate )?prepare(?! transaction)|deallocate|execute|(?:fetch|move)(?: [\w?]+){0,3}(?= \w))) [^ ;(]+/gi,
    '$1 ?',
  ],
  [/(?<=_)(?=[a-f]{0,32}\d)[\da-f]{8,}|\d{4}[\d_]*/g, '?'],
  // These settings come first, and would crowd the actual query out of the name.
  [/(?<=; ?)set local [^;]*; ?|^ ?set statement .{1,200}? for /gi, ''],
];

/** Returns the statements of a query, without their data. */
export function parseSql(query: string, dialect: 'postgres' | 'mysql'): readonly string[] {
  const bare = query.replaceAll(tokens[dialect], (_, comment?: string, identifier?: string) =>
    comment === undefined ? (identifier?.replaceAll(/\W/g, '_') ?? '?') : ' ',
  );
  const text = rewrites.reduce((result, [pattern, replacement]) => result.replaceAll(pattern, replacement), bare);
  // The end of a very long query is not read. Cut the query at its first value, so that its name stays the same.
  if (query.length > maxPieceBytes - 1_024) return [`long query ${text.split('?', 1)[0]}`];
  return text.split(';').flatMap((statement) => statement.trim() || []);
}

/** Shortens a name by leaving out column lists and the qualifiers of tables and columns. */
export const abbreviateSql = (name: string): string =>
  name
    .replaceAll(/\bselect (?:(?!\bselect\b).){24,}? from /gi, (list) => `${list.slice(0, 7)}...${list.slice(-6)}`)
    .replace(/(\binto [\w.]+ ?)\([^()]{16,}\)/i, '$1(...)')
    .replaceAll(/\b\w+\.(?=\w)/g, '');

const locking = /\b(?:for (?:no key |key )?(?:update|share)|lock in share mode|next value for)\b/i;
const setting = /^(?:set (?!.*\b(?:global|persist|password)\b)|(?:reset|use|discard|deallocate|listen|unlisten) )/i;

/** Returns the role of a statement that neither starts nor ends a transaction. `write` is the role of a plain write. */
function classify(statement: string, write: MessageRole, { isHarmless }: Rules): MessageRole {
  if (setting.test(statement)) return 'handshake';
  if (/^(?:show|describe|fetch|move|close) /i.test(statement)) return 'read';
  if (/^(?:insert|update|delete|replace|merge|copy|notify) /i.test(statement)) return write;
  if (!/^\(*(?:select|with|declare)\b/i.test(statement) || locking.test(statement)) return 'durable';
  if (/\b(?:into|update|delete)\b/i.test(statement)) return write;
  const calls = [...statement.matchAll(/\b(?:(\w+)\.)?(\w+) ?\(/g)];
  if (calls.some(([, schema, word = '']) => !isHarmless(word, schema))) return 'durable';
  return /\bfrom\b/i.test(statement) ? 'read' : 'handshake';
}

const rolesByWeight: readonly MessageRole[] = ['durable', 'in-transaction', 'read', 'handshake'];

/** Follows the transactions of one connection. */
export class SqlSession {
  readonly #rules: Rules;
  #transaction: Transaction | null = null;
  #autocommits = true;

  constructor(rules: Rules) {
    this.#rules = rules;
  }

  /** Adopts the state that the server has reported. Must not be called while later requests await their replies. */
  synchronize(isInTransaction: boolean, autocommits = true): void {
    this.#transaction = isInTransaction ? (this.#transaction ?? new Transaction()) : null;
    this.#autocommits = autocommits;
  }

  /** Returns the request that runs these statements. */
  run(statements: readonly string[]): Message {
    const all = statements.map((statement) => this.#run(statement));
    if (all.length === 1) return all[0] as Message;
    const role = rolesByWeight.find((one) => all.some((message) => message.role === one)) ?? 'handshake';
    return { name: [...new Set(statements)].join('; ') || 'empty query', role };
  }

  #run(name: string): Message {
    const transaction = this.#transaction;
    if (/^(?:savepoint|release|rollback(?: \w+)? to) /i.test(name)) return { name, role: 'in-transaction' };
    if (/^(?:begin|start transaction)\b(?! not atomic)/i.test(name)) {
      this.#transaction ??= new Transaction();
      // MySQL commits an open transaction when the next one starts.
      return { name, role: transaction?.hasChanged === true ? 'durable' : 'in-transaction' };
    }
    if (/^(?:commit|end|rollback|abort)\b(?! prepared)/i.test(name)) {
      this.#transaction = null;
      if (/^(?:rollback|abort)/i.test(name))
        return { name, role: transaction?.hasChanged === true ? 'in-transaction' : 'read' };
      return (transaction ?? new Transaction()).commit(name);
    }
    if (transaction?.hasChanged === true && /^set .*autocommit/i.test(name)) return transaction.commit(name);
    if (!this.#autocommits) this.#transaction ??= new Transaction();
    const write = this.#transaction === null ? 'durable' : 'in-transaction';
    const request = { name, role: classify(name, write, this.#rules) };
    return this.#transaction?.add(request) ?? request;
  }
}
