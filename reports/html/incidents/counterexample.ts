/**
 * Renders the counterexample of a key: the checker's explanation with each value linked to its operation, the longest
 * legal order as cards to step through, and the alternatives that were ruled out.
 */
import { type Counterexample, type Operation, printable, type WriteShortage, effectsOf } from 'knossos-ts';
import { formatCount, pluralize } from '../../../src/core/format.ts';
import { clip, formatOperation, formatKey, formatValue } from '../../wording.ts';
import { functionClass, mark } from '../marks.ts';
import { type Markup, html } from '../markup.ts';

export const counterexampleDetails = (counterexample: Counterexample, cards: readonly OrderCard[]): Markup =>
  html`<div class="counterexample">
    ${linkedSentence(counterexample)}
    <div class="columns">
      ${counterexample.shortage === undefined ? html`${legalOrder(counterexample, cards)} ${alternatives(counterexample)}` : writeCount(counterexample, counterexample.shortage)}
    </div>
  </div>`;

/** Renders the checker's explanation, with each value linked to its operation. */
const linkedSentence = (counterexample: Counterexample): Markup =>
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

const maxCounted = 200;

const list = (items: readonly string[]): Markup =>
  html`<ol>
      ${items.slice(0, maxCounted).map((item) => html`<li>${item}</li>`)}
    </ol>
    ${items.length > maxCounted && html`<p class="sub">and ${formatCount(items.length - maxCounted)} more</p>`}`;

/**
 * Renders a write shortage: the register changed to a value more often than operations could have written that value.
 * Shows the changes next to those operations.
 */
function writeCount({ operations, verified }: Counterexample, { value, changes, writers }: WriteShortage): Markup {
  const labels = new Map(
    operations.map((one) => [one.id, `#${one.id} ${formatOperation(one, 24)} (process ${one.process})`]),
  );
  return html`<div>
      <h3>${pluralize(changes.length, 'change')} to ${formatValue(value, 24)}</h3>
      <p class="sub">Each interval needs its own write. # is the index of the invocation.</p>
      ${list(changes.map(({ before, after }) => `${labels.get(before)}, then ${labels.get(after)}`))}
    </div>
    <div>
      <h3>${pluralize(writers.length, 'possible write')}</h3>
      <p class="sub">${verified ? 'An independent check confirmed the count.' : 'The count was not verified.'}</p>
      ${list(writers.map((id) => `${labels.get(id)}`))}
    </div>`;
}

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

export interface OrderCard {
  /** The ids of the operations in this step. The last card has the id of the rejected operation. */
  readonly operations: readonly number[];
  readonly who: string;
  readonly what: string;
  readonly state: string;
  readonly colour: string;
  /** A sentence that describes this step. */
  readonly description: string;
  /** The number of operations omitted before the first card. */
  readonly skipped: number;
}

const maxCards = 40;

interface Step {
  readonly operations: readonly Operation[];
  readonly state: string;
}

export function orderCards(counterexample: Counterexample): readonly OrderCard[] {
  if (counterexample.shortage !== undefined) return [];
  const byId = new Map(counterexample.operations.map((operation) => [operation.id, operation]));
  const steps = groupSteps(counterexample, byId);
  const cards: OrderCard[] = [];
  const visible = steps.slice(-maxCards);
  const skipped = steps.slice(0, -maxCards).reduce((sum, { operations }) => sum + operations.length, 0);
  for (const { operations, state } of visible) {
    const [first] = operations as readonly [Operation, ...Operation[]];
    const several = operations.length > 1;
    const what = formatOperation(first, 24);
    const key = formatKey(counterexample.key, 24);
    cards.push({
      operations: operations.map(({ id }) => id),
      who: several ? pluralize(operations.length, 'operation') : `process ${first.process}`,
      what: several ? `${what} ×${operations.length}` : what,
      state: `state ${clip(printable(state), 40)}`,
      colour: functionClass(first.f),
      description: `${several ? `${operations.length} times` : `Process ${first.process}:`} ${what}. Key ${key} is now ${clip(printable(state), 80)}.`,
      skipped,
    });
  }
  return [...cards, lastCard(counterexample, byId, steps.at(-1)?.state)];
}

