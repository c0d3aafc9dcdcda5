/**
 * Renders a counterexample: the longest legal order, which the reader can step through, and the alternatives that were
 * ruled out.
 */
import type { Counterexample } from 'knossos-ts';
import { formatCount, pluralize } from '../../../src/core/format.ts';
import { clip } from '../../wording.ts';
import { type Markup, html } from '../markup.ts';
import { functionClass, mark } from '../marks.ts';
import type { OrderCard } from '../order.ts';
import { splitSentence } from '../sentence.ts';

export const counterexampleDetails = (counterexample: Counterexample, cards: readonly OrderCard[]): Markup =>
  html`<details class="counterexample" data-proof>
    <summary>Why no order of these operations is legal</summary>
    ${linkedSentence(counterexample)}
    <div class="columns">${legalOrder(counterexample, cards)} ${alternatives(counterexample)}</div>
  </details>`;

/** Renders the checker's explanation, with each value linked to its operation. */
export const linkedSentence = (counterexample: Counterexample): Markup =>
  html`<p class="sentence">
    ${splitSentence(clip(counterexample.sentence, 1200), counterexample).map((part) =>
      typeof part === 'string'
        ? part
        : html`<span
            class="token ${part.operation.id === counterexample.impossible ? 'impossible' : functionClass(part.operation.f)}"
            tabindex="0"
            data-operation="${part.operation.id}"
            data-go="${part.operation.id}"
            >${part.text}</span
          >`,
    )}
  </p>`;

function legalOrder({ order: steps, operations, verified }: Counterexample, cards: readonly OrderCard[]): Markup {
  const hidden = cards[0]?.skipped ?? 0;
  return html`<div data-stepper>
    <h3>Longest legal order</h3>
    <p class="sub">
      ${formatCount(steps.length)} of ${pluralize(operations.length, 'operation')} can be linearized, in this order. The
      next one cannot. ${!verified && 'This result was not verified by a second checker.'}
      ${hidden > 0 && html`The first ${formatCount(hidden)} are not shown.`}
    </p>
    <ol class="order">
      ${cards.map(({ who, what, state, colour }) => html`<li class="${colour}" data-step><span>${who}</span><span class="what">${what}</span><span class="state">${state}</span></li>`)}
    </ol>
    <div class="step-controls noprint" data-scripted hidden>
      <button class="button" type="button" data-move="-1" aria-label="Previous step">←</button>
      <button class="button" type="button" data-move="1" aria-label="Next step">→</button>
      <button class="button" type="button" data-move="end">Jump to the impossible operation</button>
    </div>
    <output class="description" aria-live="polite" data-description>${cards.at(-1)?.description ?? ''}</output>
  </div>`;
}

const alternatives = ({ alternatives: tried, verified }: Counterexample): Markup =>
  html`<div>
    <h3>${tried.length > 0 ? 'Alternatives ruled out' : 'No other order is legal'}</h3>
    <p class="sub">
      ${verified ? 'A second, independent search found no legal order either.' : 'All orders were tried, and none is legal.'}
    </p>
    ${
      tried.length > 0 &&
      html`<ul class="alternatives">
        ${tried.slice(0, 8).map(
          ({ title, why }) =>
            html`<li>
              ${mark('quiet')}<span><b>${title}</b><span class="why">${why}</span></span>
            </li>`,
        )}
      </ul>`
    }
  </div>`;
