/**
 * Quotes the log lines that the stuck nodes of a simulated store repeat. A stuck node usually retries one step forever,
 * and logs why it fails, among many routine lines. The lines are told apart by counting them, never by their wording.
 */
import { formatCount } from '../../core/format.ts';
import { isLifecycleLine } from '../../core/logs/log-lines.ts';
import { logMessage } from '../../core/logs/log-message.ts';
import { assignAddresses } from '../../protocol/server-addresses.ts';
import { projectOf } from '../../protocol/store-accessors.ts';
import type { Interval } from '../../report/incident.ts';
import type { FindingReport } from '../../report/run-report.ts';
import { hasChangedData } from '../facts/writes.ts';
import { templateOf, wordsOf } from '../facts/log-words.ts';
import { callsIn } from '../facts/outages.ts';
import { withoutTeardown } from '../facts/teardown.ts';
import type { ReadLogs } from '../history/node-logs.ts';
import type { InjectedRun } from '../judge/coverage/fault-coverage.ts';
import { maxQuoteLength, minRepeats } from '../judge/verdict/unserving-nodes.ts';
import type { Test } from '../plan/plan.ts';
import { findStall } from './incidents/stalls.ts';
import { withNodeNames } from './names.ts';

const maxQuotes = 2;

type Run = Pick<InjectedRun, 'marks' | 'faults' | 'operations'>;

/** A period in which some nodes made no progress, and the part that each node had in it. */
interface StuckPeriod extends Interval {
  readonly stuck: readonly string[];
  /** The nodes that harness kept down, paused or cut off on purpose. */
  readonly disabled: readonly string[];
  readonly healthy: readonly string[];
}

/** The lines of one node that have the same template. */
interface Tally {
  readonly node: string;
  readonly isAboutDisabled: boolean;
  /** The number of lines before and during the period. */
  before: number;
  during: number;
  last: { readonly at: number; readonly text: string };
}

/** Appends to each stall and each divergence the most unusual line that each stuck node kept repeating. */
export async function quoteStuckNodes(
  test: Test,
  findings: readonly FindingReport[],
  run: Run,
  readLogs: ReadLogs,
): Promise<readonly FindingReport[]> {
  const { stallTime } = test.plan;
  if (stallTime === undefined) return findings;
  const read = withNodeNames(withoutTeardown(readLogs, run.marks), run.marks);
  const quote = async (finding: FindingReport): Promise<FindingReport> => {
    const recent = { from: finding.at - stallTime, to: finding.at };
    const period = findStuckPeriod(test, finding, recent, run);
    if (period.stuck.length === 0) return finding;
    const lines = rankLines(await countLines(test, period, read), period).filter(({ last }) => last.at >= recent.from);
    const quotes = lines
      .filter((line) => line === lines.find(({ node }) => node === line.node))
      .slice(0, maxQuotes)
      .map(({ node, during, last }) => `The log of ${node} repeats ${formatCount(during)} times: "${last.text}".`);
    return { ...finding, text: [finding.text, ...quotes].join(' ') };
  };
  return await Promise.all(findings.map(quote));
}

/** `recent` is the recovery time before the finding. A stall may have started long before it. */
function findStuckPeriod({ plan, system }: Test, finding: FindingReport, recent: Interval, run: Run): StuckPeriod {
  const { kind, at, nodes: named = [] } = finding;
  const disabled = run.faults.flatMap(({ begin, active }) => (active.from <= at && at <= active.to ? begin.nodes : []));
  const running = plan.nodes.filter((node) => !disabled.includes(node));
  const updates = callsIn(run.operations, recent).filter(hasChangedData);
  // A store's stall names no node unless a tour has diagnosed it. Every node that served no update then counts as stuck.
  const isUndiagnosed = kind === 'liveness' && named.length === 0 && system.kind === 'store';
  const stuck = running.filter((node) =>
    isUndiagnosed ? !updates.some((one) => one.node === node) : named.includes(node),
  );
  const stall = kind === 'liveness' ? findStall(run.operations, recent) : null;
  const healthy = running.filter((node) => !stuck.includes(node));
  return { from: stall?.lastSuccess ?? recent.from, to: at, stuck, disabled, healthy };
}

/** Counts the lines up to the end of the period. Returns one list per template, with the tallies of all nodes. */
async function countLines(test: Test, period: StuckPeriod, read: ReadLogs): Promise<readonly (readonly Tally[])[]> {
  const { plan, system } = test;
  const addresses = system.kind === 'store' ? assignAddresses(plan.nodes.length, projectOf(system)).servers : [];
  const templates = new Map<string, Tally[]>();
  await read(({ at, node, text: whole }) => {
    if (at > period.to || whole.trim() === '' || isLifecycleLine(whole)) return;
    const text = logMessage(whole);
    const words = [...wordsOf(text), ...text.split(/[^\d.]+/)];
    const peers = plan.nodes.filter(
      (peer, index) => peer !== node && words.some((word) => word === peer || word === addresses[index]),
    );
    const isAboutDisabled = peers.length > 0 && peers.every((peer) => period.disabled.includes(peer));
    const template = templateOf(text);
    const last = { at, text: text.slice(0, maxQuoteLength) };
    const tallies = templates.get(template) ?? [];
    templates.set(template, tallies);
    let tally = tallies.find((one) => one.node === node && one.isAboutDisabled === isAboutDisabled);
    if (tally === undefined) tallies.push((tally = { node, isAboutDisabled, before: 0, during: 0, last }));
    tally[at < period.from ? 'before' : 'during']++;
    tally.last = last;
  });
  return [...templates.values()];
}

/**
 * Returns the unusual lines of the stuck nodes, best first.
 *
 * A line is unusual if a stuck node logs it more than twice as often as any node did before the period, and as any
 * healthy node does during it. If some nodes are healthy, the stuck nodes' own past is no baseline, because the cluster
 * may have served without them for a long time.
 *
 * The rank is the ratio of the line's count to its count in the rest of the logs. In an endless election, for example,
 * most lines also occur in the successful elections before it, but the line with the reason does not. Lines that name
 * only disabled peers come last, because a correct node logs those too.
 */
function rankLines(templates: readonly (readonly Tally[])[], period: StuckPeriod): readonly Tally[] {
  const { from, to, stuck, healthy } = period;
  const ranked = templates.flatMap((tallies) => {
    let usual = 0;
    let elsewhere = 0;
    for (const { node, before, during } of tallies) {
      if (stuck.includes(node) && healthy.length > 0) continue;
      // A single earlier line is not a repeat, and gives no rate.
      usual = Math.max(
        usual,
        before > 1 ? ((before - 1) * (to - from)) / from : 0,
        healthy.includes(node) ? during : 0,
      );
      elsewhere += before + (stuck.includes(node) ? 0 : during);
    }
    return tallies
      .filter(({ node, during }) => stuck.includes(node) && during >= minRepeats && during > 2 * usual)
      .map((tally) => ({ ...tally, ratio: tally.during / (elsewhere + 1) }));
  });
  return ranked.toSorted(
    (one, other) => Number(one.isAboutDisabled) - Number(other.isAboutDisabled) || other.ratio - one.ratio,
  );
}
