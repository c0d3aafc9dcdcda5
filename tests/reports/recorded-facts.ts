/**
 * The facts of a run that its history and node logs record directly. This file and the checks must not import
 * the code that judges or explains a run, or they would repeat its mistakes.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { HistoryEvent } from 'knossos-ts';
import type { LogLine } from '../../src/core/logs/log-lines.ts';
import type { TracedMessage } from '../../src/report/message-trace.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { type MarkEvent, type MarkOf, marksOf } from '../../src/run/history/marks.ts';
import { createLogReader } from '../../src/run/history/node-logs.ts';

/** Logs round their times to microseconds. */
export const logPrecision = 1000;

export interface RecordedRun {
  readonly report: RunReport;
  readonly history: readonly HistoryEvent[];
  /** The lines in which the nodes logged their roles. Empty if the run has no logs. */
  readonly roleLines: readonly LogLine[];
  /** The messages of the run's diagram, if it has one. */
  readonly messages?: readonly TracedMessage[];
}

/** Combines a report with the history and the logs in a run's folder. */
export async function readRun(report: RunReport, folder: string): Promise<RecordedRun> {
  const lines = readFileSync(join(folder, 'history.jsonl'), 'utf8').trimEnd().split('\n');
  const roleLines: LogLine[] = [];
  const readLogs = createLogReader(folder, report.plan.nodes, report.startedAt);
  await readLogs((line) => {
    if (line.role !== undefined) roleLines.push(line);
  });
  const trace = join(folder, 'messages.json');
  const { messages = [] } = (existsSync(trace) ? JSON.parse(readFileSync(trace, 'utf8')) : {}) as Partial<RecordedRun>;
  // Version 1.1 wrote `undefined` for a missing field.
  const history = lines.map((line) => JSON.parse(line.replaceAll(/,"\w+":undefined/g, '')) as HistoryEvent);
  return { report, history, roleLines, messages };
}

/** An invocation and its completion. A call that never completed has the type `info`, and lasts forever. */
export interface Call extends Pick<HistoryEvent, 'f' | 'key'> {
  readonly id: number;
  readonly type: HistoryEvent['type'];
  readonly from: number;
  readonly to: number;
  readonly input: HistoryEvent['value'];
  readonly output: HistoryEvent['value'];
  /** The node that answered. After a redirect or behind a proxy, it is not the node that the client contacted first. */
  readonly node: string | undefined;
}

/** The times of a fault's four marks. A missing mark has the time Infinity. */
export interface RecordedFault extends MarkOf<'begin'> {
  readonly requestedAt: number;
  /** Infinity unless a probe confirmed the fault. */
  readonly confirmedAt: number;
  readonly healingAt: number;
  readonly healedAt: number;
}

/** A node's statement about its own role, which holds until its next statement. */
export interface Statement {
  readonly at: number;
  readonly leads: boolean;
}

export interface Facts extends RecordedRun {
  /** Sorted by invocation. */
  readonly calls: readonly Call[];
  readonly successes: readonly Call[];
  readonly marks: readonly MarkEvent[];
  readonly faults: readonly RecordedFault[];
}

export function collectFacts(run: RecordedRun): Facts {
  const calls = pairEvents(run.history);
  const marks = marksOf(run.history);
  const successes = calls.filter(({ type }) => type === 'ok');
  // The logs continue with the teardown, which is not part of the run.
  const end = (run.history.at(-1)?.time ?? 0) - logPrecision;
  const roleLines = run.roleLines.filter(({ at }) => at < end);
  return { ...run, roleLines, calls, successes, marks, faults: listFaults(marks) };
}

function pairEvents(history: readonly HistoryEvent[]): readonly Call[] {
  const calls = new Map<number, Call>();
  const open = new Map<number, Call>();
  for (const { index, time, process, type, f, key, value, node } of history) {
    if (process === 'nemesis') continue;
    const invoked = open.get(process);
    if (type === 'invoke') {
      const call: Call = {
        id: index,
        type: 'info',
        f,
        key,
        from: time,
        to: Infinity,
        input: value,
        output: null,
        node,
      };
      open.set(process, call);
      calls.set(index, call);
    } else if (invoked !== undefined) calls.set(invoked.id, { ...invoked, type, to: time, output: value, node });
  }
  return [...calls.values()];
}

