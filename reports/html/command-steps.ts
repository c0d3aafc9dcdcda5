/** The section that lists the few commands and faults of a failure of the workload `commands`. */
import type { RunReport } from '../../src/report/run-report.ts';
import { findCommandEvidence, listCommands } from '../command-evidence.ts';
import { findFirstViolation } from './incidents/section.ts';
import { type Content, html } from './markup.ts';

/**
 * Renders the list of steps that lead to a failure. Returns null if the figure at the top of the page already shows all
 * commands.
 */
export function commandStepsSection(run: RunReport): Content {
  const { commandSteps, outcome } = run;
  if (commandSteps === undefined || outcome.exitCode !== 1) return null;
  const evidence = findCommandEvidence(findFirstViolation(run), run);
  if (evidence !== undefined && listCommands(evidence).length === evidence.commandCount) return null;
  return html`<section id="commands" data-nav="Commands" aria-labelledby="commands-title">
    <div class="section-head">
      <div>
        <h2 id="commands-title">Commands</h2>
        <p>These steps lead to the failure. The file bug-report.md has them too, for the store's maintainers.</p>
      </div>
    </div>
    <div class="card"><pre tabindex="0">${commandSteps.lines.map((line) => [line, '\n'])}</pre></div>
  </section>`;
}
