/** Checks that must pass for the incidents of any page, at any window width. */
import type { Page } from 'playwright-core';

/** The width and height of a large screen, a small screen and a phone. */
export const screens = [
  [1440, 900],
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
  page.evaluate<string[]>(`[...document.querySelectorAll('[data-drawing] svg')].flatMap((drawing) => {
    const frame = drawing.getBoundingClientRect();
    const labels = [...drawing.querySelectorAll('text')].map((text) => ({ text: text.textContent, box: text.getBoundingClientRect() }));
    const covers = (one, other) =>
      one.left < other.right && other.left < one.right && one.top < other.bottom && other.top < one.bottom;
    return labels.flatMap(({ text, box }, index) => [
      ...labels.slice(index + 1).filter((other) => covers(box, other.box)).map((other) => text + ' / ' + other.text),
      ...(box.left < frame.left - 1 || box.right > frame.right + 1 ? [text + ' overflows'] : []),
    ]);
  })`);

/**
 * How far down the page each part of the first incident appears, in screen heights. The parts are the incident's nodes,
 * its fault, the preceding change and the marked item. A part that is not shown is null.
 */
export type Depths = { readonly [what in 'nodes' | 'fault' | 'change' | 'mark']: number | null };

export const measureDepths = (page: Page): Promise<Depths> =>
  page.evaluate<Depths>(`(() => {
    const depth = (selector) => {
      const element = document.querySelector(selector);
      return element === null ? null : (element.getBoundingClientRect().bottom + scrollY) / innerHeight;
    };
    return {
      nodes: depth('[data-context=nodes] dd'),
      fault: depth('[data-context=fault] dd'),
      change: depth('[data-context=change]'),
      mark: depth('[data-marked]'),
    };
  })()`);
