/**
 * Guesses which statements dynamic SQL in a user's file will run, so that they get the same safety check as literal ones.
 */
import type { Lexicon } from './dialect.ts';
import { readToken } from './lexer.ts';

/** Dynamic SQL inside dynamic SQL is read up to this depth. */
const maxDepth = 4;

/** Lists the contents of the strings in a text, including those in the body of a function. */
function listStrings(text: string, lexicon: Lexicon, depth = 0): readonly string[] {
  const strings: string[] = [];
  let isAdjacent = false;
  for (let at = 0; at < text.length;) {
    const { type, text: token } = readToken(text, at, lexicon);
    at += token.length;
    if (type === 'quoted') {
      const content = token.replace(/^[eE]?./, '').slice(0, -1);
      // A doubled quote reads as two adjacent tokens.
      strings.push(isAdjacent ? `${strings.pop()}'${content}` : content);
    } else if (type === 'body' && depth < maxDepth) {
      const body = token.replace(/^(\$[^$]*\$)(.*)\1$/s, '$2').replace(/^\/\*(.*)\*\/$/s, '$1');
      const inner = listStrings(body, lexicon, depth + 1);
      // The outermost dollar quote is a function's body, and any other may be a statement.
      strings.push(...(depth === 0 ? [] : [body]), ...inner);
    }
    isAdjacent = type === 'quoted';
  }
  return strings;
}

/**
 * Returns several ways in which a statement's string literals could be concatenated at run time: directly, or with a
 * quoted value between them. The placeholders `%L` and `%s` of `format` are replaced by such a value too.
 */
export function guessBuiltStatements(statement: string, lexicon: Lexicon): readonly string[] {
  const strings = listStrings(statement, lexicon).map((text) => text.replaceAll(/%(?:\d+\$)?[Ls]/g, "'x'"));
  const joined = ['', ' ', "'x'", " 'x' "].map((gap) => strings.join(gap) + gap);
  const withValuesAtSpaces = strings.map((text) => (text.endsWith(' ') ? `${text}'x'` : text)).join('');
  return [...joined, withValuesAtSpaces].map((text) => text.replaceAll(/\s+/g, ' '));
}
