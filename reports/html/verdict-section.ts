/** The top of the page: the verdict, and either the first violation or what the run tested. */
import { type HistoryEvent, printable } from 'knossos-ts';
import { capitalize } from '../../src/core/format.ts';
import { describeCaveat } from '../../src/report/caveats.ts';
import type { Incident } from '../../src/report/incident.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { bugReportFile } from '../bug-report/bug-report.ts';
import { describeAffectedCall, describeExtent, describeFailure, findCause } from '../failure-summary.ts';
import { findDivergence } from '../incidents.ts';
import { describeCommonModels } from '../notable-models.ts';
import { describeOtherKind, describeOutages, describeTotalLoss, maxOutageText } from '../run-totals.ts';
import { type Judged, type Verdict, getReasons, getVerdict } from '../verdict.ts';
import { abridge, clip, serviceNamer } from '../wording.ts';
import { type Note, firstScreen } from './first-screen.ts';
import { runContext } from './incidents/context.ts';
import { findFirstViolation, incidentBody } from './incidents/section.ts';
import { type Markup, html } from './markup.ts';
import { type Tone, mark } from './marks.ts';

const verdictLabels: { readonly [verdict in Verdict]: string } = {
  valid: 'Valid',
  violated: 'Invalid',
  unknown: 'Undecided',
  inconclusive: 'Inconclusive',
  finding: 'Finding',
  found: 'Planted bug found',
  missed: 'Planted bug not found',
};

const tones: { readonly [verdict in Verdict]: Tone } = {
  valid: 'ok',
  violated: 'bad',
  unknown: 'open',
  inconclusive: 'open',
  finding: 'finding',
  found: 'found',
  missed: 'open',
};

export const verdictTone = (run: Judged): Tone => tones[getVerdict(run)];

export const verdictLabel = (run: Judged): string => verdictLabels[getVerdict(run)];

export function verdictSection(run: RunReport, history: readonly HistoryEvent[]): Markup {
  const tone = verdictTone(run);
  const { headline } = run.outcome;
  const incident = findFirstViolation(run);
  const named = serviceNamer(run);
  if (incident !== undefined) {
    const evidence = incidentBody(incident, run, history, true);
    return firstScreen({
      tone,
      headline,
      sentence: named(describeFailure(incident)),
      notes: listNotes(incident, run).map(({ label, text }) => ({ label, text: named(text) })),
      evidence,
      bugReport: run.files.find(({ path }) => path === bugReportFile)?.path,
      // A protocol or a program is debugged from its first incident, so its first screen shows nothing else.
      totals: (run.versions.store === undefined ? [] : listTotals(run)).map(({ label, text }) => ({
        label,
        text: named(text),
      })),
    });
  }
  const divergence = findDivergence(run, undefined);
  const reasons = getReasons(run);
  return html`<section class="verdict" aria-labelledby="headline">
    <span class="pill ${tone}">${mark(tone)}${verdictLabel(run)}</span>
    <h1 id="headline">${headline}</h1>
    ${describeCommonModels(run).map((text) => html`<p class="lede" data-models>${text}</p>`)}
    ${reasons.slice(0, maxReasons).map((reason) => html`<p class="lede">${named(reason)}</p>`)}
    ${reasons.length > maxReasons && html`<p class="sub">${reasons.length - maxReasons} more in results.json.</p>`}
    ${listTotals(run).map(({ label, text }) => html`<p class="lede" data-note="${label}"><strong>${capitalize(label)}:</strong> ${named(text)}</p>`)}
    ${(run.caveats ?? []).map((caveat) => html`<p class="lede" data-caveat><strong>Warning:</strong> ${named(describeCaveat(caveat))}</p>`)}
    ${divergence !== undefined && html`<p class="lede" data-divergence>${divergence.sentence} No enforced claim requires the replicas to agree.</p>`}
    ${runContext(run)}
  </section>`;
}

const maxReasons = 8;

/** Returns the notes about the whole run. */
const listTotals = (run: RunReport): readonly Note[] =>
  Object.entries({
    lost: describeTotalLoss(run),
    also: run.outcome.exitCode === 1 ? describeOtherKind(run) : undefined,
    outage: describeOutages(run),
  }).flatMap(([label, text]) =>
    text === undefined ? [] : { label, text: clip(printable(text), label === 'outage' ? maxOutageText : 600) },
  );

function listNotes(incident: Incident, run: RunReport): readonly Note[] {
  const cause = findCause(incident, run);
  const hint = incident.likelyCause ?? '';
  const call = describeAffectedCall(run);
  const extent = describeExtent(incident, run);
  return [
    ...(call === undefined ? [] : [{ label: 'fault', text: clip(printable(call), 600) }]),
    ...(cause === null ? [] : [cause]),
    ...(extent === undefined ? [] : [{ label: 'extent', text: extent }]),
    ...(hint === '' ? [] : [{ label: 'unverified hint', text: abridge(printable(hint), 600) }]),
  ];
}
