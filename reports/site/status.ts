/** The summary at the top of the index page: the current status of every plan. */
import { pluralize } from '../../src/core/format.ts';
import { hasNewFailure } from '../../src/report/known-failures.ts';
import { describeChanges, describeWarnings } from '../rows/describe-changes.ts';
import { formatSentence } from '../rows/brief.ts';
import { listNotRun } from '../rows/gaps.ts';
import { type Content, type Markup, html } from '../html/markup.ts';
import { type Tone, mark } from '../html/marks.ts';
import { formatDate } from '../wording.ts';
import { changeBadge } from './change-badge.ts';
import { filterAttributes, filterBar } from './filter.ts';
import { type ListedRow, type Listing, endedAt } from './listing.ts';
import { describeRun, keepCommand, otherRuns, rowCommand, rowNotes, shrinkage } from './results.ts';
import { hasPassed, isExpectedFailure, toleratedLines } from '../rows/known.ts';

/** A plan is left out of the summary if it last ran more than this many days before the newest run. */
const freshDays = 14;

/**
 * Returns the latest row of each plan, newest first. Reruns of only some seeds are ignored, because one passing seed
 * does not show that the failures of a larger batch are fixed.
 */
export function latestPerPlan({ commands }: Listing): readonly ListedRow[] {
  const last = new Map<string, ListedRow>();
  for (const { rows } of commands)
    for (const one of rows)
      if (one.change.verdict.kind !== 'partial' && !last.has(one.change.line)) last.set(one.change.line, one);
  return [...last.values()];
}

/** Like `latestPerPlan`, but only for plans that ran recently. */
export function recentPlans(listing: Listing): readonly ListedRow[] {
  const last = latestPerPlan(listing);
  const times = last.map(({ row }) => Date.parse(row.startedAt));
  const oldest = times.reduce((one, other) => Math.max(one, other), 0) - freshDays * 86_400_000;
  return last.filter((_, index) => (times[index] ?? 0) >= oldest);
}

/** Ranks a row by how urgently it needs attention, with 0 as the most urgent. Returns null if it needs none. */
function urgency({ tone, change, row }: ListedRow): number | null {
  const isNew = change.verdict.kind === 'new';
  if (row.exitCode === 1 && row.bug === null) return hasNewFailure(row) ? Number(!isNew) : 2;
  if (tone === 'open') return isNew ? 3 : 4;
  if (describeWarnings(change).length > 0) return 5;
  // A passing entry has a sentence if it is still open.
  if (change.verdict.kind === 'recovered' || (row.entry !== undefined && hasPassed(row) && row.sentence !== null))
    return 6;
  if (change.drifts.length > 0) return change.drifts.some(({ isWorse }) => isWorse) ? 7 : 8;
  if (hasPassed(row)) return null;
  return hasNewFailure(row) ? 9 : 10;
}

const compareEnds = (one: ListedRow, other: ListedRow): number =>
  Date.parse(endedAt(one.row)) - Date.parse(endedAt(other.row));

/** Returns the most urgent rows first, and among those the row that ended last. */
export const needingAttention = (latest: readonly ListedRow[]): readonly ListedRow[] =>
  latest
    .flatMap((one) => {
      const at = urgency(one);
      return at === null ? [] : [{ one, at }];
    })
    .toSorted((one, other) => one.at - other.at || compareEnds(other.one, one.one))
    .map(({ one }) => one);

