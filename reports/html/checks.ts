/**
 * Coverage that was not met, and why operations did not succeed. Each section is left out if it is empty.
 */
import { formatCount } from '../../src/core/format.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { type Content, html } from './markup.ts';
import { mark } from './marks.ts';

const most = 50;

export const hasGaps = ({ coverage }: RunReport): boolean => coverage.some(({ met }) => !met);

export function coverageSection(run: RunReport): Content {
  if (!hasGaps(run)) return null;
  const sorted = [...run.coverage.filter(({ met }) => !met), ...run.coverage.filter(({ met }) => met)];
  return html`<section id="coverage" aria-labelledby="coverage-title">
    <div class="section-head">
      <div>
        <h2 id="coverage-title">Coverage</h2>
        <p>What a run must have shown before its verdict counts. A run that tested nothing proves nothing.</p>
      </div>
    </div>
    <ul class="card list">
      ${sorted.slice(0, most).map(
        ({ name, met, text }) =>
          html`<li>
            ${mark(met ? 'ok' : 'open')}<span
              ><b>${name}${!met && ': not met'}</b><span class="why">${text}</span></span
            >
          </li>`,
      )}
    </ul>
  </section>`;
}

export const hasErrors = ({ operationErrors = [] }: RunReport): boolean => operationErrors.length > 0;

export function errorsSection(run: RunReport): Content {
  if (!hasErrors(run)) return null;
  return html`<section id="errors" aria-labelledby="errors-title">
    <div class="section-head">
      <div>
        <h2 id="errors-title">Errors of operations</h2>
        <p>
          Why operations failed, or have an unknown outcome (info). Faults cause some of them; a reason that is frequent
          without any fault points to the client or the store.
        </p>
      </div>
    </div>
    <ul class="card list">
      ${(run.operationErrors ?? []).slice(0, most).map(
        ({ type, text, count: times }) =>
          html`<li>
            ${mark('open')}<span><b>${formatCount(times)} ${type}</b><span class="why">${text}</span></span>
          </li>`,
      )}
    </ul>
  </section>`;
}
