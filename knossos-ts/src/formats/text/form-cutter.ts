/**
 * Splits streamed EDN or JSON into its top-level forms without parsing them: it only counts the brackets that are
 * outside strings, character literals and comments. If the whole text is one list, the forms are the items of that
 * list. Any text between two forms is attached to the form that follows it.
 */
import { lineError } from '../../history/history-error.ts';
import { maxValueDepth, maxEventLength } from '../format.ts';
import { decodePiece, type Piece } from '../piece.ts';
import { tooLong, stripBom } from './text-lines.ts';

export interface Cut {
  readonly text: string;
  /** The 1-based line on which the text starts. */
  readonly line: number;
  /** Whether the text comes after the end of the outer list. */
  readonly isAfterList: boolean;
}

const newline = 10;
const quote = 34;
const hash = 35;
const semicolon = 59;
const less = 60;
const greater = 62;
const backslash = 92;
const open = [40, 91, 123];
const close = [41, 93, 125];

/** The role of each ASCII character; `nothing` for most. */
const roles = new Uint8Array(128);
const role = { nothing: 0, opens: 1, closes: 2, special: 3 };
for (const code of open ?? []) roles[code] = role.opens;
for (const code of close ?? []) roles[code] = role.closes;
for (const code of [newline, quote, hash, backslash, semicolon]) roles[code] = role.special;

/** Returns the change in depth that a character causes inside `#<...>`. The > of an arrow (-> or =>) closes nothing. */
export function angleDepthChange(code: number, previous: number): -1 | 0 | 1 {
  if (code === less) return 1;
  return code === greater && previous !== 45 && previous !== 61 ? -1 : 0;
}

export class FormCutter {
  readonly #hasComments: boolean;
  #rest = '';
  /** The line on which `#rest` starts. */
  #line = 1;
  #newlines = 0;
  #depth = 0;
  #state: 'plain' | 'text' | 'escape' | 'character' | 'comment' | 'hash' | 'object' = 'plain';
  /** Nesting depth inside `#<...>`, which is printed for objects and may contain any text. */
  #angles = 0;
  #previous = 0;
  /** State of the outer list that wraps all events, if there is one. */
  #list: 'unknown' | 'none' | 'open' | 'closed' = 'unknown';
  #isFirst = true;

  /** `hasComments` enables EDN syntax: `;` comments, backslash character literals and `#<...>`. */
  constructor({ hasComments }: { readonly hasComments: boolean }) {
    this.#hasComments = hasComments;
  }

  *push(piece: Piece): Generator<Cut> {
    let text = this.#isFirst ? stripBom(decodePiece(piece)) : decodePiece(piece);
    if (text !== '') this.#isFirst = false;
    if (this.#list === 'unknown') text = this.#detectList(text);
    let start = 0;
    for (let at = 0; at < text.length; at++) {
      if (!this.#step(text.charCodeAt(at))) continue;
      const form = this.#rest + text.slice(start, at + 1);
      this.#rest = '';
      start = at + 1;
      const cut = this.#cut(form);
      if (cut !== undefined) yield cut;
    }
    this.#rest += text.slice(start);
    if (this.#rest.length > maxEventLength) throw tooLong(this.#line);
  }

  /** Whether the last form is complete and only whitespace follows it. */
  get isBetweenForms(): boolean {
    if (this.#depth !== 0 || this.#state !== 'plain' || this.#list === 'unknown' || this.#list === 'closed')
      return false;
    return this.#rest === '' || /^[\s,]*$/.test(this.#rest);
  }

  /**
   * Advances the line count past a single-form line that the caller parsed without the cutter. Returns the number of
   * that line.
   */
  skipLine(): number {
    const line = this.#line + this.#newlines;
    this.#line = line + 1;
    this.#newlines = 0;
    this.#rest = '';
    return line;
  }

  /** Returns the text after the last form, and whether a bracket is still open. */
  end(): Cut & { readonly isOpen: boolean } {
    const isAfterList = this.#list === 'closed';
    return {
      text: this.#rest,
      line: this.#line,
      isAfterList,
      isOpen: this.#depth > 0 || this.#list === 'open',
    };
  }

  /** Detects the outer list: if the text starts with `[` or `(`, that list wraps all events. */
  #detectList(piece: string): string {
    const text = this.#rest + piece;
    const blank = this.#hasComments ? /^(?:[\s,]+|;[^\n]*\n)*/ : /^\s*/;
    const [before = ''] = blank.exec(text) ?? [];
    const first = text.charAt(before.length);
    this.#rest = '';
    if (first === '' || (first === ';' && this.#hasComments)) {
      this.#rest = text;
      return '';
    }
    this.#list = first === '[' || first === '(' ? 'open' : 'none';
    if (this.#list === 'none') return text;
    this.#line += before.split('\n').length - 1;
    return text.slice(before.length + 1);
  }

  /** Returns true if a form ends with this character. */
  #step(code: number): boolean {
    const part = code < 128 ? (roles[code] as number) : role.nothing;
    if (code === newline) this.#newlines++;
    if (this.#state !== 'plain') {
      if (this.#state !== 'hash' || code === less) {
        this.#stepInLiteral(code);
        return false;
      }
      this.#state = 'plain';
    }
    if (part === role.nothing) return false;
    if (part === role.opens) this.#open();
    else if (part === role.closes) return --this.#depth <= 0;
    else if (code === quote) this.#state = 'text';
    else if (this.#hasComments && code === backslash) this.#state = 'character';
    else if (this.#hasComments && code === semicolon) this.#state = 'comment';
    else if (this.#hasComments && code === hash) this.#state = 'hash';
    return false;
  }

  /** Enters a bracket. Rejects excessive nesting at once instead of waiting for the end of the form. */
  #open(): void {
    if (++this.#depth <= maxValueDepth) return;
    const line = this.#line + this.#newlines;
    throw lineError(line, `expected ${this.#hasComments ? 'forms' : 'values'} nested at most ${maxValueDepth} deep`);
  }

  #stepInLiteral(code: number): void {
    if (this.#state === 'escape') this.#state = 'text';
    else if (this.#state === 'character') this.#state = 'plain';
    else if (this.#state === 'comment') {
      if (code === newline) this.#state = 'plain';
    } else if (this.#state === 'hash' || this.#state === 'object') {
      this.#angles += angleDepthChange(code, this.#previous);
      this.#previous = code;
      this.#state = this.#angles === 0 ? 'plain' : 'object';
    } else if (code === quote) this.#state = 'plain';
    else if (code === backslash) this.#state = 'escape';
  }

  #cut(text: string): Cut | undefined {
    const line = this.#line;
    this.#line += this.#newlines;
    this.#newlines = 0;
    const isAfterList = this.#list === 'closed';
    const ends = this.#depth < 0;
    this.#depth = 0;
    if (!ends || this.#list !== 'open' || text.endsWith('}')) return { text, line, isAfterList };
    // This is the closing bracket of the outer list. The text before it belongs to no form.
    this.#list = 'closed';
    return /^[\s,]*\]$|^[\s,]*\)$/.test(text) ? undefined : { text: text.slice(0, -1), line, isAfterList };
  }
}

/** Throws if a form follows the outer list. */
export function rejectTrailing({ line, isAfterList }: Cut): void {
  if (isAfterList) throw lineError(line, 'expected the end of the text after the list, found more');
}
