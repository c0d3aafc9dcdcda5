/**
 * Renders charts as PNG files without a browser. This file loads a native library, so import it lazily and expect the
 * import to fail on some machines.
 */
import { createRequire } from 'node:module';
import { GlobalFonts } from '@napi-rs/canvas';
import type { ChartConfiguration } from 'chart.js';
import { ChartJSNodeCanvas } from 'chartjs-node-canvas';

/**
 * The font families of the plots. The fonts come from an npm package, because containers often have no system fonts,
 * and text would then silently be missing.
 */
export const fonts = { regular: 'harness plots', bold: 'harness plots bold' } as const;

const require = createRequire(new URL('./png.js', import.meta.url));
const files = {
  regular: require.resolve('@fontsource/dejavu-sans/files/dejavu-sans-latin-400-normal.woff2'),
  bold: require.resolve('@fontsource/dejavu-sans/files/dejavu-sans-latin-700-normal.woff2'),
};
GlobalFonts.registerFromPath(files.regular, fonts.regular);
GlobalFonts.registerFromPath(files.bold, fonts.bold);

/** Renders charts of a fixed size, given in CSS pixels, at a device pixel ratio of 2. */
export class PngPainter {
  readonly #canvas: ChartJSNodeCanvas;

  constructor(size: { readonly width: number; readonly height: number }) {
    this.#canvas = new ChartJSNodeCanvas({ ...size, backgroundColour: 'white' });
  }

  /** Renders a chart. Its text must use one of `fonts`. */
  draw({ options, ...chart }: ChartConfiguration): Uint8Array {
    return this.#canvas.renderToBufferSync({ ...chart, options: { ...options, devicePixelRatio: 2 } });
  }
}
