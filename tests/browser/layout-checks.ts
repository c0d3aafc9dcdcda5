/** The checks of layout and contrast that the page of every run must pass. */
import { describe, expect, test } from 'vitest';
import { fixtures, incidentRuns } from '../../reports/testing/fixtures.ts';
import { hostile } from '../../reports/testing/hostile.ts';
import type { Fixture } from '../../reports/testing/runs.ts';
import type { Visit } from './chromium.ts';
import { lowContrast } from './contrast.ts';
import { coveredMarks, firstScreenProblems, overlappingLabels, screens } from './incident-checks.ts';

export const allPages: { readonly [name: string]: () => Fixture } = { ...fixtures, hostile };

/** The pages that are checked for every change. The extended tests check the others. */
export const sampledPages: readonly string[] = ['valid', 'violated', 'traced'];

const openFolds = `for (const fold of document.querySelectorAll('.fold')) fold.open = true`;
const background = 'getComputedStyle(document.body).backgroundColor';

export function testLayout(names: readonly string[], open: (name: string, query?: string) => Promise<Visit>): void {
  describe.each(names.filter((name) => name in incidentRuns))('the incident of %s', (name) => {
    test.each(screens)(
      'is on a first screen of at most 150 words, with no overlaps at %d by %d pixels',
      async (width, height) => {
        const { page } = await open(name);
        await page.setViewportSize({ width, height });
        expect(await firstScreenProblems(page)).toEqual([]);
        expect(await coveredMarks(page)).toEqual([]);
        expect(await overlappingLabels(page)).toEqual([]);
        await page.close();
      },
    );
  });

  // Each test makes several checks, because loading a page takes longer than most of them.
  test.each(names)('%s: loads without requests or errors, has enough contrast, and fits any width', async (name) => {
    const { page, errors, requests } = await open(name, '?theme=light');
    await page.locator('body').click({ position: { x: 5, y: 5 } });
    await page.evaluate(openFolds);
    expect(await page.evaluate(background)).toBe('rgb(251, 251, 250)');
    expect(await page.evaluate(lowContrast)).toEqual([]);
    const widths: number[] = [1280, 1000, 720, 360];
    const found: unknown[] = [];
    for (const width of widths) {
      await page.setViewportSize({ width, height: 900 });
      found.push(await page.evaluate('document.documentElement.scrollWidth'));
    }
    expect(found).toEqual(widths);
    expect({ errors, requests }).toEqual({ errors: [], requests: [] });
    await page.close();
  });

  test.each(names)(
    '%s: has enough contrast in the dark theme, and prints on white without controls or overflow',
    async (name) => {
      const { page } = await open(name, '?theme=dark');
      await page.evaluate(openFolds);
      expect(await page.evaluate(background)).toBe('rgb(13, 14, 16)');
      expect(await page.evaluate(lowContrast)).toEqual([]);
      await page.emulateMedia({ media: 'print' });
      // A4 minus its margins, at 96 pixels per inch.
      await page.setViewportSize({ width: 703, height: 1000 });
      expect(await page.evaluate('document.documentElement.scrollWidth <= document.documentElement.clientWidth')).toBe(
        true,
      );
      expect(await page.locator('button:visible, select:visible, header:visible').count()).toBe(0);
      expect(await page.evaluate(background)).toBe('rgb(255, 255, 255)');
      await page.close();
    },
  );
}