export function statusSection(listing: Listing): Markup {
  const latest = recentPlans(listing);
  const notable = needingAttention(latest);
  const { tone, headline } = buildHeadline(latest, listing);
  const failures = notable.filter(({ row }) => row.exitCode === 1);
  const [last, previous] = failures.toSorted(compareEnds).toReversed();
  const newest = last && previous && compareEnds(last, previous) > 0 ? last : undefined;
  const hasSameTitle = (one: ListedRow): boolean =>
    latest.some((other) => other !== one && other.row.title === one.row.title);
  return html`<section class="verdict" aria-labelledby="headline">
    <span class="pill ${tone}">${mark(tone)}${statusLabels[tone] ?? ''}</span>
    <h1 id="headline">${[headline, ...toleratedLines(latest.map(({ row }) => row))].join(' ')}</h1>
    <p class="lede">${summary(listing, latest)}</p>
    ${listing.commands.length > 0 && filterBar(listing)}
    ${
      notable.length > 0 &&
      html`<ul class="notable card" data-group aria-label="Needs attention">
        ${notable.slice(0, maxNotable).map((one) => notableItem(one, lastFailure(one, listing), hasSameTitle(one), one === newest))}
      </ul>`
    }
    ${notable.length > maxNotable && html`<p class="sub">${pluralize(notable.length - maxNotable, 'more test')} below.</p>`}
  </section>`;
}

const maxNotable = 25;

/** Returns the results that did not pass and that the summary shows in full. The list of results omits them. */
export const featuredFailures = (latest: readonly ListedRow[]): ReadonlySet<ListedRow> =>
  new Set(
    needingAttention(latest)
      .slice(0, maxNotable)
      .filter(({ row }) => !hasPassed(row)),
  );

function summary({ commands: [newest] }: Listing, latest: readonly ListedRow[]): string {
  const planted = latest.filter(({ row }) => row.bug !== null);
  const found = planted.filter(({ row }) => row.exitCode === 1 || isExpectedFailure(row));
  const bugs = planted.length === 0 ? '' : ` ${found.length} of ${pluralize(planted.length, 'planted bug')} found.`;
  const last = newest === undefined ? '' : ` Last run: ${formatDate(newest.record.startedAt)}.`;
  return `${pluralize(latest.length, 'test')} in the last ${freshDays} days.${bugs}${last}`;
}

const statusLabels: { readonly [tone in Tone]?: string } = {
  bad: 'Failing',
  found: 'Planted bug found',
  open: 'Undecided',
  note: 'Known failures',
  ok: 'Passing',
  quiet: 'Empty',
};

function buildHeadline(
  latest: readonly ListedRow[],
  { commands }: Listing,
): { readonly tone: Tone; readonly headline: string } {
  const failing = latest.filter(({ row }) => row.exitCode === 1 && row.bug === null);
  const fresh = failing.filter(({ change }) => change.verdict.kind === 'new');
  const open = latest.filter(({ tone }) => tone === 'open');
  const recovered = latest.filter(({ change }) => change.verdict.kind === 'recovered');
  const [first] = fresh.length > 0 ? fresh : failing;
  const found = latest.filter(({ tone }) => tone === 'found').length;
  if (first !== undefined) {
    const planted = found === 0 ? '' : ` ${pluralize(found, 'more test fails', 'more tests fail')} with a planted bug.`;
    if (failing.length === 1)
      return { tone: 'bad', headline: `${first.row.title} ${fresh.length === 1 ? 'fails' : 'still fails'}.${planted}` };
    const isNew =
      fresh.length === 0
        ? 'none of them new'
        : fresh.length === failing.length
          ? 'all of them new'
          : `${fresh.length} of them new`;
    return { tone: 'bad', headline: `${failing.length} tests fail, ${isNew}.${planted}` };
  }
  const known = latest.filter(({ row }) => isExpectedFailure(row)).length;
  const failures =
    found === 0
      ? `Nothing ${known === 0 ? '' : 'new '}fails`
      : `${pluralize(found, 'test fails', 'tests fail')} with a planted bug`;
  const lead = `${failures}, ${found === 0 ? 'but' : 'and'}`;
  if (open.length > 0) {
    const isMissed = open.every(({ row }) => row.kind === 'valid');
    const problem = isMissed ? 'did not find the planted bug' : `${open.length === 1 ? 'is' : 'are'} inconclusive`;
    return { tone: 'open', headline: `${lead} ${pluralize(open.length, 'test')} ${problem}.` };
  }
  const [last] = commands;
  const left = last === undefined ? 0 : listNotRun(last.record).length;
  if (left > 0) {
    const cells = `${pluralize(left, 'cell')} of the last matrix`;
    const headline =
      last?.record.isOpen === true
        ? `${failures} so far, with ${cells} still to run.`
        : `${lead} ${cells} did not run.`;
    return { tone: 'open', headline };
  }
  if (latest.length === 0) return { tone: 'quiet', headline: 'No runs have finished yet.' };
  if (known > 0)
    return {
      tone: found > 0 ? 'found' : 'note',
      headline: `${lead} ${pluralize(known, 'test still fails', 'tests still fail')}.`,
    };
  if (found > 0) {
    const bugs = found === 1 ? 'The planted bug was found' : 'The planted bugs were found';
    return { tone: 'found', headline: found === latest.length ? `${bugs}.` : `${bugs}, and everything else passes.` };
  }
  const worse = latest.filter(({ change }) => change.drifts.some(({ isWorse }) => isWorse)).length;
  if (worse > 0)
    return { tone: 'ok', headline: `Everything passes, but ${pluralize(worse, 'test')} performed worse than usual.` };
  const [back] = recovered;
  if (back === undefined) return { tone: 'ok', headline: 'Everything passes.' };
  const who = recovered.length === 1 ? `${back.row.title} has` : `${recovered.length} tests have`;
  return { tone: 'ok', headline: `Everything passes: ${who} recovered.` };
}

