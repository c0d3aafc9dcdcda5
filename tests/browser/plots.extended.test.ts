import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { colors } from '../../reports/colors.ts';
import { gutter } from '../../reports/plots/axes.ts';
import { margins } from '../../reports/plots/frame.ts';
import { violated } from '../../reports/testing/runs.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { executable, whyNoBrowser } from './chromium.ts';
import { Pages } from './pages.ts';

// oxlint-disable-next-line no-console
if (executable === null) console.log('Skipped the browser tests of the plots: chromium is not on the PATH.');

let pages: Pages;

/** The run lasts 53.17 s, and has three faults and two incidents. */
const end = 53.171;

/** These functions run in the page. */
const pixelsOf = `(canvas) => new Uint32Array(canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height).data.buffer)`;
const countColours = `(canvas) => new Set((${pixelsOf})(canvas)).size`;
const hasColour = `(colour) => {
  const [red, green, blue] = [1, 3, 5].map((at) => parseInt(colour.slice(at, at + 2), 16));
  return (${pixelsOf})(document.querySelector('canvas')).includes(new Uint32Array(Uint8Array.of(red, green, blue, 255).buffer)[0]);
}`;

describe('the plots of a run', needs(whyNoBrowser), () => {
  beforeAll(async () => {
    pages = await Pages.open({ run: violated });
  });
  afterAll(async () => {
    await pages?.[Symbol.asyncDispose]();
  });

  const all = '25 operations in view.';
  const status = (page: Page): Promise<string> => page.locator('[data-status]').innerText();

  const open = async (width = 1280): Promise<Page> => {
    const { page } = await pages.visit('run');
    await page.setViewportSize({ width, height: 1200 });
    await page.evaluate("document.querySelector('#plots').scrollIntoView()");
    await expect.poll(() => status(page)).toBe(all);
    return page;
  };

  /** Returns the screen position of a time, halfway up the latency plot, when the whole run is shown. */
  const positionOf = async (page: Page, time: number): Promise<readonly [x: number, y: number]> => {
    const { x, y, width, height } = (await page.locator('canvas').first().boundingBox())!;
    const left = x + margins.left + gutter;
    const right = x + width - margins.right;
    return [left + (time / end) * (right - left), y + height / 2];
  };

  test('zoom to a dragged range, and reset', async () => {
    const page = await open();
    const [from, y] = await positionOf(page, 30);
    const [to] = await positionOf(page, 40);
    await page.mouse.move(from, y);
    await page.mouse.down();
    await page.mouse.move(to, y);
    expect(await page.locator('[data-selection]').isVisible()).toBe(true);
    await page.mouse.up();
    await page.mouse.move(1, 1);
    await expect.poll(() => status(page)).toBe('4 operations in view.');
    await page.getByRole('button', { name: 'Reset zoom' }).click();
    await expect.poll(() => status(page)).toBe(all);
    await page.close();
  });

  test('zoom to a fault or an incident selected in the menu or above the plots', async () => {
    const page = await open();
    const menu = page.getByLabel('Zoom to');
    expect(
      await menu.locator('optgroup').evaluateAll((groups) => groups.map((group) => group.children.length)),
    ).toEqual([2, 3]);
    await menu.selectOption({ label: '33.12 s: kill n2 n5' });
    await expect.poll(() => status(page)).toBe('4 operations in view.');
    await menu.selectOption('');
    await expect.poll(() => status(page)).toBe(all);

    const [x] = await positionOf(page, 35);
    const { y } = (await page.locator('canvas').first().boundingBox())!;
    // The labels are in rows below the legend.
    for (let down = 30; (await status(page)) !== 'kill n2 n5'; down += 4) await page.mouse.move(x, y + down);
    await page.mouse.down();
    await page.mouse.up();
    await page.mouse.move(1, 1);
    await expect.poll(() => status(page)).toBe('4 operations in view.');
    await page.close();
  });

  test('can be used with the keyboard and the wheel', async () => {
    const page = await open();
    await page.locator('[data-track]').focus();
    for (const key of ['+', '+']) await page.keyboard.press(key);
    await expect.poll(() => status(page)).toBe('3 operations in view.');
    await page.keyboard.press('Escape');
    await expect.poll(() => status(page)).toBe(all);
    await page.mouse.move(...(await positionOf(page, 33)));
    await page.keyboard.down('Control');
    await page.mouse.wheel(0, -1000);
    await page.keyboard.up('Control');
    await page.mouse.move(1, 1);
    await expect.poll(() => status(page)).not.toBe(all);
    await page.close();
  });

  test('pan with one finger, zoom with two, and let the page scroll vertically', async () => {
    const page = await open(390);
    const session = await page.context().newCDPSession(page);
    /** Performs a gesture with one path per finger. */
    const touch = async (
      ...fingers: readonly (readonly [from: [number, number], to: [number, number]])[]
    ): Promise<void> => {
      for (let step = 0; step <= 10; step++) {
        const touchPoints = fingers.map(([from, to], id) => {
          const [x, y] = ([0, 1] as const).map((axis) => from[axis] + ((to[axis] - from[axis]) * step) / 10);
          return { id, x: x ?? 0, y: y ?? 0 };
        });
        await session.send('Input.dispatchTouchEvent', { type: step === 0 ? 'touchStart' : 'touchMove', touchPoints });
      }
      await session.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
    };
    const [x, y] = await positionOf(page, 30);
    await touch(
      [
        [x, y],
        [x - 90, y],
      ],
      [
        [x + 40, y],
        [x + 90, y],
      ],
    );
    await expect.poll(() => status(page)).toBe('4 operations in view.');
    await touch([
      [x, y],
      [x + 150, y],
    ]);
    await expect.poll(() => status(page)).not.toBe('4 operations in view.');
    const scrolled = (): Promise<unknown> => page.evaluate('scrollY');
    const before = await scrolled();
    await touch([
      [x, y],
      [x, y - 100],
    ]);
    await expect.poll(scrolled).not.toBe(before);
    await page.close();
  });

  test('navigate from a point to its operation', async () => {
    const page = await open();
    const [x, middle] = await positionOf(page, 38.62);
    const ring = page.locator('[data-ring]');
    for (let y = middle - 100; !(await ring.isVisible()); y += 5) await page.mouse.move(x, y);
    const text = await status(page);
    expect(text).toContain('process 9 · n4 · key 23 · read null · invoked at 38.6200 s · 4.40 ms · impossible');
    await page.mouse.down();
    await page.mouse.up();
    await expect.poll(() => page.locator('[data-details]').innerText()).toContain('key 23 · read null');
    expect(page.url()).toMatch(/#operation-\d+$/);
    await page.close();
  });

  test.each([390, 1024, 1280])('fit into a window of %s pixels, and show something in each plot', async (width) => {
    const page = await open(width);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(width);
    expect(
      await page.evaluate(
        `[...document.querySelectorAll('.plot canvas')].map(${countColours}).filter((count) => count > 20)`,
      ),
    ).toHaveLength(3);
    await page.close();
  });

  test('are printed in the light theme', async () => {
    const page = await open();
    /** Whether the first plot contains the read color of a theme. */
    const has = (theme: 0 | 1): Promise<unknown> => page.evaluate(`(${hasColour})('${colors.read[theme]}')`);
    await page.emulateMedia({ colorScheme: 'dark' });
    await expect.poll(() => has(1)).toBe(true);
    await page.evaluate("dispatchEvent(new Event('beforeprint'))");
    expect([await has(0), await has(1)]).toEqual([true, false]);
    await page.evaluate("dispatchEvent(new Event('afterprint'))");
    expect([await has(0), await has(1)]).toEqual([false, true]);
    await page.close();
  });
});
