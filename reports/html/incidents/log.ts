/** What the nodes logged around an incident, in one list, with the faults and the failure itself between their lines. */
import { pluralize } from '../../../src/core/format.ts';
import type { Incident, LogLine } from '../../../src/report/incident.ts';
import type { FaultReport, RunReport } from '../../../src/report/run-report.ts';
import { faultsOf } from '../../incidents.ts';
import { call, clip, moment, faultName } from '../../wording.ts';
import { type Content, type Markup, html } from '../markup.ts';
import { faultClass } from '../marks.ts';
import { hasLost } from './last-change.ts';

const longestLine = 400;

interface Row {
  readonly at: number;
  readonly markup: Markup;
}

/** `most`: how many lines are shown. Those nearest to the failure are kept. */
export function nodeLog(incident: Incident, run: RunReport, most: number): Content {
  const { window } = incident;
  const log = incident.log.slice(-most);
  const logLeftOut = incident.logLeftOut + incident.log.length - log.length;
  if (log.length === 0) return null;
  const faults = faultsOf(incident, run).flatMap(faultRows);
  const rows = [...log.map(lineRow), ...faults.filter(({ at }) => at <= window.to), failureRow(incident)].toSorted(
    (one, other) => one.at - other.at,
  );
  return html`<div class="node-log">
    <h3>What the nodes logged</h3>
    <div class="scroll" tabindex="0" role="region" aria-label="Lines that the nodes logged until ${moment(window.to)}">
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
              <td colspan="3">${pluralize(logLeftOut, 'earlier line')} in the files of the nodes</td>
            </tr>`
          }
          ${rows.map(({ markup }) => markup)}
        </tbody>
      </table>
    </div>
  </div>`;
}

const seconds = (at: number): string => (at / 1e9).toFixed(4);

/** Emphasises lost records, and changes of roles, which nodes log in brackets. */
function lineRow({ at, node, text }: LogLine): Row {
  const changes = /^\[.*\]$/u.test(text) || hasLost(text);
  return {
    at,
    markup: html`<tr${changes && html` class="role"`}>
      <td>${seconds(at)}</td>
      <td>${clip(node, 40)}</td>
      <td>${clip(text, longestLine)}</td>
    </tr>`,
  };
}

const faultRows = (fault: FaultReport): readonly Row[] =>
  [
    { at: fault.begunAt, what: 'begins' },
    { at: fault.endedAt, what: 'has ended' },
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
    <td colspan="2">${failureOf(incident)}</td>
  </tr>`,
});

function failureOf({ evidence, nodes }: Incident): string {
  if (evidence.kind === 'crash') return `${nodes.join(', ')} failed`;
  if (evidence.kind === 'progress') return 'still no progress';
  if (evidence.kind === 'replicas') return `${nodes.join(', ')}: not what the others hold`;
  const operation = evidence.operations.find(({ id }) => id === evidence.impossible);
  return operation === undefined
    ? 'impossible'
    : `process ${operation.process}: ${call(operation, 120)}, which is impossible`;
}
