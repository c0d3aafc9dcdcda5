/**
 * States the reason for a violation in one sentence. In a model that ignores real time, there are three reasons: a
 * process went back to an older state, several processes disagree about the order of writes, or a process read from its
 * own future. `proof.ts` has the steps behind the sentence.
 */
import { formatKey, phrase } from '../../data-types/phrase.ts';
import { expectedValue } from '../../data-types/register-values.ts';
import type { Operation } from '../../history/operation.ts';
import { sameValue, showValue, valueKey } from '../../history/value.ts';
import { formatGap } from '../../transactions/graph/describe.ts';
import type { Edge } from './edges.ts';
import { describeOperation } from './explainer.ts';
import { exposeInferences, isInferred, throughSwaps } from './inferences.ts';
import { flattenEdges, writtenBy } from './verify.ts';
import type { Statement } from '../../evidence.ts';
import { listed } from '../../wording.ts';

type OperationsById = ReadonlyMap<number, Operation>;

export function explainCycle(found: readonly Edge[], byId: OperationsById): Statement {
  if (found.some((edge) => [edge, ...edge.because].some(({ rule }) => rule === 'real-time')))
    return realTimeSentence(found, byId) ?? listEdges(found, byId);
  const swap = swapSentence(found, byId);
  if (swap !== undefined) return swap;
  const cycle = exposeInferences(found);
  const [first, second] = cycle.filter(isInferred);
  if (first === undefined) return { kind: 'cycle', sentence: describeFutureRead(cycle, byId) };
  if (second !== undefined) return { kind: 'cycle', sentence: describeDisagreement(cycle, byId) };
  const start = cycle.indexOf(first);
  return describeStepBack(first, [...cycle.slice(start + 1), ...cycle.slice(0, start)], byId);
}

const operationAt = (end: Edge['from'] | undefined, byId: OperationsById): Operation =>
  byId.get(Number(end)) as Operation;

const describeEndpoint = (end: Edge['from'], byId: OperationsById): string =>
  end === 'initial' ? 'the initial value' : describeOperation(operationAt(end, byId));

function listEdges(cycle: readonly Edge[], byId: OperationsById): Statement {
  const edges = cycle.map(
    ({ from, to, why }) => `${describeEndpoint(from, byId)} must precede ${describeEndpoint(to, byId)}, because ${why}`,
  );
  return { kind: 'cycle', sentence: `The required order has a cycle: ${edges.join('; ')}.` };
}

/** Explains a read that misses a completed write, or that returns the value of a later write. */
function realTimeSentence([first, second, third]: readonly Edge[], byId: OperationsById): Statement | undefined {
  if (first === undefined || second === undefined || third !== undefined || first.rule === 'list-order')
    return undefined;
  const isFuture = first.read === undefined;
  const read = byId.get(Number(first.read ?? first.to));
  const write = byId.get(Number(first.rule === 'not-in-list' ? first.to : first.from));
  if (read === undefined || write === undefined) return undefined;
  if (isFuture)
    return {
      kind: 'future-read',
      sentence: `${describe(read)}, but ${describeOperation(write)} started only after that had completed.`,
    };
  const stale = `${describe(read)}, although ${describeOperation(write)} had been acknowledged ${formatGap(write, read)} before the ${read.f} started`;
  return second.rule === 'real-time' && first.rule === 'seen-before-source'
    ? {
        kind: first.to === 'initial' ? 'stale-read' : 'cycle',
        sentence: `${stale}, and had itself started after ${describeEndpoint(first.to, byId)} was acknowledged.`,
      }
    : { kind: 'stale-read', sentence: `${stale}.` };
}

const isObservation = ({ rule }: Edge): boolean => rule === 'reads-from' || rule === 'in-list';

/** Explains a cycle of session order and reads alone. */
function describeFutureRead(cycle: readonly Edge[], byId: OperationsById): string {
  const { from, to } = cycle.find(isObservation) as Edge;
  const read = operationAt(to, byId);
  const write = operationAt(from, byId);
  const reason =
    read.process === write.process
      ? `its own ${phrase(write, 'keyed')} came only afterward`
      : `${describeOperation(write)} depends on that ${read.f}`;
  return `Process ${read.process} saw its own future: it ${phrase(read, 'past')}, but ${reason}.`;
}

/**
 * Explains a cycle with one inferred edge. `rest` is the path from the end of that edge back to its start, and consists
 * of session order and reads.
 */
