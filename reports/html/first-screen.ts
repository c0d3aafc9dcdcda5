/** The first screen of a failure: the headline, one sentence, the cause, and the drawing of the counterexample. */
import { capitalize } from '../../src/core/format.ts';
import { type Tone, mark } from './marks.ts';
import { type Content, type Markup, html } from './markup.ts';
import { countWords } from './words.ts';

/** The limits in words. `frame` is reserved for the top bar, the folds and the heading of the next section. */
const maxWords = { screen: 150, frame: 19, text: 88, sentence: 42 } as const;

export interface ShownFailure {
  readonly tone: Tone;
  readonly headline: string;
  readonly sentence: string;
  /** The cause or a hint, most important first. */
  readonly notes: readonly Note[];
  readonly evidence: Markup;
  /** The notes about the whole run. They follow the drawing, and are never shortened. Default: none. */
  readonly totals?: readonly Note[];
  /** The path of the bug report in the run's folder, if it has one. */
  readonly bugReport?: string | undefined;
}

export interface Note {
  readonly label: string;
  readonly text: string;
}

/** The drawing may use the words that the text leaves over (see client/drawing/labels.ts). */
export function firstScreen({
  tone,
  headline,
  sentence,
  notes,
  evidence,
  totals = [],
  bugReport,
}: ShownFailure): Markup {
  const link = bugReport === undefined ? '' : 'Bug report';
  let used = countWords([headline, link, ...notes.map(({ label }) => label)].join(' '));
  const fit = (text: string, limit: number): Content => {
    const [shown, rest] = splitText(text, limit);
    used += countWords(shown) + Number(rest !== '');
    return rest === ''
      ? shown
      : html`${shown}
          <details class="rest">
            <summary>more</summary>
            ${rest}
          </details>`;
  };
  const lede = fit(sentence, maxWords.sentence);
  const items = notes.map(({ label, text }) => noteItem(label, fit(text, maxWords.text - used)));
  return html`<section class="verdict first-screen" aria-labelledby="headline">
    <h1 id="headline" class="${tone}">${mark(tone)}${headline}</h1>
    <div class="lede">${lede}</div>
    ${items.length > 0 && html`<dl class="notes">${items}</dl>`}
    <article
      class="card"
      data-incident
      data-max-words="${maxWords.screen - maxWords.frame - used}"
      aria-label="Evidence"
    >
      ${evidence}
    </article>
    ${bugReport !== undefined && html`<p class="bug-report"><a href="${bugReport}">${link}</a></p>`}
    ${totals.length > 0 && html`<dl class="notes totals">${totals.map((note) => noteItem(note.label, note.text))}</dl>`}
  </section>`;
}

const noteItem = (label: string, text: Content): Markup =>
  html`<dt>${capitalize(label)}</dt>
    <dd data-note="${label}">${text}</dd>`;

/** Splits a text after at most `limit` words: at the end of a sentence if possible, or else of a clause. */
function splitText(text: string, limit: number): readonly [shown: string, rest: string] {
  if (countWords(text) <= limit) return [text, ''];
  const words = text.split(/(?<=\s)(?=\S)/, Math.max(0, limit));
  const after = (end: RegExp): number => words.findLastIndex((word, index) => index >= limit / 3 && end.test(word)) + 1;
  const shown = words.slice(0, after(/\.\s/) || after(/[,;]\s/) || words.length).join('');
  return [shown, text.slice(shown.length)];
}
