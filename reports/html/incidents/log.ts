/** Merges the node logs around an incident into one table, with rows for the faults and for the failure itself. */
import { formatTime } from '../../../src/core/time-format.ts';
import { pluralize } from '../../../src/core/format.ts';
import { maxLineLength, isRoleLine, reportsLostRecords } from '../../../src/core/logs/log-lines.ts';
import { logMessage } from '../../../src/core/logs/log-message.ts';
import type { Incident, LogLine } from '../../../src/report/incident.ts';
import type { RunReport } from '../../../src/report/run-report.ts';
import { getIncidentFaults } from '../../incidents.ts';
import { type LogEntry, mergeLog } from '../../merged-log.ts';
import { clip, serviceNamer } from '../../wording.ts';
import { type Content, type Markup, html } from '../markup.ts';
import { fold } from '../fold.ts';
import { faultClass } from '../marks.ts';

/** The size budget of a log on the page, as an average number of characters per line. */
const lineBudget = 400;

/** Renders at most `maxLines` log lines, keeping the lines closest to the failure. */
export function nodeLog(incident: Incident, run: RunReport, maxLines: number): Content {
  const { window } = incident;
  const log = fitLines(incident.log.slice(-maxLines), maxLines * lineBudget);
  const logLeftOut = incident.logLeftOut + incident.log.length - log.length;
  if (log.length === 0) return null;
  const rows = mergeLog(log, getIncidentFaults(incident, run), [incident], window.to);
  return fold(
    'Logs',
    '',
    html`<div class="node-log">
      ${filterControls(log)}
      <div class="scroll" tabindex="0" role="region" aria-label="Node logs up to ${formatTime(window.to)}">
        <table>
          <thead class="sr">
            <tr>
              <th scope="col">Time</th>
              <th scope="col">Node</th>
              <th scope="col">Event</th>
            </tr>
          </thead>
          <tbody>
            ${rows.map(entryRow)}
          </tbody>
        </table>
      </div>
      ${omissions(log, logLeftOut, run)}
    </div>`,
  );
}

interface ShownLine extends LogLine {
  readonly isTruncated: boolean;
}

/** Puts the message of each JSON line first, and truncates the longest lines until all fit in `budget` characters. */
function fitLines(log: readonly LogLine[], budget: number): readonly ShownLine[] {
  const lines = log.map((line) => ({ line, text: line.text.startsWith('{') ? logMessage(line.text) : line.text }));
  const sizeWith = (limit: number): number => lines.reduce((sum, { text }) => sum + Math.min(text.length, limit), 0);
  let limit = maxLineLength;
  while (limit > lineBudget && sizeWith(limit) > budget) limit -= 100;
  return lines.map(({ line, text }) => ({
    ...line,
    text: clip(text, limit),
    isTruncated: text.length > limit || line.text.length >= maxLineLength,
  }));
}

function filterControls(log: readonly LogLine[]): Markup {
  const nodes = [...new Set(log.map(({ node }) => node))].toSorted((one, other) =>
    one.localeCompare(other, 'en', { numeric: true }),
  );
  return html`<div class="filters noprint" role="group" aria-label="Log filter" data-scripted hidden>
    <input
      class="field"
      type="search"
      data-log-text
      aria-label="Filter lines"
      placeholder="Filter lines"
      autocomplete="off"
    />
    <select class="field" data-log-node aria-label="Node" autocomplete="off" ${nodes.length < 2 && html`hidden`}>
      <option value="">All nodes</option>
      ${nodes.map((node) => html`<option value="${node}">${clip(node, 40)}</option>`)}
    </select>
    <button class="button" type="button" data-log-whole>Expand lines</button>
    <span role="status" data-log-count></span>
  </div>`;
}

/**
 * Renders a note on the log text that the page omits, since the filter cannot find that text. The note links to the
 * full log files.
 */
function omissions(log: readonly ShownLine[], leftOut: number, { files, plan, services = {} }: RunReport): Markup {
  const truncated = log.filter(({ isTruncated }) => isTruncated).length;
  const omitted = [
    ...(leftOut > 0 ? [`${pluralize(leftOut, 'more line')} of this period`] : []),
    ...(truncated > 0 ? [`the end of ${pluralize(truncated, 'long line')}`] : []),
  ];
  const links = plan.nodes.flatMap((node) => {
    const path = `nodes/${node}/node.log`;
    return /^[\w-]+$/.test(node) && files.some((file) => file.path === path)
      ? html` <a href="${path}">${serviceNamer({ services })(node)}</a>`
      : [];
  });
  return html`<p class="left-out">
    The filter covers only this excerpt${omitted.length > 0 && `, which omits ${omitted.join(' and ')}`}.
    ${links.length > 0 && html`Full logs:${links}`}
  </p>`;
}

const formatSeconds = (at: number): string => (at / 1e9).toFixed(4);

/** Renders a log line. A line that reports a role change or lost records is emphasized. */
function lineRow({ at, node, text }: LogLine): Markup {
  const changes = isRoleLine(text) || reportsLostRecords(text);
  const cells = [formatSeconds(at), clip(node, 40), text].map((cell) => html`<td>${cell}</td> `);
  return html`<tr data-line="${node}" ${changes && html`class="role"`}>
    ${cells}
  </tr>`;
}

function entryRow(entry: LogEntry): Markup {
  if (entry.kind === 'line') return lineRow(entry);
  const attributes =
    entry.kind === 'fault'
      ? html`class="fault ${faultClass(entry.fault.kind)}"`
      : html`class="failure" data-failure=""`;
  return html`<tr ${attributes}>
    <td>${formatSeconds(entry.at)}</td>
    <td colspan="2">${entry.text}</td>
  </tr>`;
}
