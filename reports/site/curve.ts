import { type Content, html } from '../html/markup.ts';

const [width, height, edge] = [96, 22, 3];

/**
 * Renders a sparkline of a metric over the runs of a plan. Null values are skipped. `isMarked` highlights the last
 * value as unusual.
 */
export function sparkline(values: readonly (number | null)[], isMarked: boolean): Content {
  const known = values.flatMap((value, index) => (value === null ? [] : [{ value, index }]));
  const last = known.at(-1);
  if (last === undefined || known.length < 2) return null;
  const highest = known.reduce((max, { value }) => Math.max(max, value), 0);
  const x = (index: number): string => (edge + (index / (values.length - 1)) * (width - 2 * edge)).toFixed(1);
  const y = (value: number): string =>
    (height - edge - (highest === 0 ? 0 : value / highest) * (height - 2 * edge)).toFixed(1);
  return html`<svg
    class="curve"
    viewBox="0 0 ${width} ${height}"
    width="${width}"
    height="${height}"
    aria-hidden="true"
  >
    <polyline points="${known.map(({ value, index }) => `${x(index)},${y(value)}`).join(' ')}" />
    <circle class="${isMarked ? 'marked' : ''}" cx="${x(last.index)}" cy="${y(last.value)}" r="2.2" />
  </svg>`;
}
