/** Tests the list of operations on the page of a run. */
import { stat } from 'node:fs/promises';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { hostile } from '../../reports/testing/hostile.ts';
import { longRun } from '../../reports/testing/long-run.ts';
import { type Fixture, faultFree, violated } from '../../reports/testing/runs.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { executable, whyNoBrowser } from './chromium.ts';
import { lowContrast } from './contrast.ts';
import { Pages } from './pages.ts';

// oxlint-disable-next-line no-console
if (executable === null) console.log('Skipped the browser tests of the operations list: chromium is not on the PATH.');

const operations = 300_000;
const all: { readonly [name: string]: () => Fixture } = {
  long: () => longRun(operations),
  violated,
  hostile,
  faultFree,
};

let pages: Pages;

const count = (page: Page): Promise<string> => page.locator('[data-count]').innerText();
const texts = (page: Page, cell: string): Promise<string[]> =>
  page.locator(`[data-rows] [role=row] .${cell}`).allInnerTexts();
const current = (page: Page): Promise<string> => page.locator('[data-details]').innerText();

async function open(name: string, query = ''): Promise<Page> {
  const { page } = await pages.visit(name, query);
  await expect.poll(() => count(page)).not.toBe('');
  return page;
}

describe('the list of operations', needs(whyNoBrowser), () => {
  beforeAll(async () => {
    pages = await Pages.open(all);
  });
  afterAll(async () => {
    await pages?.[Symbol.asyncDispose]();
  });

  describe('of 300,000 operations', () => {
    test('fits into a page of less than 3 MB, and only visible rows exist', async () => {
      expect((await stat(pages.path('long'))).size).toBeLessThan(3e6);
      const page = await open('long');
      expect(await count(page)).toBe('300,000 operations');
      expect(await page.locator('[data-rows] [role=row]').count()).toBeLessThan(50);
      await page.close();
    });

    test('is filtered by key, operation type, outcome and text at once', async () => {
      const page = await open('long');
      await page.getByLabel('Key', { exact: true }).selectOption({ label: 'key k77' });
      expect(await count(page)).toBe('200 of 300,000 operations');
      await page.getByRole('button', { name: 'cas' }).click();
      await page.getByRole('button', { name: 'ok', exact: true }).click();
      await page.getByLabel('Search').fill('found');
      expect(new Set(await texts(page, 'key'))).toEqual(new Set(['k77']));
      for (const call of await texts(page, 'call')) expect(call).toMatch(/^cas 0→\d+ found \d+$/);
      await page.getByLabel('Search').fill('nothing like this');
      expect(await count(page)).toBe('0 of 300,000 operations');
      expect(await page.getByText('No matching operations.').isVisible()).toBe(true);
      await page.close();
    });

    test('jumps to any operation, and to its end', async () => {
      const page = await open('long', '#operation-432101');
      const id = await page.evaluate<string>(`location.hash.slice(1)`);
      expect(id).toBe('operation-432101');
      await page.locator('[data-list]').press('End');
      const last = page.locator('[aria-selected=true]');
      expect(await last.getAttribute('aria-rowindex')).toBe(
        await page.locator('[data-list]').getAttribute('aria-rowcount'),
      );
      await page.close();
    });
  });

  describe('is used with the keyboard', () => {
    test('row by row, page by page, and to both ends', async () => {
      const page = await open('violated');
      const list = page.locator('[data-list]');
      const row = async (key: string): Promise<number> => {
        await list.press(key);
        const selected = page.locator('[aria-selected=true]');
        expect(await list.getAttribute('aria-activedescendant')).toBe(await selected.getAttribute('id'));
        await expect.poll(() => isInside(page)).toBe(true);
        return Number(await selected.getAttribute('aria-rowindex'));
      };
      const rows = Number(await list.getAttribute('aria-rowcount'));
      expect([await row('Home'), await row('ArrowUp'), await row('ArrowDown'), await row('ArrowDown')]).toEqual([
        2, 2, 3, 4,
      ]);
      expect([await row('End'), await row('ArrowDown'), await row('ArrowUp')]).toEqual([rows, rows, rows - 1]);
      const up = await row('PageUp');
      expect(rows - 1 - up).toBeGreaterThan(5);
      expect(await row('PageDown')).toBe(rows - 1);
      await page.close();
    });
  });

  describe('is reached from anywhere in the page', () => {
    test.each(['click', 'Enter'])('by %s, which clears the filters that hide the operation', async (way) => {
      const page = await open('violated');
      await page.getByLabel('Process', { exact: true }).selectOption({ label: 'process 1' });
      await page.getByRole('button', { name: 'read', exact: true }).click();
      const { run, history } = violated();
      const reads = history.filter(({ type, f }) => type === 'invoke' && f === 'read').length;
      const { id } = run.models[0]!.counterexamples[0]!.operations[2]!;
      await page.evaluate(`{
        const mark = document.createElement('span');
        mark.dataset.go = '${id}';
        mark.tabIndex = 0;
        mark.textContent = 'the stale read';
        document.querySelector('#main').prepend(mark);
      }`);

      if (way === 'click') await page.getByText('the stale read').click();
      else await page.getByText('the stale read').press('Enter');

      await expect.poll(() => page.evaluate('location.hash')).toBe(`#operation-${id}`);
      await expect.poll(() => current(page)).toContain(`Operation ${id} · process 7 · n1`);
      expect(await count(page)).toBe(`${reads} of 25 operations`);
      expect(await page.getByRole('button', { name: 'read', exact: true }).getAttribute('aria-pressed')).toBe('true');
      expect(await page.evaluate(`document.activeElement.matches('[data-list]')`)).toBe(true);
      expect(await isInside(page)).toBe(true);
      await page.close();
    });

    test('by URL, and reports an operation that is missing', async () => {
      const page = await open('violated', '#operation-4000');
      expect(await current(page)).toBe('Operation 4000 is not included in this page. Look for it in history.jsonl.');
      await page.close();
    });
  });

  test('hostile values stay text under every filter', async () => {
    const page = await open('hostile');
    await page.locator('[data-list]').press('Home');
    for (let row = 0; row < 40; row++) await page.locator('[data-list]').press('ArrowDown');
    for (const control of await page.locator('[data-operations] button').all()) await control.click();
    expect(await page.evaluate('globalThis.hostile')).toBeUndefined();
    expect(await page.locator('[data-operations] :is(img, script, svg[onload])').count()).toBe(0);
    const names = await page.getByLabel('Key', { exact: true }).locator('option').allInnerTexts();
    expect(names).toContain('key __proto__');
    expect(names.every((name) => name.length < 120)).toBe(true);
    await page.close();
  });

  test('a browser that cannot unpack the operations links to the history', async () => {
    const { page } = await pages.browser.visit('about:blank');
    await page.addInitScript('delete globalThis.DecompressionStream');
    await page.goto(pages.url('violated'));
    await expect.poll(() => page.locator('[data-fallback]').innerText()).toContain('See history.jsonl');
    expect(await page.locator('[data-operations]').isVisible()).toBe(false);
    await page.close();
  });

  test('in print, a note replaces the list', async () => {
    const page = await open('violated');
    await page.emulateMedia({ media: 'print' });
    expect(await page.locator('[data-operations]').isVisible()).toBe(false);
    expect(await page.locator('#operations').innerText()).toContain('The list of operations is not printed.');
    await page.close();
  });

  test.each(['light', 'dark'])('every text has enough contrast in %s, whatever the outcome', async (theme) => {
    const page = await open('long', `?theme=${theme}`);
    for (const outcome of ['Any', 'failed', 'indeterminate']) {
      await page.getByRole('button', { name: outcome, exact: true }).click();
      expect(await page.evaluate(lowContrast)).toEqual([]);
    }
    await page.close();
  });

  test('on a phone, rows keep time, key, operation and outcome', async () => {
    const page = await open('long');
    await page.setViewportSize({ width: 390, height: 800 });
    await page.getByRole('button', { name: 'failed', exact: true }).click();
    const row = page.locator('[data-outcome=fail]').first();
    const cells = await row.locator('> [role=gridcell]:visible').all();
    const visible = await Promise.all(cells.map(async (cell) => (await cell.getAttribute('class'))?.split(' ')[0]));
    expect(visible).toEqual(['time', 'key', 'call', 'outcome']);
    expect(await row.innerText()).toContain('failed');
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
    await page.close();
  });
});

/** Whether the selected row is visible both within the list and within the viewport. */
const isInside = (page: Page): Promise<boolean> =>
  page.evaluate(`(() => {
    const { left, width, top, height } = document.querySelector('[aria-selected=true]').getBoundingClientRect();
    const found = document.elementFromPoint(left + width / 2, top + height / 2);
    return found !== null && found.closest('[aria-selected=true]') !== null;
  })()`);
