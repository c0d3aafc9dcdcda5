/** Renders index.html, the self-contained page of a run. See document.ts for its security policy. */
import type { HistoryEvent } from 'knossos-ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { runOperations } from '../operations/run-operations.ts';
import { formatVersion } from '../wording.ts';
import { readBundle } from './read-bundle.ts';
import { renderDocument } from './document.ts';
import { verdictSection, verdictTone, verdictLabel } from './verdict-section.ts';
import { incidentsSection } from './incidents/section.ts';
import { faultsSection } from './faults.ts';
import { html } from './markup.ts';
import { getMessageNotes } from '../message-notes.ts';
import { messagesSection } from './messages/section.ts';
import { commandStepsSection } from './command-steps.ts';
import { requestSection } from './request.ts';
import { ringSection } from './ring.ts';
import { runSection } from './run-section.ts';
import { stacksSection } from './stacks.ts';
import { operationsSection } from './operations.ts';
import { plotsSection } from './plots.ts';
import { stylesheet } from './style/stylesheet.ts';

/** The bundled page script. */
export const pageScript: string = readBundle(new URL('./client-bundle.js', import.meta.url));

export function page(run: RunReport, history: readonly HistoryEvent[]): string {
  const { plan } = run;
  const all = runOperations(run, history);
  const system = formatVersion({ system: plan.system, version: run.versions.store }) || plan.system;
  const nemeses = plan.nemeses.join(',') || 'no nemesis';
  return renderDocument({
    title: `${verdictLabel(run)} · ${plan.system} · ${nemeses} · seed ${plan.seed}`,
    bodyClass: `outcome-${verdictTone(run)}`,
    stylesheet,
    script: pageScript,
    skipLink: 'Skip to the verdict',
    runName: run.name,
    breadcrumb: `${system} · ${plan.workload}`,
    main: html`${verdictSection(run, history)} ${commandStepsSection(run)} ${requestSection(run)} ${ringSection(run)}
    ${getMessageNotes(run).map((note) => html`<p class="sub">${note}</p>`)} ${stacksSection(run)}
    ${messagesSection(run, history)} ${faultsSection(run)} ${incidentsSection(run, history)} ${runSection(run, history)}
    ${run.requestTrace === undefined && plotsSection(run, all)} ${operationsSection(run, history, all)}`,
    footer: html`This page is self-contained and works offline.
      <span
        >harness ${run.versions.harness} · report schema ${run.schema} · <span class="mono">${run.name}</span></span
      >`,
  });
}