function describeStepBack(edge: Edge, rest: readonly Edge[], byId: OperationsById): Statement {
  if (edge.rule === 'list-order') {
    const read = operationAt(edge.read, byId);
    const order = `${describeEndpoint(edge.from, byId)} depends on ${describeEndpoint(edge.to, byId)}`;
    const sentence = `Process ${read.process} saw two appends in the wrong order: it ${phrase(read, 'past')}, although ${order}.`;
    return { kind: 'cycle', sentence };
  }
  const last = throughSwaps(edge);
  const read = operationAt(last.read, byId);
  const isOfWrites = edge.rule === 'seen-before-source';
  const missed = operationAt(isOfWrites ? edge.from : edge.to, byId);
  const path = isOfWrites ? last.because : rest;
  const seen = path.findLast(isObservation);
  const newer = edge.rule === 'not-in-list' ? '' : 'newer ';
  const write = `process ${missed.process}'s ${newer}${phrase(missed, 'keyed')}`;
  const reason =
    seen === undefined
      ? `its own ${newer}${phrase(missed, 'keyed')}`
      : seen.from === missed.id
        ? `it had seen ${write}`
        : `it had seen ${describeEndpoint(seen.from, byId)}, which depends on ${write}`;
  const isDirect = edge.rule === 'not-in-list' || edge.to === 'initial' || (isOfWrites && seen === undefined);
  return {
    kind: isDirect ? 'stale-read' : 'cycle',
    sentence: `Process ${read.process} went back to an older state: it ${phrase(read, 'past')} after ${reason}.`,
  };
}

/** The maximum number of writes whose order a sentence spells out. */
const maxDisputed = 4;

/**
 * Explains a cycle with several inferred edges. Each of them ends at a write, and follows from the result of one
 * operation. That result puts the write after the end of the previous inferred edge.
 */
function describeDisagreement(cycle: readonly Edge[], byId: OperationsById): string {
  const viewerOf = (edge: Edge): number => operationAt(throughSwaps(edge).read, byId).process;
  const found = cycle.filter(isInferred);
  const start = found.map(viewerOf).indexOf(listProcesses(found.map(viewerOf))[0] as number);
  const inferred = [...found.slice(start), ...found.slice(0, start)];
  const writes = inferred.map(({ to }) => operationAt(to, byId));
  const viewers = inferred.map(viewerOf);
  const isOneKey = new Set(writes.map(({ key }) => valueKey(key))).size === 1;
  const name = (write: Operation): string => `the ${phrase(write, isOneKey ? 'noun' : 'keyed')}`;
  const what = `${writes.length === 2 ? 'two' : writes.length} writes${isOneKey ? formatKey(writes[0]!, 'to') : ''}`;
  const processes = listProcesses(viewers);
  if (writes.length > maxDisputed)
    return `The results of ${processes.length === 1 ? 'one process' : `${processes.length} processes`} allow no common order of ${what}.`;
  if (processes.length === 1) {
    // The results of this process may contradict each other only because of what other processes have seen.
    const all = listProcesses(flattenEdges(cycle).filter(isInferred).map(viewerOf));
    return `The results of ${all.length === 1 ? 'process' : 'processes'} ${listed(all.map(String))} allow no order of ${what}: ${listed(writes.map(name))} would each have to come after ${writes.length === 2 ? 'the other' : 'another'}.`;
  }
  const views = writes.map((write, position) => {
    const isReverse = writes.length === 2 && position === 1;
    const order = isReverse ? 'it came after' : `${name(writes.at(position - 1)!)} came before ${name(write)}`;
    return `for process ${viewers[position]}, ${order}`;
  });
  return `Processes ${listed(processes.map(String))} disagree about the order of ${what}: ${views.join('; ')}.`;
}

const listProcesses = (processes: readonly number[]): number[] =>
  [...new Set(processes)].toSorted((one, other) => one - other);

/** Explains two cas operations that replaced the same value. */
function swapSentence(cycle: readonly Edge[], byId: OperationsById): Statement | undefined {
  const edge = cycle.find(({ rule }) => rule === 'read-before-overwrite');
  if (cycle.length !== 2 || edge === undefined) return undefined;
  const swap = byId.get(Number(edge.from));
  const rival = byId.get(Number(edge.to));
  const expected = swap && writtenBy(swap) !== undefined ? expectedValue(swap) : undefined;
  if (swap === undefined || rival === undefined || expected === undefined) return undefined;
  const old = showValue(expected);
  const alsoExpected = expectedValue(rival);
  if (alsoExpected === undefined || !sameValue(expected, alsoExpected)) return undefined;
  const both = [swap, rival]
    .toSorted((one, other) => one.returned - other.returned)
    .map((one) => `process ${one.process} wrote ${showValue(writtenBy(one) ?? null)}${formatNode(one)}`);
  const sentence = `Two cas operations both replaced ${old}${formatKey(swap, 'on')}, although the register held that value only once: ${both.join(', and ')}.`;
  return { kind: 'lost-update', sentence };
}

const formatNode = ({ node }: Operation): string => (node === undefined ? '' : ` at node ${node}`);

const describe = (operation: Operation): string => `Process ${operation.process} ${phrase(operation, 'past')}`;