/** Returns the last failure of a plan that has recovered, or undefined for any other plan. */
function lastFailure({ change }: ListedRow, { commands }: Listing): ListedRow | undefined {
  if (change.verdict.kind !== 'recovered') return undefined;
  const rows = commands.flatMap((command) => command.rows);
  return rows.find(({ row, change: { line } }) => line === change.line && !hasPassed(row));
}

/**
 * Renders a plan that needs attention. `hasSameTitle` means that another plan has the same title, in which case the
 * options are shown too. `isNewest` marks the latest of several failures.
 */
function notableItem(one: ListedRow, before: ListedRow | undefined, hasSameTitle: boolean, isNewest: boolean): Markup {
  const { row, tone, page } = one;
  const { during } = row.shrunk ?? row;
  return html`<li class="${tone}" ${filterAttributes(one)}>
    ${mark(tone)}
    <div>
      <p>
        <b>${page === null ? row.title : html`<a href="${page}">${row.title}</a>`}</b>
        <span class="word">${row.brief}</span> ${changeBadge(one.change)}
      </p>
      ${row.sentence !== null && html`<p>${formatSentence(row)}</p>`} ${rowNotes(one)}
      ${during !== null && html`<p class="sub">Context: ${during}</p>`}
      ${
        row.exitCode !== 0 &&
        html`<p class="sub">
            ${describeRun(row)} · ${one.isCutOff ? 'last saved' : 'ended'}
            ${formatDate(endedAt(row))}${isNewest && html` · <strong>the newest failure</strong>`}
          </p>
          ${shrinkage(one)} ${otherRuns(one)}`
      }
      ${
        before !== undefined &&
        html`<p class="sub">
          ${before.page === null ? 'Last failure' : html`<a href="${before.page}">Last failure</a>`} on
          ${formatDate(endedAt(before.row))}: ${before.row.brief}. ${formatSentence(before.row)}
        </p>`
      }
      ${drifts(one)} ${row.exitCode === 0 && hasSameTitle && html`<p class="sub"><code>${row.plan}</code></p>`}
      ${row.exitCode !== 0 && html`<p class="repeat"><code>${rowCommand(one.command, one)}</code><button class="button noprint" type="button" data-copy>Copy</button></p>`}
      ${keepCommand(one)}
    </div>
  </li>`;
}

const drifts = ({ change }: ListedRow): Content =>
  change.drifts.length + describeWarnings(change).length > 0 &&
  html`<p>${describeChanges({ ...change, verdict: { kind: 'same' } }).join('; ')}</p>`;
