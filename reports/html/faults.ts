/** The table of injected faults, with the confirmation of each and the availability while it was active. */
import { type HistoryEvent, effectsOf } from 'knossos-ts';
import { formatDuration } from '../../src/core/time-format.ts';
import { formatCount, formatPercent, pluralize } from '../../src/core/format.ts';
import type { FaultReport, RunReport } from '../../src/report/run-report.ts';
import { startsFinalPhase } from '../operations/run-operations.ts';
import { tally, serviceNamer } from '../wording.ts';
import { fold } from './fold.ts';
import { faultClass, mark, meter } from './marks.ts';
import { type Content, type Markup, html } from './markup.ts';

const maxRows = 100;

export function faultsFold(run: RunReport, history: readonly HistoryEvent[]): Content {
  const all = run.faults;
  if (all.length === 0) return null;
  const lastWriteAt = findLastWriteTime(history);
  const rows = all.slice(0, maxRows);
  const table = html`<table class="faults">
    <thead>
      <tr>
        <th scope="col">Fault</th>
        <th scope="col">Targets</th>
        <th scope="col">When</th>
        <th scope="col">Confirmation</th>
        <th scope="col">Healed</th>
        <th scope="col">Availability</th>
      </tr>
    </thead>
    <tbody>
      ${rows.map((fault) => row(fault, lastWriteAt, run))}
    </tbody>
  </table>`;
  return fold('Faults', summarize(all), [
    html`<p class="introduction">
      Each fault was probed while it was active and again after healing. An unconfirmed fault makes the run
      inconclusive. An operation that blocks until the healing counts as unserved, even if it then succeeds.
    </p>`,
    table,
    all.length > rows.length &&
      html`<p class="introduction">${pluralize(all.length - rows.length, 'more fault')} in results.json.</p>`,
  ]);
}

/** Returns a line such as `40 kill, 30 partition; 2 not confirmed`. */
function summarize(all: readonly FaultReport[]): string {
  const unconfirmed = all.filter(({ proof }) => !proof.held).length;
  const unhealed = all.filter(({ healed }) => !healed.held).length;
  return [
    tally(all.map(({ nemesis }) => nemesis)),
    ...(unconfirmed === 0 ? [] : [`${formatCount(unconfirmed)} not confirmed`]),
    ...(unhealed === 0 ? [] : [`${formatCount(unhealed)} not healed`]),
  ].join('; ');
}

/**
 * Returns the time at which the last write was invoked, or Infinity if the history has none. The final phase is
 * skipped, because its transactions only read.
 */
function findLastWriteTime(history: readonly HistoryEvent[]): number {
  let time = Infinity;
  for (const event of history) {
    if (startsFinalPhase(event)) break;
    if (event.type !== 'invoke' || event.process === 'nemesis') continue;
    const { f, key, value: input } = event;
    if (!effectsOf({ f, key, input, type: 'info', output: null }).readOnly) time = event.time;
  }
  return time;
}

function row(fault: FaultReport, lastWriteAt: number, run: RunReport): Markup {
  const { nemesis, variant, kind, targets, label = targets, begunAt, endedAt, proof, healed, ...counts } = fault;
  const wasWriteAttempted = endedAt !== null && endedAt < lastWriteAt;
  return html`<tr>
    <td>
      <span class="fault"><span class="swatch ${faultClass(kind)}" aria-hidden="true"></span>${nemesis}</span
      >${variant !== '' && html`<div class="sub">${variant}</div>`}
    </td>
    <td data-label="Targets"><span class="mono">${serviceNamer(run)(label)}</span></td>
    <td data-label="When">${interval(begunAt, endedAt)}</td>
    <td data-label="Confirmation">${confirmation(proof)}</td>
    <td data-label="Healed">${confirmation(healed)}</td>
    <td data-label="Availability">
      ${counts.served === undefined ? legacyAvailability(counts, wasWriteAttempted) : availability(counts.served, counts.writes, wasWriteAttempted)}
    </td>
  </tr>`;
}

type FaultCounts = Pick<FaultReport, 'during' | 'writes'>;

type Served = NonNullable<FaultReport['served']>;

/**
 * Renders the operations that completed during a fault, the time that clients waited, and the time to the first write
 * after healing. `wasWriteAttempted` is whether any write was invoked after healing.
 */
function availability(
  { reads, writes, waited }: Served,
  { againAfter }: FaultCounts['writes'],
  wasWriteAttempted: boolean,
): Markup {
  const again =
    againAfter === null
      ? wasWriteAttempted && 'No write succeeded after healing.'
      : `First write ${formatDuration(againAfter)} after healing.`;
  const lines = [
    { ...reads, what: 'reads' },
    { ...writes, what: 'writes' },
  ].filter(({ all }) => all > 0);
  if (lines.length === 0) return html`<div class="sub">No operations completed.</div>`;
  return html`${lines.map(({ ok, all, what }) => html`<div class="served">${meter(ok, all)} ${formatCount(ok)} of ${formatCount(all)} ${what}</div>`)}
    <div class="sub">Clients waited ${formatDuration(waited)} in total. ${writes.all > 0 && again}</div>`;
}

/**
 * Renders availability for older reports. Those count the operations that started during a fault, not the ones that
 * completed during it.
 */
function legacyAvailability({ during, writes }: FaultCounts, wasWriteAttempted: boolean): Markup {
  const total = during.ok + during.fail + during.info;
  return html`${meter(during.ok, total)} ${formatPercent(during.ok, total)}
    <div class="sub">${formatCount(during.ok)} of ${formatCount(total)} ok</div>
    ${writes.all > 0 && html`<div class="sub">${describeWrites(writes, wasWriteAttempted)}</div>`}`;
}

/** Describes how many writes succeeded during a fault, and when the first one succeeded after healing. */
function describeWrites({ ok, all, againAfter }: FaultReport['writes'], wasWriteAttempted: boolean): string {
  const succeeded = `${formatCount(ok)} of ${pluralize(all, 'write')} succeeded`;
  if (againAfter === null && !wasWriteAttempted) return succeeded;
  const again = againAfter === null ? 'none after healing' : `next write ${formatDuration(againAfter)} after healing`;
  return `${succeeded}, ${again}`;
}

const inSeconds = (nanoseconds: number): string => (nanoseconds / 1e9).toFixed(2);

const interval = (from: number, to: number | null): Markup =>
  to === null
    ? html`from ${inSeconds(from)} s
        <div class="sub">until the end</div>`
    : html`from ${inSeconds(from)} s
        <div class="sub">for ${formatDuration(to - from)}</div>`;

const confirmation = ({ held, text }: FaultReport['proof']): Markup =>
  html`<span class="proof ${held ? 'ok' : 'open'}"
    >${mark(held ? 'ok' : 'open')}<span>${!held && html`<b>not confirmed: </b>`}${text}</span></span
  >`;
