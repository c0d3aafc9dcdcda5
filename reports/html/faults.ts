/** The table of injected faults, with what happened during and after each, and the list of their confirmations. */
import { formatElapsed } from '../../src/core/time-format.ts';
import { formatCount, pluralize } from '../../src/core/format.ts';
import type { FaultReport, RunReport } from '../../src/report/run-report.ts';
import { type ImpactColumn, impactCell, impactColumns, listFaultRows } from '../fault-impact.ts';
import { withObservedEnds } from '../incidents.ts';
import { faultName, tally, serviceNamer } from '../wording.ts';
import { fold } from './fold.ts';
import { faultClass, mark, meter } from './marks.ts';
import { type Content, type Markup, html } from './markup.ts';

const maxRows = 100;

/**
 * Renders the faults of a store. They get their own section of the page, because they show the store's recovery time
 * and data loss. For systems that are not stores, `faultsFolds` renders the faults.
 */
export const faultsSection = (run: RunReport): Content =>
  run.versions.store !== undefined &&
  run.faults.length > 0 &&
  html`<section id="faults" aria-labelledby="faults-title">
    <h2 id="faults-title">During and after each fault</h2>
    <div class="card folds">${faultsTable(run)} ${confirmationsFold(run)}</div>
  </section>`;

export const faultsFolds = (run: RunReport): Content =>
  run.versions.store === undefined &&
  run.faults.length > 0 && [fold('Faults', summarize(run.faults), faultsTable(run)), confirmationsFold(run)];

function faultsTable(run: RunReport): Content {
  const rows = listFaultRows(run).slice(0, maxRows);
  const columns = impactColumns(run.faults);
  const left = run.faults.length - rows.length;
  return html`<table class="faults">
      <thead>
        <tr>
          <th scope="col">Fault</th>
          <th scope="col">When</th>
          <th scope="col">Served</th>
          <th scope="col">Recovery</th>
          ${columns.map(({ title }) => html`<th scope="col">${title}</th>`)}
        </tr>
      </thead>
      <tbody>
        ${rows.map((fault) => row(fault, columns, run))}
      </tbody>
    </table>
    <p class="sub caption">
      “Served” covers the time from the confirmation of the fault until the request to heal it. A cas is a write even if
      it is rejected. “Recovery” lasts from the end of the healing until a value was written again. The other columns
      count from the request for the fault until the next fault starts, so overlapping faults share their figures. A
      lost write counts for every fault that was active after its data was last seen, and before it was first found
      missing.
      ${run.outages?.byGroup !== undefined && '“Served” counts all groups, and the other columns only those under “Counted in”.'}
      ${left > 0 && `${pluralize(left, 'more fault')} in results.json.`}
    </p>`;
}

const hasFailed = ({ proof, healed }: FaultReport): boolean => !proof.held || !healed.held;

/**
 * Renders the collapsible list of the probes that confirmed each fault and its healing. The list starts expanded if a
 * probe has failed, because a failed probe makes the run inconclusive.
 */
function confirmationsFold(run: RunReport): Markup {
  const failed = run.faults.filter(hasFailed);
  const shown = [...failed, ...run.faults.filter((fault) => !hasFailed(fault))].slice(0, maxRows);
  const items = shown.map(
    (fault) =>
      html`<li>
        <b>${faultName(fault)}, from ${formatElapsed(fault.begunAt)}</b
        >${confirmation(fault.proof)}${confirmation(fault.healed)}
      </li>`,
  );
  const summary =
    failed.length === 0 ? 'each fault was probed, and again after healing' : `${formatCount(failed.length)} failed`;
  return fold(
    'Confirmations',
    summary,
    html`<ul class="confirmations">
      ${items}
    </ul>`,
    failed.length > 0,
  );
}

/** Returns a line such as `kill 40 times, partition 30 times; 2 not confirmed`. */
function summarize(all: readonly FaultReport[]): string {
  const unconfirmed = all.filter(({ proof }) => !proof.held).length;
  const unhealed = all.filter(({ healed }) => !healed.held).length;
  return [
    tally(all.map(({ nemesis }) => nemesis)),
    ...(unconfirmed === 0 ? [] : [`${formatCount(unconfirmed)} not confirmed`]),
    ...(unhealed === 0 ? [] : [`${formatCount(unhealed)} not healed`]),
  ].join('; ');
}

/** A cell with more characters, such as a list of groups, may wrap, so that the fault's name keeps its room. */
const maxUnwrapped = 12;

/** A fault ends when its healing is confirmed, but the messages may show that the fault had ended earlier. */
function describeLength(fault: FaultReport, run: RunReport): string {
  const { begunAt, endedAt } = fault;
  if (endedAt === null) return 'until the end';
  const end = withObservedEnds([fault], run)[0]?.endedAt ?? endedAt;
  const length = `for ${formatElapsed(end - begunAt)}`;
  return end < endedAt ? `${length}, and ${formatElapsed(endedAt - end)} to confirm the healing` : length;
}

function row(fault: FaultReport, columns: readonly ImpactColumn[], run: RunReport): Markup {
  const { nemesis, kind, targets, label = targets, begunAt, impact, recovery } = fault;
  const cells = columns.map((column) => {
    const text = impactCell(column, fault);
    const isBad = impact !== undefined && column.isBad?.(impact) === true;
    const content = text.length > maxUnwrapped ? html`<span class="wraps">${text}</span>` : text;
    return html`<td data-label="${column.title}">${isBad ? html`<b class="harm">${content}</b>` : content}</td>`;
  });
  return html`<tr>
    <td>
      <span class="fault"><span class="swatch ${faultClass(kind)}" aria-hidden="true"></span>${nemesis}</span>
      <div class="sub mono">${serviceNamer(run)(label)}</div>
    </td>
    <td data-label="When">
      from ${formatElapsed(begunAt)}
      <div class="sub">${describeLength(fault, run)}</div>
    </td>
    <td data-label="Served">${availability(fault)}</td>
    <td data-label="Recovery">${recovery === null ? '–' : formatElapsed(recovery)}</td>
    ${cells}
  </tr>`;
}

/**
 * Renders how many reads and writes succeeded during a fault. An operation that blocked until the fault healed does not
 * count as a success.
 */
function availability({ confirmed, served }: FaultReport): Content {
  if (confirmed === null) return html`<div class="sub">The fault was not confirmed.</div>`;
  const lines = [
    { ...served.reads, what: 'reads' },
    { ...served.writes, what: 'writes' },
  ].filter(({ all }) => all > 0);
  const end = confirmed.to === null ? 'the end' : formatElapsed(confirmed.to);
  return html`${lines.map(
      ({ ok, all, what }) =>
        html`<div class="served">${meter(ok, all)} ${formatCount(ok)} of ${formatCount(all)} ${what}</div>`,
    )}
    <div class="sub">${lines.length === 0 && 'no operation '}from ${formatElapsed(confirmed.from)} to ${end}</div>`;
}

const confirmation = ({ held, text }: FaultReport['proof']): Markup =>
  html`<span class="proof ${held ? 'ok' : 'open'}"
    >${mark(held ? 'ok' : 'open')}<span>${!held && html`<b>not confirmed: </b>`}${text}</span></span
  >`;
