/**
 * Renders the figure for concurrent commands that gave a wrong result. It has a column for each client session, and
 * below them a row for each order in which the commands could have run serially.
 */
import type { RaceEvidence, RaceStep } from '../../../src/core/command-evidence.ts';
import { describeRate, describeStart, formatOrder } from '../../race-text.ts';
import { clip } from '../../wording.ts';
import { type Markup, html } from '../markup.ts';

/** The length at which the figure truncates commands and values. The history has them in full. */
const maxLength = 400;

const block = (title: string, lines: readonly string[]): Markup =>
  html`<div>
    <h2>${title}</h2>
    <pre tabindex="0">${lines.length === 0 ? 'none' : lines.map((line) => [clip(line, maxLength), '\n'])}</pre>
  </div>`;

const stepCell = ({ label, text, reply }: RaceStep): Markup =>
  html`<td>
    <b>${label}</b> <code>${clip(text, maxLength)}</code>
    ${reply !== '' && html`<small>→ ${clip(reply, maxLength)}</small>`}
  </td>`;

const lanes = (race: RaceEvidence): Markup =>
  html`<div>
    <table class="dumps lanes">
      <thead>
        <tr>
          ${race.sessions.map((name) => html`<th scope="col">Session ${name}</th>`)}
        </tr>
      </thead>
      <tbody>
        ${race.steps.map(
          (step) =>
            html`<tr>
              ${race.sessions.map((_, session) => (session === step.session ? stepCell(step) : html`<td></td>`))}
            </tr>`,
        )}
      </tbody>
    </table>
    <p class="sub">${describeStart(race)} ${describeRate(race)}</p>
  </div>`;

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
    ${race.setup.length > 0 && block('Setup', race.setup)} ${lanes(race)} ${race.orders.length > 0 && orderTable(race)}
    ${block('Data after the race', race.data)}
  </figure>`;
