import { formatCount, pluralize } from '../../../src/core/format.ts';
import type { PageDocument, PageElement } from './dom.ts';

/** The length at which log lines are shortened, unless the reader is searching them or has asked for whole lines. */
const previewLength = 160;

/** Filters a node log by text and node. Faults and the failure stay visible, for orientation. */
export function enableLogFilter(document: PageDocument, root: PageElement): void {
  const part = (name: string): PageElement => root.querySelector(`[data-log-${name}]`) as PageElement;
  const search = part('text');
  const node = part('node');
  const whole = part('whole');
  const count = part('count');
  const lines = [...root.querySelectorAll('[data-line]')].map((row) => {
    const cell = row.querySelector('td:last-child') as PageElement;
    return { row, cell, text: cell.textContent ?? '' };
  });
  const hasLongLines = lines.some(({ text }) => text.length > previewLength);
  let showsWhole = false;
  const update = (): void => {
    const words = (search.value.match(/\S+/g) ?? []).map((word) => word.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&'));
    const patterns = words.map((word) => new RegExp(word, 'i'));
    for (const { row, cell, text } of lines) {
      const isOfNode = node.value === '' || node.value === row.dataset['line'];
      row.hidden = !isOfNode || !patterns.every((pattern) => pattern.test(text));
      cell.replaceChildren();
      if (words.length > 0) cell.append(...highlight(document, text, words));
      else cell.append(showsWhole || text.length <= previewLength ? text : `${text.slice(0, previewLength)}…`);
    }
    const matches = lines.filter(({ row }) => !row.hidden).length;
    const total = pluralize(lines.length, 'line');
    count.textContent = words.length === 0 && node.value === '' ? total : `${formatCount(matches)} of ${total}`;
    whole.hidden = !hasLongLines || words.length > 0;
    whole.textContent = showsWhole ? 'Shorten lines' : 'Expand lines';
  };
  const filter = (): void => {
    update();
    // Scroll to the end, because the lines next to the failure matter most.
    const scroll = root.querySelector('.scroll') as PageElement;
    scroll.scrollTop = scroll.querySelector('table')?.clientHeight ?? 0;
  };
  search.addEventListener('input', filter);
  node.addEventListener('change', filter);
  whole.addEventListener('click', () => {
    showsWhole = !showsWhole;
    update();
  });
  update();
}

/** Splits the text into plain parts and marked matches of the patterns. */
const highlight = (document: PageDocument, text: string, patterns: readonly string[]): (PageElement | string)[] =>
  text.split(new RegExp(`(${patterns.join('|')})`, 'i')).map((piece, index) => {
    if (index % 2 === 0) return piece;
    const mark = document.createElement('mark');
    mark.textContent = piece;
    return mark;
  });
