/** Reports the nodes of a simulated store that did not recover with the others. */
import { formatCount } from '../../core/format.ts';
import type { FindingReport } from '../../report/run-report.ts';
import { wordsOf } from '../facts/log-words.ts';
import { withoutTeardown } from '../facts/teardown.ts';
import type { InjectedRun } from '../judge/coverage/fault-coverage.ts';
import { withNodeNames } from './names.ts';
import type { Test } from '../plan/plan.ts';
import type { ReadLogs } from '../history/node-logs.ts';
import { findLogLine } from '../judge/verdict/unserving-nodes.ts';

const maxQuotes = 2;

/** If a finding names stuck nodes, appends the log lines that those nodes kept repeating during the recovery time. */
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
