/** Checks that must pass for the incidents of any page, at any window width. */
import type { Page } from 'playwright-core';
import { visibleWords } from './visible-words.ts';

/** The width and height of a large screen, a small screen and a phone. */
export const screens = [
  [1280, 800],
  [1024, 768],
  [390, 844],
] as const;

/** Returns the marked items whose center is covered by another element. */
export const coveredMarks = (page: Page): Promise<string[]> =>
  page.evaluate<string[]>(`(() => {
    const marks = [...document.querySelectorAll('[data-marked]')].filter((mark) => mark.checkVisibility());
    if (marks.length === 0) return ['nothing is marked'];
    return marks.flatMap((mark) => {
      mark.scrollIntoView({ block: 'center' });
      const { left, top, width, height } = mark.querySelector('rect').getBoundingClientRect();
      const seen = document.elementFromPoint(left + width / 2, top + height / 2);
      return mark.contains(seen) ? [] : [mark.getAttribute('aria-label') + ' is covered by ' + seen?.outerHTML.slice(0, 200)];
    });
  })()`);

/** Returns the labels of drawings that overlap each other or overflow their drawing. */
export const overlappingLabels = (page: Page): Promise<string[]> =>
  page.evaluate<string[]>(`[...document.querySelectorAll('.drawing svg')].flatMap((drawing) => {
    const frame = drawing.getBoundingClientRect();
    const labels = [...drawing.querySelectorAll('text')].map((text) => ({ text: text.textContent, box: text.getBoundingClientRect() }));
    const covers = (one, other) =>
      one.left < other.right && other.left < one.right && one.top < other.bottom && other.top < one.bottom;
    return labels.flatMap(({ text, box }, index) => [
      ...labels.slice(index + 1).filter((other) => covers(box, other.box)).map((other) => text + ' / ' + other.text),
      ...(box.left < frame.left - 1 || box.right > frame.right + 1 ? [text + ' overflows'] : []),
    ]);
  })`);

/** Returns what is wrong with the first screen of a failure: too many words, or a marked item that needs scrolling. */
export async function firstScreenProblems(page: Page): Promise<string[]> {
  await page.evaluate(
    'scrollTo(0, 0), new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))',
  );
  const words = await page.evaluate<string[]>(visibleWords);
  const isMarkSeen = await page.evaluate<boolean>(
    `document.querySelector('[data-marked]').getBoundingClientRect().bottom <= innerHeight`,
  );
  return [
    ...(words.length > 150 ? [`${words.length} words: ${words.join(' ')}`] : []),
    ...(isMarkSeen ? [] : ['the marked item is below the first screen']),
  ];
}
