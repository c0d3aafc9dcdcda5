import { type Markup, html } from './markup.ts';

const meterWidth = 60;

/** Renders a bar for the fraction `part / whole`. It is hidden from screen readers, because the adjacent text has the numbers. */
export const meter = (part: number, whole: number): Markup =>
  html`<svg class="meter" viewBox="0 0 ${meterWidth} 6" aria-hidden="true">
    <rect class="track" width="${meterWidth}" height="6" rx="3" />
    <rect class="part" width="${whole === 0 ? 0 : Math.round((meterWidth * part) / whole)}" height="6" rx="3" />
  </svg>`;
