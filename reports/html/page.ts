/** Renders index.html, the self-contained page of a run. See document.ts for its security policy. */
import type { HistoryEvent } from 'knossos-ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { type RunOperations, runOperations } from '../operations/run-operations.ts';
import { formatDate, formatVersion } from '../wording.ts';
import { readBundle } from './read-bundle.ts';
import { coverageSection, errorsSection, hasErrors, hasGaps } from './checks.ts';
import { renderDocument } from './document.ts';
import { facts } from './facts.ts';
import { faultsSection } from './faults.ts';
import { verdictSection, verdictTone, verdictLabel } from './verdict-section.ts';
import { hasIncidents, incidentsSection, incidentsTitle } from './incidents/section.ts';
import { type Markup, html } from './markup.ts';
import { hasModels, modelsSection } from './models.ts';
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
    breadcrumb: `${system} · ${plan.workload} · ${nemeses} · ${formatDate(run.startedAt)}`,
    sections: navigation(run, all),
    main: html`${verdictSection(run)} ${incidentsSection(run, history)} ${plotsSection(run, all)} ${facts(run)}
    ${modelsSection(run)} ${coverageSection(run)} ${errorsSection(run)} ${faultsSection(run, history)}
    ${operationsSection(run, all)} ${files(run)}`,
    footer: html`This page is self-contained and works offline.
      <span
        >harness ${run.versions.harness} · report schema ${run.schema} · <span class="mono">${run.name}</span></span
      >`,
  });
}

function navigation(run: RunReport, { operations }: RunOperations): readonly (readonly [id: string, title: string])[] {
  const all: readonly (readonly [boolean, string, string])[] = [
    [hasIncidents(run), 'incidents', incidentsTitle(run)],
    [operations.length > 0, 'plots', 'Plots'],
    [hasModels(run), 'models', 'Models'],
    [hasGaps(run), 'coverage', 'Coverage'],
    [hasErrors(run), 'errors', 'Errors'],
    [true, 'faults', 'Faults'],
    [true, 'operations', 'Operations'],
    [run.files.length > 0, 'files', 'Files'],
  ];
  return all.filter(([isPresent]) => isPresent).map(([, id, title]) => [id, title]);
}

const maxFiles = 40;

const files = ({ files: all }: RunReport): Markup | false =>
  all.length > 0 &&
  html`<section id="files" aria-labelledby="files-title">
    <h2 id="files-title">Files</h2>
    <ul class="files">
      ${all.slice(0, maxFiles).map(({ path, summary }) => html`<li>${isInFolder(path) ? html`<a href="${path}">${path}</a>` : html`<span class="mono">${path}</span>`}<small>${summary}</small></li>`)}
    </ul>
  </section>`;

/** Whether a path is a plain relative path inside the run folder, with no scheme, host or `..`. */
const isInFolder = (path: string): boolean => /^[\w+-][\w.+-]*(?:\/[\w+-][\w.+-]*)*$/.test(path);
