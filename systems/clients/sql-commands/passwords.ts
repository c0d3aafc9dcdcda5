/** Keeps the passwords in a user's file out of the history, which records each statement as it is sent. */
import type { Lexicon } from './dialect.ts';
import { type Statement, findRunnable } from './split.ts';

const accountStatement = /\b(?:(?:create|alter)(?: or replace)? (?:role|user|group)|grant)\b|^set password\b/i;

/** The words that precede a password or its hash. In dynamic SQL, the password may be appended to a string. */
const keywords = String.raw`\b(?:password\s*'\s*\|\|\s*quote_literal\s*\(|password(?!\s*'\s*\|\|)(?:\s+for\s+[^\s=]+\s*=|\s*[=(])?|identified\s+(?:(?:with|via)\s+\S+\s+)?(?:by|as|using)|(?<=['"]\s+)replace)\s*`;

/**
 * Returns a pattern for a clause such as `PASSWORD 'secret'`. It allows for doubled quotes, which occur inside dynamic
 * SQL. Only MySQL reads a backslash as an escape in every string.
 */
function matchClause({ family }: Lexicon): RegExp {
  const character = family === 'mysql' ? String.raw`\\.|(?!\2).` : String.raw`(?!\2).`;
  const quoted = String.raw`(''(?=[^\s',;)])|'|")(?:${character}|\2\2(?!'))*\2`;
  return new RegExp(String.raw`(${keywords})(?:${quoted}|e'(?:\\.|''|[^'])*'|(\$\w*\$).*?\3)`, 'gis');
}

/** Matches a call of `format` up to the argument that fills `PASSWORD %L`, which is the last one that is a string. */
const formatCall =
  /(\bformat\s*\(\s*'[^']*\bpassword\s+%L[^'%]*'(?:\s*,\s*(?:'[^']*'|\w+))*\s*,\s*)'(?:''|[^'])*'(?=\s*\))/gi;

/** The replacement for each password. It mixes cases, digits and punctuation to satisfy MySQL's password policies. */
const placeholder = 'Redacted-by-harness-1';

/**
 * Returns the statement with its passwords replaced. A MySQL password hash becomes a dummy hash, which the server
 * accepts.
 */
export function replacePasswords(statement: Statement, lexicon: Lexicon): string {
  if (!accountStatement.test(findRunnable(statement))) return statement.text;
  return statement.text
    .replaceAll(formatCall, `$1'${placeholder}'`)
    .replaceAll(matchClause(lexicon), (whole, start: string, quote?: string, dollarQuote?: string) => {
      const mark = quote ?? dollarQuote ?? "'";
      return `${start}${mark}${/\*[\dA-F]{40}/.test(whole) ? `*${'0'.repeat(40)}` : placeholder}${mark}`;
    });
}