function listFaults(marks: readonly MarkEvent[]): readonly RecordedFault[] {
  const timeOf = (name: 'begun' | 'end' | 'ended', id: number): number =>
    marks.find(({ mark }) => mark.mark === name && mark.id === id && (mark.mark !== 'begun' || mark.held))?.at ??
    Infinity;
  return marks.flatMap(({ at, mark }) => {
    if (mark.mark !== 'begin') return [];
    const { id } = mark;
    return {
      ...mark,
      requestedAt: at,
      confirmedAt: timeOf('begun', id),
      healingAt: timeOf('end', id),
      healedAt: timeOf('ended', id),
    };
  });
}

/** Returns the groups that a node had last named by the time `at`. It may name another for a moment while it restarts. */
export const groupsOf = ({ marks }: Facts, node: string | undefined, at: number): readonly string[] =>
  marks
    .flatMap(({ at: time, mark }) => (mark.mark === 'groups' && mark.node === node && time <= at ? [mark.groups] : []))
    .findLast(({ length }) => length > 0)
    ?.map(({ name }) => name) ?? [];

/**
 * Returns the facts of each group, which have only the calls on the keys that its nodes served. The result is empty if a
 * key does not belong to exactly one group, or if only one group served calls.
 */
export function divideByGroup(facts: Facts): ReadonlyMap<string, Facts> {
  const owners = new Map<string, string>();
  for (const { key, node, to } of facts.successes) {
    const [group, ...others] = groupsOf(facts, node, to);
    const id = JSON.stringify(key);
    if (group === undefined || others.length > 0 || (owners.get(id) ?? group) !== group) return new Map();
    owners.set(id, group);
  }
  const parts = [...new Set(owners.values())].map((group) => {
    const calls = facts.calls.filter(({ key }) => owners.get(JSON.stringify(key)) === group);
    return [group, { ...facts, calls, successes: calls.filter(({ type }) => type === 'ok') }] as const;
  });
  return new Map(parts.length < 2 ? [] : parts);
}

const writeFunctions = new Set(['write', 'delete', 'add', 'increment', 'enqueue', 'send']);

/** Whether a successful call changed the data. Undefined if that depends on the workload's own functions. */
export function isWrite({ f, input, output }: Call): boolean | undefined {
  if (f === 'read') return false;
  if (f === 'cas') return (output as { readonly swapped?: boolean } | null)?.swapped;
  if (f === 'txn' && Array.isArray(input)) {
    const isAborted = (output as { readonly committed?: boolean } | null)?.committed === false;
    return !isAborted && input.some((step) => Array.isArray(step) && step[0] !== 'r' && step[0] !== 'read');
  }
  return writeFunctions.has(f) ? true : undefined;
}

/** Like `isWrite`, but also true for a rejected cas, and for a transaction with writes that aborted. */
export const asksForWrite = (call: Call): boolean | undefined =>
  call.f === 'cas' || isWrite(call.f === 'txn' ? { ...call, output: null } : call);

/** Returns the value that a register held when a successful call took effect, or undefined if the call does not say. */
export function shownValue(call: Call): unknown {
  if (call.f === 'read') return call.output;
  if (call.f === 'write') return call.input;
  return call.f === 'cas' && isWrite(call) === true ? (call.input as readonly unknown[])[1] : undefined;
}

/**
 * Returns a node's statements from the most detailed source that the run has: its log, its `role` or `groups` marks, or
 * else the `leader` marks. A `leader` mark says nothing about the other nodes, so they cannot be known to lead after
 * it.
 */
export function listStatements({ roleLines, marks }: Facts, node: string, group?: string): readonly Statement[] {
  const logged = roleLines.filter((line) => line.node === node);
  if (logged.some(({ role }) => role?.role !== 'up' && role?.role !== 'down'))
    return logged.map(({ at, role }) => ({ at, leads: role?.leads === true }));
  const reported = marks.flatMap(({ at, mark }) => {
    if (mark.mark === 'role' && mark.node === node) return { at, leads: mark.leads };
    if (mark.mark !== 'groups' || mark.node !== node || mark.groups.length === 0) return [];
    return { at, leads: mark.groups.some(({ name, leads }) => leads && (group ?? name) === name) };
  });
  if (reported.length > 0) return reported;
  return marks.flatMap(({ at, mark }) =>
    mark.mark === 'leader' && (group ?? mark.group) === mark.group ? { at, leads: mark.node === node } : [],
  );
}
