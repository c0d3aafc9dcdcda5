/** The folds on unmet coverage and on operation errors. Each is omitted if it is empty. */
import { formatCount, pluralize } from '../../src/core/format.ts';
import { coverageLabel } from '../../src/report/labels.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { fold } from './fold.ts';
import { type Content, type Markup, html } from './markup.ts';
import { mark } from './marks.ts';

const maxEntries = 50;

const list = (introduction: string, entries: readonly Markup[]): Markup =>
  html`<p class="introduction">${introduction}</p>
    <ul class="list">
      ${entries.slice(0, maxEntries)}
    </ul>`;

export function coverageFold(run: RunReport): Content {
  const unmet = run.coverage.filter(({ met }) => !met);
  if (unmet.length === 0) return null;
  const sorted = [...unmet, ...run.coverage.filter(({ met }) => met)];
  return fold(
    'Coverage',
    `${formatCount(unmet.length)} of ${pluralize(sorted.length, 'requirement')} not met`,
    list(
      'A run must meet these requirements for its verdict to count. Otherwise it is inconclusive.',
      sorted.map(
        ({ name, met, text }) =>
          html`<li>
            ${mark(met ? 'ok' : 'open')}<span
              ><b>${coverageLabel(name)}${!met && ': not met'}</b><span class="why">${text}</span></span
            >
          </li>`,
      ),
    ),
  );
}

export function errorsFold({ operationErrors }: RunReport): Content {
  if (operationErrors.length === 0) return null;
  return fold(
    'Operation errors',
    pluralize(operationErrors.length, 'distinct error'),
    list(
      'Errors of failed and indeterminate (info) operations. Some are expected during faults. An error that is frequent without faults suggests a problem in the client or the store.',
      operationErrors.map(
        ({ type, text, count: times }) =>
          html`<li>
            ${mark('open')}<span><b>${formatCount(times)} ${type}</b><span class="why">${text}</span></span>
          </li>`,
      ),
    ),
  );
}
