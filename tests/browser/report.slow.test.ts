import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { withIncident } from '../../reports/testing/incident-runs.ts';
import { type Fixture, violated } from '../../reports/testing/runs.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { type Visit, executable, whyNoBrowser } from './chromium.ts';
import { firstScreenProblems } from './incident-checks.ts';
import { allPages, sampledPages, testLayout } from './layout-checks.ts';
import { Pages } from './pages.ts';

// oxlint-disable-next-line no-console
if (executable === null) console.log('Skipped the browser tests of the run page: chromium is not on the PATH.');

const repeat = <T>(items: readonly T[], times: number): T[] => Array.from({ length: times }, () => items).flat();

/** A run with as many faults and incidents as `explore` produces. */
function crowded(): Fixture {
  const { run, history } = violated();
  return { run: { ...run, faults: repeat(run.faults, 30), incidents: repeat(run.incidents, 6) }, history };
}

/** A run whose nodes log long JSON lines. */
function jsonLog(): Fixture {
  const { run, history } = violated();
  const incident = run.incidents[0]!;
  const log = [
    { node: 'n1', text: JSON.stringify({ t: 1, msg: 'Election won', pad: 'x'.repeat(900), by: '<b>(vote' }) },
    { node: 'n2', text: 'election lost' },
    { node: 'n2', text: 'y'.repeat(2000) },
  ].map((line) => ({ ...line, at: incident.window.to }));
  return { run: { ...run, incidents: [{ ...incident, log, logLeftOut: 7 }] }, history };
}

/** A failure whose texts alone would fill the first screen. */
const wordy = (): Fixture =>
  withIncident(violated(), { cause: 'a b c, '.repeat(40), likelyCause: 'd e f. '.repeat(40) });

let pages: Pages;

const open = (name: string, query = ''): Promise<Visit> => pages.visit(name, query);

