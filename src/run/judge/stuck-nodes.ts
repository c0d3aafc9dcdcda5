/** Reports the nodes of a simulated store that did not recover with the others. */
import { formatCount } from '../../core/format.ts';
import { describeObservation } from '../../core/observation-text.ts';
import { ofKind } from '../../core/observations.ts';
import type { FindingReport, RunReport } from '../../report/run-report.ts';
import { wordsOf } from '../explain/incidents/line-topics.ts';
import { withoutTeardown } from '../explain/incidents/teardown.ts';
import { withNodeNames } from '../explain/names.ts';
import type { Test } from '../plan/plan.ts';
import { type MarkEvent, observationsIn } from '../results/marks.ts';
import type { ReadLogs } from '../results/node-logs.ts';
import type { InjectedRun } from './recording.ts';
import { findLogLine } from './unserving-nodes.ts';

const maxQuotes = 2;

/** Adds to each finding that names stuck nodes the lines that they repeated during the recovery time. */
export async function quoteStuckNodes(
  { plan: { recoveryTime, nodes: all } }: Test,
  findings: readonly FindingReport[],
  { marks, faults }: Pick<InjectedRun, 'marks' | 'faults'>,
  readLogs: ReadLogs,
): Promise<readonly FindingReport[]> {
  if (recoveryTime === undefined) return findings;
  const read = withNodeNames(withoutTeardown(readLogs, marks), marks);
  const quote = async (finding: FindingReport): Promise<FindingReport> => {
    const { at, text, nodes = [] } = finding;
    const cut = faults.flatMap(({ begin, active }) => (active.from <= at && at <= active.to ? begin.nodes : []));
    // Skip lines that name only cut-off peers, because healthy nodes log those too.
    const isAboutCut = (line: { readonly node: string; readonly text: string }): boolean => {
      const peers = wordsOf(line.text).filter((word) => word !== line.node && all.some((node) => node === word));
      return peers.length > 0 && peers.every((peer) => cut.includes(peer));
    };
    const readRecent: ReadLogs = (onLine) =>
      read((line) => {
        const isRecent = at - recoveryTime <= line.at && line.at <= at;
        if (isRecent && !isAboutCut(line)) onLine(line);
      });
    const quotes: string[] = [];
    for (const node of nodes) {
      const line = quotes.length < maxQuotes ? await findLogLine(readRecent, node) : null;
      if (line?.kind === 'repeated')
        quotes.push(`The log of ${node} repeats ${formatCount(line.count)} times: "${line.text}".`);
    }
    return { ...finding, text: [text, ...quotes].join(' ') };
  };
  return await Promise.all(findings.map(quote));
}

/** Reports replicas that differed at the end of the run. Adds a note unless the difference fails the run. */
export function reportDifference(
  { system }: Test,
  marks: readonly MarkEvent[],
  { models, findings }: Pick<RunReport, 'models' | 'findings'>,
): Pick<RunReport, 'differingReplicas'> & { readonly notes: readonly string[] } {
  const [difference] = ofKind(observationsIn(marks), 'differing-replicas');
  if (difference === undefined) return { notes: [] };
  const isJudged =
    findings.some(({ kind }) => kind === 'divergence') ||
    models.some(({ model, judged }) => model === 'eventual' && judged);
  const advice =
    system.kind === 'store' && system.converges === true
      ? 'That is not a finding, because a correct store need not have converged in this run.'
      : 'If the replicas must converge, declare converges: true.';
  return {
    differingReplicas: { keys: difference.keys, nodes: difference.nodes },
    notes: isJudged ? [] : [`${describeObservation(difference)} ${advice}`],
  };
}
