/** The sections on unmet coverage and on operation errors. Each is omitted if it is empty. */
import { formatCount } from '../../src/core/format.ts';
import { coverageLabel } from '../../src/report/labels.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { type Content, html } from './markup.ts';
import { mark } from './marks.ts';

const maxEntries = 50;

export const hasGaps = ({ coverage }: RunReport): boolean => coverage.some(({ met }) => !met);

export function coverageSection(run: RunReport): Content {
  if (!hasGaps(run)) return null;
  const sorted = [...run.coverage.filter(({ met }) => !met), ...run.coverage.filter(({ met }) => met)];
  return html`<section id="coverage" aria-labelledby="coverage-title">
    <div class="section-head">
      <div>
        <h2 id="coverage-title">Coverage</h2>
        <p>A run must meet these requirements for its verdict to count. Otherwise it is inconclusive.</p>
      </div>
    </div>
    <ul class="card list">
      ${sorted.slice(0, maxEntries).map(
        ({ name, met, text }) =>
          html`<li>
            ${mark(met ? 'ok' : 'open')}<span
              ><b>${coverageLabel(name)}${!met && ': not met'}</b><span class="why">${text}</span></span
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
        <h2 id="errors-title">Operation errors</h2>
        <p>
          Errors of failed and indeterminate (info) operations. Some are expected during faults. An error that is
          frequent without faults suggests a problem in the client or the store.
        </p>
      </div>
    </div>
    <ul class="card list">
      ${(run.operationErrors ?? []).slice(0, maxEntries).map(
        ({ type, text, count: times }) =>
          html`<li>
            ${mark('open')}<span><b>${formatCount(times)} ${type}</b><span class="why">${text}</span></span>
          </li>`,
      )}
    </ul>
  </section>`;
}
