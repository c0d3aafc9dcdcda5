/** The sections on unmet coverage and on operation errors. Each is omitted if it is empty. */
import { formatCount, pluralize } from '../../src/core/format.ts';
import { coverageLabel } from '../../src/report/labels.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { fold } from './fold.ts';
import { type Content, type Markup, html } from './markup.ts';
import { mark } from './marks.ts';

const maxEntries = 50;

/** Renders a list. A long list starts out collapsed on narrow screens. */
const list = (entries: readonly Markup[], summary: string): Content =>
  fold(
    entries.length > 4 ? 'narrow' : 'none',
    summary,
    html`<ul class="card list">
      ${entries.slice(0, maxEntries)}
    </ul>`,
  );

export function coverageSection(run: RunReport): Content {
  const unmet = run.coverage.filter(({ met }) => !met);
  if (unmet.length === 0) return null;
  const sorted = [...unmet, ...run.coverage.filter(({ met }) => met)];
  return html`<section id="coverage" aria-labelledby="coverage-title">
    <div class="section-head">
      <div>
        <h2 id="coverage-title">Coverage</h2>
        <p>A run must meet these requirements for its verdict to count. Otherwise it is inconclusive.</p>
      </div>
    </div>
    ${list(
      sorted.map(
        ({ name, met, text }) =>
          html`<li>
            ${mark(met ? 'ok' : 'open')}<span
              ><b>${coverageLabel(name)}${!met && ': not met'}</b><span class="why">${text}</span></span
            >
          </li>`,
      ),
      `${formatCount(unmet.length)} of ${pluralize(sorted.length, 'requirement')} not met`,
    )}
  </section>`;
}

export function errorsSection({ operationErrors = [] }: RunReport): Content {
  if (operationErrors.length === 0) return null;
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
    ${list(
      operationErrors.map(
        ({ type, text, count: times }) =>
          html`<li>
            ${mark('open')}<span><b>${formatCount(times)} ${type}</b><span class="why">${text}</span></span>
          </li>`,
      ),
      pluralize(operationErrors.length, 'distinct error'),
    )}
  </section>`;
}
