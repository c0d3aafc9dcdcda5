/** The faults that were injected, the proof of each, and the operations that succeeded meanwhile. */
import { formatCount, formatPercent, pluralize } from '../../src/core/format.ts';
import type { FaultReport, RunReport } from '../../src/report/run-report.ts';
import { duration } from '../wording.ts';
import { type Markup, html } from './markup.ts';
import { faultClass, mark } from './marks.ts';
import { meter } from './meter.ts';

const mostRows = 100;

export function faultsSection({ faults: all, plan }: RunReport): Markup {
  const rows = all.slice(0, mostRows);
  const table = html`<table class="faults">
    <thead>
      <tr>
        <th scope="col">Fault</th>
        <th scope="col">Targets</th>
        <th scope="col">When</th>
        <th scope="col">Proof of effect</th>
        <th scope="col">Healed</th>
        <th scope="col">Served meanwhile</th>
      </tr>
    </thead>
    <tbody>
      ${rows.map(row)}
    </tbody>
  </table>`;
  const asked =
    plan.nemeses.length === 0 ? 'The run had no nemesis.' : `The nemesis ${plan.nemeses.join(', ')} did nothing.`;
  return html`<section id="faults" aria-labelledby="faults-title">
    <div class="section-head">
      <div>
        <h2 id="faults-title">Faults</h2>
        <p>
          ${all.length === 0 ? 'No fault was injected.' : 'Each fault was probed while it was active and again after healing. A fault without proof makes the run inconclusive.'}
        </p>
      </div>
    </div>
    <div class="card">${all.length === 0 ? html`<p class="nothing">${asked}</p>` : table}</div>
    ${all.length > rows.length && html`<p class="sub">${pluralize(all.length - rows.length, 'more fault')} in results.json.</p>`}
  </section>`;
}

function row({ nemesis, variant, kind, targets, begunAt, endedAt, proof, healed, ...meanwhile }: FaultReport): Markup {
  return html`<tr>
    <td>
      <span class="fault"><span class="swatch ${faultClass(kind)}" aria-hidden="true"></span>${nemesis}</span
      >${variant !== '' && html`<div class="sub">${variant}</div>`}
    </td>
    <td data-label="Targets"><span class="mono">${targets}</span></td>
    <td data-label="When">${when(begunAt, endedAt)}</td>
    <td data-label="Proof of effect">${proved(proof)}</td>
    <td data-label="Healed">${proved(healed)}</td>
    <td data-label="Served meanwhile">
      ${meanwhile.served === undefined ? servedBefore(meanwhile) : servedOf(meanwhile.served, meanwhile.writes)}
    </td>
  </tr>`;
}

type Counted = Pick<FaultReport, 'during' | 'writes'>;

type Served = NonNullable<FaultReport['served']>;

/** What completed during the fault, how long clients waited meanwhile, and how soon the store took writes again. */
function servedOf({ reads, writes, waited }: Served, { againAfter }: Counted['writes']): Markup {
  const again =
    againAfter === null ? 'No write took effect after healing.' : `First write ${duration(againAfter)} after healing.`;
  const lines = [
    { ...reads, what: 'reads' },
    { ...writes, what: 'writes' },
  ].filter(({ all }) => all > 0);
  if (lines.length === 0) return html`<div class="sub">No operation began.</div>`;
  return html`${lines.map(({ ok, all, what }) => html`<div class="served">${meter(ok, all)} ${formatCount(ok)} of ${formatCount(all)} ${what}</div>`)}
    <div class="sub">Clients waited ${duration(waited)} in all. ${writes.all > 0 && again}</div>`;
}

/** The same of an older report, which counts what began during the fault. */
function servedBefore({ during, writes }: Counted): Markup {
  const total = during.ok + during.fail + during.info;
  return html`${meter(during.ok, total)} ${formatPercent(during.ok, total)}
    <div class="sub">${formatCount(during.ok)} of ${formatCount(total)} ok</div>
    ${writes.all > 0 && html`<div class="sub">${writesMeanwhile(writes)}</div>`}`;
}

/** How many writes succeeded during the fault, and how soon the first one did after healing. */
function writesMeanwhile({ ok, all, againAfter }: FaultReport['writes']): string {
  const again = againAfter === null ? 'never again' : `again ${duration(againAfter)} after healing`;
  return `${formatCount(ok)} of ${pluralize(all, 'write')} done, ${again}`;
}

const inSeconds = (nanoseconds: number): string => (nanoseconds / 1e9).toFixed(2);

const when = (from: number, to: number | null): Markup =>
  to === null
    ? html`from ${inSeconds(from)} s
        <div class="sub">to the end</div>`
    : html`${inSeconds(from)} – ${inSeconds(to)} s
        <div class="sub">${duration(to - from)}</div>`;

const proved = ({ held, text }: FaultReport['proof']): Markup =>
  html`<span class="proof ${held ? 'ok' : 'open'}"
    >${mark(held ? 'ok' : 'open')}<span>${!held && html`<b>not proved: </b>`}${text}</span></span
  >`;
