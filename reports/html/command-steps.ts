/** The section that lists the few commands and faults of a failure of the workload `commands`. */
import type { RunReport } from '../../src/report/run-report.ts';
import { type Content, html } from './markup.ts';

export function commandStepsSection({ commandSteps, outcome }: Pick<RunReport, 'commandSteps' | 'outcome'>): Content {
  if (commandSteps === undefined || outcome.exitCode !== 1) return null;
  return html`<section id="commands" data-nav="Commands" aria-labelledby="commands-title">
    <div class="section-head">
      <div>
        <h2 id="commands-title">Commands</h2>
        <p>These steps lead to the failure. The file bug-report.md has them too, for the store's maintainers.</p>
      </div>
    </div>
    <div class="card"><pre tabindex="0">${commandSteps.lines.join('\n')}</pre></div>
  </section>`;
}
