/**
 * Renders the figure for concurrent commands that gave a wrong result. It has a column for each client session, and
 * below them a row for each order in which the commands could have run serially.
 */
import type { RaceEvidence, RaceStep } from '../../../src/core/command-evidence.ts';
import { describeRate, describeStart, formatOrder } from '../../race-text.ts';
import { clip } from '../../wording.ts';
import { type Content, type Markup, html } from '../markup.ts';

/** The length at which the figure truncates commands and values. The history has them in full. */
const maxLength = 400;

const block = (title: string, lines: readonly string[]): Markup =>
  html`<div>
    <h2>${title}</h2>
    <pre tabindex="0">${lines.length === 0 ? 'none' : lines.map((line) => [clip(line, maxLength), '\n'])}</pre>
  </div>`;

/** A step with the table rows that it covers, from `first` inclusive to `end` exclusive. */
interface PlacedStep extends RaceStep {
  readonly first: number;
  readonly end: number;
}

/**
 * Gives a row to each period between two events, so that steps which were in flight at once stand side by side. In a
 * fixed interleaving, each step gets a row of its own.
 */
function placeSteps({ steps, isScheduled }: RaceEvidence): readonly PlacedStep[] {
  if (isScheduled) return steps.map((step, first) => ({ ...step, first, end: first + 1 }));
  const times = [...new Set(steps.flatMap(({ span }) => span))].toSorted((one, other) => one - other);
  return steps.map((step) => {
    const first = times.indexOf(step.span[0]);
    return { ...step, first, end: Math.max(first + 1, times.indexOf(step.span[1])) };
  });
}

/** Renders one row of the session that has `steps`. A transaction's box continues between its steps. */
function laneCell(steps: readonly PlacedStep[], row: number): Content {
  const last = steps.findLast(({ first }) => first <= row);
  if (last?.first === row) {
    const { label, text, reply, end } = last;
    return html`<td class="open" rowspan="${end - row}">
      <b>${label}</b> <code>${clip(text, maxLength)}</code>
      ${reply !== '' && html`<small>→ ${clip(reply, maxLength)}</small>`}
    </td>`;
  }
  if (last !== undefined && row < last.end) return null;
  const isOpen = steps.some(({ first, label }) => first > row && label === last?.label);
  return html`<td class="${isOpen && 'open'}"></td>`;
}

function lanes(race: RaceEvidence): Markup {
  const placed = placeSteps(race);
  const sessions = race.sessions.map((_, index) => placed.filter(({ session }) => session === index));
  const rows = Array.from({ length: Math.max(0, ...placed.map(({ end }) => end)) }, (_, row) => row);
  return html`<div>
    <table class="dumps lanes">
      <thead>
        <tr>
          ${race.sessions.map((name) => html`<th scope="col">Session ${name}</th>`)}
        </tr>
      </thead>
      <tbody>
        ${rows.map(
          (row) =>
            html`<tr>
              ${sessions.map((steps) => laneCell(steps, row))}
            </tr>`,
        )}
      </tbody>
    </table>
    <p class="sub">
      ${describeStart(race)} Time runs downward, and a box lasts from a command until its reply. ${describeRate(race)}
    </p>
  </div>`;
}

const orderTable = ({ orders }: RaceEvidence): Markup =>
  html`<div>
    <h2>No serial order gives this result</h2>
    <table class="dumps">
      <thead>
        <tr>
          ${['Order', 'First difference', 'One at a time', 'In the race'].map((name) => html`<th scope="col">${name}</th>`)}
        </tr>
      </thead>
      <tbody>
        ${orders.map(
          ({ order, subject, serial, race }) =>
            html`<tr>
              <td>${formatOrder(order)}</td>
              <td>${clip(subject, maxLength)}</td>
              <td><code>${clip(serial, maxLength)}</code></td>
              <td>
                <mark><code>${clip(race, maxLength)}</code></mark>
              </td>
            </tr>`,
        )}
      </tbody>
    </table>
  </div>`;

export const raceFigure = (race: RaceEvidence): Markup =>
  html`<figure class="command-figure race-figure" data-command-figure>
    ${race.setup.length > 0 && block('Setup', race.setup)}
    ${race.initialData !== undefined && block('Data before the race', race.initialData)} ${lanes(race)}
    ${race.orders.length > 0 && orderTable(race)} ${block('Data after the race', race.data)}
  </figure>`;
