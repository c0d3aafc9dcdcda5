/** Icons, meters and color classes. Each tone has its own shape, so that no meaning depends on color alone. */
import { type Markup, html } from './markup.ts';

/**
 * The style of an icon. `found` marks an expected violation, caused by a planted bug. `quiet` is for models that the
 * system does not claim, and `note` is neutral.
 */
export type Tone = 'ok' | 'bad' | 'found' | 'open' | 'finding' | 'quiet' | 'note';

const cross = html`<path d="M2 2l6 6M8 2l-6 6" />`;
const shapes: { readonly [tone in Tone]: Markup } = {
  ok: html`<path d="M1.5 5.5L4 8l4.5-6" />`,
  bad: cross,
  found: cross,
  quiet: cross,
  note: html`<path d="M2.5 5h5" />`,
  open: html`<path d="M3 3.4a2 2 0 1 1 2.9 1.7c-.6.3-.9.6-.9 1.2M5 8.6v.1" />`,
  finding: html`<path d="M5 1.6v4.2M5 8.3v.1" />`,
};

/** Renders an icon. It is hidden from screen readers, because the adjacent text has the same meaning. */
export const mark = (tone: Tone): Markup =>
  html`<span class="mark ${tone}" aria-hidden="true"><svg viewBox="0 0 10 10">${shapes[tone]}</svg></span>`;

const swatches: ReadonlySet<string> = new Set(['partition', 'kill', 'pause', 'clock', 'packets', 'disk', 'membership']);

/** Returns the CSS class that sets the color and pattern of a kind of fault. */
export const faultClass = (kind: string): string => `k-${swatches.has(kind) ? kind : 'other'}`;

const functions: ReadonlySet<string> = new Set(['read', 'write', 'cas']);

/** Returns the CSS class that sets the color of an operation type. */
export const functionClass = (f: string): string => `t-${functions.has(f) ? f : 'other'}`;

const meterWidth = 60;

/** Renders a bar for the fraction `part / whole`. It is hidden from screen readers, because the adjacent text has the numbers. */
export const meter = (part: number, whole: number): Markup =>
  html`<svg class="meter" viewBox="0 0 ${meterWidth} 6" aria-hidden="true">
    <rect class="track" width="${meterWidth}" height="6" />
    <rect class="part" width="${whole === 0 ? 0 : Math.round((meterWidth * part) / whole)}" height="6" />
  </svg>`;
