/** Tests the history view, on the page of a run and on the page of a history file. */
import { writeFile } from 'node:fs/promises';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { colors } from '../../reports/colors.ts';
import { barExtent, layOut } from '../../reports/html/client/timeline/timeline.ts';
import { type Fixture, valid } from '../../reports/testing/runs.ts';
import { writtenHistory } from '../../reports/testing/written-history.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { main } from '../../src/main.ts';
import { executable, whyNoBrowser } from './chromium.ts';
import { lowContrast } from './contrast.ts';
import { Pages } from './pages.ts';

// oxlint-disable-next-line no-console
if (executable === null) console.log('Skipped the browser tests of the history view: chromium is not on the PATH.');

/** Key x is linearizable, and key y has a stale read. */
const { events } = writtenHistory([
  { process: 0, f: 'write', key: 'x', input: 1, from: 1, to: 4 },
  { process: 1, f: 'read', key: 'x', output: 1, from: 2, to: 3 },
  { process: 2, f: 'write', key: 'x', input: 9, from: 2, to: 3, type: 'fail' },
  { process: 0, f: 'write', key: 'y', input: 1, from: 5, to: 6 },
  { process: 1, f: 'write', key: 'y', input: '<img src=x>', from: 6.5, to: 7 },
  { process: 2, f: 'read', key: 'y', output: 1, from: 8, to: 9.9995 },
]);

function run(): Fixture {
  const { run: base } = valid();
  const models = [{ ...base.models[0]!, model: 'linearizable', claimed: true, valid: false }];
  return { run: { ...base, dataType: 'cas-register', models, faults: [], roles: [] }, history: events };
}

let pages: Pages;

const text = (page: Page, name: string): Promise<string> => page.locator(`[data-${name}]`).innerText();
const query = (page: Page): Promise<string> => page.evaluate('location.search');

async function open(name: string, search = ''): Promise<Page> {
  const { page, errors, requests } = await pages.visit(name, search);
  await expect.poll(() => text(page, 'count')).not.toBe('');
  await page.locator('[data-lanes]').scrollIntoViewIfNeeded();
  expect({ errors, requests }).toEqual({ errors: [], requests: [] });
  return page;
}

/** Returns the position of a time on a lane within the view, while it shows the whole run. */
async function positionOf(page: Page, lane: number, time: number): Promise<{ readonly x: number; readonly y: number }> {
  const geometry = layOut({ from: 0, to: 10 }, (await page.locator('[data-lanes]').boundingBox())!.width, 3, []);
  const [top, height] = barExtent(geometry, lane);
  return { x: geometry.x(time), y: top + height / 2 };
}

/** Returns the color of the view at a time on a lane, or `down` pixels below. */
async function colorAt(page: Page, lane: number, time: number, down = 0): Promise<string> {
  const { x, y } = await positionOf(page, lane, time);
  const pixel = await page.evaluate<number[]>(
    `[...document.querySelector('[data-lanes] canvas').getContext('2d').getImageData(${x}, ${y + down}, 1, 1).data]`,
  );
  return `#${Buffer.from(pixel.slice(0, 3)).toString('hex')}`;
}