function groupSteps({ order }: Counterexample, byId: ReadonlyMap<number, Operation>): readonly Step[] {
  const steps: Step[] = [];
  for (const { operation: id, state } of order) {
    const operation = byId.get(id);
    if (operation === undefined) continue;
    const last = steps.at(-1);
    const alike = last?.operations[0];
    const repeats =
      effectsOf(operation).readOnly &&
      alike !== undefined &&
      last?.state === state &&
      formatOperation(alike) === formatOperation(operation);
    if (last !== undefined && repeats) steps[steps.length - 1] = { state, operations: [...last.operations, operation] };
    else steps.push({ state, operations: [operation] });
  }
  return steps;
}

function lastCard(
  { rejected, impossible }: Counterexample,
  byId: ReadonlyMap<number, Operation>,
  state: string | undefined,
): OrderCard {
  const operation = byId.get(rejected.operation) ?? byId.get(impossible);
  return {
    operations: [rejected.operation],
    who: operation === undefined ? '✗' : `✗ process ${operation.process}`,
    what: operation === undefined ? 'next operation' : formatOperation(operation, 24),
    state: state === undefined ? 'no legal first step' : `state ${clip(printable(state), 40)}`,
    colour: 'rejected',
    description: `Rejected: ${clip(rejected.why, 400).replace(/[.]?$/, '.')}`,
    skipped: 0,
  };
}

export type SentencePart = string | { readonly text: string; readonly operation: Operation };

/** Splits a sentence into plain text and values. Joining the parts restores the sentence. */
export function splitSentence(sentence: string, counterexample: Counterexample): readonly SentencePart[] {
  const printed = printable(sentence);
  const parts: SentencePart[] = [];
  let from = 0;
  for (const { index, text } of occurrences(printed, counterexample)) {
    const operation = findOperation(printed.slice(0, index), text, counterexample);
    if (operation === undefined) continue;
    if (index > from) parts.push(printed.slice(from, index));
    parts.push({ text, operation });
    from = index + text.length;
  }
  if (from < printed.length) parts.push(printed.slice(from));
  return parts;
}

const maxValueLength = 80;

/** Returns the values of an operation that a sentence may mention. */
function mentionableValues(operation: Operation): readonly string[] {
  const { input, output } = operation;
  const { target, reads } = effectsOf(operation);
  return (target === 'register' ? [input, ...reads.map(({ value }) => value)].flat() : [input, output])
    .filter((value) => value !== null && typeof value !== 'object')
    .map((value) => formatValue(value, maxValueLength));
}

const readsNull = (operation: Operation): boolean => effectsOf(operation).reads.some(({ value }) => value === null);

function* occurrences(
  printed: string,
  { operations }: Counterexample,
): Generator<{ readonly index: number; readonly text: string }> {
  const texts = [...new Set(operations.flatMap(mentionableValues))].toSorted((one, other) => other.length - one.length);
  if (operations.some(readsNull)) texts.push('null');
  if (texts.length === 0) return;
  const words = texts.map((text) => text.replace(/[^\w\s]/g, String.raw`\$&`)).join('|');
  // A number after "process" or "key", or before a unit, is not a value.
  const value = new RegExp(
    String.raw`(?<![\w.,-]|(?:[Pp]rocess|[Pp]rocesses|[Kk]ey|[Nn]ode|[Oo]peration) )(?:${words})(?![\w-]|[.,]\d| (?:ns|µs|ms|s|seconds|operations|keys|times)\b)`,
    'g',
  );
  for (const match of printed.matchAll(value)) yield { index: match.index, text: match[0] };
}

/**
 * Finds the operation that a value in a sentence refers to. If several operations have that value, prefers those of the
 * process that the sentence mentioned last, and then writes.
 */
function findOperation(
  before: string,
  text: string,
  { operations, impossible }: Counterexample,
): Operation | undefined {
  const named = [...before.matchAll(/process (\d+)/gi)].at(-1)?.[1];
  const having = operations.filter(
    (one) => mentionableValues(one).includes(text) || (text === 'null' && readsNull(one)),
  );
  return (
    having.find(({ process, id }) => String(process) === named && id === impossible) ??
    having.find(({ process }) => String(process) === named) ??
    having.find((one) => !effectsOf(one).readOnly) ??
    having[0]
  );
}
