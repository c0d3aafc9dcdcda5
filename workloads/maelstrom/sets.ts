/**
 * Maelstrom's broadcast and g-set: one grow-only set of integers. Every element that was acknowledged or read must be
 * in the final read of every node, and no read may return an element that was not added. The figures are those of
 * Jepsen's set-full checker.
 */
import {
  type InventedElement,
  type MissingElement,
  type Operation,
  type SetAnalysis,
  checkEventualSet,
} from 'knossos-ts';
import { capitalize, formatCount, pluralize } from '../../src/core/format.ts';
import { type Json, brief } from '../../src/core/json.ts';
import { integerInput, keylessCallsWith, noInput } from '../../src/generators/inputs.ts';
import type { Completion, IsSettled } from '../../src/generators/settled-reads.ts';
import type { ProgramWorkload, Property, PropertyResult } from '../../src/generators/workload.ts';
import type { ResponseBody } from '../../src/protocol/wire.ts';
import { formatRatio, locate, showReplied } from '../remarks.ts';
import { type ElementHistory, traceElements } from '../set-elements.ts';
import {
  allowForBacklog,
  lateConvergenceRemarks,
  readUntilSettled,
  recordedUpdatesAndReads,
  successfulReads,
  updatesAndReads,
} from './eventual.ts';

interface Names {
  /** The name of the function that adds an element. It is also the type of the request. */
  readonly add: string;
  /** The request field that holds the element. Its name is also the word for an element in messages. */
  readonly element: string;
  /** The field of a read's reply that holds the elements. */
  readonly elements: string;
}

function setWorkload(name: string, summary: string, names: Names, more: { hasTopology?: true } = {}): ProgramWorkload {
  const operations = [names.add, 'read'];
  const check: Property['check'] = (history, finalFrom) => checkSet(history, finalFrom, names);
  return {
    name,
    summary,
    options: [],
    functions: () => operations,
    accepts: keylessCallsWith({ [names.add]: integerInput, read: noInput }),
    decides: [],
    property: { name: 'eventual', check },
    remarks: (history, _values, finalFrom) => lateConvergenceRemarks(history, finalFrom ?? null, check),
    generator: () => updatesAndReads({ f: names.add, fraction: 0.5, input: (count) => count }),
    final: (plan) => readUntilSettled(expectElements, plan),
    recorded: recordedUpdatesAndReads(names.add, names.elements),
    api: {
      ...more,
      claim: { model: 'eventual', operations, assumes: {}, live: () => [] },
      request: ({ f, value }) => (f === 'read' ? { type: f } : { type: f, [names.element]: value }),
      isReadOnly: ({ f }) => f === 'read',
      checkReply: ({ type }, reply) => (type === 'read' ? checkList(reply, names.elements) : null),
      result: ({ f, value }, reply) => (f === 'read' ? (reply[names.elements] ?? []) : value),
    },
  };
}

export const broadcast: ProgramWorkload = setWorkload(
  'broadcast',
  'Broadcasts messages and reads the messages of a node. Every acknowledged message must reach every node.',
  { add: 'broadcast', element: 'message', elements: 'messages' },
  { hasTopology: true },
);

export const gSet: ProgramWorkload = setWorkload(
  'g-set',
  'Adds elements to one set and reads it. Every acknowledged element must reach every node.',
  { add: 'add', element: 'element', elements: 'value' },
);

/**
 * Validates a list in a reply. Like Maelstrom, it accepts null as an empty list, because Go encodes a nil slice as
 * null.
 */
function checkList(reply: ResponseBody, field: string): string | null {
  const list = reply[field];
  if (list === undefined) return `the field "${field}" is missing`;
  return list === null || Array.isArray(list) ? null : `the field "${field}" must be an array, but is ${brief(list)}`;
}

/**
 * Returns the check for whether a final read has settled. The read must contain every acknowledged element, and every
 * indeterminate element that some read has returned.
 */
function expectElements(completions: readonly Completion[]): IsSettled {
  const added = (type: 'ok' | 'info'): readonly Json[] =>
    completions.flatMap(({ call, outcome }) => (call.f !== 'read' && outcome.type === type ? [call.value] : []));
  const expected = new Set(added('ok'));
  const indeterminate = new Set(added('info'));
  for (const { call, outcome } of completions)
    if (indeterminate.size > 0 && call.f === 'read' && outcome.type === 'ok')
      for (const element of outcome.value as readonly Json[]) if (indeterminate.delete(element)) expected.add(element);
  return (read) => {
    const present = new Set(read as readonly Json[]);
    return [...expected].every((element) => present.has(element));
  };
}

function checkSet(history: readonly Operation[], finalFrom: number | null, names: Names): PropertyResult {
  const analysis = checkEventualSet(history, finalFrom);
  const result = withRecordedOperations(describeSet(analysis, names), history);
  // Omit the figures if there was no final read, because they would count elements that are still propagating as lost.
  if (analysis.finalReads.length === 0) return result;
  const adds = history.filter(({ f }) => f === names.add);
  return { ...result, figures: measure(traceElements(adds, successfulReads(history)), names) };
}

/**
 * Replaces the operations in a violation with the originals from the history, because knossos-ts renames functions and
 * shortens the results of reads.
 */
