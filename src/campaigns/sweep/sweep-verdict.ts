/** The verdict on all cases of a sweep. */
import { formatCount, pluralize } from '../../core/format.ts';
import { groupBy } from '../../core/group-by.ts';
import { formatEstimate } from '../../core/time-format.ts';
import type { RunOutcome } from '../../report/run-report.ts';
import { formatShard } from '../../run/plan/shard.ts';
import { withKnown } from '../known-verdict.ts';
import { explainLowShare } from '../seeds/batch.ts';
import { concurrentCalls } from './network/message-target.ts';
import { explainUntestedWrites } from './network/unread-connections.ts';
import {
  type CaseGroup,
  type CaseResult,
  type StageResult,
  type SweepResults,
  countSites,
  failsSweep,
  findUnread,
  hasSite,
  identifyFinding,
  isMessageResult,
  isUnexplained,
  isUnstarted,
  listFindings,
  sum,
} from './results.ts';

const reactions = { crashed: 'crashed', refused: 'refused to start again' };

/** Returns a phrase such as `crashed at 7 sites and refused to start again at 1 site`, which may be empty. */
function describeReactions(findings: readonly CaseGroup[]): string {
  const phrases = Object.entries(reactions).flatMap(([outcome, verb]) => {
    const count = countSites(findings.filter(([first]) => first.outcome === outcome).flat());
    return count === 0 ? [] : `${verb} at ${pluralize(count, 'site')}`;
  });
  return phrases.join(' and ');
}

/** Returns sentences such as `Stage 1 is complete. Stages 2 and 3 were not run (2,093 cases).` */
function describeStages({ cases, stages = [], selectsSites, shard }: SweepResults): readonly string[] {
  const part = `${selectsSites === true ? ' for the selected sites' : ''}${shard === undefined ? '' : ` in shard ${formatShard(shard)}`}`;
  const hasRun = ({ stage }: StageResult): boolean => cases.some((one) => one.stage === stage);
  const states = groupBy(stages, (one) => (one.status === 'complete' || hasRun(one) ? one.status : 'skipped'));
  return Array.from(states, ([status, own]) => {
    const numbers = own.map(({ stage }) => stage);
    const isOne = numbers.length === 1;
    const name = isOne ? `Stage ${numbers[0]}` : `Stages ${numbers.slice(0, -1).join(', ')} and ${numbers.at(-1)}`;
    // This is 0 for stages 2 and 3 of a network sweep if they never started, because their cases are not known yet.
    const planned = sum(own.map((one) => one.planned));
    const count = planned === 0 ? '' : ` (${pluralize(planned, 'case')})`;
    if (status === 'skipped') return `${name} ${isOne ? 'was' : 'were'} not run${count}.`;
    return `${name} ${isOne ? 'is' : 'are'} ${status}${status === 'complete' ? part : ''}.`;
  });
}

/**
 * Returns the verdict of a whole sweep. `gap` is a sentence that explains why some cases were not run, for a reason other
 * than the time limit `--for`.
 */
export function judgeSweep(results: SweepResults, gap?: string): RunOutcome {
  const alike = results.cases.filter((one) => one.like !== undefined && failsSweep(one, results));
  const entries = [...groupBy(alike, ({ like }) => `${like?.isTolerated} ${like?.name}`).values()].flatMap((own) =>
    own[0].like === undefined ? [] : { ...own[0].like, count: own.length },
  );
  const outcome = withKnown(judgeCases(results, gap), {
    entries,
    total: results.cases.length,
    unit: 'case',
    kind: alike.some(({ kind }) => kind === 'violated') ? 'violated' : 'finding',
    undecided: results.cases.filter(isOpen).length,
    untested: alike.filter(({ isUntested }) => isUntested).length,
  });
  return { ...outcome, headline: [outcome.headline, ...describeStages(results)].join(' ') };
}

