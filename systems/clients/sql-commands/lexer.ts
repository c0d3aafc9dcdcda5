/**
 * Splits SQL into tokens, as far as that is needed to find the ends of statements and clauses. The libraries that split
 * statements do not know E'' strings, nested comments, # comments or the commands of a shell.
 */
import type { Lexicon } from './dialect.ts';

export interface Token {
  /**
   * `quoted` is a string or a quoted name. `body` is code that must stay in one piece: a dollar quote, or one of MySQL's
   * executable comments. `unclosed` is a quote or a comment that lasts to the end of the text.
   */
  readonly type: 'space' | 'comment' | 'word' | 'quoted' | 'body' | 'symbol' | 'unclosed';
  readonly text: string;
}

type Patterns = readonly (readonly [Token['type'], RegExp])[];

/** A doubled quote reads as two adjacent tokens, which is enough here. The first pattern that matches applies. */
const patterns: Readonly<Record<Lexicon['family'], Patterns>> = {
  postgres: [
    ['comment', /--[^\n]*/y],
    ['quoted', /[eE]'[^'\\]*(?:(?:\\.|'')[^'\\]*)*'|'[^']*'|"[^"]*"/sy],
    ['body', /\$([\p{L}_][\p{L}\d_]*|)\$.*?\$\1\$/suy],
    ['unclosed', /(?:[eE]?'|"|\$(?:[\p{L}_][\p{L}\d_]*)?\$).*/suy],
    ['word', /[\p{L}\d_][\p{L}\d_$]*/uy],
  ],
  mysql: [
    ['comment', /(?:--(?=\s)|#)[^\n]*|\/\*(?!M?!).*?\*\//sy],
    ['body', /\/\*.*?\*\//sy],
    ['quoted', /'[^'\\]*(?:\\.[^'\\]*)*'|"[^"\\]*(?:\\.[^"\\]*)*"|`[^`]*`/sy],
    ['unclosed', /(?:['"`]|\/\*).*/sy],
    ['word', /[\p{L}\d_]+/uy],
  ],
  sqlite: [
    ['comment', /--[^\n]*|\/\*.*?\*\//sy],
    ['quoted', /'[^']*'|"[^"]*"|`[^`]*`|\[[^\]]*\]/y],
    ['unclosed', /(?:['"`[]|\/\*).*/sy],
    ['word', /[\p{L}\d_]+/uy],
  ],
};

const space = /\s+/y;

export function matchAt(pattern: RegExp, text: string, at: number): string | undefined {
  pattern.lastIndex = at;
  return pattern.exec(text)?.[0];
}

function readNestedComment(text: string, at: number): Token {
  const marks = /\/\*|\*\//g;
  marks.lastIndex = at;
  let depth = 0;
  for (let mark = marks.exec(text); mark !== null; mark = marks.exec(text)) {
    depth += mark[0] === '/*' ? 1 : -1;
    if (depth === 0) return { type: 'comment', text: text.slice(at, marks.lastIndex) };
  }
  return { type: 'unclosed', text: text.slice(at) };
}

export function readToken(text: string, at: number, { family }: Lexicon): Token {
  const blank = matchAt(space, text, at);
  if (blank !== undefined) return { type: 'space', text: blank };
  if (family === 'postgres' && text.startsWith('/*', at)) return readNestedComment(text, at);
  for (const [type, pattern] of patterns[family]) {
    const found = matchAt(pattern, text, at);
    if (found !== undefined) return { type, text: found };
  }
  return { type: 'symbol', text: text.charAt(at) };
}
