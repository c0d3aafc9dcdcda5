/**
 * The results section: all results by day, newest first. A matrix is shown as a grid with a row per system and option
 * set, and a column per nemesis.
 */
import { groupBy } from '../../src/core/group-by.ts';
import { formatRunTime } from '../../src/core/time-format.ts';
import { capitalize, formatCount, pluralize } from '../../src/core/format.ts';
import type { CommandRecord, RunSummary } from '../../src/report/run-summary.ts';
import { defineFigure, faultFigures, listMeasured } from '../rows/fault-figures.ts';
import { mark, faultClass } from '../html/marks.ts';
import { type Content, type Markup, html } from '../html/markup.ts';
import { shellCommand } from '../html/shell-command.ts';
import { formatSentence } from '../rows/brief.ts';
import { cutOffText, groupGaps, listNotRun } from '../rows/gaps.ts';
import { describeAnomalyChange, formatRunSize, shrunkTo } from '../shrinkage.ts';
import { formatDate, formatSeeds, formatVersion } from '../wording.ts';
import { changeBadge } from './change-badge.ts';
import { filterAttributes } from './filter.ts';
import { type ListedCommand, type ListedRow, type Listing, endedAt } from './listing.ts';
import { hasPassed, knownLines } from '../rows/known.ts';

/** A `featured` failure is explained at the top of the page, and appears here only as a cell of its matrix. */
export function results({ commands: all, isTruncated }: Listing, featured: ReadonlySet<ListedRow>): Content {
  const commands = all.flatMap((command) => {
    if (hasCard(command.record)) return command;
    const rows = command.rows.filter((one) => !featured.has(one));
    return rows.length === 0 ? [] : { ...command, rows };
  });
  if (commands.length === 0) return null;
  const days = groupBy(commands, ({ record }) => datePart(record.startedAt));
  return html`<section id="results" aria-labelledby="results-title">
    <h2 id="results-title">${featured.size === 0 ? 'Results' : 'Other results'}</h2>
    <p class="sub" data-definitions>${faultFigures.map(defineFigure).join(' ')}</p>
    ${[...days].map(
      ([date, of]) =>
        html`<section class="day" data-group>
          <h3>${date}</h3>
          ${groupByKind(of).map((group) => (hasCard(group[0]?.record) ? group.map((one) => (one.record.command === 'replay' ? entries(one) : matrix(one, featured))) : runsTable(group)))}
        </section>`,
    )}
    ${isTruncated && html`<p class="sub">Older results are not shown. Use <code>harness runs</code> to list them all.</p>`}
  </section>`;
}

const datePart = (iso: string): string => formatDate(iso).replace(/, .*$/, '');
const timePart = (iso: string): string => formatDate(iso).replace(/^.*, /, '');

const hasCard = (record: CommandRecord | undefined): boolean =>
  record?.command === 'matrix' || record?.command === 'replay';

/** Splits the commands into groups of consecutive commands of one kind: cards or single runs. */
function groupByKind(commands: readonly ListedCommand[]): readonly (readonly ListedCommand[])[] {
  const all: ListedCommand[][] = [];
  for (const command of commands) {
    const last = all.at(-1);
    if (last !== undefined && hasCard(last[0]?.record) === hasCard(command.record)) last.push(command);
    else all.push([command]);
  }
  return all;
}

const entries = ({ record, rows }: ListedCommand): Markup =>
  html`<article class="matrix card" data-group>
    <header><h4>Replay started at ${timePart(record.startedAt)}</h4></header>
    <ul class="list">
      ${rows.map(listItem)}
      ${record.skipped.map(
        ({ title, reason }) =>
          html`<li class="note">
            ${mark('note')}
            <div><b>${title}</b> <span class="word">${reason}</span></div>
          </li>`,
      )}
    </ul>
  </article>`;

