/** Merges the node logs around an incident into one table, with rows for the faults and for the failure itself. */
import { pluralize } from '../../../src/core/format.ts';
import type { Incident, LogLine } from '../../../src/report/incident.ts';
import type { FaultReport, RunReport } from '../../../src/report/run-report.ts';
import { getIncidentFaults } from '../../incidents.ts';
import { formatOperation, clip, formatTime, faultName } from '../../wording.ts';
import { type Content, type Markup, html } from '../markup.ts';
import { faultClass } from '../marks.ts';
import { reportsLostRecords } from './context.ts';

const maxLineLength = 400;

interface Row {
  readonly at: number;
  readonly markup: Markup;
}

/** Renders at most `maxLines` log lines, keeping the lines closest to the failure. */
export function nodeLog(incident: Incident, run: RunReport, maxLines: number): Content {
  const { window } = incident;
  const log = incident.log.slice(-maxLines);
  const logLeftOut = incident.logLeftOut + incident.log.length - log.length;
  if (log.length === 0) return null;
  const faults = getIncidentFaults(incident, run).flatMap(faultRows);
  const rows = [...log.map(lineRow), ...faults.filter(({ at }) => at <= window.to), failureRow(incident)].toSorted(
    (one, other) => one.at - other.at,
  );
  return html`<div class="node-log">
    <h3>Node logs</h3>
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
          ${
            logLeftOut > 0 &&
            html`<tr class="left-out">
              <td colspan="3">${pluralize(logLeftOut, 'more line')} in the log files</td>
            </tr>`
          }
          ${rows.map(({ markup }) => markup)}
        </tbody>
      </table>
    </div>
  </div>`;
}

const seconds = (at: number): string => (at / 1e9).toFixed(4);

/** Renders a log line. Lost records and role changes, which nodes log in brackets, are emphasized. */
function lineRow({ at, node, text }: LogLine): Row {
  const changes = /^\[.*\]$/u.test(text) || reportsLostRecords(text);
  return {
    at,
    markup: html`<tr${changes && html` class="role"`}>
      <td>${seconds(at)}</td>
      <td>${clip(node, 40)}</td>
      <td>${clip(text, maxLineLength)}</td>
    </tr>`,
  };
}

const faultRows = (fault: FaultReport): readonly Row[] =>
  [
    { at: fault.begunAt, what: 'starts' },
    { at: fault.endedAt, what: 'ends' },
  ].flatMap(({ at, what }) =>
    at === null
      ? []
      : {
          at,
          markup: html`<tr class="fault ${faultClass(fault.kind)}">
            <td>${seconds(at)}</td>
            <td colspan="2">${faultName(fault)} ${what}</td>
          </tr>`,
        },
  );

const failureRow = (incident: Incident): Row => ({
  at: incident.window.to,
  markup: html`<tr class="failure" data-failure="">
    <td>${seconds(incident.window.to)}</td>
    <td colspan="2">${describeFailure(incident)}</td>
  </tr>`,
});

function describeFailure({ evidence, nodes, anomaly }: Incident): string {
  if (evidence.kind === 'crash') return nodes[0] === undefined ? (anomaly ?? 'crash') : `${nodes[0]} crashed`;
  if (evidence.kind === 'progress') return 'still no progress';
  if (evidence.kind === 'replicas') return `${nodes.join(', ')} diverged from the other replicas`;
  const operation = evidence.operations.find(({ id }) => id === evidence.impossible);
  return operation === undefined
    ? 'impossible'
    : `process ${operation.process}: ${formatOperation(operation, 120)}, which is impossible`;
}
