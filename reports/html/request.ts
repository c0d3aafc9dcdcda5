/** The section that lists the calls and messages around a message fault or a repeated call. */
import { formatCount } from '../../src/core/format.ts';
import type { RequestStep } from '../../src/report/request-trace.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { describeStep, foldSteps, requestCaveat, summarizeSteps } from '../request-lines.ts';
import { type Content, html } from './markup.ts';

const limits = { minFolded: 4, stepsPerFold: 1_000 };

export function requestSection({ requestTrace }: Pick<RunReport, 'requestTrace'>): Content {
  if (requestTrace === undefined) return null;
  const stretches = foldSteps(requestTrace, limits.minFolded).map(({ steps, isFolded }) =>
    isFolded
      ? html`<details>
          <summary>${summarizeSteps(steps)}</summary>
          ${listSteps(steps)}
        </details>`
      : listSteps(steps),
  );
  return html`<section id="request" data-nav="Request" aria-labelledby="request-title">
    <div class="section-head">
      <div>
        <h2 id="request-title">Request</h2>
        <p>${requestCaveat} Messages are named without their data.</p>
      </div>
    </div>
    <div class="card request">${stretches}</div>
  </section>`;
}

function listSteps(steps: readonly RequestStep[]): Content {
  const items = steps.slice(0, limits.stepsPerFold).map((step) => {
    const { time, actor, text, remark } = describeStep(step);
    return html`<li data-step="${remark === '' ? step.kind : 'marked'}">
      <span>${time}</span><span>${actor}</span><span>${text} ${remark !== '' && html`<b>${remark}</b>`}</span>
    </li>`;
  });
  const left = steps.length - items.length;
  return html`<ol>
      ${items}
    </ol>
    ${left > 0 && html`<p class="sub">${formatCount(left)} more are in requests.json and history.jsonl.</p>`}`;
}
