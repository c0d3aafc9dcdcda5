/** The section that shows where the threads of each node waited at the end of a stalled run. */
import { printable } from 'knossos-ts';
import { type NodeStacks, formatFrame } from '../../src/report/node-stacks.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { fold } from './fold.ts';
import { mark } from './marks.ts';
import { type Content, html } from './markup.ts';

export function stacksSection({ stacks = [] }: Pick<RunReport, 'stacks'>): Content {
  const [first] = stacks;
  if (first === undefined) return null;
  return html`<section id="stacks" data-nav="Stacks" aria-labelledby="stacks-title">
    <div class="section-head">
      <div>
        <h2 id="stacks-title">Stacks</h2>
        ${first.summary.map((line, index) => html`<p>${index === 0 && `${first.node}: `}${printable(line)}</p>`)}
      </div>
    </div>
    <div class="card">${stacks.map((one) => fold(one.node, printable(one.summary[0] ?? ''), listGroups(one)))}</div>
  </section>`;
}

const listGroups = ({ groups, path }: NodeStacks): Content =>
  html`<ul class="list">
      ${groups.map(({ count, wait, frames }) => {
        const threads = printable(wait === '' ? `${count}` : `${count} blocked ${wait}`);
        const calls = printable(frames.map(formatFrame).join(' ← '));
        return html`<li>
          ${mark('note')}<span>${threads} at <code>${calls}</code></span>
        </li>`;
      })}
    </ul>
    <p class="introduction">The full stacks are in <code>${path}</code>.</p>`;