function judgeCases(results: SweepResults, gap: string | undefined): RunOutcome {
  const { cases, planned } = results;
  const ran = `${cases.length === planned ? '' : `${formatCount(cases.length)} of `}${pluralize(planned, 'case')}`;
  const sites = pluralize(countSites(cases.filter(hasSite)), cases.some(isMessageResult) ? 'site' : 'call site');
  const findings = listFindings(cases.filter((one) => one.like === undefined || !failsSweep(one, results)));
  const reaction = describeReactions(findings);
  const failing = findings.filter(([first]) => failsSweep(first, results));
  const harmful = cases.filter(({ outcome, like }) => outcome === 'failed' && like === undefined);
  if (failing.length > 0) {
    const failed = harmful.filter((one) => failsSweep(one, results));
    const also = reaction === '' ? '' : ` A node also ${reaction}.`;
    return {
      kind: failed.some((one) => one.kind === 'violated') ? 'violated' : 'finding',
      exitCode: 1,
      headline:
        failed.length === 0 ? `A node ${reaction}, in a sweep of ${ran}.` : `${describeFailures(failed, sites)}${also}`,
      ...(failing[0]?.[0].unlike && { unlike: failing[0][0].unlike }),
      reasons: failing.map(([{ fault, text }]) => `${fault ?? ''}. ${text}`),
    };
  }
  const unread = findUnread(cases)?.count ?? 0;
  const caveats = [
    reaction && `a node ${reaction}`,
    harmful.length > 0 && `a gateway's error would do harm at ${pluralize(countSites(harmful), 'site')}`,
    unread > 0 && `${pluralize(unread, 'connection was', 'connections were')} unread`,
  ].filter(Boolean);
  const but = caveats.length === 0 ? '' : `, but ${caveats.join(', and ')}`;
  const reasons = listDoubts(results, gap ?? describeGap(results, ran));
  if (reasons.length > 0)
    return { kind: 'inconclusive', exitCode: 2, headline: `The sweep was inconclusive${but}.`, reasons };
  const unjudged = cases.filter((one) => isOpen(one) || isUnstarted(one)).length;
  const rest = unjudged === 0 ? '' : ` ${formatCount(unjudged)} of the cases had no verdict.`;
  return { kind: 'valid', exitCode: 0, headline: `No failure in ${ran} at ${sites}${but}.${rest}`, reasons };
}

const isOpen = ({ outcome }: CaseResult): boolean => outcome === 'undecided' || outcome === 'missed';

/**
 * Whether this case alone makes the sweep inconclusive. That holds for an unexplained observation, and if the fault-free
 * run before stages 2 and 3 is undecided, because those stages test nothing unless it passes.
 */
const preventsPass = (one: CaseResult): boolean =>
  isUnexplained(one)
    ? one.like?.isTolerated !== true
    : one.outcome === 'undecided' && one.siteId === concurrentCalls.id;

/**
 * Returns the reasons why a sweep that found no failure is inconclusive, such as too many undecided cases. An empty list
 * means that it passes. `why` is the reason why the sweep ended early, if it did.
 */