function withRecordedOperations(result: PropertyResult, history: readonly Operation[]): PropertyResult {
  if (result.valid !== false) return result;
  const recorded = (one: Operation): Operation => history.find(({ id }) => id === one.id) ?? one;
  const { offending, others } = result.violation;
  return {
    ...result,
    violation: { ...result.violation, offending: recorded(offending), others: others.map(recorded) },
  };
}

function describeSet(analysis: SetAnalysis, names: Names): PropertyResult {
  const { verdict, invented, missing, due, finalReads, backlog } = analysis;
  if (verdict.valid === 'unknown' && backlog === undefined) return { valid: 'unknown', summary: verdict.detail };
  if (invented[0] !== undefined) return describeInvented(invented[0], invented.length, names);
  if (missing[0] !== undefined) return allowForBacklog(describeMissing(missing[0], analysis, names), analysis);
  const counts = `${pluralize(due, names.element)}, ${pluralize(finalReads.length, 'final read')}`;
  return { valid: true, summary: `every known ${names.element} is in every final read (${counts})` };
}

function describeInvented({ value, read, failed }: InventedElement, total: number, names: Names): PropertyResult {
  const reason =
    failed === undefined ? `no client had sent that ${names.element}` : `its ${names.add} ${locate(failed)} failed`;
  return {
    valid: false,
    summary: `reads returned ${pluralize(total, names.element)} that had not been added`,
    violation: {
      name: failed === undefined ? `invented ${names.element}` : 'aborted read',
      sentence: `The read ${locate(read)} returned ${showReplied(value)}, but ${reason}.`,
      offending: read,
      others: failed === undefined ? [] : [failed],
    },
  };
}

function describeMissing(
  first: MissingElement,
  { missing, due, finalReads }: SetAnalysis,
  names: Names,
): PropertyResult {
  const { value, lacking } = first;
  // `evidence` is always set: the set starts empty, so an element can only be expected because of some operation.
  const offending = lacking[0] as Operation;
  const known = first.evidence as Operation;
  const element = `${capitalize(names.element)} ${showReplied(value)}`;
  const others = lacking.length === 1 ? '' : ` and from ${pluralize(lacking.length - 1, 'other final read')}`;
  const proof =
    known.f === 'read' ? `the read ${locate(known)} returned it` : `its ${names.add} ${locate(known)} was acknowledged`;
  const verb = missing.length === 1 ? 'is' : 'are';
  return {
    valid: false,
    summary: `${formatRatio(missing.length, due, names.element)} ${verb} missing from at least one final read`,
    violation: {
      name: `${lacking.length === finalReads.length ? 'lost' : 'missing'} ${names.element}`,
      sentence: `${element} is missing from the final read ${locate(offending)}${others}, although ${proof}.`,
      offending,
      others: [known],
      needsFinalPhase: true,
      isOverdue: true,
    },
  };
}

const quantiles = [0, 0.5, 0.95, 0.99, 1];

/** Whether the element is stable, meaning that the read with the latest invocation returned it. */
const isStable = ({ lastPresent, lastAbsent }: ElementHistory): boolean =>
  lastPresent !== undefined && lastPresent.called > (lastAbsent?.called ?? -1);

const isLost = (element: ElementHistory): boolean =>
  !isStable(element) && (element.lastAbsent?.called ?? -1) > (element.known?.returned ?? Infinity);

/**
 * Returns the stable latency in whole milliseconds. It starts when the element became known, and ends just after the
 * invocation of the last read that lacked the element.
 */
const stableLatency = ({ known, lastAbsent }: ElementHistory): number =>
  Math.max(0, Math.floor(((lastAbsent?.invokedAt ?? -1) + 1 - (known?.completedAt ?? 0)) / 1e6));

function measure(elements: readonly ElementHistory[], names: Names): NonNullable<PropertyResult['figures']> {
  const attempted = elements.filter(({ add }) => add !== undefined);
  const latencies = attempted
    .filter(isStable)
    .map(stableLatency)
    .toSorted((one, other) => one - other);
  const stable = latencies.length;
  const lost = attempted.filter(isLost).length;
  const stale = latencies.filter((latency) => latency > 0).length;
  const neverRead = attempted.length - stable - lost;
  const stableLatencies = (stable === 0 ? [] : quantiles).map((quantile) => ({
    quantile,
    milliseconds: latencies[Math.min(stable - 1, Math.floor(stable * quantile))] ?? 0,
  }));
  const labels = ['min', 'median', 'p95', 'p99', 'max'];
  const shown = stableLatencies.map(({ milliseconds }, index) => `${labels[index]} ${formatCount(milliseconds)} ms`);
  return {
    values: { attempted: attempted.length, stable, stale, lost, neverRead, stableLatencies },
    lines: [
      `${pluralize(attempted.length, names.element)}: ${formatCount(stable)} stable (${formatCount(stale)} of them stale), ${formatCount(lost)} lost${lost === 0 ? '' : ' (not in the last read)'}, ${formatCount(neverRead)} never read`,
      ...(stable === 0 ? [] : [`stable latency: ${shown.join(', ')}`]),
    ],
  };
}
