/** The verdict of each consistency model, followed by staleness and convergence. */
import { formatDuration } from '../../src/core/time-format.ts';
import { formatCount, pluralize } from '../../src/core/format.ts';
import type { ConsistencyReport, Distribution, ModelReport, RunReport } from '../../src/report/run-report.ts';
import { describeLosses } from '../groups.ts';
import { notableModels } from '../notable-models.ts';
import { clip, describeDelta, formatKey, modelTitle, claimStatus } from '../wording.ts';
import { fold } from './fold.ts';
import { type Tone, mark, meter } from './marks.ts';
import { type Content, type Markup, html } from './markup.ts';

/** Returns null if only the claimed models were checked, since the list of claims already shows them. */
export function modelsFold(run: RunReport): Content {
  if (run.consistency === undefined) return null;
  const { shown, rest } = notableModels(run);
  return fold(
    'Consistency models',
    summarize(run.consistency),
    html`<ul class="list">
      ${shown.map((model) => entry(model, run))}
      ${rest !== '' && html`<li>${mark('note')}<span class="why">${rest}</span></li>`}
      ${numbers(run).map(
        ([title, text, drawn = null]) =>
          html`<li>
            ${mark('note')}<span><b>${title}</b><span class="why">${text}</span>${drawn}</span>
          </li>`,
      )}
    </ul>`,
  );
}

const summarize = ({ breaks }: ConsistencyReport): string =>
  breaks.length === 0 ? '' : `weakest violated: ${breaks.join(', ')}`;

function entry(report: ModelReport, run: RunReport): Markup {
  const { model, claimed, judged, valid, summary, refutation, impliedBy } = report;
  const [tone, word]: readonly [Tone, string] =
    valid === true
      ? ['ok', 'holds']
      : valid === 'unknown'
        ? ['open', 'unknown']
        : [
            claimed && judged ? (run.plan.bug === null ? 'bad' : 'found') : 'quiet',
            claimed ? 'violated' : 'does not hold',
          ];
  // Skip the example if an incident or a weaker model already explains the violation.
  const isExplained = impliedBy !== undefined || run.incidents.some(({ models }) => models.includes(model));
  const example = isExplained ? undefined : refutation?.sentence;
  const claim = claimed ? ` (${claimStatus(report, run)})` : '';
  return html`<li>
    ${mark(tone)}<span
      ><b>${modelTitle(model)}: ${word}${claim}</b
      ><span class="why">${summary}</span
      >${undecidedLines(report)}${example !== undefined && html`<span class="why">${clip(example, 1200)}</span>`}</span
    >
  </li>`;
}

const maxUndecidedKeys = 20;

/** The summary already explains a single undecided key. */
function undecidedLines({ undecidedKeys: keys = [] }: ModelReport): Content {
  const left = keys.length - maxUndecidedKeys;
  return (
    keys.length > 1 && [
      keys.slice(0, maxUndecidedKeys).map(({ key, detail }) => line(`Key ${formatKey(key)}, ${clip(detail, 400)}`)),
      left > 0 && line(`${pluralize(left, 'more undecided key')} in results.json`),
    ]
  );
}

const line = (text: Content): Markup => html`<span class="why">${text}</span>`;

/** Renders a histogram of stale reads. Bins below `min` are merged into the first bin shown. */
function bars({ histogram }: Distribution, min: number, label: (from: number, upTo: number) => string): Markup[] {
  const stale = histogram.filter(({ upTo }) => upTo > 0);
  const all = stale.reduce((sum, bin) => sum + bin.count, 0);
  const small = stale.filter(({ upTo }) => upTo < min).reduce((sum, bin) => sum + bin.count, 0);
  const shown = stale.filter(({ upTo }) => upTo >= min);
  return shown.flatMap(({ upTo, count: own }, index) => {
    const total = index === 0 ? own + small : own;
    const from = index === 0 ? 0 : (shown[index - 1]?.upTo ?? 0);
    return total === 0 ? [] : [line(html`${meter(total, all)} ${label(from, upTo)}: ${formatCount(total)}`)];
  });
}

const missed = (from: number, upTo: number): string =>
  upTo - from === 1 ? pluralize(upTo, 'write') : `${from + 1} to ${pluralize(upTo, 'write')}`;

type Numbers = readonly [title: string, text: string, bars?: Content];

function numbers({ staleness, convergence, losses: total }: RunReport): readonly Numbers[] {
  const all: Numbers[] = [];
  if (staleness !== undefined) {
    const { reads, stale, undecided, writes, age, delta } = staleness;
    const unclear = undecided === 0 ? '' : ` Staleness is unknown for ${pluralize(undecided, 'more read')}.`;
    const ages =
      age.max === 0
        ? ''
        : `Age: p50 ${formatDuration(age.p50)}, p99 ${formatDuration(age.p99)}, max ${formatDuration(age.max)}. `;
    all.push([
      `Staleness: ${formatCount(stale)} of ${pluralize(reads, 'read')} ${stale === 1 ? 'was' : 'were'} stale`,
      `Writes missed: p50 ${formatCount(writes.p50)}, p99 ${formatCount(writes.p99)}, max ${formatCount(writes.max)}. ` +
        `${ages}${describeDelta(delta, total)}${unclear}`,
      stale === 0
        ? null
        : [
            line(html`<b>Stale reads by number of missed writes</b>`),
            bars(writes, 1, missed),
            line(html`<b>Stale reads by age of the oldest missed write</b>`),
            bars(age, 2 ** 20, (from, upTo) =>
              from === 0 ? `up to ${formatDuration(upTo)}` : `${formatDuration(from)} to ${formatDuration(upTo)}`,
            ),
          ],
    ]);
  }
  if (convergence !== undefined) {
    const { agreed, keys, nodes, after, lost } = convergence;
    const losses = lost === 0 ? '' : `At least ${describeLosses(convergence)}. `;
    const when = after === null ? '' : `Replicas converged within ${formatDuration(after)} in the final phase.`;
    all.push([
      `Convergence: ${formatCount(agreed)} of ${pluralize(keys, 'key')} identical on all ${pluralize(nodes, 'node')}`,
      `${losses}${when}`.trim(),
    ]);
  }
  return all;
}