function listDoubts(results: SweepResults, why: string | undefined): readonly string[] {
  // Count only the cases that can fail the sweep. For example, a case that injects an HTTP 504 can fail it only with
  // `--fail-on gateway`.
  const cases = results.cases.filter(({ effect }) => failsSweep({ effect, outcome: 'failed' }, results));
  const open = cases.filter(isOpen);
  const unstarted = cases.filter(isUnstarted);
  const decided = 1 - open.length / Math.max(1, cases.length - unstarted.length);
  const reasons = why === undefined ? [] : [why];
  if (cases.length > 0 && unstarted.length === cases.length)
    reasons.push('In every case, a node refused to start after a fault at its first start, so no data was checked.');
  const lowShare = explainLowShare(decided, 'cases');
  if (lowShare !== undefined) reasons.push(lowShare, `Site ${open[0]?.siteId}: ${open[0]?.text}`);
  const blocking = Array.from(groupBy(cases.filter(preventsPass), identifyFinding).values(), ([first]) => first);
  for (const { siteId, text, folder } of blocking.filter((one) => lowShare === undefined || one !== open[0]))
    reasons.push(`Site ${siteId}: ${text}${folder === undefined ? '' : ` Its run is ${folder}.`}`);
  if (cases.some(({ siteId, outcome }) => siteId === concurrentCalls.id && outcome === 'failed'))
    reasons.push('The later stages did not run, because their first run has failed without a fault.');
  const messages = cases.filter(isMessageResult);
  reasons.push(...new Set(cases.flatMap(({ objection }) => objection ?? [])));
  // A write may use a connection whose protocol harness cannot parse. Require a verdict for at least one fault on that
  // write's messages. A shard has only some of the faults, so this check waits until the shards are merged.
  if (why === undefined && results.shard === undefined)
    reasons.push(...explainUntestedWrites(messages.map((one) => ({ ...one, isJudged: !isOpen(one) }))));
  if (results.failOn?.includes('unread') === true && messages.some(({ message }) => message.unread !== undefined))
    reasons.push('With --fail-on unread, a sweep passes only if it has read every connection.');
  const isWhole = why === undefined && results.shard === undefined && results.selectsSites !== true;
  if (isWhole && results.failOn?.includes('gateway') === true && !cases.some(({ effect }) => effect === 'gateway'))
    reasons.push(
      '--fail-on gateway has tested nothing, because no service got an HTTP/1 reply without TLS. Remove it.',
    );
  if (reasons.length + results.cases.length === 0) reasons.push(`No case was run, because ${explainNoCase(results)}.`);
  return reasons;
}

/**
 * Returns the headline for the failed cases, such as `3 cases failed, at 2 of 40 call sites.` Here `sites` is
 * `40 call sites`.
 */
function describeFailures(failed: readonly CaseResult[], sites: string): string {
  const own = failed.filter(hasSite);
  const cases = own.length === 0 ? [] : [`${pluralize(own.length, 'case')} failed, at ${countSites(own)} of ${sites}.`];
  return [
    ...cases,
    ...(own.length < failed.length ? ['A boot failed, but its failure was not traced to a site.'] : []),
  ].join(' ');
}

/**
 * Returns a sentence that says why the sweep is incomplete, or undefined if it is complete. A sweep that reaches the time
 * limit `--for` counts as complete if it has finished stage 1. `ran` is a phrase such as `120 of 300 cases`.
 */
function describeGap(results: SweepResults, ran: string): string | undefined {
  const { cases, planned, isOutOfTime, stages = [] } = results;
  if (cases.length < planned) return isOutOfTime ? describeCut(results) : `Only ${ran} were run.`;
  const unlisted = stages.find(({ status }) => status === 'incomplete');
  return unlisted === undefined || isOutOfTime ? undefined : `The sweep ended before stage ${unlisted.stage}.`;
}

/**
 * Says how far the first stage got before the time of `--for` was up. Returns undefined if that stage is complete and
 * at least one case has run.
 */
function describeCut({ cases, planned, stages: [first] = [] }: SweepResults): string | undefined {
  if (first?.status === 'complete')
    return cases.length > 0 ? undefined : 'The time of --for was up before the first case. Raise it.';
  const total = first?.planned ?? planned;
  const done = cases.filter(({ stage }) => stage === first?.stage).length;
  const rest =
    first?.secondsLeft === undefined ? '' : ` The rest would take about ${formatEstimate(first.secondsLeft)}.`;
  return `The time of --for was up after ${formatCount(done)} of the ${pluralize(total, 'case')} of the first stage.${rest} Raise --for, or spread the cases over more shards.`;
}

function explainNoCase({ stages = [], selectsSites, shard }: SweepResults): string {
  if (shard !== undefined && stages.length > 0) return `shard ${formatShard(shard)} has none. Use fewer shards`;
  return selectsSites === true ? 'no site is left in the selection. Select more sites' : 'the first run listed none';
}
