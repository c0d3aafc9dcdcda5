/** Finds the nodes that did not serve at the end of a run, and the evidence for why. */
import type { Operation } from 'knossos-ts';
import { nodeId, processId } from '../../../core/ids.ts';
import { isLifecycleLine } from '../../../core/logs/log-lines.ts';
import { isErrorLine, logMessage } from '../../../core/logs/log-message.ts';
import { ofKind } from '../../../core/observed/observations.ts';
import { homeOf } from '../../../generators/interpreter.ts';
import { codes } from '../../../protocol/outcomes.ts';
import { memberNameOf } from '../../../protocol/store-accessors.ts';
import type { UnservingNodes } from '../../../report/reasons.ts';
import { templateOf } from '../../facts/log-words.ts';
import { withoutTeardown } from '../../facts/teardown.ts';
import type { ReadLogs } from '../../history/node-logs.ts';
import type { Coverage } from '../coverage/coverage-item.ts';
import type { LoggedFault } from '../../facts/fault-log.ts';
import { findCommonError } from '../../facts/operation-errors.ts';
import type { Recording } from '../../facts/recording.ts';
import type { InjectedRun } from '../coverage/fault-coverage.ts';

/**
 * Returns the nodes that did not serve at the end of the run. Uses the first of these sets that is not empty:
 * 1. The nodes that did not report their status after the last fault.
 * 2. The nodes on which every final read failed.
 *
 * Returns null if the coverage checks found neither problem.
 */
export async function findUnservingNodes(
  { test: { plan, system }, events }: Pick<Recording, 'test' | 'events'>,
  { operations, faults, marks, damaged }: Pick<InjectedRun, 'operations' | 'faults' | 'marks' | 'damaged'>,
  { coverage, finalFrom }: { readonly coverage: readonly Coverage[]; readonly finalFrom: number },
  readLogs: ReadLogs,
): Promise<UnservingNodes | null> {
  const unmet = coverage.filter(({ met }) => !met);
  const lacks = (item: string): boolean => unmet.some(({ name }) => name === item);
  const observations = unmet.flatMap((item) => item.observations ?? []);
  const silent = ofKind(observations, 'not-ready').flatMap((one) => (one.phase === 'quiesce' && one.silent) || []);
  if (lacks('whole run') || (silent.length === 0 && !lacks('served after healing'))) return null;
  const home = ({ process }: Operation): string => homeOf(processId(process), plan.nodes);
  const lastServed = (node: string): Operation | undefined => {
    // Each client first contacts a fixed node, its home node. A successful call normally counts for that node, even if
    // the node redirected the call. But a node that did not answer status requests cannot have redirected one of the
    // final reads: the client must have bypassed it. In that case, count only the calls that the node answered itself.
    const last = operations.findLast((one) => one.type === 'ok' && (one.node === node || home(one) === node));
    const isBypassed = silent.includes(nodeId(node)) && (last?.called ?? -1) > finalFrom;
    return isBypassed ? operations.findLast((one) => one.type === 'ok' && one.node === node) : last;
  };
  const failuresOf = (node: string, from: number): readonly Operation[] =>
    operations.filter((one) => one.type !== 'ok' && one.called > from && (one.node ?? home(one)) === node);
  const failsReads = (node: string): boolean =>
    (lastServed(node)?.called ?? -1) < finalFrom && failuresOf(node, finalFrom).length > 0;
  const nodes = silent.length > 0 ? silent : plan.nodes.filter((one) => !damaged.includes(one) && failsReads(one));
  const [node] = nodes;
  if (node === undefined) return null;
  const served = lastServed(node);
  const isSilent =
    silent.length > 0 ||
    failuresOf(node, finalFrom).every((one) => (events.at(one.returned)?.error?.code ?? 0) === codes.timeout);
  const own = faults.filter(({ begin, proof }) => proof.held && begin.nodes.includes(node));
  const later = own.filter(({ healRequested }) => healRequested > (served?.called ?? Infinity));
  const fault = later.find(isKill) ?? later[0] ?? (served === undefined && isSilent ? own.findLast(isKill) : undefined);
  return {
    kind: 'unserving-nodes',
    nodes: nodes.map((name) => ({ name, service: memberNameOf(system, name) })),
    isSilent,
    servedAt: served?.completedAt ?? null,
    fault: fault === undefined ? null : { kind: fault.begin.fault.kind, at: fault.begunAt },
    error: findCommonError(failuresOf(node, served?.called ?? -1), events),
    log: await findLogLine(withoutTeardown(readLogs, marks), node),
  };
}

const isKill = ({ begin }: LoggedFault): boolean => begin.fault.kind === 'kill';

/** The number of lines at the end of a log that count as recent. */
const recentLines = 20;
/** How often a line must occur to count as repeated. A rarer line may just be one that the node logs at each start. */
export const minRepeats = 5;
export const maxQuoteLength = 240;

/**
 * Chooses a line to quote from the end of the node's log:
 * 1. Take the recent lines. If some are errors, keep only those, because a retry loop also repeats harmless lines.
 * 2. Choose the line that occurs most often in the whole log.
 * 3. If that line occurs fewer than `minRepeats` times, choose the last line from step 1 instead.
 */
async function findLogLine(readLogs: ReadLogs, node: string): Promise<UnservingNodes['log']> {
  const counts = new Map<string, number>();
  const recent: string[] = [];
  await readLogs((line) => {
    if (line.node !== node || line.text.trim() === '' || isLifecycleLine(line.text)) return;
    const text = logMessage(line.text);
    const template = templateOf(text);
    counts.set(template, (counts.get(template) ?? 0) + 1);
    if (recent.push(text) > recentLines) recent.shift();
  });
  const lines = recent.map((text) => ({
    text: text.slice(0, maxQuoteLength),
    count: counts.get(templateOf(text)) ?? 1,
  }));
  const errors = lines.filter(({ text }) => isErrorLine(text));
  const candidates = errors.length > 0 ? errors : lines;
  const commonest = candidates.toSorted((one, other) => one.count - other.count).at(-1);
  if (commonest === undefined) return null;
  if (commonest.count >= minRepeats) return { kind: 'repeated', ...commonest };
  return { kind: errors.length > 0 ? 'last-error' : 'last-line', text: (candidates.at(-1) ?? commonest).text };
}