describe('the page of a run, opened from disk', needs(whyNoBrowser), () => {
  beforeAll(async () => {
    pages = await Pages.open({ ...allPages, crowded, jsonLog, wordy });
  });
  afterAll(async () => {
    await pages?.[Symbol.asyncDispose]();
  });

  test('hostile values do not execute on load, focus or click', async () => {
    const { page, errors } = await open('hostile');
    for (const element of await page.locator('[tabindex="0"], button, a').all()) await element.focus();
    for (const summary of await page.locator('summary').all())
      if (await summary.isVisible()) await summary.press('Enter');
    expect(await page.evaluate('globalThis.hostile')).toBeUndefined();
    expect(await page.locator('img, iframe, object, [onerror], [onload], [onfocus]').count()).toBe(0);
    expect(errors).toEqual([]);
    await page.close();
  });

  test('the security policy blocks scripts and requests even if a value is injected as HTML', async () => {
    const { page, errors } = await open('valid');
    await page.evaluate(
      `document.body.insertAdjacentHTML('beforeend', '<img src="http://127.0.0.1:9/x" onerror="globalThis.hostile=1"><b id="last"></b>')`,
    );
    await expect.poll(() => errors.length).toBeGreaterThan(0);
    expect(errors.join('\n')).toContain('Content Security Policy');
    expect(await page.evaluate('globalThis.hostile')).toBeUndefined();
    await page.close();
  });

  describe('an incident', () => {
    const drawing = '.first-screen [data-case]:not([hidden]) [data-drawing]';

    test('is drawn with a lane per process and node, a cross on the impossible operation, arrows and the fault', async () => {
      const { page } = await open('violated');
      const lanes = page.locator(drawing);
      expect(await lanes.locator('text.name').allTextContents()).toEqual([
        'process 1',
        'process 3',
        'process 7',
        'n1',
        'n2',
        'n3',
        'n4',
        'n5',
      ]);
      expect(await lanes.locator('.item.impossible .cross').count()).toBe(1);
      expect(await lanes.locator('.arrow').count()).toBe(3);
      expect(await lanes.locator('text.fault').allTextContents()).toEqual(['partition n1 n2 | n3 n4 n5']);
      await page.close();
    });

    test('is drawn once it becomes visible, if the page was hidden while loading', async () => {
      const { page } = await open('violated');
      await page.addInitScript(`new MutationObserver((changes, observer) => {
        if (document.body === null) return;
        document.body.style.display = 'none';
        observer.disconnect();
      }).observe(document, { childList: true, subtree: true })`);
      await page.reload();
      expect(await page.locator('[data-marked]').count()).toBe(0);
      await page.evaluate(`document.body.style.display = ''`);
      await page.locator('[data-marked]').first().waitFor();
      await page.close();
    });

    test('filters its log by text and node from the keyboard, and names the omitted lines', async () => {
      const { page, errors } = await open('jsonLog');
      await page.locator('[data-fold=Logs] summary').first().press('Enter');
      const log = page.locator('.node-log:visible');
      const shown = async (): Promise<string[]> => [
        await log.getByRole('status').innerText(),
        ...(await log.locator('[data-line]:visible td:last-child').allInnerTexts()).map((text) =>
          text.replace(/(.)\1{9,}/, '$1'),
        ),
      ];
      const whole = 'Election won pad=x by=<b>(vote';
      expect(await shown()).toEqual(['3 lines', 'Election won pad=x…', 'election lost', 'y…']);
      await log.getByRole('button', { name: 'Expand lines' }).press('Enter');
      expect(await shown()).toEqual(['3 lines', whole, 'election lost', 'y']);
      for (const key of ['Enter', 'Shift+Tab', 'Shift+Tab']) await page.keyboard.press(key);
      await page.keyboard.type('ELECT');
      expect(await shown()).toEqual(['2 of 3 lines', whole, 'election lost']);
      await page.keyboard.type(' <b>(');
      expect(await shown()).toEqual(['1 of 3 lines', whole]);
      expect(await log.locator('mark:visible').allInnerTexts()).toEqual(['Elect', '<b>(']);
      for (const key of ['Tab', 'n', '2']) await page.keyboard.press(key);
      expect(await shown()).toEqual(['0 of 3 lines']);
      expect(await log.locator('[data-failure]').isVisible()).toBe(true);
      expect(await log.locator('.left-out').innerText()).toMatchInlineSnapshot(
        `"The filter covers only this excerpt, which omits 7 more lines of this period and the end of 1 long line. Full logs: n1"`,
      );
      expect(errors).toEqual([]);
      await page.close();
    });

    test('scrolls its log to the failure', async () => {
      const { page } = await open('transactions');
      await page.locator('[data-fold=Logs] summary').first().click();
      const below = () =>
        page.evaluate<number>(`(() => {
        const [log, failure] = ['.scroll', '[data-failure]'].map((one) => document.querySelector(one).getBoundingClientRect());
        return failure.bottom - log.bottom;
      })()`);
      await expect.poll(below).toBeLessThanOrEqual(0);
      await page.close();
    });

    test('steps through its order with the arrow keys, and fades pending operations', async () => {
      const { page } = await open('violated');
      const cards = (): Promise<string[]> => page.locator('article:visible [data-step].done').allInnerTexts();
      const description = (): Promise<string> => page.locator('article:visible [data-description]').first().innerText();
      await page.locator('article:visible [data-fold=Proof] summary').first().click();
      expect(await description()).toBe('Rejected: the value is 42 here, and the read saw 41.');
      await page.locator('article:visible [data-move="-1"]').first().focus();
      await page.keyboard.press('ArrowLeft');
      expect([await description(), (await cards()).length]).toEqual(['Process 3: write 42. Key 17 is now 42.', 2]);
      await page.keyboard.press('Home');
      expect(await description()).toBe('Nothing has taken effect yet.');
      expect(await page.locator(`${drawing} .pending`).count()).toBe(3);
      await page.keyboard.press('End');
      expect(await page.locator(`${drawing} .pending`).count()).toBe(0);
      await page.close();
    });

    test('highlights the operation or arrow that a focused text refers to, and shows a tooltip', async () => {
      const { page } = await open('violated');
      await page.locator('article:visible [data-fold=Proof] summary').first().click();
      await page.locator('article:visible .token').first().focus();
      expect(await page.locator(`${drawing} .item.highlighted`).getAttribute('class')).toContain('impossible');
      expect(await page.locator('#tooltip').innerText()).toContain('process 7 at n1: read 41');
      await page.locator('article:visible .reasons li').nth(1).focus();
      expect(await page.locator(`${drawing} .arrow.highlighted`).getAttribute('aria-label')).toContain(
        'Process 3 finished',
      );
      await page.close();
    });

    test('shows the counterexample of another key when it is selected', async () => {
      const { page } = await open('bare');
      await page.locator('[data-choose]').selectOption('1');
      expect(await page.locator(`${drawing} .value.offending`).textContent()).toBe('read null: impossible');
      await page.close();
    });

    test('is drawn when it is expanded', async () => {
      const { page } = await open('violated');
      const other = page.locator('#incidents .folds > details');
      expect(await other.locator('.item').count()).toBe(0);
      await other.locator('summary').first().click();
      await expect.poll(() => other.locator('.item.impossible').count()).toBe(1);
      await page.close();
    });
  });

  test('long texts are folded, so that the first screen keeps its word limit', async () => {
    const { page } = await open('wordy');
    expect(await firstScreenProblems(page)).toEqual([]);
    await page.locator('.rest summary').first().press('Enter');
    expect(await firstScreenProblems(page)).toEqual([expect.stringMatching(/^\d+ words/)]);
    await page.close();
  });

  testLayout(sampledPages, open);

  test('on a phone, long lists are collapsed and the navigation reaches the last section', async () => {
    const { page } = await open('crowded');
    await page.setViewportSize({ width: 390, height: 844 });
    await page.reload();
    expect(await page.locator('#incidents article:visible, .faults:visible, .files:visible').count()).toBe(0);
    expect(await page.evaluate<number>('document.documentElement.scrollHeight')).toBeLessThan(9 * 844);
    await page.locator('header nav a').last().click();
    expect(page.url()).toMatch(/#operations$/);
    await page.locator('[data-fold=Faults] summary').click();
    expect(await page.locator('.faults').isVisible()).toBe(true);
    await page.close();
  });

  test('the command is copied, or selected if the browser denies clipboard access', async () => {
    const { page } = await open('violated');
    await page.locator('[data-copy]').click();
    await expect.poll(() => page.locator('[data-copy]').innerText()).toMatch(/^(?:Copied|Selected)$/);
    expect(await page.locator('.command code').innerText()).toBe(violated().run.command);
    await page.close();
  });
});
