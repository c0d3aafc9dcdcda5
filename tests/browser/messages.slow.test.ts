import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { traced } from '../../reports/testing/traced-run.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { whyNoBrowser } from './chromium.ts';
import { Pages } from './pages.ts';

function withKeyStep(): ReturnType<typeof traced> {
  const { run, history } = traced();
  const trace = run.messageTrace!;
  const story = trace.story.with(2, { ...trace.story[2]!, isDecisive: true });
  return { run: { ...run, messageTrace: { ...trace, story } }, history };
}

function withPicture(): ReturnType<typeof traced> {
  const { run, history } = traced();
  const trace = run.messageTrace!;
  const pictures = [{ at: trace.story[0]!.at, picture: { caption: 'The logs', height: 400, shapes: [] } }];
  return { run: { ...run, messageTrace: { ...trace, pictures } }, history };
}

let pages: Pages;

const content = (page: Page): Promise<string> => page.locator('#messages [data-content]').innerText();
const height = async (page: Page): Promise<number> =>
  Number(await page.locator('[data-canvas] svg').getAttribute('height'));

/** Whether an element is entirely within the scrolled view of the diagram. */
const isInView = (page: Page, selector: string): Promise<boolean> =>
  page.evaluate<boolean>(`(() => {
    const [heads, view, box] = ['[data-heads]', '[data-viewport]', '[data-canvas] ${selector}']
      .map((one) => document.querySelector(one)?.getBoundingClientRect());
    return box !== undefined && box.top >= heads.bottom && box.bottom <= view.bottom;
  })()`);

describe('the message diagram', needs(whyNoBrowser), () => {
  beforeAll(async () => {
    pages = await Pages.open({ traced, withKeyStep, withPicture, busy: () => traced(0.5) });
  });
  afterAll(async () => {
    await pages?.[Symbol.asyncDispose]();
  });

  test('comes into view on a phone when a step is selected', async () => {
    const { page } = await pages.visit('withPicture');
    await page.setViewportSize({ width: 390, height: 700 });
    await page.locator('[data-sentence="0"]').first().click();
    await expect.poll(async () => (await page.locator('[data-viewport]').boundingBox())?.y).toBeLessThan(350);
    await page.close();
  });

  test('opens at the first step, and filters by level of detail and by type', async () => {
    const { page, errors } = await pages.visit('traced');
    const arrows = page.locator('[data-canvas] .message');
    expect(await page.locator('.lane-name').allTextContents()).toEqual(['process 0', 'process 1', 'n1', 'n2', 'n3']);
    expect(await isInView(page, '[data-badge="0"]')).toBe(true);
    await page.locator('#messages [data-detail="2"]').click();
    await page.locator('#messages [data-scale="f"]').click();
    expect(await arrows.count()).toBe(70);
    for (const fate of ['late', 'duplicate', 'lost'])
      expect(await page.locator(`[data-canvas] .fate-${fate}`).count()).toBe(1);
    await page.locator('[data-show-types]').click();
    await page.locator('#messages').getByRole('button', { name: 'append 42' }).click();
    expect(await arrows.count()).toBe(28);
    expect(errors).toEqual([]);
    await page.close();
  });

  test('marks the key step in the story and in the diagram, and quotes it on the first screen', async () => {
    const { page } = await pages.visit('withKeyStep');
    const cause = await page.locator('[data-note="key step"]').innerText();
    expect(await page.locator('li.key-step').innerText()).toBe(`3\nKey step\n${cause}`);
    expect(await page.locator('.step.key-step').textContent()).toBe('3');
    await page.close();
  });

  test('links the story and the diagram both ways, and shows content on hover and with the keyboard', async () => {
    const { page } = await pages.visit('traced');
    await page.locator('[data-sentence="0"]').click();
    expect(await page.locator('.message.chosen').count()).toBe(5);
    expect(await content(page)).toMatch(/^write from process 0 .*"value":5/s);
    expect(await isInView(page, '.period.chosen')).toBe(true);
    const row = page.locator('.entry', { hasText: 'vote n2 → n1 (cut), n3' });
    await page.locator('[data-sentence="2"]').click();
    await row.hover({ position: { x: 700, y: 5 } });
    expect(await content(page)).toBe(
      'vote from n2 at 0.7000 s · to n1: cut by a partition · to n3: delivered after 1.00 ms\n{"type":"vote","term":2}',
    );
    await page.locator('[data-sentence="2"]').click();
    expect(await page.locator('[data-canvas] .chosen').count()).toBe(0);
    await row.click({ position: { x: 700, y: 5 } });
    expect(await page.locator('.story [aria-current="true"]').innerText()).toContain('n2 is elected');
    await page.keyboard.press('ArrowDown');
    expect(await content(page)).toBe('0.7010 s\nn3 is follower, term 2');
    await page.close();
  });

  test('draws only the visible part of thousands of messages, and zooms with keys and the wheel', async () => {
    const { page } = await pages.visit('busy');
    await page.locator('#messages [data-detail="2"]').click();
    expect(await page.locator('[data-canvas] .message').count()).toBeLessThan(400);
    const viewport = page.locator('[data-viewport]');
    await viewport.press('Home');
    await expect.poll(() => isInView(page, '[data-row="0"]')).toBe(true);
    const before = await height(page);
    await viewport.press('+');
    expect((await height(page)) / before).toBeCloseTo(1.5);
    await viewport.hover();
    await page.keyboard.down('Control');
    await page.mouse.wheel(0, 400);
    await expect.poll(() => height(page)).toBeLessThan(before);
    await page.keyboard.up('Control');
    await viewport.press('0');
    expect((await height(page)) / before).toBeCloseTo(1);
    await page.close();
  });

  test('on a phone, the story is above the diagram, a tap shows content, and two fingers zoom', async () => {
    const { page } = await pages.visit('traced');
    await page.setViewportSize({ width: 390, height: 800 });
    await expect.poll(() => page.locator('#messages .caption').count()).toBe(0);
    await page.locator('[data-sentence="4"]').click();
    const view = await page.locator('[data-viewport]').boundingBox();
    const story = await page.locator('.story').boundingBox();
    expect(view!.y).toBeGreaterThan(story!.y + story!.height);
    const session = await page.context().newCDPSession(page);
    const touch = (type: 'touchStart' | 'touchMove' | 'touchEnd', ...ys: readonly number[]): Promise<unknown> =>
      session.send('Input.dispatchTouchEvent', { type, touchPoints: ys.map((y, id) => ({ x: 350, y, id })) });
    const failure = await page.locator('.entry.is-failure').boundingBox();
    await touch('touchStart', failure!.y + 5);
    await touch('touchEnd');
    await expect.poll(() => content(page)).toContain('offending operation');
    const before = await height(page);
    const middle = view!.y + view!.height / 2;
    await touch('touchStart', middle - 30, middle + 30);
    for (const spread of [45, 60, 75, 90]) await touch('touchMove', middle - spread, middle + spread);
    await touch('touchEnd');
    await expect.poll(() => height(page)).toBeGreaterThan(2.5 * before);
    await page.close();
  });
});
