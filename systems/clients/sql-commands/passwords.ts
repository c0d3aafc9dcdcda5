/** Keeps the passwords in a user's file out of the history, which records each statement as it is sent. */

const accountStatement = /\b(?:(?:create|alter)(?: or replace)? (?:role|user|group)|grant)\b|^set password\b/i;

/** Matches a password or its hash. In a function's body or in dynamic SQL, the quotes may be doubled. */
const passwordClause =
  /(\b(?:password(?:\s+for\s+[^\s=]+\s*=|\s*[=(])?|identified\s+(?:(?:with|via)\s+\S+\s+)?(?:by|as|using))\s*)(?:e?(''(?=[^\s',;)])|'|")(?:(?!\2)[^\\]|\\.|\2\2(?!'))*\2|(\$\w*\$).*?\3)/gis;

/** It has the kinds of character that the password policies of MySQL demand. */
const placeholder = 'Redacted-by-harness-1';

/** `code` is the statement without comments. A hash of MySQL is replaced by one of the same form, which the server accepts. */
export const replacePasswords = (text: string, code: string): string =>
  accountStatement.test(code)
    ? text.replaceAll(passwordClause, (whole, start: string, quote?: string, dollarQuote?: string) => {
        const mark = quote ?? dollarQuote;
        return `${start}${mark}${/\*[\dA-F]{40}/.test(whole) ? `*${'0'.repeat(40)}` : placeholder}${mark}`;
      })
    : text;
