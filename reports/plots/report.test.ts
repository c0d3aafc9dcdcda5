import { createCanvas, loadImage } from '@napi-rs/canvas';
import { expect, test } from 'vitest';
import type { ReportFiles } from '../../src/report/reporter.ts';
import { violated } from '../testing/runs.ts';
import { plotsReport, plotsReportWith } from './report.ts';

function folder(path: string | null) {
  const written = new Map<string, { readonly content: Uint8Array; readonly summary: string | undefined }>();
  const printed: string[] = [];
  const files: ReportFiles = {
    folder: path,
    write: async (name, content, summary) => void written.set(name, { content: content as Uint8Array, summary }),
    print: (text) => void printed.push(text),
    colour: false,
  };
  return { files, written, printed };
}

/** Counts the dark pixels in the rows from `top` to `bottom`. */
async function darkPixels(png: Uint8Array, top: number, bottom: number): Promise<number> {
  const image = await loadImage(png);
  const context = createCanvas(image.width, image.height).getContext('2d');
  context.drawImage(image, 0, 0);
  const { data } = context.getImageData(0, top, image.width, bottom - top);
  return data.filter((red, index) => index % 4 === 0 && red < 150).length;
}

test('a stored run gets three plots with titles and summaries', async () => {
  const { run, history } = violated();
  const { files, written, printed } = folder('store/x');
  await plotsReport.write(run, history, files);
  expect([...written].map(([path, { summary }]) => [path, summary])).toEqual([
    ['latency-raw.png', 'latency of every operation'],
    ['latency-quantiles.png', 'latency quantiles'],
    ['rate.png', 'throughput and availability'],
  ]);
  for (const { content } of written.values()) {
    const { width, height } = await loadImage(content);
    expect([width, height]).toEqual([2400, 1000]);
    // Check the title and the time labels.
    expect(await darkPixels(content, 0, 44)).toBeGreaterThan(1000);
    expect(await darkPixels(content, 960, 1000)).toBeGreaterThan(100);
  }
  expect(printed).toEqual([]);
});

test('a run that is not stored or has no operations gets no plots', async () => {
  const { run, history } = violated();
  const { files, written } = folder(null);
  await plotsReport.write(run, history, files);
  await plotsReport.write({ ...run, counts: { ...run.counts, operations: 0 } }, [], { ...files, folder: 'store/x' });
  expect(written.size).toBe(0);
});

test('a machine that cannot draw prints a message and writes nothing', async () => {
  const { run, history } = violated();
  const { files, written, printed } = folder('store/x');
  const report = plotsReportWith(() => Promise.reject(new Error('Cannot find native binding.')));
  await report.write(run, history, files);
  expect(written.size).toBe(0);
  expect(printed).toMatchInlineSnapshot(`
    [
      "Skipped the PNG plots, because the drawing library failed to load: Cannot find native binding.",
    ]
  `);
});
