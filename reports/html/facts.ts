/** Key figures of a run: the system tested, the duration, and the operation counts. */
import type { HistoryEvent } from 'knossos-ts';
import { traitsOf } from '../../src/core/environment-traits.ts';
import { formatDuration, formatTime } from '../../src/core/time-format.ts';
import { formatSettings } from '../../src/core/options/settings.ts';
import { capitalize, formatCount, pluralize } from '../../src/core/format.ts';
import { computeFigures } from '../../src/report/figures.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { listMeasured } from '../rows/fault-figures.ts';
import { summarizeCalls, formatAvailability, formatRequirement } from '../wording.ts';
import { type Content, type Markup, html } from './markup.ts';
import { describeTiming } from '../../src/report/labels.ts';

export function facts(run: RunReport, history: readonly HistoryEvent[]): Markup {
  const { plan, durations, coverage, versions, leaderChanges, trace } = run;
  const [from, to] = [history[0], history.at(-1)].map((event) => formatTime(event?.time ?? 0));
  const met = coverage.filter((item) => item.met).length;
  const settings = formatSettings(plan.workloadOptions);
  const bug = plan.bug === null ? 'no planted bug' : `planted bug ${plan.bug}`;
  const version = versions.store === undefined ? null : `version ${versions.store ?? 'unknown'}`;
  return html`<dl class="facts">
    ${callsFact(run)}
    ${fact('System', plan.system, `${version ?? bug} · ${plan.environment}, ${pluralize(plan.nodes.length, 'node')}`)}
    ${fact(traitsOf(plan.environment).hasVirtualTime ? 'Virtual time' : 'Duration', formatDuration(durations.run * 1e9), `from ${from} to ${to} · setup ${formatDuration(durations.setup * 1e9)} · checked in ${formatDuration(durations.check * 1e9)}`)}
    ${fact('Seed', String(plan.seed), `harness ${versions.harness} · Node ${versions.node}`)}
    ${fact('Workload', plan.workload, settings.join(' · ') || pluralize(plan.concurrency, 'client'))}
    ${fact('Coverage', `${met} of ${coverage.length} met`, 'requirements for a conclusive run')}
    ${fact('Leader changes', leaderChanges === null ? '–' : formatCount(leaderChanges), trace === null ? '' : `trace ${trace.hash.slice(0, 12)} of ${pluralize(trace.events, 'event')}`)}
    ${faultFacts(run)} ${messageFacts(run)} ${availabilityFact(run)} ${binariesFact(run)}
    ${
      run.timing !== undefined &&
      html`<div class="wide">
        <dt>Timing of the store</dt>
        <dd>${describeTiming(run.timing)}</dd>
      </div>`
    }
    ${
      plan.bugDefaults !== undefined &&
      html`<div class="wide">
        <dt>Defaults changed by the bug ${plan.bug}</dt>
        <dd>${plan.bugDefaults.map((flag) => html`<code>${flag}</code> `)}</dd>
      </div>`
    }
  </dl>`;
}

function callsFact(run: RunReport): Markup {
  const { unit, total, outcomes } = summarizeCalls(run);
  return fact(capitalize(`${unit}s`), formatCount(total), outcomes.join(' · '));
}

const faultFacts = (run: RunReport): Content =>
  listMeasured(computeFigures(run)).map(({ name, value, details, meaning }) =>
    fact(capitalize(name), value, [...details, meaning].join(' · ')),
  );

function messageFacts({ messages }: RunReport): Content {
  if (messages === undefined) return null;
  const { all, servers, clients, perOperation } = messages;
  return [
    fact(
      'Messages',
      formatCount(all),
      `${formatCount(servers)} between servers · ${formatCount(clients)} with clients`,
    ),
    perOperation !== null &&
      fact(
        'Messages per operation',
        `${perOperation.servers.toFixed(2)} between servers`,
        `${perOperation.all.toFixed(2)} in all`,
      ),
  ];
}

function availabilityFact({ availability, counts }: RunReport): Content {
  if (availability === undefined) return null;
  const { okFraction, required } = availability;
  const succeeded = `${formatCount(counts.ok)} of ${pluralize(counts.operations, 'call')} ${counts.rejected === undefined ? 'succeeded' : 'were answered'}`;
  return fact(
    'Successes in the whole run',
    formatAvailability(okFraction),
    required === null ? succeeded : `${succeeded} · ${formatRequirement(required)}`,
  );
}

function binariesFact({ versions: { binaries = [] } }: RunReport): Content {
  if (binaries.length === 0) return null;
  return html`<div class="wide">
    <dt>Binaries (SHA-256)</dt>
    <dd>${binaries.map(({ path, sha256 }) => html`<small><code>${sha256.slice(0, 12)}</code> ${path}</small>`)}</dd>
  </div>`;
}

const fact = (name: string, value: string, detail: string): Markup =>
  html`<div>
    <dt>${name}</dt>
    <dd>${value}<small>${detail}</small></dd>
  </div>`;
