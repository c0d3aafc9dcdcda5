/** Saves the nodes' stacks at the end of a stalled run, and reads them for the report. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type HistoryEvent, operationsIn } from 'knossos-ts';
import { ignoreErrors, messageOf } from '../../../core/errors.ts';
import { groupBy } from '../../../core/group-by.ts';
import type { Cluster } from '../../../environments/environment.ts';
import type { RunReport } from '../../../report/run-report.ts';
import { isDurabilityKind } from '../../facts/findings.ts';
import { type Mark, marksOf } from '../../history/marks.ts';
import { type ReadLogs, logPath, stacksPath } from '../../history/node-logs.ts';
import { summarizeStacks } from './summarize-stacks.ts';

/** How many unsuccessful calls in a row are a stall. One function needs more, because a `cas` often fails. */
const lastCalls = { ofRun: 3, ofFunction: 10 } as const;

const isStall = (mark: Mark): boolean =>
  mark.mark === 'finding' && (mark.kind === 'liveness' || isDurabilityKind(mark.kind));

/** Whether the run has a liveness finding, has missed a deadline, or ends with calls that do not succeed. */
function hasStalled(events: readonly HistoryEvent[]): boolean {
  // A note may report a missed deadline, but healthy runs have notes too.
  const endsWell = events.findLast(({ process }) => process !== 'nemesis')?.type === 'ok';
  if (marksOf(events).some(({ mark }) => (mark.mark === 'note' ? !endsWell : isStall(mark)))) return true;
  const operations = operationsIn(events);
  const endsInFailures = (calls: typeof operations, count: number): boolean =>
    calls.length >= lastCalls.ofRun && calls.slice(-count).every(({ type }) => type !== 'ok');
  const functions = [...groupBy(operations, ({ f }) => f).values()];
  return (
    endsInFailures(operations, lastCalls.ofRun) || functions.some((one) => endsInFailures(one, lastCalls.ofFunction))
  );
}

/** May end the nodes, so the history must be closed. Returns warnings. */
export async function saveStacks(
  cluster: Cluster,
  events: readonly HistoryEvent[],
  folder: { write(path: string, text: string): void },
): Promise<readonly string[]> {
  if (cluster.diagnostics === undefined || !hasStalled(events)) return [];
  const save = async (node: Cluster['nodes'][number]): Promise<void> => {
    const text = (await cluster.diagnostics?.takeStacks(node)) ?? '';
    if (text !== '') folder.write(stacksPath(node), text);
  };
  // Signal all nodes at once, so that none has time to react to the exit of another.
  const results = await Promise.allSettled(cluster.nodes.map(save));
  const failed = results.find((result) => result.status === 'rejected');
  return failed === undefined ? [] : [`The stacks of a node were not saved: ${messageOf(failed.reason)}`];
}

const goDeadlock = /fatal error: all goroutines are asleep/;

/** Summarizes the saved stacks, or those that Go has logged when it found a deadlock itself. */
export async function readStacks(
  folder: string,
  { plan, findings }: RunReport,
  readLogs: ReadLogs,
): Promise<Pick<RunReport, 'stacks'>> {
  const logged = new Map<string, string>();
  if (findings.some(({ text }) => goDeadlock.test(text)))
    await readLogs(({ node, text }) => {
      if (text.search(goDeadlock) === 0) logged.set(node, '');
      else if (logged.has(node)) logged.set(node, `${logged.get(node)}${text}\n`);
    });
  const saved = plan.nodes.flatMap((node) => {
    const text = ignoreErrors(() => readFileSync(join(folder, stacksPath(node)), 'utf8'));
    return text === null || logged.has(node) ? [] : { node, path: stacksPath(node), text };
  });
  const crashed = [...logged].map(([node, text]) => ({ node, path: logPath(node), text, isDeadlock: true }));
  const stacks = summarizeStacks([...crashed, ...saved]);
  return stacks.length === 0 ? {} : { stacks };
}