describe('the history view', needs(whyNoBrowser), () => {
  beforeAll(async () => {
    pages = await Pages.open({ run });
  });
  afterAll(async () => {
    await pages?.[Symbol.asyncDispose]();
  });

  test.each(['#run', '#operation-0'])(
    'is in view when a copied URL has a filter, after a visit to %s',
    async (hash) => {
      const page = await open('run', hash);
      await page.getByLabel('Key', { exact: true }).selectOption({ label: 'key y' });
      await expect.poll(() => query(page)).toBe('?key=y');
      expect(new URL(page.url()).hash).toBe('');
      const { page: copy } = await pages.browser.visit(page.url());
      await expect.poll(async () => (await copy.locator('[data-lanes]').boundingBox())?.y).toBeLessThan(900);
      await Promise.all([page.close(), copy.close()]);
    },
  );

  test('draws each operation on the lane of its process, and the points of the chosen key', async () => {
    const page = await open('run', '?key=x&theme=dark');
    const { read, write, card, ink } = colors;
    expect([
      await colorAt(page, 0, 3.5),
      await colorAt(page, 1, 2.1),
      await colorAt(page, 2, 2.5),
      await colorAt(page, 2, 2.5, 3),
    ]).toEqual([write[1], read[1], write[1], card[1]]);
    // The write takes effect before the read that saw it returns.
    expect(await colorAt(page, 0, 1 + 2 / 3)).toBe(ink[1]);
    expect(await text(page, 'order')).toBe(
      'Key x is linearizable. The points show one legal order (2 steps); there may be others.',
    );
    await page.close();
  });

  test('describes an operation on hover, and steps through the legal prefix with the keyboard', async () => {
    const page = await open('run');
    const lanes = page.locator('[data-lanes]');
    await lanes.hover({ position: await positionOf(page, 2, 2.5) });
    await expect.poll(() => text(page, 'pointed')).toContain('process 2 · key x · write 9');
    await lanes.click({ position: await positionOf(page, 0, 5.5) });
    await expect.poll(() => text(page, 'pointed')).toContain('step 1 of 2, state after: 1');
    await page.keyboard.press('ArrowDown');
    await expect.poll(() => text(page, 'pointed')).toContain('step 2 of 2, state after: "<img src=x>"');
    await page.keyboard.press('ArrowDown');
    await expect.poll(() => text(page, 'pointed')).toContain('impossible · the legal prefix ends when it returns');
    expect(await text(page, 'details')).toContain('process 2 · key y · read 1');
    expect(await text(page, 'order')).toContain('longest legal prefix (2 steps), which ends at 9.9995 s');
    await page.close();
  });

  test('shares its range with the plots and the list, and keeps the range and the filters in the URL', async () => {
    const page = await open('run');
    const lanes = page.locator('[data-lanes]');
    await lanes.dragTo(lanes, {
      sourcePosition: await positionOf(page, 1, 4.5),
      targetPosition: await positionOf(page, 1, 7.5),
    });
    await expect.poll(() => text(page, 'count')).toBe('2 of 6 operations');
    await expect.poll(() => text(page, 'status')).toBe('2 operations in view.');
    await page.getByLabel('Process', { exact: true }).selectOption({ label: 'process 1' });
    await expect.poll(() => query(page)).toMatch(/^\?from=4\.[45]\d*&to=7\.[45]\d*&process=1$/);
    await page.reload();
    await expect.poll(() => text(page, 'count')).toBe('1 of 6 operations');
    await page.getByRole('button', { name: 'Reset zoom' }).click();
    await expect.poll(() => query(page)).toBe('?process=1');
    await page.evaluate("location.hash = '#operation-0'");
    await expect.poll(() => query(page)).toBe('');
    await page.close();
  });

  test('on the page of a file without timestamps, shows positions and zooms to the violation on a phone', async () => {
    const path = `${pages.path('file')}.jsonl`;
    await writeFile(path, events.map((event) => `${JSON.stringify({ ...event, time: undefined })}\n`).join(''));
    const quiet = { print: () => {}, note: () => {}, colour: false };
    expect(await main(['check', path, '--html', pages.path('file')], quiet)).toBe(1);
    const page = await open('file');
    await page.setViewportSize({ width: 390, height: 800 });
    await page.getByRole('button', { name: 'Show the violation' }).click();
    await expect.poll(() => query(page)).toContain('key=y');
    expect(await text(page, 'pointed')).toContain('invoked at position 11 · completed at position 12 · impossible');
    expect(await page.locator('[data-drawing] .item.impossible').count()).toBe(1);
    expect(await page.locator('img').count()).toBe(0);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
    expect(await page.evaluate(lowContrast)).toEqual([]);
    await page.close();
  });
});
