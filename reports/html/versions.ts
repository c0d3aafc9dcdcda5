/** The version of each node over time, in a run with an upgrade. */
import { formatElapsed } from '../../src/core/time-format.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { serviceNamer } from '../wording.ts';
import { fold } from './fold.ts';
import { type Content, html } from './markup.ts';

export function versionsFold(run: RunReport): Content {
  const { nodeVersions: all } = run;
  if (all === undefined) return null;
  const end = Math.max(run.durations.run * 1e9, ...all.map(({ since }) => since));
  const rows = run.plan.nodes.map((node) => {
    const own = all.filter((one) => one.node === node);
    const labels = own.map(({ version, since }) => (since === 0 ? version : `${version} from ${formatElapsed(since)}`));
    const upgradedAt = own.find(({ since }) => since > 0)?.since ?? end;
    return html`<div class="versions">
      <b>${serviceNamer(run)(node)}</b> ${labels.join(', then ') || 'unknown'}
      <svg viewBox="0 0 ${Math.round(end / 1e6)} 1" preserveAspectRatio="none" aria-hidden="true">
        <rect x="${Math.round(upgradedAt / 1e6)}" width="100%" height="1" />
      </svg>
    </div>`;
  });
  return fold('Versions', run.versions.store ?? '', rows);
}