function matrix({ record, rows }: ListedCommand, featured: ReadonlySet<ListedRow>): Markup {
  const listed = rows.filter((one) => (!hasPassed(one.row) || one.row.notes !== undefined) && !featured.has(one));
  const passed = rows.filter(({ row }) => hasPassed(row)).length;
  // Some cells have not run if the matrix was interrupted or is still running.
  const left = listNotRun(record);
  const title = `Matrix started at ${timePart(record.startedAt)}`;
  return html`<article class="matrix card" data-group aria-label="${title}">
    <header>
      <h4>${title}</h4>
      <p class="sub">
        ${passed} of ${pluralize(rows.length + left.length, 'cell')} passed${record.isOpen === true && ' so far'}, in
        ${formatRunTime(record.seconds)}
      </p>
    </header>
    ${rows.length > 0 && grid(rows, title)}
    ${
      listed.length > 0 &&
      html`<ul class="list">
        ${listed.map(listItem)}
      </ul>`
    }
    ${
      left.length > 0 &&
      html`<details class="skipped">
        <summary>${pluralize(left.length, 'cell')} ${record.isOpen === true ? 'still to run' : 'did not run'}</summary>
        <ul>
          ${groupGaps(left).map(
            ({ titles, sentence, repeat }) =>
              html`<li>
                <b>${titles.join('; ')}</b> ${record.isOpen === true ? stillRunningText : sentence}
                ${repeat !== null && html`<code>${shellCommand(repeat, new Map())}</code>`}
              </li>`,
          )}
        </ul>
      </details>`
    }
    ${
      record.skipped.length > 0 &&
      html`<details class="skipped">
        <summary>${pluralize(record.skipped.length, 'cell')} skipped</summary>
        <ul>
          ${record.skipped.map(({ title: skipped, reason }) => html`<li><b>${skipped}</b> ${reason}</li>`)}
        </ul>
      </details>`
    }
  </article>`;
}

const stillRunningText = 'The matrix was still running when this page was written. If it was killed, resume it:';

const listItem = (one: ListedRow): Markup =>
  html`<li class="${one.tone}" ${filterAttributes(one)}>
    ${mark(one.tone)}
    <div>${linkedTitle(one)} <span class="word">${one.row.brief}</span> ${explanation(one)}</div>
  </li>`;

const linkedTitle = ({ row, page }: ListedRow): Markup =>
  html`<b>${page === null ? row.title : html`<a href="${page}">${row.title}</a>`}</b>`;

const explanation = (one: ListedRow): Content => [
  one.row.sentence !== null &&
    html`<p>${formatSentence(one.row)}</p>
      ${shrinkage(one)}`,
  rowNotes(one),
  one.row.sentence !== null &&
    one.row.exitCode !== 0 &&
    html`<p class="sub"><code>${rowCommand(one.command, one)}</code></p>`,
  keepCommand(one),
];

/** Renders a command that may name the row's run or its shrunk run. */
export function rowCommand(command: string, { row }: ListedRow): Content {
  const runs = [row.folder, row.shrunk?.folder].flatMap((name) => name ?? []);
  return shellCommand(command, new Map(runs.map((name) => [name, name])));
}

export const rowNotes = ({ row, isCutOff }: ListedRow): Content =>
  [...(isCutOff ? [cutOffText] : []), ...knownLines(row), ...(row.notes ?? [])].map(
    (line) => html` <p class="sub">${line}</p> `,
  );

export const keepCommand = (one: ListedRow): Content =>
  one.row.keep !== undefined &&
  html`<p class="sub">To keep this failure: <code>${rowCommand(one.row.keep, one)}</code></p>`;

export const shrinkage = ({ row, original }: ListedRow): Content =>
  row.shrunk !== undefined &&
  html`<p class="sub">
    ${shrunkTo(row.shrunk)}
    ${formatRunSize(row.shrunk.after)}${original !== null && html` from <a href="${original}">the original run</a>`}.${describeAnomalyChange(row.shrunk)}
  </p>`;

/** Formats the version, environment and seeds of a result. */
export const describeRun = (row: RunSummary): string =>
  [formatVersion(row), row.environment, formatSeeds(row.seeds)].filter(Boolean).join(' · ');

const runsTable = (commands: readonly ListedCommand[]): Markup =>
  html`<div class="card" data-group>
    <table class="runs">
      <thead>
        <tr>
          <th scope="col">Verdict</th>
          <th scope="col">Run</th>
          <th scope="col">Operations</th>
          ${faultFigures.map(({ name }) => html`<th scope="col">${capitalize(name)}</th>`)}
          <th scope="col">Ended</th>
        </tr>
      </thead>
      <tbody>
        ${commands.flatMap(({ rows }) => rows.map(runRow))}
      </tbody>
    </table>
  </div>`;

