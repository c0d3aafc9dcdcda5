/** The light and dark colors of the page. tests/browser checks their contrast. */
import { colors } from '../../colors.ts';
import { mono, sans } from '../fonts.ts';

const css = String.raw;

const properties = Object.entries(colors)
  .map(([name, [light, dark]]) => `--${name}: light-dark(${light}, ${dark});`)
  .join('\n    ');

export const palette: string = css`
  :root {
    color-scheme: light dark;
    ${properties}
    --sans: ${sans};
    --mono: ${mono};
  }
  :root[data-theme='light'] {
    color-scheme: light;
  }
  :root[data-theme='dark'] {
    color-scheme: dark;
  }
`;
