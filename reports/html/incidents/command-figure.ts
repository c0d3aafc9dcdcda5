/**
 * Renders the figure for a failure of the `commands` workload. It shows two snapshots (dumps) of the store's data that
 * differ, next to the commands that ran before them.
 */
import type { CommandEvidence, DumpComparison, EvidenceStep } from '../../../src/core/command-evidence.ts';
import { formatCount, pluralize } from '../../../src/core/format.ts';
import type { FacetRow, MarkedText } from '../../../src/core/store-commands.ts';
import type { Incident } from '../../../src/report/incident.ts';
import type { RunReport } from '../../../src/report/run-report.ts';
import { describeChoice, describeShrinking, listCommands } from '../../command-evidence.ts';
import { clip } from '../../wording.ts';
import { type Content, type Markup, html, longText } from '../markup.ts';

/**
 * Only this many differing objects are shown expanded, so that on a phone the commands below them stay within reach.
 */
const maxOpenObjects = 3;
/** The lengths at which the figure truncates commands and replies. The history has them in full. */
const maxLength = { suspect: 600, command: 160, answer: 200 } as const;

export function commandFigure(evidence: CommandEvidence, incident: Incident, run: RunReport): Markup {
  const { comparisons, hasMoreDifferences, steps } = evidence;
  const error = evidence.error ?? (incident.evidence.kind === 'crash' ? incident.evidence.text : undefined);
  const advice = describeShrinking(evidence, run);
  const count = new Set(comparisons.flatMap(({ objects }) => objects.map(({ name }) => name))).size;
  return html`<figure class="command-figure" data-command-figure>
    ${suspectSummary(evidence)}
    ${
      comparisons.length > 0 &&
      html`<div>
        <h2>
          ${hasMoreDifferences === true && 'More than '}${pluralize(count, 'object')}
          ${count === 1 ? 'differs' : 'differ'}
        </h2>
        ${comparisons.map(comparison)}
      </div>`
    }
    ${
      error !== undefined &&
      html`<div>
        <h2>Error</h2>
        <pre tabindex="0">${longText(error)}</pre>
      </div>`
    }
    <div>
      <h2>${describeChoice(evidence)}</h2>
      <ol class="command-list">
        ${steps.map((one) => step(one, comparisons[0]))}
      </ol>
      ${advice !== undefined && html`<p class="sub">${advice}</p>`}
    </div>
  </figure>`;
}

/**
 * Lists the commands that probably caused the failure above the dumps. Only narrow screens show this, because there the
 * full list of commands comes after the dumps.
 */
function suspectSummary(evidence: CommandEvidence): Content {
  const suspects = listCommands(evidence).filter(({ suspicion }) => suspicion !== undefined);
  return (
    suspects.length > 0 &&
    html`<div class="suspects">
      <h2>${suspects.length === 1 ? 'Suspect' : 'Suspects'}</h2>
      ${suspects.map(({ text }) => html`<p><code>${clip(text, maxLength.command)}</code></p>`)}
    </div>`
  );
}

function comparison({ replicas, objects }: DumpComparison): Markup {
  const sides = replicas === undefined ? ['Before', 'After'] : [replicas.first, replicas.others.join(', ')];
  const table = (shown: typeof objects): Markup =>
    html`<table class="dumps">
      <thead>
        <tr>
          <td></td>
          ${sides.map((side) => html`<th scope="col">${side}</th>`)}
        </tr>
      </thead>
      ${shown.map(
        ({ name, type = 'object', rows }) =>
          html`<tbody>
            <tr>
              <th scope="rowgroup" colspan="3">${clip(type, 40)} <code>${clip(name, 200)}</code></th>
            </tr>
            ${objectRows(rows)}
          </tbody>`,
      )}
    </table>`;
  const rest = objects.slice(maxOpenObjects);
  return html`${table(objects.slice(0, maxOpenObjects))}
  ${
    rest.length > 0 &&
    html`<details>
      <summary>${formatCount(rest.length)} more: ${clip(rest.map(({ name }) => name).join(', '), 59)}</summary>
      ${table(rest)}
    </details>`
  }`;
}

const missing = (span: number): Markup => html`<td rowspan="${span}"><mark class="missing">missing</mark></td>`;

/**
 * Renders a row for each property that differs between two snapshots of an object, such as a table's rows or a key's
 * expiry. If one snapshot lacks the whole object, a single "missing" cell spans all rows.
 */
function objectRows(rows: readonly FacetRow[]): Content {
  const lacking = [0, 1].find((side) => rows.every(({ values }) => values[side] === null));
  return rows.map(
    ({ facet, values }, index) =>
      html`<tr>
        <th scope="row">${clip(facet, 59)}</th>
        ${values.map((text, side) =>
          side === lacking ? index === 0 && missing(rows.length) : text === null ? missing(1) : markedCell(text),
        )}
      </tr>`,
  );
}

/** Lets a line of JSON wrap after a comma, and not only inside a value. */
const breakable = (text: string): Content =>
  text.split(/(?<=,)/).map((part) => (part.endsWith(',') ? html`${part}<wbr />` : part));

const markedCell = (text: MarkedText): Markup =>
  html`<td>
    <code
      >${text.map((piece, index) => (index % 2 === 0 ? breakable(piece) : html`<mark>${breakable(piece)}</mark>`))}</code
    >
  </td>`;

function nameDump(showsFailure: boolean, compared: DumpComparison | undefined): string {
  if (compared === undefined) return 'The check of the nodes fails';
  if (compared.replicas !== undefined) return 'The dumps differ';
  return showsFailure ? 'Dump “After”' : 'Dump “Before”';
}

function step(one: EvidenceStep, compared: DumpComparison | undefined): Markup {
  if (one.type === 'fault') return html`<li class="event"><b>Fault:</b> ${one.label}</li>`;
  if (one.type === 'healing') return html`<li class="event"><b>End of the fault:</b> ${one.label}</li>`;
  if (one.type === 'dump') {
    const text = nameDump(one.showsFailure, compared);
    return html`<li class="event"><a href="#operation-${one.id}" data-go="${one.id}">${text}</a></li>`;
  }
  const { id, node, text, outcome, answer, suspicion } = one;
  const limit = suspicion === undefined ? maxLength.command : maxLength.suspect;
  const remark = { accepted: '→', rejected: 'rejected:', unanswered: 'no reply' }[outcome];
  return html`<li class="${suspicion !== undefined && 'suspect'}">
    ${node !== undefined && html`<span class="prompt">${node}&gt;</span>`}
    <a href="#operation-${id}" data-go="${id}"><code>${clip(text, limit)}</code></a>
    ${(outcome !== 'accepted' || answer !== undefined) && html`<small>${remark} ${clip(answer ?? '', maxLength.answer)}</small>`}
    ${suspicion !== undefined && html`<small class="suspicion"><b>Suspect:</b> ${suspicion}.</small>`}
  </li>`;
}