/** Links to the remaining runs of a batch. The run that explains the batch's verdict is not among them. */
export const otherRuns = ({ others: pages }: ListedRow): Content =>
  pages.length > 0 &&
  html`<details class="sub">
    <summary>${pluralize(pages.length, 'more run')}</summary>
    ${pages.slice(0, 100).map((page) => html`<a href="${page}">${page.replace(/^.*\/(.*)\/index.html$/, '$1')}</a> `)}
  </details>`;

function runRow(one: ListedRow): Markup {
  const { row, tone, verdict, change } = one;
  return html`<tr ${filterAttributes(one)}>
    <td class="${tone}"><span class="verdict-word">${mark(tone)}${verdict}</span></td>
    <td>
      ${linkedTitle(one)} ${changeBadge(change)}
      <small>${describeRun(row)} · ${row.brief}</small>
      ${explanation(one)} ${otherRuns(one)}
    </td>
    <td data-label="Operations">${formatCount(row.figures.operations)}</td>
    ${faultFigures.map(({ name, format, details }) => {
      const value = format(row.figures);
      return html`<td data-label="${capitalize(name)}">
        ${value ?? '–'}${(details?.(row.figures) ?? []).map((detail) => html`<small>${detail}</small>`)}
      </td>`;
    })}
    <td data-label="Ended">${timePart(endedAt(row)).replace(' UTC', '')}</td>
  </tr>`;
}

/** Formats a row heading: `raft` or `quorum (read=1), counter`. */
const formatSystem = ({ system, set, workload }: RunSummary): string =>
  `${system}${set === '' ? '' : ` (${set})`}${workload === 'register' ? '' : `, ${workload}`}`;

export function grid(rows: readonly ListedRow[], label: string): Markup {
  const nemeses = [...new Set(rows.map(({ row }) => row.nemesis))];
  const systems = groupBy(rows, ({ row }) => formatSystem(row));
  return html`<div class="scroll" role="region" aria-label="${label}" tabindex="0">
    <table class="grid">
      <thead>
        <tr>
          <th scope="col">System</th>
          ${nemeses.map((nemesis) => html`<th scope="col">${swatch(nemesis)}${nemesisTitle(nemesis)}</th>`)}
        </tr>
      </thead>
      <tbody>
        ${[...systems].map(
          ([system, cells]) =>
            html`<tr>
              <th scope="row">${system}</th>
              ${nemeses.map((nemesis) =>
                cell(
                  nemesis,
                  cells.filter(({ row }) => row.nemesis === nemesis),
                ),
              )}
            </tr>`,
        )}
      </tbody>
    </table>
  </div>`;
}

const nemesisTitle = (nemesis: string): string => (nemesis === 'none' ? 'no faults' : nemesis);

const swatch = (nemesis: string): Content =>
  nemesis !== 'none' &&
  html`<span class="swatch ${faultClass(nemesis.replace(/[:,].*$/s, ''))}" aria-hidden="true"></span>`;

/** Renders one grid cell, which may be empty. A planted bug and its control run share a cell. */
function cell(nemesis: string, found: readonly ListedRow[]): Markup {
  return html`<td data-label="${nemesisTitle(nemesis)}">
    ${found.length === 0 ? html`<span class="none">not run</span>` : found.map(gridResult)}
  </td>`;
}

function gridResult(one: ListedRow): Markup {
  const { row, tone, page } = one;
  const figures = listMeasured(row.figures).flatMap(({ name, value, details }) => [`${name} ${value}`, ...details]);
  return html`<div class="result ${tone}" ${filterAttributes(one)}>
    <p>
      ${mark(tone)}<span
        >${page === null ? row.brief : html`<a href="${page}">${row.brief}</a>`} ${changeBadge(one.change)}</span
      >
    </p>
    ${row.notes !== undefined && html`<small><b>${pluralize(row.notes.length, 'warning')} below</b></small>`}
    ${row.bug !== null && html`<small>bug ${row.bug}</small>`}
    <small>${figures.map((figure) => html`<span>${figure}</span> `)}</small>
  </div>`;
}
