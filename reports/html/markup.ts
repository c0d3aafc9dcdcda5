/**
 * The only place where text becomes HTML. The `html` tag escapes every interpolated value that is not itself a result
 * of `html`, so escaping cannot be forgotten. Long text is truncated, so that no value from a system under test can
 * make the page too large. The only other sources of markup are the functions below for the stylesheet, the script and
 * embedded data.
 */
import { printable } from 'knossos-ts';
import { clip } from '../wording.ts';

/** HTML created by `html`, which is safe inside an element or a double-quoted attribute. */
export class Markup {
  readonly #text: string;

  constructor(text: string) {
    this.#text = text;
  }

  toString(): string {
    return this.#text;
  }
}

export type Content = Markup | string | number | null | false | readonly Content[];

const maxTextLength = 2000;

const entities: { readonly [character: string]: string } = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
  '`': '&#96;',
};

/** Escapes text for HTML. Newlines and tabs are kept, and other invisible characters are shown as code points. */
export const escapeText = (text: string): string =>
  clip(text, maxTextLength)
    .split(/([\n\t])/)
    .map((part) => (part === '\n' || part === '\t' ? part : printable(part)))
    .join('')
    .replace(/[&<>"'`]/g, (character) => entities[character] as string);

/**
 * Splits a long text into pieces that are short enough for `html` not to truncate. Use it for errors, whose end may
 * matter.
 */
export const longText = (text: string): readonly string[] =>
  clip(text, 4 * maxTextLength).match(new RegExp(`[^]{1,${maxTextLength / 2}}`, 'gu')) ?? [];

/**
 * The template tag for HTML. It omits `null` and `false` and joins lists. Attribute values must be in double quotes.
 */
export function html(strings: TemplateStringsArray, ...contents: readonly Content[]): Markup {
  return new Markup(strings.reduce((text, string, index) => text + render(contents[index - 1] ?? null) + string));
}

function render(content: Content): string {
  if (content === null || content === false) return '';
  if (typeof content === 'number') return String(content);
  if (typeof content === 'string') return escapeText(content);
  return content instanceof Markup ? content.toString() : content.map(render).join('');
}

/**
 * Embeds a stylesheet unchanged, so that its hash matches. It must be a constant of this package, never data from a
 * run.
 */
export const styleElement = (stylesheet: string): Markup => new Markup(`<style>${asset(stylesheet)}</style>`);

/** Embeds a script, under the same rules as `styleElement`. */
export const scriptElement = (script: string): Markup => new Markup(`<script>${asset(script)}</script>`);

function asset(text: string): string {
  if (/<\/|<!--|<script/i.test(text)) throw new Error('An embedded asset would close its element early');
  return text;
}

/** Embeds JSON for the page script, which finds it by `attribute`. */
export function dataElement(attribute: string, data: unknown): Markup {
  const text = JSON.stringify(data, (_, part: unknown) =>
    typeof part === 'string' ? clip(part, maxTextLength) : part,
  );
  const escaped = text.replace(
    /[<>&\u2028\u2029]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  return new Markup(`<script type="application/json" ${attribute}>${escaped}</script>`);
}

/** Embeds base64 data for the page script. It needs no escaping and is never truncated. */
export function packedElement(attribute: string, base64: string): Markup {
  if (!/^[\w+/=]*$/.test(base64)) throw new Error('Packed data is not valid base64');
  return new Markup(`<script type="text/plain" ${attribute}>${base64}</script>`);
}
